//! Writes MessagePack for `rmp-serde` to read, and copies a `Vec<u8>` at once.
//!
//! `rmp-serde` writes commands byte by byte, which is too slow for servers that save their whole log
//! after each change. So this serializer walks through the containers, and `rmp` writes the rest.

use std::any::type_name;

use rmp::{Marker, encode};
use rmp_serde::encode::Error;
use serde::Serialize;
use serde::ser::{self, Serializer};

type Result<T> = std::result::Result<T, Error>;

/// Writes values to the end of `bytes`.
pub(crate) struct Writer<'a> {
    pub(crate) bytes: &'a mut Vec<u8>,
    /// Writes nothing, and only returns the value.
    pub(crate) is_dry: bool,
}

macro_rules! by_rmp_serde {
    ($($method:ident($($arg:ident: $type:ty),*);)*) => {
        $(#[inline]
        fn $method(self, $($arg: $type),*) -> Result<u8> {
            rmp_serde::Serializer::new(&mut *self.bytes).$method($($arg),*).map(|()| 0)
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
                $(self.writer.name($name)?;)?
                self.part(value)
            }

            #[inline(always)]
            fn end(self) -> Result<u8> {
                self.finish()
            }
        })*
    };
}

impl<'a> Writer<'a> {
    /// Begins a sequence or a map. An unknown number of parts gets four bytes, to be filled later.
    #[inline(always)]
    fn parts(&mut self, count: Option<usize>, is_map: bool) -> Result<Parts<'_, 'a>> {
        let write = if is_map { encode::write_map_len } else { encode::write_array_len };
        write(self.bytes, count.map_or(u32::MAX, |count| count as u32))?;
        let count_ends = if count.is_none() { self.bytes.len() } else { 0 };
        Ok(Parts { writer: self, count_ends, count: 0 })
    }

    /// Writes the name of a field or a variant. Its length is a constant, so this needs no call.
    #[inline(always)]
    fn name(&mut self, name: &str) -> Result<()> {
        match name.len() {
            length @ ..32 => self.bytes.push(Marker::FixStr(length as u8).to_u8()),
            length => _ = encode::write_str_len(self.bytes, length as u32)?,
        }
        self.bytes.extend_from_slice(name.as_bytes());
        Ok(())
    }

    /// A variant with data is a map from its name to the data.
    fn variant(&mut self, name: &str) -> Result<&mut Self> {
        self.bytes.push(Marker::FixMap(1).to_u8());
        self.name(name)?;
        Ok(self)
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

    by_rmp_serde! {
        serialize_bool(value: bool);
        serialize_u16(value: u16);
        serialize_u32(value: u32);
        serialize_u64(value: u64);
        serialize_u128(value: u128);
        serialize_i8(value: i8);
        serialize_i16(value: i16);
        serialize_i32(value: i32);
        serialize_i64(value: i64);
        serialize_i128(value: i128);
        serialize_f32(value: f32);
        serialize_f64(value: f64);
        serialize_char(value: char);
        serialize_str(value: &str);
        serialize_bytes(value: &[u8]);
        serialize_none();
        serialize_unit();
        serialize_unit_struct(name: &'static str);
        serialize_unit_variant(name: &'static str, index: u32, variant: &'static str);
    }

    #[inline(always)]
    fn serialize_u8(self, value: u8) -> Result<u8> {
        if !self.is_dry {
            self.serialize_u64(value.into())?;
        }
        Ok(value)
    }

    fn serialize_some<T: Serialize + ?Sized>(self, value: &T) -> Result<u8> {
        value.serialize(self)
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
        value.serialize(self.variant(name)?)
    }

    fn serialize_seq(self, count: Option<usize>) -> Result<Parts<'w, 'a>> {
        self.parts(count, false)
    }

    fn serialize_tuple(self, count: usize) -> Result<Parts<'w, 'a>> {
        self.serialize_seq(Some(count))
    }

    fn serialize_tuple_struct(self, _: &str, count: usize) -> Result<Parts<'w, 'a>> {
        self.serialize_seq(Some(count))
    }

    fn serialize_tuple_variant(
        self,
        _: &str,
        _: u32,
        name: &str,
        count: usize,
    ) -> Result<Parts<'w, 'a>> {
        self.variant(name)?.serialize_seq(Some(count))
    }

    fn serialize_map(self, count: Option<usize>) -> Result<Parts<'w, 'a>> {
        self.parts(count, true)
    }

    fn serialize_struct(self, _: &str, count: usize) -> Result<Parts<'w, 'a>> {
        self.serialize_map(Some(count))
    }

    fn serialize_struct_variant(
        self,
        _: &str,
        _: u32,
        name: &str,
        count: usize,
    ) -> Result<Parts<'w, 'a>> {
        self.variant(name)?.serialize_map(Some(count))
    }

    /// Writes a sequence of `u8` as bytes. Commands are such sequences.
    #[inline(always)]
    fn collect_seq<I: IntoIterator<Item: Serialize>>(self, items: I) -> Result<u8> {
        let items = items.into_iter();
        let count = items.size_hint();
        if matches!(type_name::<I::Item>(), "u8" | "&u8") && Some(count.0) == count.1 {
            encode::write_bin_len(self.bytes, count.0 as u32)?;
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
