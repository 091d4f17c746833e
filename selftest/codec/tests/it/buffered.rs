//! Bytes below the attributes with which serde reads a value into a buffer first.

use std::collections::BTreeMap;
use std::fmt::Debug;

use labgob::{Decoder, Encoder, from_bytes, to_bytes};
use proptest::prelude::*;
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(tag = "kind")]
enum Tagged {
    Noop,
    Command { bytes: Vec<u8> },
    Wrapped(Fields),
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(tag = "kind", content = "data")]
enum Adjacent {
    Command(Vec<u8>),
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(untagged)]
enum Untagged {
    Text(String),
    Bytes(Vec<u8>),
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
struct Fields {
    snapshot: Option<Vec<u8>>,
    commands: Vec<Vec<u8>>,
    by_key: BTreeMap<Vec<u8>, Box<[u8]>>,
    result: Result<Vec<u8>, String>,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
struct Flat {
    term: u64,
    #[serde(flatten)]
    fields: Fields,
}

#[derive(Debug, PartialEq, Serialize, Deserialize)]
enum Around<T> {
    One(Option<T>),
    Two(u8, Vec<T>),
    Named { values: BTreeMap<u8, T> },
}

/// Checks the value alone, and inside each kind of container.
#[track_caller]
fn assert_comes_back<T: Clone + Debug + PartialEq + Serialize + DeserializeOwned>(value: T) {
    assert_eq!(from_bytes(&to_bytes(&value).expect("it can be encoded")), Ok(value.clone()));
    let all = [
        Around::One(Some(value.clone())),
        Around::Two(2, vec![value.clone()]),
        Around::Named { values: [(3, value)].into() },
    ];
    let mut encoder = Encoder::new();
    encoder.encode(&all).expect("it can be encoded");
    assert_eq!(Decoder::new(&encoder.finish()).decode(), Ok(all));
}

proptest! {
    #[test]
    fn bytes_come_back_below_every_attribute(text in ".{0,9}", other in any::<Vec<u8>>()) {
        for bytes in [text.clone().into_bytes(), other] {
            let fields = Fields {
                snapshot: Some(bytes.clone()),
                commands: vec![bytes.clone(), Vec::new()],
                by_key: [(bytes.clone(), bytes.clone().into())].into(),
                result: Ok(bytes.clone()),
            };
            assert_comes_back(Tagged::Command { bytes: bytes.clone() });
            assert_comes_back(Tagged::Wrapped(fields.clone()));
            assert_comes_back(Flat { term: 1, fields });
            assert_comes_back(Adjacent::Command(bytes.clone()));
            assert_comes_back(Untagged::Bytes(bytes));
        }
        assert_comes_back(Untagged::Text(text));
        assert_comes_back(Tagged::Noop);
    }
}

#[test]
fn borrowed_bytes_come_back_below_a_tag() {
    #[derive(Debug, PartialEq, Serialize, Deserialize)]
    #[serde(tag = "kind")]
    enum Borrowing<'a> {
        Command { bytes: &'a [u8] },
    }
    let value = Borrowing::Command { bytes: b"abc" };
    assert_eq!(from_bytes(&to_bytes(&value).expect("it can be encoded")), Ok(value));
}

#[test]
fn the_error_for_a_wide_number_below_a_tag_names_the_attributes() {
    #[derive(Debug, Serialize, Deserialize)]
    #[serde(tag = "kind")]
    enum Wide {
        Request { id: u128 },
    }
    let bytes = to_bytes(&Wide::Request { id: 7 }).expect("it can be encoded");
    let error = from_bytes::<Wide>(&bytes).expect_err("serde's buffer has no u128").to_string();
    assert!(error.contains("u128") && error.contains("`tag`, `flatten` or `untagged`"), "{error}");
}
