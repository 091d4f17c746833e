//! The entry point of the checker, with its budget and its result. A history is linearizable if
//! each key's operations are, so the keys share the budget, in rounds.

use std::collections::BTreeMap;

use crate::evidence::Evidence;
use crate::history::Operation;
use crate::search::{OfKey, Progress, Search};

/// The limits of a check. They count steps and not time, so a history gets the same verdict on
/// every machine.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Budget {
    /// How many steps the search may take for all keys together. Each step tries an operation at
    /// some place in the order. A million steps take about 50 to 100 ms.
    pub steps: u64,
    /// How many visited states the search remembers. After that it is slower, but still correct. A
    /// state takes about 30 bytes.
    pub states: usize,
}

impl Default for Budget {
    /// Twenty million steps, seven million states.
    fn default() -> Self {
        Self { steps: 20_000_000, states: 7_000_000 }
    }
}

/// The result of a check.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Conclusion {
    /// Some order explains all operations of every key.
    Linearizable,
    /// No order explains the operations of one key. The evidence shows why.
    NotLinearizable(Evidence),
    /// The budget was too small for an answer. This is neither a pass nor a failure. The text
    /// describes how far the search got.
    GaveUp(String),
}

/// The steps that each key gets in the first round.
const FIRST_ROUND_STEPS: u64 = 1000;
/// In each round, an unfinished key gets this many times more steps.
const ROUND_FACTOR: u64 = 4;

/// The search for an explanation may take this many more steps than the search that failed.
const EXPLAIN_STEPS: u64 = 100_000;

/// Checks whether these operations, given in any order, are linearizable. Also returns the number
/// of steps taken. The same history and budget always give the same result.
pub fn check(operations: &[Operation], budget: Budget) -> (Conclusion, u64) {
    let mut room = budget.states;
    let mut by_key: BTreeMap<&str, OfKey<'_>> = BTreeMap::new();
    for operation in operations {
        by_key.entry(&operation.input.key).or_default().push(operation);
    }
    let keys = by_key.len();
    let mut steps = 0;
    let searches = by_key.into_iter();
    let mut open: Vec<_> =
        searches.map(|(key, operations)| (key, Search::new(operations))).collect();
    let mut round_steps = FIRST_ROUND_STEPS;

    // Each undecided key gets some steps in each round, so that a hard key cannot hide a violation
    // on an easy one.
    while !open.is_empty() {
        if steps == budget.steps {
            return (Conclusion::GaveUp(gave_up(&open, keys, steps, room == 0)), steps);
        }
        let mut exhausted = None;
        let mut next = 0;
        while exhausted.is_none()
            && let Some((_, search)) = open.get_mut(next)
        {
            let before = search.steps_made;
            let progress = search.run(round_steps.min(budget.steps - steps), &mut room);
            steps += search.steps_made - before;
            match progress {
                Progress::Open => next += 1,
                Progress::Found => drop(open.remove(next)),
                Progress::Exhausted => exhausted = Some(open.remove(next)),
            }
        }
        if let Some((key, search)) = exhausted {
            open.clear(); // frees the memory of the other searches for the explanation
            // This key now has the whole cache, so the search gets at least as far in the same
            // number of steps.
            let steps_max = search.steps_made.saturating_add(EXPLAIN_STEPS);
            let orders = search.dead_ends(steps_max, &mut { budget.states });
            let blocked = search.blocked().unwrap_or_default();
            let evidence = Evidence::new(key, &search.operations, blocked, &orders);
            return (Conclusion::NotLinearizable(evidence), steps);
        }
        round_steps = round_steps.saturating_mul(ROUND_FACTOR);
    }
    (Conclusion::Linearizable, steps)
}

/// Describes the keys without an answer at the end of the budget. The search had found no
/// violation.
fn gave_up(open: &[(&str, Search<'_>)], keys: usize, steps: u64, is_full: bool) -> String {
    const KEYS_SHOWN: usize = 5;
    let count = open.len();
    let mut text = format!(
        "linearizability is not decided: {count} of {keys} keys are open after {steps} steps"
    );
    if is_full {
        text += ", and the memory for visited states is full";
    }
    for (key, search) in open.iter().take(KEYS_SHOWN) {
        let operations = search.operations.len();
        text += &format!("\n  key {key:?}: {operations} operations");
    }
    if count > KEYS_SHOWN {
        text += &format!("\n  and {} more", count - KEYS_SHOWN);
    }
    text
}
