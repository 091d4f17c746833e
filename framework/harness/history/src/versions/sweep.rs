//! Scans the calls and returns of each key in order of time, and tracks every state that the key
//! can have. This is Lowe's just-in-time linearization.

use std::collections::btree_map::Entry;
use std::collections::{BTreeMap, BTreeSet};

use labapi::{PutOutcome, Versioned};

use super::evidence::Misfit;
use super::operation::{Answer, Operation, Request, outcome_of};

/// Checks whether one order explains all answers. `operations` are in the order of their calls.
///
/// A put that ended as `Maybe` either takes effect or is refused, at one moment between its call and its
/// return.
pub fn check(operations: &[Operation]) -> Result<(), Box<Misfit>> {
    let mut by_key: BTreeMap<&str, Vec<&Operation>> = BTreeMap::new();
    for operation in operations {
        by_key.entry(&operation.key).or_default().push(operation);
    }
    by_key.into_values().try_for_each(|operations| check_key(&operations))
}

/// A state that the key can have.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
struct State<'h> {
    /// 0 if the key does not exist.
    version: u64,
    value: &'h str,
    /// The operations that were called, and are not linearized yet.
    open: BTreeSet<usize>,
}

/// The last link of an order, as an index into [`Sweep::links`]. `None` is the empty order.
type Order = Option<usize>;

struct Sweep<'h> {
    operations: &'h [&'h Operation],
    /// Each link holds an operation and the order before it, so orders share their prefixes.
    links: Vec<(usize, Order)>,
}

fn check_key<'h>(operations: &'h [&'h Operation]) -> Result<(), Box<Misfit>> {
    let mut events = Vec::new();
    for (number, operation) in operations.iter().enumerate() {
        events.push((operation.call, number));
        events.extend(operation.returned.as_ref().map(|(at, _)| (*at, number)));
    }
    events.sort_unstable();

    let mut sweep = Sweep { operations, links: Vec::new() };
    let mut states = BTreeMap::from([(State::default(), None)]);
    for (at, number) in events {
        if at == operations[number].call {
            let with_call = |(mut state, order): (State<'h>, Order)| {
                state.open.insert(number);
                (state, order)
            };
            states = states.into_iter().map(with_call).map(|it| sweep.settle(it)).collect();
            continue;
        }
        let (placed, stuck) = sweep.place(number, states);
        if placed.is_empty() {
            return Err(Box::new(sweep.misfit(number, &stuck)));
        }
        states = placed;
    }
    Ok(())
}

type States<'h> = BTreeMap<State<'h>, Order>;

impl<'h> Sweep<'h> {
    /// Handles the return of operation `number`. Returns the reachable states in which it is
    /// linearized, and those in which it is not.
    fn place(&mut self, number: usize, states: States<'h>) -> (States<'h>, States<'h>) {
        let mut placed = States::new();
        let mut stuck = States::new();
        let mut waiting = Vec::from_iter(states);
        while let Some((state, order)) = waiting.pop() {
            if !state.open.contains(&number) {
                placed.entry(state).or_insert(order);
            } else if let Entry::Vacant(new) = stuck.entry(state.clone()) {
                new.insert(order);
                for &other in &state.open {
                    if let Some(next) = self.after(&state, other) {
                        let order = self.link(other, order);
                        waiting.push(self.settle((next, order)));
                    }
                }
            }
        }
        (placed, stuck)
    }

    /// Linearizes every open operation that is legal now and can never write. Delaying such an
    /// operation gains nothing.
    fn settle(&mut self, (mut state, mut order): (State<'h>, Order)) -> (State<'h>, Order) {
        for number in state.open.clone() {
            let operation = self.operations[number];
            if !may_write(operation, state.version) && fits_without_effect(operation, &state) {
                state.open.remove(&number);
                order = self.link(number, order);
            }
        }
        (state, order)
    }

    /// The state after operation `number`, if it is legal in `state`.
    fn after(&self, state: &State<'h>, number: usize) -> Option<State<'h>> {
        let operation = self.operations[number];
        let mut next = state.clone();
        next.open.remove(&number);
        match &operation.request {
            Request::Put { value, version }
                if *version == state.version && may_write(operation, state.version) =>
            {
                Some(State { version: version + 1, value, ..next })
            }
            _ => fits_without_effect(operation, state).then_some(next),
        }
    }

    fn link(&mut self, number: usize, before: Order) -> Order {
        self.links.push((number, before));
        Some(self.links.len() - 1)
    }

    /// Builds the counterexample for operation `number`, which cannot be linearized in any of the
    /// `stuck` states.
    fn misfit(&self, number: usize, stuck: &States<'h>) -> Misfit {
        let mut order = Vec::new();
        let mut link = stuck.values().next().copied().flatten();
        while let Some((operation, before)) = link.map(|index| self.links[index]) {
            order.push(operation);
            link = before;
        }
        order.reverse();
        let found = |state: &State<'_>| {
            let State { version, value, .. } = *state;
            (version > 0).then(|| Versioned { value: value.to_owned(), version })
        };
        let mut possible: Vec<_> = stuck.keys().map(found).collect();
        possible.dedup();
        Misfit::new(self.operations, number, order, possible)
    }
}

/// Whether the operation can take effect at this version of the key, or at a later one.
fn may_write(operation: &Operation, current: u64) -> bool {
    let Request::Put { version, .. } = operation.request else { return false };
    let is_refused =
        matches!(operation.outcome(), Some(PutOutcome::NoKey | PutOutcome::WrongVersion));
    current <= version && !is_refused
}

/// Whether the operation gets its answer in this state, and changes nothing.
fn fits_without_effect(operation: &Operation, state: &State<'_>) -> bool {
    match (&operation.request, operation.answer()) {
        (_, Some(Answer::Found(None))) => state.version == 0,
        (_, Some(Answer::Found(Some(found)))) => {
            state.version > 0 && found.version == state.version && found.value == state.value
        }
        (Request::Put { version, .. }, Some(Answer::Outcome(outcome))) => {
            match outcome_of(*version, state.version) {
                PutOutcome::Done => false,
                refusal => [refusal, PutOutcome::Maybe].contains(outcome),
            }
        }
        _ => false,
    }
}
