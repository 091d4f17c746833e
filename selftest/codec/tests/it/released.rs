//! Programs that were written for the first release keep working.

use std::collections::VecDeque;

use labgob::{DecodeErrorKind, Decoder, EncodeErrorKind, Encoder, MAX_DEPTH, Raw, Value};
use labgob::{from_bytes, to_bytes};
use serde::ser::{SerializeSeq, Serializer};
use serde::{Deserialize, Serialize};

use super::common::{Entry, Tree};

fn saved<T: Serialize + ?Sized>(value: &T) -> Vec<u8> {
    let mut encoder = Encoder::with_capacity(16);
    encoder.encode(value).expect("it can be encoded");
    encoder.finish()
}

/// The first reference solution cut its buffer after an entry, and went on there.
#[test]
fn an_encoder_goes_on_after_a_buffer_that_was_cut() {
    let mut encoder = Encoder::new();
    encoder.encode(&Some((&1_u64, &vec![1_u8]))).expect("an entry");
    encoder.encode(&Some((&1_u64, &vec![2_u8]))).expect("an entry");
    let end = encoder.as_bytes().len();
    encoder.encode(&7_u64).expect("a term");
    let mut bytes = encoder.finish();
    bytes.truncate(end);

    let mut encoder = Encoder::appending_to(bytes);
    encoder.encode("removed again").expect("a string");
    encoder.truncate(0);
    encoder.encode(&None::<(u64, Vec<u8>)>).expect("the end of the log");
    let mut decoder = Decoder::new(encoder.as_bytes());
    assert_eq!(decoder.decode(), Ok(Some((1_u64, vec![1_u8]))));
    assert_eq!(decoder.decode(), Ok(Some((1_u64, vec![2_u8]))));
    assert_eq!((decoder.position(), decoder.is_at_end()), (end, false));
    assert_eq!(decoder.decode(), Ok(None::<(u64, Vec<u8>)>));
    assert!(decoder.is_at_end());
}

#[test]
fn each_pair_of_functions_reads_what_the_other_wrote() {
    assert_eq!(from_bytes(&saved("u64")), Ok("u64"));
    let bytes = [to_bytes("u64"), to_bytes(""), to_bytes(&7)].map(Result::unwrap).concat();
    let mut decoder = Decoder::new(&bytes);
    assert_eq!((decoder.decode(), decoder.decode(), decoder.decode()), (Ok("u64"), Ok(""), Ok(7)));
}

#[test]
fn a_value_is_read_as_another_type_of_the_same_shape() {
    #[derive(Serialize)]
    struct Borrowed<'a> {
        term: u64,
        command: &'a [u8],
    }
    let entry = Entry { term: 1, command: vec![2] };
    assert_eq!(from_bytes(&saved(&Borrowed { term: 1, command: &[2] })), Ok(entry));
    assert_eq!(from_bytes(&saved(&7_usize)), Ok(7_u64));
    assert_eq!(from_bytes(&saved(&(1_u8, Some(2_i32)))), Ok((1_u64, Some(2_usize))));
    assert_eq!(from_bytes(&saved(&VecDeque::from([1_u64]))), Ok(vec![1_u64]));
}

#[test]
fn a_value_is_not_read_as_a_type_of_another_shape() {
    #[derive(Debug, PartialEq, Deserialize)]
    struct Vote {
        term: u64,
        voted_for: Option<usize>,
    }
    let entry = saved(&Entry { term: 1, command: vec![2] });
    let errors = [
        from_bytes::<Vote>(&entry).err(),
        from_bytes::<u64>(&saved(&Some(1_u64))).err(),
        from_bytes::<(Option<u64>, u64)>(&saved(&(1_u64, Some(2_u64)))).err(),
        from_bytes::<Entry>(&saved(&(1_u64, vec![2_u8]))).err(),
        from_bytes::<u8>(&saved(&300_u64)).err(),
    ];
    for error in errors {
        let error = error.expect("the shapes differ");
        assert!(matches!(error.kind(), DecodeErrorKind::Type { .. }), "{error:?}");
        assert!(error.to_string().starts_with("value 1 was saved as `"), "{error}");
    }
}

#[test]
fn a_long_name_of_a_type_is_saved_whole() {
    type Wide<T> = (T, T, T, T);
    let bytes = saved(&Wide::<Wide<String>>::default());
    assert_eq!(from_bytes(&bytes), Ok(Wide::<Wide<String>>::default()));
    from_bytes::<Option<Wide<Wide<String>>>>(&bytes).expect_err("the decoder knows the name");
}

#[test]
fn a_decode_error_has_its_kind_and_its_place() {
    #[derive(Serialize)]
    struct Log<T> {
        entries: (Entry, T),
    }
    #[derive(Debug, Deserialize)]
    struct Read {
        #[allow(dead_code)]
        entries: Vec<Entry>,
    }
    #[derive(Serialize)]
    struct Term<T> {
        term: T,
    }
    fn error_of(second: impl Serialize) -> (labgob::DecodeError, Vec<u8>) {
        let entries = (Entry { term: 1, command: vec![] }, second);
        let bytes = to_bytes(&Log { entries }).expect("a log");
        (from_bytes::<Read>(&bytes).expect_err("the second entry is wrong"), bytes)
    }

    let (error, bytes) = error_of(Term { term: true });
    let kind = DecodeErrorKind::Type { expected: "u64".into(), found: "boolean `true`".into() };
    assert_eq!((error.kind(), error.path(), error.decoding()), (&kind, "entries[1].term", "Read"));
    assert_eq!((error.value(), error.position()), (1, bytes.len() - 1));

    let (error, _) = error_of(Term { term: 2 });
    assert_eq!(error.kind(), &DecodeErrorKind::MissingField("command".into()));
    let text = "no `Read` can be read from these bytes: missing field `command`, in entries[1]";
    assert_eq!(error.to_string(), text);
}

#[test]
fn each_fault_of_the_bytes_has_its_kind() {
    let kind = |bytes: &[u8]| from_bytes::<Tree>(bytes).expect_err("no tree").kind().clone();
    assert_eq!(kind(&[]), DecodeErrorKind::NoValueLeft);
    assert_eq!(kind(b"\xa4Leaf\x01\x02"), DecodeErrorKind::LeftOver(2));
    assert_eq!(kind(&[0x93, 1]), DecodeErrorKind::CutShort { needed: 2, left: 2 });
    assert!(matches!(kind(&[0x91, 0xd4, 0, 0]), DecodeErrorKind::Malformed(_)));
    assert!(
        matches!(kind(b"\xa1x"), DecodeErrorKind::UnknownVariant { variant, .. } if variant == "x")
    );
    let nested = |depth| [vec![0x91; depth], vec![0]].concat();
    assert_eq!(kind(&nested(MAX_DEPTH + 1)), DecodeErrorKind::TooDeep);
    Value::parse(&nested(MAX_DEPTH)).expect("it is just flat enough");
    let twice = from_bytes::<Entry>(b"\x82\xa4term\x01\xa4term\x01").expect_err("twice");
    assert_eq!(twice.kind(), &DecodeErrorKind::DuplicateField("term".into()));
}

#[test]
fn an_encode_error_has_its_kind_and_its_place() {
    struct Short;

    impl Serialize for Short {
        fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
            serializer.serialize_seq(Some(2))?.end()
        }
    }
    #[derive(Serialize)]
    struct Log {
        entries: Vec<Option<Short>>,
    }
    let mut encoder = Encoder::new();
    encoder.encode(&1).expect("a number");
    let error = encoder.encode(&Log { entries: vec![None, Some(Short)] }).expect_err("too short");
    let kind = EncodeErrorKind::WrongLength { announced: 2, written: 0 };
    assert_eq!((error.value(), error.path(), error.kind()), (2, "entries[1]", &kind));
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
    assert_eq!(values[1].as_option().flatten().and_then(Value::as_str), Some("x"));
    assert_eq!(values[2].variant(), Some("Pair"));
    assert_eq!(values[3].as_seq().map(|entries| entries.len()), Some(1));
    let lines: Vec<_> = values.iter().map(Value::to_string).collect();
    assert_eq!(lines, ["-3", "\"x\"", "{Pair: [\"Leaf\", 2]}", "[{term: 1, command: <3 bytes>}]"]);
    Value::parse(encoder.as_bytes()).expect_err("there is more than one");
}

#[test]
fn the_fields_of_elements_are_read_in_one_pass() {
    let bytes = to_bytes(&(Entry { term: 4, command: vec![] }, 7, 8)).expect("a tuple");
    assert_eq!(Raw::of(&bytes).encoded(), bytes);
    let mut elements = Raw::of(&bytes).elements().expect("a sequence");
    let mut seen = Vec::new();
    assert_eq!(elements.len(), 3);
    assert_eq!(elements.next_fields(|name, value| seen.push((name, value.as_u64()))), Some(true));
    assert_eq!(seen, [(&b"term"[..], Some(4)), (&b"command"[..], None)]);
    assert_eq!(elements.next_fields(|_, _| ()), Some(false), "7 is no struct");
    assert_eq!(elements.next_fields(|_, _| ()), None, "nothing follows");
}
