//! Gets the bytes out of a sequence whose items are only known to be `Serialize`.

use std::any::{TypeId, type_name};
use std::fmt::Error;
use std::{ptr, slice};

use serde::{Serialize, Serializer};

/// Returns the remaining bytes of `items`, if it is an iterator over a `[u8]`.
///
/// A loop over the items is only as fast as a copy if the compiler inlines it. In an incremental
/// build, such as a student's, it does not.
#[inline(always)]
#[allow(unsafe_code)]
pub(crate) fn as_slice<I>(items: &I) -> Option<&[u8]> {
    if typeid::of::<I>() != TypeId::of::<slice::Iter<'static, u8>>() {
        return None;
    }
    // SAFETY: `I` is `slice::Iter<'x, u8>` for some `'x`, which outlives the borrow of `items`. The
    // type is covariant, so it is also an iterator with the lifetime of that borrow.
    let items = unsafe { &*ptr::from_ref(items).cast::<slice::Iter<'_, u8>>() };
    Some(items.as_slice())
}

/// Whether `T` is `u8`, or a reference to one. The optimizer turns this into a constant.
#[inline(always)]
pub(crate) fn is_byte<T>() -> bool {
    matches!(type_name::<T>(), "u8" | "&u8")
}

/// The value of a `T` for which [`is_byte`] holds. The compiler turns this into a load.
#[inline(always)]
pub(crate) fn byte_of<T: Serialize>(value: T) -> u8 {
    value.serialize(OnlyByte).unwrap_or(0)
}

/// A serializer that returns a `u8`, and refuses every other type.
struct OnlyByte;

type Impossible = serde::ser::Impossible<u8, Error>;

macro_rules! refuse {
    ($($method:ident $(<$value:ident>)? ($($argument:ty),*) -> $ok:ty;)*) => {
        $(fn $method $(<$value: Serialize + ?Sized>)? (self, $(_: $argument),*) -> Result<$ok, Error> {
            Err(Error)
        })*
    };
}

impl Serializer for OnlyByte {
    type Ok = u8;
    type Error = Error;
    type SerializeSeq = Impossible;
    type SerializeTuple = Impossible;
    type SerializeTupleStruct = Impossible;
    type SerializeTupleVariant = Impossible;
    type SerializeMap = Impossible;
    type SerializeStruct = Impossible;
    type SerializeStructVariant = Impossible;

    #[inline(always)]
    fn serialize_u8(self, value: u8) -> Result<u8, Error> {
        Ok(value)
    }

    refuse! {
        serialize_bool(bool) -> u8;
        serialize_i8(i8) -> u8;
        serialize_i16(i16) -> u8;
        serialize_i32(i32) -> u8;
        serialize_i64(i64) -> u8;
        serialize_u16(u16) -> u8;
        serialize_u32(u32) -> u8;
        serialize_u64(u64) -> u8;
        serialize_f32(f32) -> u8;
        serialize_f64(f64) -> u8;
        serialize_char(char) -> u8;
        serialize_str(&str) -> u8;
        serialize_bytes(&[u8]) -> u8;
        serialize_none() -> u8;
        serialize_some<T>(&T) -> u8;
        serialize_unit() -> u8;
        serialize_unit_struct(&str) -> u8;
        serialize_unit_variant(&str, u32, &str) -> u8;
        serialize_newtype_struct<T>(&str, &T) -> u8;
        serialize_newtype_variant<T>(&str, u32, &str, &T) -> u8;
        serialize_seq(Option<usize>) -> Impossible;
        serialize_tuple(usize) -> Impossible;
        serialize_tuple_struct(&str, usize) -> Impossible;
        serialize_tuple_variant(&str, u32, &str, usize) -> Impossible;
        serialize_map(Option<usize>) -> Impossible;
        serialize_struct(&str, usize) -> Impossible;
        serialize_struct_variant(&str, u32, &str, usize) -> Impossible;
    }
}
