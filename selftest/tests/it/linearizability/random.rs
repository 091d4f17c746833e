//! The checker and brute force must agree on small random histories.

use std::cell::Cell;
use std::time::Duration;

use lab_history::{Budget, Conclusion, Evidence, KvInput, Operation, check};
use lab_picture::{Fit, micros};

use proptest::collection::vec;
use proptest::prelude::*;
use proptest::test_runner::{Config, RngAlgorithm, TestRng, TestRunner};

use super::brute_force::linearizable;

const HISTORIES: u32 = 6_000;

fn runner() -> TestRunner {
    let config = Config { cases: HISTORIES, failure_persistence: None, ..Config::default() };
    TestRunner::new_with_rng(config, TestRng::deterministic_rng(RngAlgorithm::ChaCha))
}

/// Times that often touch or overlap. One operation in six never returns.
fn times() -> impl Strategy<Value = (Duration, Option<Duration>)> {
    (0..12_u64, 0..6_u64, 0..6_u8).prop_map(|(call, length, ends)| {
        let returned = (ends > 0).then(|| Duration::from_millis(call + length));
        (Duration::from_millis(call), returned)
    })
}

fn operations() -> impl Strategy<Value = Vec<Operation>> {
    let input = (0..6_u8, "[xy]", "[ab]").prop_map(|(kind, key, value)| match kind {
        0 => KvInput::put(key, value),
        1 | 2 => KvInput::append(key, value),
        _ => KvInput::get(key),
    });
    let output = prop_oneof![3 => "[ab]{0,3}".prop_map(Some), 1 => Just(None)];
    let one = (times(), 0..3_usize, input, output);
    let one = one.prop_map(|((call, returned), client, input, output)| Operation {
        client,
        call,
        returned,
        input,
        output,
    });
    vec(one, 0..8)
}

/// Checks that linearizable and other histories were both frequent. Otherwise the test would
/// compare too little.
fn assert_both(yes: u32, no: u32) {
    let few = HISTORIES / 10;
    assert!(few < yes && few < no, "{yes} linearizable and {no} other histories were drawn");
}

#[test]
fn the_checker_agrees_with_brute_force() {
    let yes = Cell::new(0);
    let no = Cell::new(0);
    let result = runner().run(&operations(), |operations| {
        let expected = linearizable(&operations);
        match check(&operations, Budget::default()).0 {
            Conclusion::Linearizable => prop_assert!(expected, "brute force finds no order"),
            Conclusion::NotLinearizable(evidence) => {
                prop_assert!(!expected, "brute force finds an order\n{evidence}");
                explains(&evidence, &operations)?;
            }
            Conclusion::GaveUp(gave_up) => prop_assert!(false, "{gave_up}"),
        }
        let count = if expected { &yes } else { &no };
        count.set(count.get() + 1);
        Ok(())
    });
    result.expect("both agree");
    assert_both(yes.get(), no.get());
}

/// Checks the evidence. The operations that returned before the blocked one must fit in the given
/// order. No order may have a place for the blocked operation as well.
fn explains(evidence: &Evidence, operations: &[Operation]) -> Result<(), TestCaseError> {
    let end = evidence.operations[evidence.blocked].to.expect("the blocked operation returned");
    let end = Duration::from_micros(end);
    let on_key = |operation: &&Operation| operation.input.key == evidence.key;
    let known: Vec<_> =
        operations.iter().filter(on_key).filter(|operation| operation.call <= end).collect();
    prop_assert_eq!(known.len(), evidence.operations.len());

    // An operation that returned after `end` counts as one that never returned.
    let beginning = |blocked_too: bool| -> Vec<Operation> {
        let cut = |operation: &&Operation| {
            let mut operation = Operation::clone(operation);
            operation.returned = operation
                .returned
                .filter(|returned| *returned < end || blocked_too && *returned == end);
            operation
        };
        known.iter().map(cut).collect()
    };
    prop_assert!(linearizable(&beginning(false)), "the operations before the blocked one fit");
    prop_assert!(!linearizable(&beginning(true)), "with the blocked operation they don't fit");

    // The operations in the given order, without overlaps, must be a history that fits.
    let mut by_call = known.clone();
    by_call.sort_by_key(|operation| operation.call);
    let placed = evidence.order.iter().enumerate().map(|(place, index)| {
        let at = Duration::from_secs(place as u64);
        let operation = Operation::clone(by_call[*index]);
        Operation { call: at, returned: Some(at), ..operation }
    });
    let placed: Vec<_> = placed.collect();
    prop_assert!(linearizable(&placed), "the given order must be possible");
    for (index, operation) in evidence.operations.iter().enumerate() {
        let finished = operation.to.is_some_and(|at| at < micros(end));
        prop_assert!(!finished || evidence.order.contains(&index), "{index} has no place");
        let Fit::Place(place) = operation.fits else { continue };
        for later in &evidence.order[place..] {
            let returned = evidence.operations[*later].to;
            prop_assert!(
                returned.is_none_or(|at| operation.from <= at),
                "{later} is placed after {index}, which was called after it returned"
            );
        }
    }
    Ok(())
}
