//! Which types can read a value, and the kind and place of each error.

use std::collections::VecDeque;

use labgob::{DecodeErrorKind, Decoder, EncodeErrorKind, Encoder, MAX_DEPTH, Value};
use labgob::{from_bytes, to_bytes};
use serde::ser::{SerializeSeq, Serializer};
use serde::{Deserialize, Serialize};

use super::common::{Entry, Tree};

fn saved<T: Serialize + ?Sized>(value: &T) -> Vec<u8> {
    let mut encoder = Encoder::new();
    encoder.encode(value).expect("it can be encoded");
    encoder.finish()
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
