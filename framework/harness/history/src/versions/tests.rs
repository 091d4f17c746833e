//! Histories that the check must accept, and histories that it must refuse.

use std::time::Duration;

use labapi::PutOutcome::{self, Done, Maybe, NoKey, WrongVersion};
use labapi::Versioned;
use rand::rngs::ChaCha8Rng;
use rand::{RngExt, SeedableRng};

use super::*;

fn operation([call, end]: [u64; 2], request: Request, answer: Answer) -> Operation {
    let call = Duration::from_millis(call);
    let returned = Duration::from_millis(end);
    let key = "k".to_owned();
    let returned = Some((returned, answer));
    Operation { client: 0, key, request, call, returned, has_missed_reply: false, request_count: 1 }
}

fn put(time: [u64; 2], value: &str, version: u64, outcome: PutOutcome) -> Operation {
    operation(time, Request::Put { value: value.to_owned(), version }, Answer::Outcome(outcome))
}

fn get(time: [u64; 2], value: &str, version: u64) -> Operation {
    let found = (version > 0).then(|| Versioned { value: value.to_owned(), version });
    operation(time, Request::Get, Answer::Found(found))
}

/// The number of the operation that fits nowhere.
fn blocked(operations: &[Operation]) -> Option<usize> {
    check(operations).err().map(|misfit| misfit.evidence.blocked)
}

#[test]
fn a_get_must_return_the_value_and_the_version() {
    let read = |value, version| blocked(&[put([1, 2], "a", 0, Done), get([3, 4], value, version)]);
    assert_eq!(read("a", 1), None);
    assert_eq!([read("a", 2), read("b", 1), read("", 0)], [Some(1); 3]);
}

#[test]
fn only_one_of_two_puts_with_one_version_takes_effect() {
    let race = |second| blocked(&[put([1, 4], "a", 0, Done), put([2, 5], "b", 0, second)]);
    assert_eq!([race(WrongVersion), race(Maybe)], [None; 2]);
    assert_eq!([race(Done), race(NoKey)], [Some(1); 2]);
}

#[test]
fn maybe_takes_effect_before_it_returns_or_is_refused() {
    let maybe = put([1, 4], "a", 0, Maybe);
    assert_eq!(blocked(&[maybe.clone(), get([5, 6], "a", 1)]), None, "it took effect");
    let rival = put([2, 3], "b", 0, Done);
    assert_eq!(blocked(&[maybe.clone(), rival, get([5, 6], "b", 1)]), None, "it was refused");
    assert_eq!(blocked(&[maybe, get([5, 6], "", 0)]), Some(1), "nothing could refuse it");
    assert_eq!(blocked(&[put([1, 2], "a", 3, Maybe)]), None, "there was no key");
}

#[test]
fn a_put_that_never_returned_may_take_effect_at_any_later_time() {
    let open = Operation { returned: None, ..put([1, 2], "a", 0, Done) };
    assert_eq!(blocked(&[open.clone(), get([3, 4], "", 0), get([5, 6], "a", 1)]), None);
    assert_eq!(blocked(&[open, get([3, 4], "a", 1), get([5, 6], "", 0)]), Some(2));
}

#[test]
fn the_text_has_the_operation_and_the_state_of_the_key() {
    let misfit = check(&[put([1, 2], "a", 0, Done), get([3, 4], "a", 2)]).expect_err("a misfit");
    let text = misfit.to_string();
    assert!(text.contains("get(\"k\") -> \"a\" with version 2\n"), "{text}");
    assert!(text.contains("a get would have returned \"a\" with version 1\n"), "{text}");
}

/// Tries every order of the `left` operations, from a key with this value and version.
fn has_order(left: &[&Operation], value: &str, version: u64) -> bool {
    let is_first = |it: &Operation| {
        left.iter().all(|other| other.returned.as_ref().is_none_or(|(at, _)| it.call < *at))
    };
    left.is_empty()
        || (0..left.len()).filter(|number| is_first(left[*number])).any(|number| {
            let rest = [&left[..number], &left[number + 1..]].concat();
            let Request::Put { value: new, version: named } = &left[number].request else {
                return left[number].answer() == get([0, 0], value, version).answer()
                    && has_order(&rest, value, version);
            };
            match (left[number].outcome(), outcome_of(*named, version)) {
                (Some(Done | Maybe), Done) => has_order(&rest, new, version + 1),
                (Some(WrongVersion | Maybe), WrongVersion) | (Some(NoKey | Maybe), NoKey) => {
                    has_order(&rest, value, version)
                }
                _ => false,
            }
        })
}

#[test]
fn the_check_agrees_with_a_search_of_all_orders() {
    let random = &mut ChaCha8Rng::seed_from_u64(1);
    let mut accepted = 0;
    for _ in 0..20_000 {
        let mut draw = |number: u64| {
            let call = 100 * number + 1;
            let time = [call, call + 1 + number + 100 * random.random_range(0..5)];
            let value = ["a", "b"][random.random_range(0..2)];
            let version = random.random_range(0..3);
            match [Done, Done, Maybe, Maybe, WrongVersion, NoKey].get(random.random_range(0..8)) {
                Some(outcome) => put(time, value, version, *outcome),
                None => get(time, value, version),
            }
        };
        let history: Vec<Operation> = (0..5).map(&mut draw).collect();
        let expected = has_order(&history.iter().collect::<Vec<_>>(), "", 0);
        assert_eq!(check(&history).is_ok(), expected, "{history:#?}");
        accepted += u32::from(expected);
    }
    assert!(accepted > 1000, "only {accepted} histories were linearizable");
}
