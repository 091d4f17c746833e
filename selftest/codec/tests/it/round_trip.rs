//! A value comes back as it was encoded.

use std::collections::{BTreeMap, VecDeque};

use labgob::{Value, from_bytes, to_bytes};
use proptest::proptest;
use serde::de::{Deserializer, IgnoredAny, MapAccess, Visitor};
use serde::{Deserialize, Serialize};

use super::common::{Entry, Everything, everything, seeded};

#[test]
fn a_decoded_value_equals_the_encoded_one() {
    proptest!(seeded(128), |(value in everything())| {
        let bytes = to_bytes(&value).expect("it can be encoded");
        assert_eq!(from_bytes::<Everything>(&bytes), Ok(value.clone()));
        assert_eq!(to_bytes(&value.clone()), Ok(bytes.clone()), "equal values give equal bytes");

        assert_eq!(rmp_serde::from_slice::<Everything>(&bytes).ok().as_ref(), Some(&value), "MessagePack");

        let saved = Value::new(&bytes).field("vote").expect("each field can be found by its name");
        assert_eq!(saved.as_u64(), value.vote.map(|vote| vote as u64));
        let terms =
            Value::new(&bytes).field("log").and_then(Value::elements).expect("there is a log");
        let terms: Vec<_> =
            terms.map(|entry| entry.field("term").and_then(Value::as_u64)).collect();
        assert_eq!(terms, value.log.iter().map(|entry| Some(entry.term)).collect::<Vec<_>>());
    });
}

/// A clerk may choose a random `u128` as its ID.
#[test]
fn numbers_of_every_width_come_back() {
    let wide = (u128::MAX, 7_u128, i128::MIN);
    assert_eq!(from_bytes(&to_bytes(&wide).expect("numbers")), Ok(wide));
    for number in [-1, -32, -33, -129, -32_769, i64::MIN] {
        let bytes = to_bytes(&number).expect("a number");
        assert_eq!(from_bytes(&bytes), Ok(number));
    }
}

/// Students may use any of serde's attributes.
#[test]
fn structs_with_attributes_come_back() {
    #[derive(Debug, PartialEq, Serialize, Deserialize)]
    #[serde(tag = "kind")]
    enum Tagged {
        Put { key: String },
    }
    #[derive(Debug, PartialEq, Serialize, Deserialize)]
    struct Flat {
        #[serde(flatten)]
        vote: Vote,
    }
    #[derive(Debug, PartialEq, Serialize, Deserialize)]
    #[serde(deny_unknown_fields, rename_all = "camelCase")]
    struct Vote {
        #[serde(default, skip_serializing_if = "Option::is_none")]
        voted_for: Option<usize>,
    }
    #[derive(Debug, PartialEq, Serialize, Deserialize)]
    struct All<'a> {
        tagged: Vec<Tagged>,
        flat: Flat,
        votes: VecDeque<Vote>,
        borrowed: &'a str,
        time: std::time::Duration,
        range: std::ops::Range<u64>,
    }
    let all = All {
        tagged: vec![Tagged::Put { key: "k".to_owned() }],
        flat: Flat { vote: Vote { voted_for: Some(2) } },
        votes: VecDeque::from([Vote { voted_for: None }, Vote { voted_for: Some(0) }]),
        borrowed: "text",
        time: std::time::Duration::from_millis(1_500),
        range: 3..5,
    };
    assert_eq!(from_bytes(&to_bytes(&all).expect("it can be encoded")), Ok(all));
}

/// Derived code also takes the names as bytes. Code written by hand often does not.
#[test]
fn the_names_of_fields_are_read_as_text() {
    struct Names;

    impl<'de> Visitor<'de> for Names {
        type Value = Vec<&'de str>;

        fn expecting(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
            f.write_str("fields")
        }
        fn visit_map<A: MapAccess<'de>>(self, mut fields: A) -> Result<Self::Value, A::Error> {
            let mut names = Vec::new();
            while let Some((name, IgnoredAny)) = fields.next_entry()? {
                names.push(name);
            }
            Ok(names)
        }
    }
    #[derive(Debug, PartialEq)]
    struct ByHand<'de>(Vec<&'de str>);

    impl<'de> Deserialize<'de> for ByHand<'de> {
        fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
            deserializer.deserialize_struct("Entry", &[], Names).map(Self)
        }
    }
    let bytes = to_bytes(&Entry { term: 1, command: vec![2] }).expect("an entry");
    assert_eq!(from_bytes(&bytes), Ok(ByHand(vec!["term", "command"])));
}

/// If an iterator filters its elements, serde does not know their number before the end.
#[test]
fn elements_of_unknown_number_are_complete() {
    struct Odd {
        as_map: bool,
        below: u16,
    }
    impl Serialize for Odd {
        fn serialize<S: serde::Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
            let odd = (0..self.below).filter(|number| number % 2 == 1);
            if self.as_map {
                serializer.collect_map(odd.map(|number| (number, number)))
            } else {
                serializer.collect_seq(odd)
            }
        }
    }
    for below in [0, 2, 700] {
        let [seq, map] = [false, true]
            .map(|as_map| to_bytes(&(Odd { as_map, below }, 7)).expect("it can be encoded"));
        let odd = (0..below).filter(|number| number % 2 == 1);
        assert_eq!(from_bytes(&seq), Ok((odd.clone().collect::<Vec<_>>(), 7)));
        let pairs = odd.map(|number| (number, number)).collect::<BTreeMap<_, _>>();
        assert_eq!(from_bytes(&map), Ok((pairs, 7)));
    }
}

/// Formats without names of fields, such as bincode, do not tell these two apart.
#[test]
fn a_struct_can_be_read_from_a_tuple() {
    let bytes = to_bytes(&(1_u64, vec![2_u8])).expect("a tuple");
    assert_eq!(from_bytes(&bytes), Ok(Entry { term: 1, command: vec![2] }));
}
