//! Writes MessagePack as `rmp-serde` does, but copies a `Vec<u8>` in one piece.
//!
//! `rmp-serde` writes commands byte by byte, which is too slow for servers that save their whole log
//! after each change (`docs/design/codec.md`).

use std::mem::take;

use rmp::Marker;
use serde::Serialize;
use serde::ser::{self, Serializer};

use crate::byte::{as_slice, byte_of, is_byte};
use crate::encode_error::{EncodeError, EncodeErrorKind};
use crate::output::{Output, length_as_u32};

type Written = Result<(), EncodeError>;

/// A sequence reserves at most this much for each element, in case its first one is unusually large.
const RESERVED_BYTES_MAX: usize = 128;

/// Appends `value` to `bytes`. After an error, `bytes` may end with a part of the value.
#[inline]
pub(crate) fn write<T: Serialize + ?Sized>(bytes: &mut Vec<u8>, value: &T) -> Written {
    let mut writer = Writer { output: Output::new(take(bytes)) };
    let written = value.serialize(&mut writer);
    *bytes = take(writer.output.bytes());
    written
}

struct Writer {
    output: Output,
}

impl Writer {
    /// Begins a sequence. If its length is unknown, this writes a placeholder of four bytes, which
    /// `Parts::finish` fills in.
    #[inline(always)]
    fn array(&mut self, announced: Option<usize>) -> Result<Parts<'_>, EncodeError> {
        self.output.array_length(announced.unwrap_or(u32::MAX as usize))?;
        Ok(Parts { start: self.output.bytes().len(), writer: self, announced, written: 0 })
    }

    /// Like `array`, for a map or a struct.
    #[inline(always)]
    fn map(&mut self, announced: Option<usize>) -> Result<Parts<'_>, EncodeError> {
        self.output.map_length(announced.unwrap_or(u32::MAX as usize))?;
        Ok(Parts { start: self.output.bytes().len(), writer: self, announced, written: 0 })
    }

    /// Begins a variant with data, which is encoded as a map from its name to the data.
    #[inline]
    fn variant(&mut self, name: &'static str) -> Result<&mut Self, EncodeError> {
        self.output.map_length(1)?;
        self.output.string(name)?;
        Ok(self)
    }

    /// Writes `count` items of type `u8` as bytes.
    #[inline(always)]
    fn binary(&mut self, count: usize, items: impl Iterator<Item: Serialize>) -> Written {
        self.output.binary_length(count)?;
        let bytes = self.output.bytes();
        let start = bytes.len();
        bytes.extend(items.map(byte_of));
        check_count(count, bytes.len() - start)
    }
}

/// Defines methods that write one item, which cannot fail.
macro_rules! scalars {
    ($($method:ident($type:ty) = $write:ident;)*) => {
        $(#[inline(always)]
        fn $method(self, value: $type) -> Written {
            self.output.$write(value.into());
            Ok(())
        })*
    };
}

impl<'w> Serializer for &'w mut Writer {
    type Ok = ();
    type Error = EncodeError;
    type SerializeSeq = Parts<'w>;
    type SerializeTuple = Parts<'w>;
    type SerializeTupleStruct = Parts<'w>;
    type SerializeTupleVariant = Parts<'w>;
    type SerializeMap = Parts<'w>;
    type SerializeStruct = Parts<'w>;
    type SerializeStructVariant = Parts<'w>;

    fn is_human_readable(&self) -> bool {
        false
    }

    scalars! {
        serialize_bool(bool) = boolean;
        serialize_u8(u8) = unsigned;
        serialize_u16(u16) = unsigned;
        serialize_u32(u32) = unsigned;
        serialize_u64(u64) = unsigned;
        serialize_i8(i8) = signed;
        serialize_i16(i16) = signed;
        serialize_i32(i32) = signed;
        serialize_i64(i64) = signed;
        serialize_f32(f32) = float;
        serialize_f64(f64) = double;
    }

    fn serialize_u128(self, value: u128) -> Written {
        self.serialize_bytes(&value.to_be_bytes())
    }

    fn serialize_i128(self, value: i128) -> Written {
        self.serialize_bytes(&value.to_be_bytes())
    }

    fn serialize_char(self, value: char) -> Written {
        self.serialize_str(value.encode_utf8(&mut [0; 4]))
    }

    #[inline]
    fn serialize_str(self, value: &str) -> Written {
        self.output.string(value)
    }

    #[inline]
    fn serialize_bytes(self, value: &[u8]) -> Written {
        self.output.binary(value)
    }

    #[inline]
    fn serialize_none(self) -> Written {
        self.serialize_unit()
    }

    #[inline]
    fn serialize_unit(self) -> Written {
        self.output.marker(Marker::Null);
        Ok(())
    }

    fn serialize_unit_struct(self, _: &str) -> Written {
        self.output.array_length(0)
    }

    fn serialize_unit_variant(self, _: &str, _: u32, name: &'static str) -> Written {
        self.serialize_str(name)
    }

    fn serialize_some<T: Serialize + ?Sized>(self, value: &T) -> Written {
        value.serialize(self)
    }

    fn serialize_newtype_struct<T: Serialize + ?Sized>(self, _: &str, value: &T) -> Written {
        value.serialize(self)
    }

    fn serialize_newtype_variant<T: Serialize + ?Sized>(
        self,
        _: &str,
        _: u32,
        name: &'static str,
        value: &T,
    ) -> Written {
        value.serialize(self.variant(name)?).map_err(|error| error.in_field(name))
    }

    #[inline(always)]
    fn serialize_seq(self, count: Option<usize>) -> Result<Parts<'w>, EncodeError> {
        self.array(count)
    }

    #[inline(always)]
    fn serialize_tuple(self, count: usize) -> Result<Parts<'w>, EncodeError> {
        self.array(Some(count))
    }

    #[inline(always)]
    fn serialize_tuple_struct(self, _: &str, count: usize) -> Result<Parts<'w>, EncodeError> {
        self.array(Some(count))
    }

    #[inline]
    fn serialize_tuple_variant(
        self,
        _: &str,
        _: u32,
        name: &'static str,
        count: usize,
    ) -> Result<Parts<'w>, EncodeError> {
        self.variant(name)?.array(Some(count))
    }

    #[inline]
    fn serialize_map(self, count: Option<usize>) -> Result<Parts<'w>, EncodeError> {
        self.map(count)
    }

    #[inline(always)]
    fn serialize_struct(self, _: &str, count: usize) -> Result<Parts<'w>, EncodeError> {
        self.map(Some(count))
    }

    #[inline]
    fn serialize_struct_variant(
        self,
        _: &str,
        _: u32,
        name: &'static str,
        count: usize,
    ) -> Result<Parts<'w>, EncodeError> {
        self.variant(name)?.map(Some(count))
    }

    /// Writes a sequence of `u8` as bytes. Commands are such sequences.
    #[inline(always)]
    fn collect_seq<I: IntoIterator<Item: Serialize>>(self, items: I) -> Written {
        let items = items.into_iter();
        if let Some(bytes) = as_slice(&items) {
            return self.output.binary(bytes);
        }
        let (least, most) = items.size_hint();
        let count = (most == Some(least)).then_some(least);
        if let Some(count) = count
            && is_byte::<I::Item>()
        {
            return self.binary(count, items);
        }
        let mut parts = self.array(count)?;
        for item in items {
            parts.element(&item)?;
            if parts.written == 1 {
                parts.reserve_like_the_first();
            }
        }
        parts.finish()
    }
}

/// Writes and counts the elements or fields of one value.
struct Parts<'w> {
    writer: &'w mut Writer,
    /// Where the first part begins.
    start: usize,
    announced: Option<usize>,
    written: usize,
}

impl Parts<'_> {
    #[inline(always)]
    fn element<T: Serialize + ?Sized>(&mut self, element: &T) -> Written {
        let index = self.written;
        self.written = index.wrapping_add(1);
        element.serialize(&mut *self.writer).map_err(|error| error.in_element(index))
    }

    #[inline(always)]
    fn field<T>(&mut self, name: &'static str, value: &T) -> Written
    where
        T: Serialize + ?Sized,
    {
        self.written = self.written.wrapping_add(1);
        self.writer.output.name(name)?;
        value.serialize(&mut *self.writer).map_err(|error| error.in_field(name))
    }

    /// Reserves room for the remaining elements, estimated from the size of the first. The entries
    /// of a log have similar sizes, so this avoids reallocations while a long log is written.
    #[inline]
    fn reserve_like_the_first(&mut self) {
        let bytes = self.writer.output.bytes();
        let each = (bytes.len() - self.start + 2).min(RESERVED_BYTES_MAX);
        let others = self.announced.unwrap_or_default().saturating_sub(1);
        let _only_a_guess = bytes.try_reserve(each.saturating_mul(others));
    }

    #[inline(always)]
    fn finish(self) -> Written {
        if let Some(announced) = self.announced {
            return check_count(announced, self.written);
        }
        let length = &mut self.writer.output.bytes()[self.start - 4..self.start];
        length.copy_from_slice(&length_as_u32(self.written)?.to_be_bytes());
        Ok(())
    }
}

#[inline(always)]
fn check_count(announced: usize, written: usize) -> Written {
    if announced != written {
        return Err(EncodeError::new(EncodeErrorKind::WrongLength { announced, written }));
    }
    Ok(())
}

/// Implements serde's traits for sequences and structs, which differ only in their names.
macro_rules! parts {
    ($($kind:ident::$method:ident($($name:ident)?) = $write:ident;)*) => {
        $(impl ser::$kind for Parts<'_> {
            type Ok = ();
            type Error = EncodeError;

            #[inline(always)]
            fn $method<T: Serialize + ?Sized>(
                &mut self,
                $($name: &'static str,)?
                value: &T,
            ) -> Written {
                self.$write($($name,)? value)
            }

            #[inline(always)]
            fn end(self) -> Written {
                self.finish()
            }
        })*
    };
}

parts! {
    SerializeSeq::serialize_element() = element;
    SerializeTuple::serialize_element() = element;
    SerializeTupleStruct::serialize_field() = element;
    SerializeTupleVariant::serialize_field() = element;
    SerializeStruct::serialize_field(name) = field;
    SerializeStructVariant::serialize_field(name) = field;
}

impl ser::SerializeMap for Parts<'_> {
    type Ok = ();
    type Error = EncodeError;

    fn serialize_key<T: Serialize + ?Sized>(&mut self, key: &T) -> Written {
        self.written += 1;
        key.serialize(&mut *self.writer).map_err(|error| error.in_field("[key]"))
    }

    fn serialize_value<T: Serialize + ?Sized>(&mut self, value: &T) -> Written {
        value.serialize(&mut *self.writer).map_err(|error| error.in_field("[value]"))
    }

    #[inline]
    fn end(self) -> Written {
        self.finish()
    }
}
