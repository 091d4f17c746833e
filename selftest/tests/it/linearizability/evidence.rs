//! The explanation that a student gets for a history that is not linearizable.

use std::time::Duration;

use lab_history::{Budget, Conclusion, Evidence, KvInput, Operation, check};

fn evidence(history: &[Operation]) -> Evidence {
    match check(history, Budget::default()).0 {
        Conclusion::NotLinearizable(evidence) => evidence,
        other => panic!("the history is not linearizable, but the result is {other:?}"),
    }
}

fn operation(
    client: usize,
    call: u64,
    returned: Option<u64>,
    input: KvInput,
    output: &str,
) -> Operation {
    Operation {
        client,
        call: Duration::from_millis(call),
        returned: returned.map(Duration::from_millis),
        input,
        output: Some(output.to_owned()),
    }
}

/// A read returns an old value while two appends are running.
fn stale_read() -> Vec<Operation> {
    vec![
        operation(1, 12_301, Some(12_340), KvInput::put("x", "a"), ""),
        operation(2, 12_350, Some(12_361), KvInput::append("x", "b"), ""),
        operation(4, 12_390, None, KvInput::append("x", "c"), ""),
        operation(5, 12_395, Some(12_900), KvInput::append("x", "d"), ""),
        operation(3, 12_400, Some(12_420), KvInput::get("x"), "a"),
        operation(3, 12_430, Some(12_440), KvInput::get("x"), "ab"),
        operation(1, 12_350, Some(12_361), KvInput::put("y", "elsewhere"), ""),
    ]
}

#[test]
fn a_stale_read_is_explained() {
    insta::assert_snapshot!(evidence(&stale_read()));
}

#[test]
fn a_long_value_is_shortened_to_the_place_that_differs() {
    let mut history = Vec::new();
    let mut value = String::new();
    for number in 0..200 {
        let piece = format!("x 0 {number} y");
        let at = 10 * number;
        value.push_str(&piece);
        history.push(operation(0, at, Some(at + 5), KvInput::append("k", piece), ""));
    }
    let twice = value.replace("x 0 150 y", "x 0 150 yx 0 150 y");
    history.push(operation(1, 5_000, Some(5_010), KvInput::get("k"), &twice));
    insta::assert_snapshot!(evidence(&history));
}

#[test]
fn the_order_comes_as_close_to_the_answer_as_possible() {
    let history = [
        operation(1, 10, Some(20), KvInput::put("x", "a"), ""),
        operation(2, 30, None, KvInput::append("x", "b"), ""),
        operation(4, 31, Some(90), KvInput::append("x", "c"), ""),
        operation(3, 40, Some(50), KvInput::get("x"), "acc"),
    ];
    let evidence = evidence(&history);
    assert_eq!(evidence.values[0], "ac", "the append was applied twice: {evidence}");
    assert_eq!(evidence.order, [0, 2], "the order does not need the operation that never returned");
    let open: Vec<&str> = evidence.open().map(|operation| operation.words.as_str()).collect();
    assert_eq!(open, ["append \"b\""], "the evidence marks this operation as open");
}
