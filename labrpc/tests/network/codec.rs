//! The promises of labgob to servers that save and send, and to the battery that reads their
//! messages.

use std::collections::{BTreeMap, HashMap, VecDeque};

use labgob::{DecodeError, Decoder, Encoder, Value, from_bytes, to_bytes};
use proptest::collection::{btree_map, vec};
use proptest::prelude::*;
use serde::de::{
    DeserializeOwned, Deserializer, Error as _, IgnoredAny, MapAccess, SeqAccess, Visitor,
};
use serde::{Deserialize, Serialize};

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
struct Entry {
    term: u64,
    command: Vec<u8>,
}

/// Has a field for each shape that a message or a saved state may have.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
struct Everything {
    numbers: (u8, u16, u32, u64, usize),
    unit: Unit,
    signed: (i8, i16, i32, i64, isize),
    floats: (f32, f64),
    others: (bool, char, String, ()),
    vote: Option<usize>,
    log: Vec<Entry>,
    small: (Vec<Newtype>, [u8; 3], Vec<Option<u8>>),
    store: BTreeMap<String, BTreeMap<i32, String>>,
    tree: Tree,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
struct Unit;

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
struct Newtype(u8);

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
enum Tree {
    Leaf,
    Number(i64),
    Pair(Box<Tree>, u8),
    Named { left: Option<Box<Tree>>, right: Vec<Tree> },
}

fn tree() -> impl Strategy<Value = Tree> {
    let leaf = prop_oneof![Just(Tree::Leaf), any::<i64>().prop_map(Tree::Number)];
    leaf.prop_recursive(5, 20, 3, |tree| {
        let boxed = tree.clone().prop_map(Box::new);
        prop_oneof![
            (boxed.clone(), any::<u8>()).prop_map(|(tree, byte)| Tree::Pair(tree, byte)),
            (proptest::option::of(boxed), vec(tree, 0..3))
                .prop_map(|(left, right)| Tree::Named { left, right }),
        ]
    })
}

fn everything() -> impl Strategy<Value = Everything> {
    let entry = (any::<u64>(), vec(any::<u8>(), 0..300));
    let log = vec(entry.prop_map(|(term, command)| Entry { term, command }), 0..20);
    let small =
        (vec(any::<u8>().prop_map(Newtype), 0..3), any::<[u8; 3]>(), any::<Vec<Option<u8>>>());
    let store = btree_map(any::<String>(), btree_map(any::<i32>(), any::<String>(), 0..3), 0..3);
    let scalars = (any::<(u8, u16, u32, u64, usize)>(), any::<(i8, i16, i32, i64, isize)>());
    let others = (any::<(f32, f64)>(), any::<(bool, char, String, ())>(), any::<Option<usize>>());
    (scalars, others, log, small, store, tree()).prop_map(
        |((numbers, signed), (floats, others, vote), log, small, store, tree)| Everything {
            numbers,
            unit: Unit,
            signed,
            floats,
            others,
            vote,
            log,
            small,
            store,
            tree,
        },
    )
}

proptest! {
    #[test]
    fn a_decoded_value_equals_the_encoded_one(value in everything()) {
        let bytes = to_bytes(&value).expect("it can be encoded");
        prop_assert_eq!(from_bytes::<Everything>(&bytes), Ok(value.clone()));
        prop_assert_eq!(to_bytes(&value.clone()), Ok(bytes.clone()), "equal values give equal bytes");

        let saved = Value::new(&bytes).field("vote").expect("each field can be found by its name");
        prop_assert_eq!(saved.as_u64(), value.vote.map(|vote| vote as u64));
        let terms = Value::new(&bytes).field("log").and_then(Value::elements).expect("there is a log");
        let terms: Vec<_> = terms.map(|entry| entry.field("term").and_then(Value::as_u64)).collect();
        prop_assert_eq!(terms, value.log.iter().map(|entry| Some(entry.term)).collect::<Vec<_>>());
    }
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

#[test]
fn a_field_can_have_a_long_name() {
    #[derive(Serialize)]
    struct Reply {
        first_index_of_conflicting_terms: u64,
    }
    let bytes = to_bytes(&Reply { first_index_of_conflicting_terms: 3 }).expect("a reply");
    let field = Value::new(&bytes).field("first_index_of_conflicting_terms");
    assert_eq!(field.and_then(Value::as_u64), Some(3));
}

/// TestGOB from the classic lab: one buffer with values of several types.
#[test]
fn saved_values_come_back_in_order() {
    let log = vec![Entry { term: 2, command: vec![1, 2] }, Entry { term: 3, command: vec![] }];
    let mut encoder = Encoder::new();
    encoder.encode(&3_u64).expect("a term");
    encoder.encode(&Some(1_usize)).expect("a vote");
    encoder.encode(&log).expect("a log");
    for entry in &log {
        encoder.encode(&(entry.term, &entry.command)).expect("an entry");
    }
    let bytes = encoder.finish();

    let mut decoder = Decoder::new(&bytes);
    assert_eq!(decoder.decode::<u64>(), Ok(3));
    assert_eq!(decoder.decode::<Option<usize>>(), Ok(Some(1)));
    assert_eq!(decoder.decode::<Vec<Entry>>().as_ref(), Ok(&log));
    for Entry { term, command } in log {
        assert_eq!(decoder.decode::<(u64, Vec<u8>)>(), Ok((term, command)));
    }
    assert_eq!(decoder.finish(), Ok(()));
}

#[test]
fn truncating_keeps_the_first_values() {
    let mut encoder = Encoder::new();
    encoder.encode("kept").expect("a string");
    encoder.encode(&1_u64).expect("a number");
    encoder.truncate(1);
    encoder.encode(&2_u64).expect("a number");

    let mut decoder = Decoder::new(encoder.as_bytes());
    assert_eq!(decoder.decode::<String>().as_deref(), Ok("kept"));
    assert_eq!(decoder.decode::<u64>(), Ok(2));
    assert_eq!(decoder.finish(), Ok(()));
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

#[test]
fn a_value_of_another_shape_is_an_error() {
    let text = |error: DecodeError| error.to_string();
    assert_eq!(
        from_bytes::<Entry>(&[7]).map_err(text),
        Err("no `Entry` can be read from these bytes: expected a struct".to_owned())
    );
    assert_eq!(
        from_bytes::<Vec<u64>>(&[7]).map_err(text),
        Err("no `Vec<u64>` can be read from these bytes: expected a sequence".to_owned())
    );
}

/// Many students make this mistake: they read the values in another order, or as other types, than
/// they saved them.
#[test]
fn an_error_names_both_types_and_the_place() {
    let mut encoder = Encoder::new();
    encoder.encode(&3_u64).expect("a term");
    encoder.encode(&None::<usize>).expect("no vote");
    encoder.encode(&vec![Entry { term: 1, command: vec![] }]).expect("a log");
    let bytes = encoder.finish();

    let mut decoder = Decoder::new(&bytes);
    let text = |error: Option<DecodeError>| error.expect("a mistake").to_string();
    assert_eq!(
        text(decoder.decode::<Option<usize>>().err()),
        "value 1 was saved as `u64` and read as `Option<usize>`: read the same types in the same order"
    );
    assert_eq!(decoder.decode::<u64>(), Ok(3), "after an error you may try another type");
    assert_eq!(
        text(decoder.decode::<Vec<Entry>>().err()),
        "value 2 was saved as `Option<usize>` and read as `Vec<Entry>`: read the same types in the \
         same order"
    );
    assert_eq!(decoder.decode::<Option<usize>>(), Ok(None));
    assert_eq!(
        text(decoder.clone().finish().err()),
        "value 3 was saved as `Vec<Entry>`, but never read"
    );
    decoder.decode::<Vec<Entry>>().expect("a log");
    assert_eq!(
        text(decoder.decode::<u64>().err()),
        "value 4 was read as `u64`, but no `Encoder` saved it"
    );
    assert_eq!(
        text(Decoder::new(&to_bytes(&7).expect("a number")).decode::<i32>().err()),
        "value 1 was read as `i32`, but no `Encoder` saved it"
    );
}

#[test]
fn a_saved_reference_is_read_as_an_owned_value() {
    let log = [Entry { term: 2, command: vec![1] }];
    let mut encoder = Encoder::new();
    encoder.encode("text").expect("a string");
    encoder.encode(&log[..]).expect("a slice");
    encoder.encode(&(&3_u64, &log[..])).expect("references");
    let bytes = encoder.finish();

    let mut decoder = Decoder::new(&bytes);
    assert_eq!(decoder.decode::<String>().as_deref(), Ok("text"));
    assert_eq!(decoder.decode::<Vec<Entry>>().as_deref(), Ok(&log[..]));
    assert_eq!(decoder.decode::<(u64, Vec<Entry>)>(), Ok((3, log.to_vec())));
}

#[test]
fn a_value_that_cannot_be_encoded_leaves_the_others() {
    struct Secret;

    impl Serialize for Secret {
        fn serialize<S: serde::Serializer>(&self, _: S) -> Result<S::Ok, S::Error> {
            Err(serde::ser::Error::custom("it is secret"))
        }
    }
    let mut encoder = Encoder::new();
    encoder.encode(&3_u64).expect("a term");
    let before = encoder.as_bytes().to_vec();
    let error = encoder.encode(&("half", Secret)).expect_err("the second half cannot be encoded");
    assert_eq!(error.to_string(), "a `(str, Secret)` cannot be encoded: it is secret");
    assert_eq!(encoder.as_bytes(), before);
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
    let fields = value.fields().into_iter().flatten().map(|(_, field)| field);
    let parts = fields.chain(value.elements().into_iter().flatten());
    assert!(parts.map(|part| part.bytes().len()).sum::<usize>() <= bytes.len(), "{bytes:?}");
}

/// Random bytes with many markers and small lengths, so that the decoder gets beyond the first
/// header.
fn likely_bytes() -> impl Strategy<Value = Vec<u8>> {
    let likely = proptest::sample::select(b"LeafNumberPairNamedleftright".to_vec());
    vec(prop_oneof![any::<u8>(), 0x80_u8..=0xa6, 0xc0_u8..=0xdf, 0_u8..=4, likely], 0..60)
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(1_000))]

    #[test]
    fn random_bytes_do_not_panic(bytes in likely_bytes()) {
        decode_into_all(&bytes);
    }

}

proptest! {
    #[test]
    fn a_changed_or_shortened_message_does_not_panic(
        value in everything(),
        change in any::<(prop::sample::Index, u8)>(),
        end: prop::sample::Index,
    ) {
        let mut bytes = to_bytes(&value).expect("it can be encoded");
        let end = end.index(bytes.len());
        from_bytes::<Everything>(&bytes[..end]).expect_err("a part of a message is no message");
        *change.0.get_mut(&mut bytes) = change.1;
        decode_into_all(&bytes);
    }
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

/// Each accessor only returns values of its own kind.
#[test]
fn a_value_is_only_read_as_its_own_kind() {
    fn read(value: impl Serialize) -> (Option<u64>, Option<bool>, Option<Vec<u8>>) {
        let bytes = to_bytes(&value).expect("it can be encoded");
        let value = Value::new(&bytes);
        (value.as_u64(), value.as_bool(), value.as_bytes().map(<[u8]>::to_vec))
    }
    for number in [0, 127, 128, 255, 256, 65_536, 1 << 32, u64::MAX] {
        assert_eq!(read(number), (Some(number), None, None));
    }
    assert_eq!(read(Some(true)), (None, Some(true), None));
    assert_eq!(read("x"), (None, None, None));
    let is_none =
        |option: Option<u64>| Value::new(&to_bytes(&option).expect("an option")).is_none();
    assert!(is_none(None) && !is_none(Some(0)), "an option shows whether it has a value");
    assert_eq!(read(-1), (None, None, None));
    assert_eq!(read(vec![1_u8, 200]), (None, None, Some(vec![1, 200])));
    assert_eq!(read(Vec::<u8>::new()), (None, None, Some(vec![])));
    assert_eq!(read(VecDeque::from([1_u8, 200])), (None, None, Some(vec![1, 200])));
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
            match self.as_map {
                true => serializer.collect_map(odd.map(|number| (number, number))),
                false => serializer.collect_seq(odd),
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
