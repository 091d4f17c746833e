//! The sequential model of the key/value service: a single copy that executes one operation at a
//! time.

use std::collections::HashSet;

use crate::history::{Action, KvInput, Operation};

impl KvInput {
    /// Whether a later get can read `answer` if this operation is applied to `state`, and no put in
    /// between [`starts`](Self::starts) the answer. Appended bytes stay at the same offset in every
    /// later value, until the next put.
    pub(crate) fn keeps_to(&self, state: KvState, answer: &str) -> bool {
        match &self.action {
            Action::Append(value) => {
                let rest = answer.as_bytes().get(state.bytes..);
                rest.is_some_and(|rest| rest.starts_with(value.as_bytes()))
            }
            _ => self.starts(answer),
        }
    }

    /// Whether this is a put of a prefix of `answer`. A later get can then read `answer`, whatever
    /// the value was before.
    pub(crate) fn starts(&self, answer: &str) -> bool {
        matches!(&self.action, Action::Put(value) if answer.starts_with(value.as_str()))
    }
}

/// The value of one key: its length, and a hash of 128 bits. So an append of ten bytes to a value of
/// a megabyte costs as much as one to an empty value. Two different values of one run look equal with
/// a probability below 2^-100.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub(crate) struct KvState {
    bytes: usize,
    hash: [u64; 2],
}

/// An operation, prepared for the search, which tries it in millions of orders.
#[derive(Clone, Debug)]
pub(crate) enum Step {
    /// The value that the get has read. `None` accepts any value.
    Get(Option<KvState>),
    Put(KvState),
    Append(String),
}

/// Converts the operations of a key into steps, in the same order. Most values that gets read
/// extend the previous one, so only the new suffix is hashed.
pub(crate) fn prepare(operations: &[&Operation]) -> Vec<Step> {
    let mut start = "";
    let mut start_state = KvState::default();
    let mut hash = |value| {
        start_state = match str::strip_prefix(value, start) {
            Some(rest) => start_state.followed_by(rest),
            None => KvState::new(value),
        };
        start = value;
        start_state
    };
    let steps = operations.iter().map(|operation| match &operation.input.action {
        Action::Get => Step::Get(operation.read().map(&mut hash)),
        Action::Put(value) => Step::Put(KvState::new(value)),
        Action::Append(value) => Step::Append(value.clone()),
    });
    steps.collect()
}

/// The states of all prefixes of the values that gets have read. In any other state, no get is
/// legal until the next put.
pub(crate) fn readable_states(operations: &[&Operation]) -> HashSet<KvState> {
    let mut states = HashSet::from([KvState::default()]);
    for value in operations.iter().filter_map(|operation| operation.read()) {
        let mut state = KvState::default();
        for symbol in value.chars() {
            state = state.followed_by(symbol.encode_utf8(&mut [0; 4]));
            states.insert(state);
        }
    }
    states
}

impl Step {
    /// Whether the operation never changes the state. The search linearizes such an operation as
    /// early as possible, and never tries it at a later position.
    pub(crate) fn is_read(&self) -> bool {
        matches!(self, Self::Get(_)) || matches!(self, Self::Append(added) if added.is_empty())
    }

    /// The state after the operation, or `None` if the client has read another value.
    pub(crate) fn apply(&self, state: KvState) -> Option<KvState> {
        match self {
            Self::Get(read) => read.is_none_or(|read| read == state).then_some(state),
            Self::Put(value) => Some(*value),
            Self::Append(added) => Some(state.followed_by(added)),
        }
    }
}

/// The factors of the two halves of a hash.
const FACTORS: [u64; 2] = [0x9e37_79b9_7f4a_7c15, 0xd6e8_feb8_6659_fd93];

impl KvState {
    fn new(value: &str) -> Self {
        Self::default().followed_by(value)
    }

    /// The state of this value with `added` appended. The result does not depend on how the value
    /// was split into appends.
    fn followed_by(mut self, added: &str) -> Self {
        for byte in added.bytes() {
            self.hash = [0, 1].map(|half| {
                let mixed = (self.hash[half] ^ (u64::from(byte) + 1)).wrapping_mul(FACTORS[half]);
                mixed ^ (mixed >> 32)
            });
        }
        self.bytes += added.len();
        self
    }
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use super::*;

    /// The steps of operations that have returned, one after the other.
    fn steps(operations: &[(KvInput, Option<&str>)]) -> Vec<Step> {
        let operation = |(input, output): &(KvInput, Option<&str>)| Operation {
            client: 0,
            call: Duration::ZERO,
            returned: Some(Duration::ZERO),
            input: input.clone(),
            output: output.map(str::to_owned),
        };
        let operations: Vec<Operation> = operations.iter().map(operation).collect();
        prepare(&operations.iter().collect::<Vec<_>>())
    }

    fn after(state: KvState, input: KvInput) -> KvState {
        steps(&[(input, None)])[0].apply(state).expect("puts and appends are always possible")
    }

    /// All lists of up to `length_max` of these pieces.
    fn lists<'a>(pieces: &[&'a str], length_max: usize) -> Vec<Vec<&'a str>> {
        let mut lists = vec![Vec::new()];
        let mut from = 0;
        for _ in 0..length_max {
            let longer: Vec<Vec<&str>> = lists[from..]
                .iter()
                .flat_map(|list| pieces.iter().map(|piece| [&list[..], &[*piece]].concat()))
                .collect();
            from = lists.len();
            lists.extend(longer);
        }
        lists
    }

    #[test]
    fn appending_piece_by_piece_gives_the_state_of_the_whole() {
        let long = "longer than a block of bytes, \u{e9}".repeat(3);
        for pieces in lists(&["", "a", "\u{20ac}b", "seven b", &long], 5) {
            let built = pieces.iter().fold(KvState::default(), |state, piece| {
                after(state, KvInput::append("k", *piece))
            });
            let whole = pieces.concat();
            assert_eq!(built, KvState::new(&whole), "{pieces:?}");
            assert_eq!(built, after(KvState::new("old"), KvInput::put("k", whole)), "{pieces:?}");
        }
    }

    #[test]
    fn different_strings_have_different_states() {
        let strings = lists(&["a", "b", "\0"], 5).into_iter().map(|list| list.concat());
        let mut known = std::collections::HashMap::new();
        for string in strings {
            let state = format!("{:?}", KvState::new(&string));
            let other = known.insert(state, string.clone());
            assert_eq!(other, None, "{string:?} has the state of another string");
        }
    }

    #[test]
    fn values_are_the_same_whether_prepared_together_or_alone() {
        let texts =
            ["x 0 0 y", "x 0 0 yx 1 0 y", "x 0 0 yx 1 0 y", "x 0", "", "z", "ze\u{e9}", "z\u{e9}"];
        let together = steps(&texts.map(|value| (KvInput::get("k"), Some(value))));
        for (step, value) in together.iter().zip(texts) {
            let Step::Get(Some(state)) = *step else { panic!("{value:?} became {step:?}") };
            assert_eq!(state, KvState::new(value), "{value:?}");
        }
    }

    #[test]
    fn a_key_that_nobody_wrote_reads_as_the_empty_string() {
        let reads = ["", "a"].map(|value| (KvInput::get("k"), Some(value)));
        let [nothing, something] = &steps(&reads)[..] else { panic!("two operations") };
        let initial = KvState::default();
        assert_eq!(nothing.apply(initial), Some(initial), "it reads as empty");
        assert_eq!(something.apply(initial), None, "it reads as nothing else");
    }
}
