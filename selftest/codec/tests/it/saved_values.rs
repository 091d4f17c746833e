//! `Encoder` and `Decoder`: several values in one buffer, as a server saves them.

use labgob::{DecodeError, Decoder, Encoder};
use serde::Serialize;

use super::common::Entry;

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
    assert_eq!(error.to_string(), "a `(str, Secret)` cannot be encoded: it is secret, in [1]");
    assert_eq!(encoder.as_bytes(), before);
}
