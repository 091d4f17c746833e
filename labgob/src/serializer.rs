//! Writes the bytes for serde.

use std::any::type_name;

use serde::Serialize;
use serde::de::value::Error;
use serde::ser::{self, Serializer};

type Result<T> = std::result::Result<T, Error>;

/// Writes values to the end of `bytes`.
pub(crate) struct Writer<'a> {
    pub(crate) bytes: &'a mut Vec<u8>,
    /// Writes nothing, and only returns the value.
    is_dry: bool,
}

macro_rules! small_numbers {
    ($($method:ident($small:ty), $large:ident;)*) => {
        $(#[inline(always)]
        fn $method(self, value: $small) -> Result<u8> {
            self.$large(value.into())
        })*
    };
}

macro_rules! parts {
    ($($kind:ident::$method:ident($($name:ident)?);)*) => {
        $(impl ser::$kind for Parts<'_, '_> {
            type Ok = u8;
            type Error = Error;

            #[inline(always)]
            fn $method<T: Serialize + ?Sized>(
                &mut self,
                $($name: &'static str,)?
                value: &T,
            ) -> Result<()> {
                $(self.writer.serialize_str($name)?;)?
                self.part(value)
            }

            #[inline(always)]
            fn end(self) -> Result<u8> {
                self.finish()
            }
        })*
    };
}

/// The first of the markers that contain a small number, and the number that is too large for them.
/// Then the markers for a number of one, two and four bytes.
type Markers = (u8, usize, [u8; 3]);

const STR: Markers = (0xa0, 32, [0xd9, 0xda, 0xdb]);
const BYTES: Markers = (0, 0, [0xc4, 0xc5, 0xc6]);
// Sequences and maps have no marker for one byte.
const SEQ: Markers = (0x90, 16, [0, 0xdc, 0xdd]);
const MAP: Markers = (0x80, 16, [0, 0xde, 0xdf]);

impl<'a> Writer<'a> {
    pub(crate) fn new(bytes: &'a mut Vec<u8>) -> Self {
        Self { bytes, is_dry: false }
    }

    /// Writes `marker`, and then `number` with `WIDTH` bytes.
    #[inline(always)]
    fn number<const WIDTH: usize>(&mut self, marker: u8, number: u64) {
        self.bytes.push(marker);
        self.bytes.extend_from_slice(&number.to_be_bytes()[8 - WIDTH..]);
    }

    /// Writes how many bytes or parts follow.
    #[inline(always)]
    fn count(&mut self, count: usize, (small, too_large, markers): Markers) {
        match count {
            _ if count < too_large => self.bytes.push(small | count as u8),
            0..=0xff if markers[0] != 0 => self.number::<1>(markers[0], count as u64),
            0..=0xffff => self.number::<2>(markers[1], count as u64),
            _ => self.number::<4>(markers[2], count as u64),
        }
    }

    /// If the number of parts is not known, it is written at the end.
    #[inline(always)]
    fn parts(&mut self, count: Option<usize>, markers: Markers) -> Result<Parts<'_, 'a>> {
        match count {
            Some(count) => self.count(count, markers),
            None => self.number::<4>(markers.2[2], 0),
        }
        let count_ends = if count.is_none() { self.bytes.len() } else { 0 };
        Ok(Parts { writer: self, count_ends, count: 0 })
    }

    /// A variant with data is a map from its name to the data.
    #[inline(always)]
    fn variant(&mut self, name: &str) -> &mut Self {
        self.count(1, MAP);
        let _ = self.serialize_str(name);
        self
    }
}

/// `Ok` is the value if it is a `u8`, so that [`Serializer::collect_seq`] can copy many at once.
impl<'w, 'a> Serializer for &'w mut Writer<'a> {
    type Ok = u8;
    type Error = Error;
    type SerializeSeq = Parts<'w, 'a>;
    type SerializeTuple = Parts<'w, 'a>;
    type SerializeTupleStruct = Parts<'w, 'a>;
    type SerializeTupleVariant = Parts<'w, 'a>;
    type SerializeMap = Parts<'w, 'a>;
    type SerializeStruct = Parts<'w, 'a>;
    type SerializeStructVariant = Parts<'w, 'a>;

    fn is_human_readable(&self) -> bool {
        false
    }

    fn serialize_bool(self, value: bool) -> Result<u8> {
        self.bytes.push(0xc2 | u8::from(value));
        Ok(0)
    }

    #[inline(always)]
    fn serialize_u8(self, value: u8) -> Result<u8> {
        if !self.is_dry {
            self.serialize_u64(value.into())?;
        }
        Ok(value)
    }

    #[inline(always)]
    fn serialize_u64(self, value: u64) -> Result<u8> {
        match value {
            0..=0x7f => self.bytes.push(value as u8),
            0x80..=0xff => self.number::<1>(0xcc, value),
            0x100..=0xffff => self.number::<2>(0xcd, value),
            0x1_0000..=0xffff_ffff => self.number::<4>(0xce, value),
            _ => self.number::<8>(0xcf, value),
        }
        Ok(0)
    }

    fn serialize_i64(self, value: i64) -> Result<u8> {
        if 0 <= value {
            return self.serialize_u64(value as u64);
        }
        self.number::<8>(0xd3, value as u64);
        Ok(0)
    }

    fn serialize_f64(self, value: f64) -> Result<u8> {
        self.number::<8>(0xcb, value.to_bits());
        Ok(0)
    }

    fn serialize_char(self, value: char) -> Result<u8> {
        self.serialize_str(value.encode_utf8(&mut [0; 4]))
    }

    #[inline(always)]
    fn serialize_str(self, value: &str) -> Result<u8> {
        self.count(value.len(), STR);
        self.bytes.extend_from_slice(value.as_bytes());
        Ok(0)
    }

    #[inline(always)]
    fn serialize_bytes(self, value: &[u8]) -> Result<u8> {
        self.count(value.len(), BYTES);
        self.bytes.extend_from_slice(value);
        Ok(0)
    }

    #[inline(always)]
    fn serialize_none(self) -> Result<u8> {
        self.serialize_unit()
    }

    #[inline(always)]
    fn serialize_some<T: Serialize + ?Sized>(self, value: &T) -> Result<u8> {
        value.serialize(self)
    }

    #[inline(always)]
    fn serialize_unit(self) -> Result<u8> {
        self.bytes.push(0xc0);
        Ok(0)
    }

    fn serialize_unit_struct(self, _: &str) -> Result<u8> {
        self.count(0, SEQ);
        Ok(0)
    }

    fn serialize_unit_variant(self, _: &str, _: u32, name: &str) -> Result<u8> {
        self.serialize_str(name)
    }

    fn serialize_newtype_struct<T: Serialize + ?Sized>(self, _: &str, value: &T) -> Result<u8> {
        value.serialize(self)
    }

    fn serialize_newtype_variant<T: Serialize + ?Sized>(
        self,
        _: &str,
        _: u32,
        name: &str,
        value: &T,
    ) -> Result<u8> {
        value.serialize(self.variant(name))
    }

    #[inline(always)]
    fn serialize_seq(self, count: Option<usize>) -> Result<Parts<'w, 'a>> {
        self.parts(count, SEQ)
    }

    fn serialize_tuple(self, count: usize) -> Result<Parts<'w, 'a>> {
        self.parts(Some(count), SEQ)
    }

    fn serialize_tuple_struct(self, _: &str, count: usize) -> Result<Parts<'w, 'a>> {
        self.parts(Some(count), SEQ)
    }

    fn serialize_tuple_variant(
        self,
        _: &str,
        _: u32,
        name: &str,
        count: usize,
    ) -> Result<Parts<'w, 'a>> {
        self.variant(name).parts(Some(count), SEQ)
    }

    #[inline(always)]
    fn serialize_map(self, count: Option<usize>) -> Result<Parts<'w, 'a>> {
        self.parts(count, MAP)
    }

    #[inline(always)]
    fn serialize_struct(self, _: &str, count: usize) -> Result<Parts<'w, 'a>> {
        self.parts(Some(count), MAP)
    }

    fn serialize_struct_variant(
        self,
        _: &str,
        _: u32,
        name: &str,
        count: usize,
    ) -> Result<Parts<'w, 'a>> {
        self.variant(name).parts(Some(count), MAP)
    }

    /// Writes a sequence of `u8` as bytes. Commands are such sequences.
    #[inline(always)]
    fn collect_seq<I: IntoIterator<Item: Serialize>>(self, items: I) -> Result<u8> {
        let items = items.into_iter();
        let count = items.size_hint();
        if matches!(type_name::<I::Item>(), "u8" | "&u8") && Some(count.0) == count.1 {
            self.count(count.0, BYTES);
            let mut nothing = Vec::new();
            // With a new writer for each byte, the compiler knows that it is dry.
            let byte = |item: I::Item| {
                let mut dry = Writer { bytes: &mut nothing, is_dry: true };
                item.serialize(&mut dry).unwrap_or_default()
            };
            self.bytes.extend(items.map(byte));
            return Ok(0);
        }
        let mut parts = self.serialize_seq((Some(count.0) == count.1).then_some(count.0))?;
        for item in items {
            parts.part(&item)?;
        }
        parts.finish()
    }

    small_numbers! {
        serialize_i8(i8), serialize_i64;
        serialize_i16(i16), serialize_i64;
        serialize_i32(i32), serialize_i64;
        serialize_u16(u16), serialize_u64;
        serialize_u32(u32), serialize_u64;
        serialize_f32(f32), serialize_f64;
    }
}

/// The elements or fields of a value.
pub(crate) struct Parts<'w, 'a> {
    writer: &'w mut Writer<'a>,
    /// Where the bytes for their number end, if it was not known; otherwise 0.
    count_ends: usize,
    count: u32,
}

impl Parts<'_, '_> {
    #[inline(always)]
    fn part<T: Serialize + ?Sized>(&mut self, part: &T) -> Result<()> {
        self.count += 1;
        part.serialize(&mut *self.writer).map(|_| ())
    }

    #[inline(always)]
    fn finish(self) -> Result<u8> {
        if self.count_ends != 0 {
            let count = &mut self.writer.bytes[self.count_ends - 4..self.count_ends];
            count.copy_from_slice(&self.count.to_be_bytes());
        }
        Ok(0)
    }
}

impl ser::SerializeMap for Parts<'_, '_> {
    type Ok = u8;
    type Error = Error;

    fn serialize_key<T: Serialize + ?Sized>(&mut self, key: &T) -> Result<()> {
        self.part(key)
    }

    fn serialize_value<T: Serialize + ?Sized>(&mut self, value: &T) -> Result<()> {
        value.serialize(&mut *self.writer).map(|_| ())
    }

    #[inline(always)]
    fn end(self) -> Result<u8> {
        self.finish()
    }
}

parts! {
    SerializeSeq::serialize_element();
    SerializeTuple::serialize_element();
    SerializeTupleStruct::serialize_field();
    SerializeTupleVariant::serialize_field();
    SerializeStruct::serialize_field(name);
    SerializeStructVariant::serialize_field(name);
}
