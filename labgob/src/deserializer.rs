//! Takes structs and sequences apart, and lets `rmp-serde` read everything else.
//!
//! The compiler copies the whole reader of `rmp-serde` for each type that it reads. For the structs
//! of a Raft, these copies took a third of its build.

use rmp_serde::decode::Error;
use serde::de::value::{BorrowedStrDeserializer, MapDeserializer, SeqDeserializer};
use serde::de::{Deserializer, Error as _, IntoDeserializer, Visitor};

use crate::value::Value;

type Result<T> = std::result::Result<T, Error>;

/// Reads one value, whose lengths and depth are checked.
pub(crate) struct Reader<'de>(pub(crate) Value<'de>);

macro_rules! by_rmp_serde {
    ($($method:ident $(($($arg:ident: $type:ty),*))?)*) => {
        $(fn $method<V: Visitor<'de>>(self, $($($arg: $type,)*)? to: V) -> Result<V::Value> {
            rmp_serde::Deserializer::from_read_ref(self.0.bytes()).$method($($($arg,)*)? to)
        })*
    };
}

impl<'de> Deserializer<'de> for Reader<'de> {
    type Error = Error;

    fn is_human_readable(&self) -> bool {
        false
    }

    fn deserialize_struct<V: Visitor<'de>>(self, _: &str, _: &[&str], to: V) -> Result<V::Value> {
        let Some(fields) = self.0.fields() else { return self.deserialize_seq(to) };
        let key = |name| BorrowedStrDeserializer::new(str::from_utf8(name).unwrap_or_default());
        to.visit_map(MapDeserializer::new(fields.map(|(name, value)| (key(name), Self(value)))))
    }

    fn deserialize_seq<V: Visitor<'de>>(self, to: V) -> Result<V::Value> {
        if let Some(bytes) = self.0.as_bytes() {
            return SeqDeserializer::new(bytes.iter().copied()).deserialize_seq(to);
        }
        let elements = self.0.elements().ok_or_else(|| Error::custom("no struct or sequence"))?;
        SeqDeserializer::new(elements.map(Self)).deserialize_seq(to)
    }

    fn deserialize_ignored_any<V: Visitor<'de>>(self, to: V) -> Result<V::Value> {
        to.visit_unit()
    }

    by_rmp_serde! {
        deserialize_any deserialize_bool deserialize_char deserialize_str deserialize_string
        deserialize_u8 deserialize_u16 deserialize_u32 deserialize_u64 deserialize_u128
        deserialize_i8 deserialize_i16 deserialize_i32 deserialize_i64 deserialize_i128
        deserialize_f32 deserialize_f64 deserialize_bytes deserialize_byte_buf deserialize_unit
        deserialize_identifier deserialize_option deserialize_map
        deserialize_tuple(count: usize)
        deserialize_unit_struct(name: &'static str)
        deserialize_newtype_struct(name: &'static str)
        deserialize_tuple_struct(name: &'static str, count: usize)
        deserialize_enum(name: &'static str, variants: &'static [&'static str])
    }
}

impl<'de> IntoDeserializer<'de, Error> for Reader<'de> {
    type Deserializer = Self;

    fn into_deserializer(self) -> Self {
        self
    }
}
