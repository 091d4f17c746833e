//! Damaged bytes, and those of another type, give an error and never a panic.

use std::collections::HashMap;

use labgob::{DecodeError, Decoder, Value, from_bytes, to_bytes};
use proptest::collection::vec;
use proptest::prelude::*;
use proptest::sample::{Index, select};
use serde::Deserialize;
use serde::de::{DeserializeOwned, Deserializer, Error as _, IgnoredAny, SeqAccess, Visitor};

use super::common::{Entry, Everything, Tree, everything, seeded};

#[test]
fn a_value_of_another_shape_is_an_error() {
    let text = |error: DecodeError| error.to_string();
    assert_eq!(
        from_bytes::<Entry>(&[7]).map_err(text),
        Err("no `Entry` can be read from these bytes: expected struct Entry, found integer `7`"
            .to_owned())
    );
    assert_eq!(
        from_bytes::<Vec<u64>>(&[7]).map_err(text),
        Err("no `Vec<u64>` can be read from these bytes: expected a sequence, found integer `7`"
            .to_owned())
    );
}

/// Decodes `bytes` as types of all shapes, and as a `Value`.
fn decode_into_all(bytes: &[u8]) {
    fn decode<T: DeserializeOwned>(bytes: &[u8]) {
        let _ = from_bytes::<T>(bytes);
        let _ = Decoder::new(bytes).decode::<T>();
    }
    decode::<Everything>(bytes);
    decode::<Tree>(bytes);
    decode::<IgnoredAny>(bytes);
    decode::<Vec<Vec<u8>>>(bytes);
    decode::<HashMap<Option<i8>, f64>>(bytes);
    decode::<u128>(bytes);
    let value = Value::new(bytes);
    assert_ne!(value.to_string(), "");
    let fields = value.fields().into_iter().flatten().map(|(_, field)| field);
    let parts = fields.chain(value.elements().into_iter().flatten());
    assert!(parts.map(|part| part.bytes().len()).sum::<usize>() <= bytes.len(), "{bytes:?}");
}

/// A random byte, often a marker or a small length, so that the decoder gets beyond the first header.
fn likely_byte() -> impl Strategy<Value = u8> {
    let names = &b"LeafNumberPairNamedleftright"[..];
    prop_oneof![any::<u8>(), 0x80..=0xa6_u8, 0xc0..=0xdf_u8, 0..=4_u8, select(names)]
}

#[test]
fn random_bytes_do_not_panic() {
    proptest!(seeded(1_000), |(bytes in vec(likely_byte(), 0..60))| decode_into_all(&bytes));
}

#[test]
fn a_changed_or_shortened_message_does_not_panic() {
    proptest!(seeded(128), |(value in everything(), end in any::<Index>(), changed in any::<(Index, u8)>())| {
        let mut bytes = to_bytes(&value).expect("it can be encoded");
        let end = end.index(bytes.len());
        let place = changed.0.index(bytes.len());
        from_bytes::<Everything>(&bytes[..end]).expect_err("a part of a message is no message");
        bytes[place] = changed.1;
        decode_into_all(&bytes);
    });
}

/// A collection allocates memory for `size_hint` elements.
#[test]
fn a_wrong_length_allocates_nothing() {
    #[derive(Debug)]
    struct Hint;

    impl<'de> Deserialize<'de> for Hint {
        fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
            deserializer.deserialize_any(Self)
        }
    }
    impl<'de> Visitor<'de> for Hint {
        type Value = Self;

        fn expecting(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
            f.write_str("elements")
        }
        fn visit_seq<A: SeqAccess<'de>>(self, elements: A) -> Result<Self, A::Error> {
            Err(A::Error::custom(format_args!("{:?}", elements.size_hint())))
        }
    }
    let error = from_bytes::<Hint>(&[0xdd, 0, 0, 0, 2, 1, 2]).expect_err("it reports its hint");
    assert_eq!(error.to_string(), "no `Hint` can be read from these bytes: Some(2)");
    for marker in [0xc6, 0xdb, 0xdd, 0xdf] {
        let error =
            from_bytes::<Hint>(&[marker, 0xff, 0xff, 0xff, 0xff, 1, 2]).expect_err("it lies");
        assert!(error.to_string().ends_with(": the bytes are damaged or cut short"), "{error}");
    }
}

#[test]
fn the_tag_for_a_repeated_type_is_damage_before_the_first_value() {
    let mut encoder = labgob::Encoder::new();
    encoder.encode(&1_u64).expect("a number");
    encoder.encode(&2_u64).expect("a number");
    let bytes = encoder.finish();
    let mut decoder = Decoder::new(&bytes);
    assert_eq!(decoder.decode::<u64>().ok(), Some(1));
    let second = &bytes[decoder.position()..];
    assert_eq!(decoder.decode::<u64>().ok(), Some(2));

    let error = Decoder::new(second).decode::<u64>().expect_err("the first value is cut off");
    assert!(error.to_string().ends_with("a value begins with 0xc1"), "{error}");
}

/// Uses the smallest stack that a thread of the lab has.
#[test]
fn nesting_does_not_overflow_the_stack() {
    #[derive(Debug, Deserialize)]
    enum Chain {
        #[serde(rename = "x")]
        Link(#[allow(dead_code)] Box<Chain>),
    }
    let decode = || {
        for head in [&[0x91][..], &[0x81, 0xa1, b'x']] {
            let bytes = head.repeat(100_000);
            from_bytes::<Chain>(&bytes).expect_err("too deep");
            decode_into_all(&bytes);
        }
    };
    let thread = std::thread::Builder::new().stack_size(1 << 20).spawn(decode).expect("a thread");
    thread.join().expect("a stack of 1 MiB is enough");
}

#[test]
fn bytes_after_the_value_are_an_error() {
    let error = from_bytes::<u64>(&[7, 8]).expect_err("two values");
    let text = "no `u64` can be read from these bytes: 1 bytes are left over";
    assert_eq!(error.to_string(), text);
}
