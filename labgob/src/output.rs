//! Writes the items of MessagePack. Small numbers, names and short lengths make up nearly all of a
//! log, so they have a fast path; `rmp` writes the rest.
//!
//! A dev build does not inline these methods, on purpose. A student's crate is compiled
//! incrementally, so each operation that was inlined into it would be a call of its own.

use rmp::Marker;
use rmp::encode::{self, ByteBuf};

use crate::encode_error::{EncodeError, EncodeErrorKind};

/// A buffer that items are appended to.
pub(crate) struct Output(ByteBuf);

/// Defines a method that `rmp` implements.
macro_rules! by_rmp {
    ($($method:ident($type:ty) = $write:path;)*) => {
        $(pub(crate) fn $method(&mut self, value: $type) {
            let Ok(_) = $write(&mut self.0, value);
        })*
    };
}

impl Output {
    #[inline]
    pub(crate) fn new(bytes: Vec<u8>) -> Self {
        Self(ByteBuf::from_vec(bytes))
    }

    #[inline(always)]
    pub(crate) fn bytes(&mut self) -> &mut Vec<u8> {
        self.0.as_mut_vec()
    }

    by_rmp! {
        boolean(bool) = encode::write_bool;
        signed(i64) = encode::write_sint;
        float(f32) = encode::write_f32;
        double(f64) = encode::write_f64;
        large_unsigned(u64) = encode::write_uint;
        large_array_length(u32) = encode::write_array_len;
        large_map_length(u32) = encode::write_map_len;
        large_string_length(u32) = encode::write_str_len;
        large_binary_length(u32) = encode::write_bin_len;
    }

    #[inline(always)]
    pub(crate) fn marker(&mut self, marker: Marker) {
        self.bytes().push(marker.to_u8());
    }

    #[cfg_attr(not(debug_assertions), inline(always))]
    pub(crate) fn unsigned(&mut self, value: u64) {
        match value {
            0..128 => self.bytes().push(value as u8),
            _ => self.large_unsigned(value),
        }
    }

    #[cfg_attr(not(debug_assertions), inline(always))]
    pub(crate) fn array_length(&mut self, length: usize) -> Result<(), EncodeError> {
        match length {
            0..16 => self.marker(Marker::FixArray(length as u8)),
            _ => self.large_array_length(length_as_u32(length)?),
        }
        Ok(())
    }

    #[cfg_attr(not(debug_assertions), inline(always))]
    pub(crate) fn map_length(&mut self, length: usize) -> Result<(), EncodeError> {
        match length {
            0..16 => self.marker(Marker::FixMap(length as u8)),
            _ => self.large_map_length(length_as_u32(length)?),
        }
        Ok(())
    }

    #[cfg_attr(not(debug_assertions), inline(always))]
    pub(crate) fn binary_length(&mut self, length: usize) -> Result<(), EncodeError> {
        match u8::try_from(length) {
            Ok(length) => self.bytes().extend_from_slice(&[Marker::Bin8.to_u8(), length]),
            Err(_) => self.large_binary_length(length_as_u32(length)?),
        }
        Ok(())
    }

    /// Writes the name of a field. The name is a constant, so the compiler turns this into a few
    /// stores.
    #[cfg_attr(not(debug_assertions), inline(always))]
    pub(crate) fn name(&mut self, name: &'static str) -> Result<(), EncodeError> {
        if name.len() >= 32 {
            return self.string(name);
        }
        let marker = Marker::FixStr(name.len() as u8).to_u8();
        self.bytes().push(marker);
        self.bytes().extend_from_slice(name.as_bytes());
        Ok(())
    }

    pub(crate) fn string(&mut self, text: &str) -> Result<(), EncodeError> {
        self.large_string_length(length_as_u32(text.len())?);
        self.bytes().extend_from_slice(text.as_bytes());
        Ok(())
    }

    #[cfg_attr(not(debug_assertions), inline(always))]
    pub(crate) fn binary(&mut self, bytes: &[u8]) -> Result<(), EncodeError> {
        self.binary_length(bytes.len())?;
        self.bytes().extend_from_slice(bytes);
        Ok(())
    }
}

/// Converts a length to the 32 bits that the format has for it.
#[inline(always)]
pub(crate) fn length_as_u32(length: usize) -> Result<u32, EncodeError> {
    u32::try_from(length).map_err(|_| EncodeError::new(EncodeErrorKind::TooLong(length)))
}
