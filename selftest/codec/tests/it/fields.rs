//! `Value` reads a message without knowing its type.

use std::collections::VecDeque;

use labgob::{Encoder, Value, to_bytes};
use serde::Serialize;

use super::common::{Entry, Tree};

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

#[test]
fn saved_values_are_read_without_their_types() {
    let mut encoder = Encoder::new();
    encoder.encode(&-3).expect("a number");
    encoder.encode(&Some("x")).expect("a string");
    encoder.encode(&Tree::Pair(Box::new(Tree::Leaf), 2)).expect("a tree");
    encoder.encode(&[Entry { term: 1, command: vec![7; 3] }]).expect("a log");
    let values = Value::parse_all(encoder.as_bytes()).expect("four values");
    assert_eq!(values[0].as_i64(), Some(-3));
    assert_eq!(values[1].as_str(), Some("x"));
    assert_eq!(values[2].variant(), Some("Pair"));
    assert_eq!(values[3].elements().map(Iterator::count), Some(1));
    let lines: Vec<_> = values.iter().map(Value::to_string).collect();
    assert_eq!(lines, ["-3", "\"x\"", "{Pair: [\"Leaf\", 2]}", "[{term: 1, command: <3 bytes>}]"]);
    Value::parse(encoder.as_bytes()).expect_err("there is more than one");
}
