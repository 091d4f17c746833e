//! The grader only believes a record if it is complete, alone, and has the nonce of its run. Each
//! check has two tests: a record that it accepts, and a small change that it must name.

use std::time::Duration;

use lab_record::{
    ClockKind, Figures, Order, Overload, RECORD_BYTES_MAX, Record, RecordError, RunSummary, VERSION,
};
use lab_report::{Fact, FactKind, Failure, Note, Verdict};

fn order() -> Order {
    Order::new("3f9a".to_owned(), "2B::rejoin".to_owned(), ClockKind::Virtual, 7719)
}

fn order_with_picture() -> Order {
    let mut order = order();
    order.picture = true;
    order
}

fn pass() -> RunSummary {
    let figures = Figures {
        time: Duration::from_millis(4500),
        peer_count: 3,
        rpc_count: 239,
        byte_count: 63_343,
        command_count: 4,
    };
    RunSummary { outcome: Verdict::Pass, figures, ..RunSummary::default() }
}

/// The line of a passing record, with `from` replaced by `to` once.
fn changed(from: &str, to: &str) -> String {
    let line = Record::answer(&order(), pass()).to_line();
    assert!(line.contains(from), "{from} is not in {line}");
    line.replacen(from, to, 1)
}

fn refusal(bytes: impl AsRef<[u8]>) -> String {
    Record::parse(bytes.as_ref(), &order()).expect_err("the change must be refused").to_string()
}

#[test]
fn a_record_is_read_as_it_was_written() {
    let summary = RunSummary {
        notes: vec![Note::remark("lock hazard"), Note::OtherSeed],
        event_hash: Some(u64::MAX),
        lateness: Some(Overload {
            worst: Duration::from_nanos(1),
            own_cpu: Duration::MAX,
            ..Overload::default()
        }),
        ..pass()
    };
    let record = Record::answer(&order(), summary);
    let read = Record::parse(record.to_line().as_bytes(), &order()).expect("an honest record");
    assert_eq!(read, record, "the record changed");

    let failed = RunSummary::not_passed(Failure::new("2B::rejoin", Verdict::Fail, "a symptom"));
    let record = Record::answer(&order(), failed.clone());
    let read = Record::parse(record.to_line().as_bytes(), &order()).expect("an honest record");
    assert_eq!(read.summary, failed, "the failure changed");
}

#[test]
fn an_empty_pipe_has_no_record() {
    assert_eq!(refusal(""), "no completion record came");
}

#[test]
fn an_incomplete_record_is_refused() {
    let whole = Record::answer(&order(), pass()).to_line();
    let half = &whole[..whole.len() / 2];
    assert_eq!(
        refusal(half),
        format!("the completion record is incomplete: it ends after {} bytes", half.len())
    );
}

#[test]
fn a_second_record_spoils_the_first() {
    let line = Record::answer(&order(), pass()).to_line();
    let twice = format!("{line}{line}");
    assert_eq!(refusal(twice), format!("{} bytes follow the completion record", line.len()));
}

#[test]
fn other_text_is_refused() {
    let error = refusal("test result: ok. 28 passed; 0 failed\n");
    assert!(error.starts_with("the process did not write a completion record: "), "{error}");
    let error = refusal([0xff, 0xfe, b'\n']);
    assert!(error.starts_with("the process did not write a completion record: "), "{error}");
    let error = refusal(changed("\"nonce\":", "\"points\":100,\"nonce\":"));
    assert!(error.contains("unknown field `points`"), "{error}");
}

#[test]
fn too_many_bytes_are_refused() {
    let flood = vec![b'x'; RECORD_BYTES_MAX + 1];
    assert_eq!(refusal(&flood), "the process wrote more than a record can have");
    let error = Record::parse(&flood, &order_with_picture()).expect_err("this is no record");
    assert!(matches!(error, RecordError::Unfinished(_)), "a picture needs more room: {error}");
}

#[test]
fn a_wrong_nonce_is_refused() {
    let error = refusal(changed("3f9a", "3f9b"));
    assert_eq!(error, "the completion record does not carry this run's nonce");
}

#[test]
fn a_failure_of_any_length_fits_into_a_record() {
    let long = "\u{1}\u{e9}".repeat(1000);
    let failure = Failure {
        facts: vec![Fact::new(FactKind::Seen, &long); 300],
        servers: vec![long.clone(); 100],
        ..Failure::new("2B::rejoin", Verdict::Fail, &long)
    };
    let notes = vec![Note::remark("\u{1}".repeat(3000)); 100];
    let line =
        Record::answer(&order(), RunSummary { notes, ..RunSummary::not_passed(failure) }).to_line();
    let read = Record::parse(line.as_bytes(), &order()).expect("the failure was shortened");
    let text = read.summary.failure.expect("a failure").to_string();
    assert!(text.contains("too long for a record)"), "it does not say that it was shortened");
}

#[test]
fn an_order_is_read_as_it_was_written() {
    let given = order_with_picture();
    let lines = given.to_lines();
    let (line, nonce) = lines.split_once('\n').expect("two lines");
    let read = Order::parse(line).expect("an honest order");
    assert_ne!(read, given, "the nonce comes later");
    assert_eq!(format!("{}\n{}\n", read.to_lines().trim_end(), nonce.trim_end()), given.to_lines());
    assert!(Order::parse("").is_err(), "nothing is no order");
    let version = |number: u32| format!("\"version\":{number}");
    let newer = line.replacen(&version(VERSION), &version(VERSION + 1), 1);
    let error = Order::parse(&newer).expect_err("it has another version").to_string();
    assert!(error.starts_with(&format!("the order has version {}, ", VERSION + 1)), "{error}");
}
