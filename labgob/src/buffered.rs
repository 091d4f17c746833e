//! Lets serde's attributes `tag`, `flatten` and `untagged` read a `Vec<u8>`.
//!
//! labgob writes a `Vec<u8>` as bytes. With these attributes, serde first reads a value into a
//! buffer without knowing its type. The buffer would give the bytes to a `String`, but not to a
//! `Vec<u8>`. So [`Reader`] presents bytes as a sequence to a caller of `deserialize_any`, and
//! forwards everything else.

use std::fmt;

use serde::de::value::SeqDeserializer;
use serde::de::{
    Deserialize, DeserializeSeed, Deserializer, EnumAccess, Error, MapAccess, SeqAccess,
    VariantAccess, Visitor,
};

use crate::identifier::Identifier;

/// The form in which a caller of `deserialize_any` gets bytes.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Bytes {
    AsSequence,
    /// A borrowed `&[u8]` needs this.
    AsSlice,
}

/// Wraps a deserializer, and each of serde's helpers through which it reaches the parts of a value.
pub(crate) struct Reader<T>(pub(crate) T, pub(crate) Bytes);

/// Wraps a visitor. `own` is the form of bytes for the visited value, and `parts` the form for the
/// values inside it.
struct Visiting<V> {
    visitor: V,
    own: Bytes,
    parts: Bytes,
}

impl<T> Reader<T> {
    /// Wraps the visitor of a value whose type is known. Its own bytes need no conversion.
    #[inline(always)]
    fn typed<V>(&self, visitor: V) -> Visiting<V> {
        Visiting { visitor, own: Bytes::AsSlice, parts: self.1 }
    }
}

/// Defines methods that ask for a value without parts.
macro_rules! scalars {
    ($($method:ident)*) => {
        $(#[inline(always)]
        fn $method<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, Self::Error> {
            self.0.$method(visitor)
        })*
    };
}

/// Defines methods that ask for a value with parts.
macro_rules! containers {
    ($($method:ident($($argument:ident: $type:ty),*);)*) => {
        $(#[inline(always)]
        fn $method<V>(self, $($argument: $type,)* visitor: V) -> Result<V::Value, Self::Error>
        where
            V: Visitor<'de>,
        {
            let visitor = self.typed(visitor);
            self.0.$method($($argument,)* visitor)
        })*
    };
}

impl<'de, D: Deserializer<'de>> Deserializer<'de> for Reader<D> {
    type Error = D::Error;

    fn deserialize_any<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, D::Error> {
        self.0.deserialize_any(Visiting { visitor, own: self.1, parts: self.1 })
    }

    fn deserialize_identifier<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, D::Error> {
        Identifier::deserialize(self.0)?.visit(visitor)
    }

    fn is_human_readable(&self) -> bool {
        self.0.is_human_readable()
    }

    scalars! {
        deserialize_bool deserialize_char deserialize_f32 deserialize_f64
        deserialize_i8 deserialize_i16 deserialize_i32 deserialize_i64 deserialize_i128
        deserialize_u8 deserialize_u16 deserialize_u32 deserialize_u64 deserialize_u128
        deserialize_str deserialize_string deserialize_bytes deserialize_byte_buf
        deserialize_unit deserialize_ignored_any
    }

    containers! {
        deserialize_option();
        deserialize_unit_struct(name: &'static str);
        deserialize_newtype_struct(name: &'static str);
        deserialize_seq();
        deserialize_tuple(length: usize);
        deserialize_tuple_struct(name: &'static str, length: usize);
        deserialize_map();
        deserialize_struct(name: &'static str, fields: &'static [&'static str]);
        deserialize_enum(name: &'static str, variants: &'static [&'static str]);
    }
}

/// Defines methods that visit a value without parts.
macro_rules! visit_scalars {
    ($($method:ident($($value:ident: $type:ty)?);)*) => {
        $(#[inline(always)]
        fn $method<E: Error>(self $(, $value: $type)?) -> Result<V::Value, E> {
            self.visitor.$method($($value)?)
        })*
    };
}

/// Defines methods that visit the parts of a value.
macro_rules! visit_containers {
    ($($method:ident($access:ident);)*) => {
        $(#[inline(always)]
        fn $method<A: $access<'de>>(self, access: A) -> Result<V::Value, A::Error> {
            self.visitor.$method(Reader(access, self.parts))
        })*
    };
}

impl<'de, V: Visitor<'de>> Visitor<'de> for Visiting<V> {
    type Value = V::Value;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.visitor.expecting(f)
    }

    /// All bytes are borrowed, because `rmp-serde` reads from a slice.
    fn visit_borrowed_bytes<E: Error>(self, bytes: &'de [u8]) -> Result<V::Value, E> {
        match self.own {
            Bytes::AsSequence => {
                self.visitor.visit_seq(SeqDeserializer::new(bytes.iter().copied()))
            }
            Bytes::AsSlice => self.visitor.visit_borrowed_bytes(bytes),
        }
    }

    visit_scalars! {
        visit_bool(value: bool);
        visit_i8(value: i8);
        visit_i16(value: i16);
        visit_i32(value: i32);
        visit_i64(value: i64);
        visit_u8(value: u8);
        visit_u16(value: u16);
        visit_u32(value: u32);
        visit_u64(value: u64);
        visit_f32(value: f32);
        visit_f64(value: f64);
        visit_str(value: &str);
        visit_borrowed_str(value: &'de str);
        visit_none();
        visit_unit();
    }

    visit_containers! {
        visit_some(Deserializer);
        visit_newtype_struct(Deserializer);
        visit_seq(SeqAccess);
        visit_map(MapAccess);
        visit_enum(EnumAccess);
    }
}

impl<'de, S: DeserializeSeed<'de>> DeserializeSeed<'de> for Reader<S> {
    type Value = S::Value;

    #[inline(always)]
    fn deserialize<D: Deserializer<'de>>(self, deserializer: D) -> Result<S::Value, D::Error> {
        self.0.deserialize(Reader(deserializer, self.1))
    }
}

impl<'de, A: SeqAccess<'de>> SeqAccess<'de> for Reader<A> {
    type Error = A::Error;

    #[inline(always)]
    fn next_element_seed<S>(&mut self, seed: S) -> Result<Option<S::Value>, A::Error>
    where
        S: DeserializeSeed<'de>,
    {
        self.0.next_element_seed(Reader(seed, self.1))
    }

    #[inline(always)]
    fn size_hint(&self) -> Option<usize> {
        self.0.size_hint()
    }
}

impl<'de, A: MapAccess<'de>> MapAccess<'de> for Reader<A> {
    type Error = A::Error;

    #[inline(always)]
    fn next_key_seed<S>(&mut self, seed: S) -> Result<Option<S::Value>, A::Error>
    where
        S: DeserializeSeed<'de>,
    {
        self.0.next_key_seed(Reader(seed, self.1))
    }

    #[inline(always)]
    fn next_value_seed<S: DeserializeSeed<'de>>(&mut self, seed: S) -> Result<S::Value, A::Error> {
        self.0.next_value_seed(Reader(seed, self.1))
    }

    #[inline(always)]
    fn size_hint(&self) -> Option<usize> {
        self.0.size_hint()
    }
}

impl<'de, A: EnumAccess<'de>> EnumAccess<'de> for Reader<A> {
    type Error = A::Error;
    type Variant = Reader<A::Variant>;

    #[inline(always)]
    fn variant_seed<S>(self, seed: S) -> Result<(S::Value, Self::Variant), A::Error>
    where
        S: DeserializeSeed<'de>,
    {
        let (name, variant) = self.0.variant_seed(Reader(seed, self.1))?;
        Ok((name, Reader(variant, self.1)))
    }
}

impl<'de, A: VariantAccess<'de>> VariantAccess<'de> for Reader<A> {
    type Error = A::Error;

    #[inline(always)]
    fn unit_variant(self) -> Result<(), A::Error> {
        self.0.unit_variant()
    }

    #[inline(always)]
    fn newtype_variant_seed<S: DeserializeSeed<'de>>(self, seed: S) -> Result<S::Value, A::Error> {
        self.0.newtype_variant_seed(Reader(seed, self.1))
    }

    containers! {
        tuple_variant(length: usize);
        struct_variant(fields: &'static [&'static str]);
    }
}
