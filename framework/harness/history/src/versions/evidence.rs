//! The reason why a history with versions is not linearizable, as text and as data for a picture.

use std::fmt;

use lab_report::evidence::{self, Fit, micros};
use labapi::Versioned;

use super::operation::{Operation, describe_found};
use crate::Evidence;

/// The counterexample for a key with versions: an operation that cannot be linearized.
#[derive(Clone, Debug)]
pub struct Misfit {
    /// The evidence. Its `values` and its `answer` are descriptions that include the versions.
    pub evidence: Evidence,
}

impl Misfit {
    /// `blocked` and `order` are indices into `operations`, which have one key and are in the order of
    /// their calls. `possible` has the states that the key can have when `blocked` returns.
    pub(super) fn new(
        operations: &[&Operation],
        blocked: usize,
        order: Vec<usize>,
        possible: Vec<Option<Versioned>>,
    ) -> Self {
        let returned = |operation: &Operation| operation.returned.as_ref().map(|(at, _)| *at);
        let describe = |operation: &&Operation| evidence::Operation {
            client: operation.client,
            from: micros(operation.call),
            to: returned(operation).map(micros),
            words: operation.to_string(),
            fits: Fit::Open,
        };
        let until = returned(operations[blocked]);
        let called = operations.iter().take_while(|operation| Some(operation.call) < until);
        let mut described: Vec<_> = called.map(describe).collect();
        for (place, number) in (1..).zip(&order) {
            described[*number].fits = Fit::Place(place);
        }
        described[blocked].fits = Fit::Nowhere;
        let evidence = Evidence {
            key: operations[blocked].key.clone(),
            operations: described,
            order,
            blocked,
            values: possible.iter().map(|found| describe_found(found.as_ref())).collect(),
            answer: operations[blocked].answer().map(ToString::to_string).unwrap_or_default(),
        };
        Self { evidence }
    }
}

impl fmt::Display for Misfit {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Evidence { operations, blocked, values, .. } = &self.evidence;
        let because = format!("by then a get would have returned {}", values.join(", or "));
        self.evidence.explain(f, &operations[*blocked].words, &because)
    }
}
