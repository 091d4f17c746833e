//! Small histories with an obvious answer. For each there is a similar one with the opposite
//! answer.

use std::time::Duration;

use lab_history::{Budget, Conclusion, KvInput, Operation, check};

/// Builds a history. Each tuple has the client, the times of call and return in milliseconds, the
/// input, and the result of a get.
fn of(operations: &[(usize, u64, Option<u64>, KvInput, &str)]) -> Vec<Operation> {
    let operations = operations.iter().map(|(client, call, returned, input, output)| Operation {
        client: *client,
        call: Duration::from_millis(*call),
        returned: returned.map(Duration::from_millis),
        input: input.clone(),
        output: Some((*output).to_owned()),
    });
    operations.collect()
}

#[track_caller]
fn accepted(operations: &[(usize, u64, Option<u64>, KvInput, &str)]) {
    let verdict = check(&of(operations), Budget::default()).0;
    assert_eq!(verdict, Conclusion::Linearizable, "of {operations:?}");
}

#[track_caller]
fn refused(operations: &[(usize, u64, Option<u64>, KvInput, &str)]) {
    let verdict = check(&of(operations), Budget::default()).0;
    assert!(matches!(verdict, Conclusion::NotLinearizable(_)), "{verdict:?} of {operations:?}");
}

fn put(value: &str) -> KvInput {
    KvInput::put("k", value)
}

fn append(value: &str) -> KvInput {
    KvInput::append("k", value)
}

fn get() -> KvInput {
    KvInput::get("k")
}

#[test]
fn nothing_happened() {
    accepted(&[]);
}

#[test]
fn a_read_after_a_write_returned_sees_it() {
    accepted(&[(0, 10, Some(20), put("1"), ""), (1, 30, Some(40), get(), "1")]);
    refused(&[(0, 10, Some(20), put("1"), ""), (1, 30, Some(40), get(), "")]);
}

#[test]
fn a_read_during_a_write_may_or_may_not_see_it() {
    accepted(&[(0, 10, Some(40), put("1"), ""), (1, 20, Some(30), get(), "1")]);
    accepted(&[(0, 10, Some(40), put("1"), ""), (1, 20, Some(30), get(), "")]);
    refused(&[(0, 10, Some(40), put("1"), ""), (1, 20, Some(30), get(), "2")]);
}

#[test]
fn operations_that_share_a_moment_are_concurrent() {
    accepted(&[(0, 10, Some(20), put("1"), ""), (1, 20, Some(30), get(), "")]);
    refused(&[(0, 10, Some(20), put("1"), ""), (1, 21, Some(30), get(), "")]);
}

#[test]
fn an_operation_that_never_returned_may_take_effect_late_or_never() {
    let read = |first: &'static str, second: &'static str| {
        [
            (0, 10, None, append("1"), ""),
            (1, 20, Some(30), get(), first),
            (1, 40, Some(50), get(), second),
        ]
    };
    accepted(&read("", ""));
    accepted(&read("", "1"));
    accepted(&read("1", "1"));
    refused(&read("1", ""));
    refused(&read("1", "11"));
    refused(&[(1, 20, Some(30), get(), "1"), (0, 40, None, append("1"), "")]);
}

#[test]
fn the_result_of_a_read_that_never_returned_is_ignored() {
    accepted(&[(0, 10, None, get(), "nonsense"), (1, 20, Some(30), get(), "")]);
}

#[test]
fn an_append_that_is_applied_twice_is_found() {
    accepted(&[(0, 10, Some(20), append("1"), ""), (1, 30, Some(40), get(), "1")]);
    refused(&[(0, 10, Some(20), append("1"), ""), (1, 30, Some(40), get(), "11")]);
}

#[test]
fn two_readers_agree_on_the_order_of_concurrent_writes() {
    let reads = |first: &'static str, second: &'static str| {
        [
            (0, 10, Some(90), append("1"), ""),
            (1, 10, Some(90), append("2"), ""),
            (2, 20, Some(30), get(), first),
            (3, 40, Some(50), get(), second),
        ]
    };
    accepted(&reads("1", "12"));
    accepted(&reads("2", "21"));
    accepted(&reads("", "21"));
    refused(&reads("1", "21"));
    refused(&reads("12", "1"));
}

#[test]
fn keys_do_not_see_each_other() {
    let other = |read: &'static str| {
        [
            (0, 10, Some(20), put("1"), ""),
            (1, 30, Some(40), KvInput::get("other"), ""),
            (1, 50, Some(60), get(), read),
        ]
    };
    accepted(&other("1"));
    refused(&other(""));
}
