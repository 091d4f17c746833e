//! Compares the type that a value was saved as with the type that it is read as.
//!
//! The two may differ: a server often saves a struct of references, and reads one that owns its
//! fields. But MessagePack does not mark options and tuples, and serde ignores unknown fields. So
//! the decoder checks these itself.

use serde::de::value::Error;
use serde::de::{Deserialize, Deserializer, Error as _, Visitor};

use crate::value::Value;

/// Removes modules and references: `&alloc::vec::Vec<raft::log::Entry>` becomes `Vec<Entry>`.
#[cold]
pub(crate) fn short_name(type_name: &str) -> String {
    words(type_name).filter(|word| !word.ends_with([':', '&'])).collect()
}

/// Whether the two names differ only in modules, references and ownership.
pub(crate) fn is_same_type(saved: &str, read: &str) -> bool {
    let owned =
        |name| short_name(name).replace('[', "Vec<").replace(']', ">").replace("String", "str");
    saved == read || owned(saved) == owned(read)
}

/// Whether both types have their options and tuples in the same places.
pub(crate) fn is_same_shape(saved: &str, read: &str) -> bool {
    shape(saved) == shape(read)
}

/// Reduces a type's name to its tuples and options: `(u64, Option<Vec<u8>>)` becomes `(,?)`.
fn shape(type_name: &str) -> String {
    let mut shape = String::new();
    let mut open_brackets = Vec::new();
    for word in words(type_name) {
        if word == "Option<" {
            shape.push('?');
        }
        let Some(sign) = word.chars().next_back() else { continue };
        if matches!(sign, '(' | ')') || sign == ',' && open_brackets.last() == Some(&'(') {
            shape.push(sign);
        }
        match sign {
            '(' | '<' => open_brackets.push(sign),
            ')' | '>' => drop(open_brackets.pop()),
            _ => {}
        }
    }
    shape
}

/// Splits a type's name after each punctuation mark or space: `Vec<u8>` gives `Vec<` and `u8>`.
fn words(type_name: &str) -> impl Iterator<Item = &str> {
    type_name.split_inclusive(|c: char| !(c.is_alphanumeric() || c == '_'))
}

/// Whether a struct with these fields would ignore a field of `value`.
pub(crate) fn loses_a_field(value: Value<'_>, known: &[&str]) -> bool {
    let is_known = |name: &[u8]| known.iter().any(|known| known.as_bytes() == name);
    value.fields().into_iter().flatten().any(|(name, _)| !is_known(name))
}

/// The names of the fields of `T`, if it is a struct.
#[cold]
pub(crate) fn fields_of<'de, T: Deserialize<'de>>() -> Option<&'static [&'static str]> {
    let mut fields = None;
    let _always_fails = T::deserialize(FieldNames(&mut fields));
    fields
}

/// A deserializer that records which fields a struct asks for, and then fails.
struct FieldNames<'a>(&'a mut Option<&'static [&'static str]>);

impl<'de> Deserializer<'de> for FieldNames<'_> {
    type Error = Error;

    fn deserialize_any<V: Visitor<'de>>(self, _: V) -> Result<V::Value, Error> {
        Err(Error::custom("there is no value"))
    }

    fn deserialize_struct<V: Visitor<'de>>(
        self,
        _: &'static str,
        fields: &'static [&'static str],
        visitor: V,
    ) -> Result<V::Value, Error> {
        *self.0 = Some(fields);
        self.deserialize_any(visitor)
    }

    serde::forward_to_deserialize_any! {
        bool i8 i16 i32 i64 i128 u8 u16 u32 u64 u128 f32 f64 char str string bytes byte_buf option
        unit unit_struct newtype_struct seq tuple tuple_struct map enum identifier ignored_any
    }
}
