//! Judges the history of a check.

use std::collections::{BTreeMap, BTreeSet};

use lab_history::{Action, Budget, Conclusion, Operation};

use crate::error::Error;

pub(super) fn judge(operations: &[Operation]) -> Result<(), Error> {
    let symptoms = WrongAppends::find(operations).in_lines();
    match lab_history::check(operations, Budget::default()).0 {
        Conclusion::NotLinearizable(evidence) => {
            Err(Error::CheckFailed(format!("{symptoms}{evidence}")))
        }
        _ if !symptoms.is_empty() => Err(Error::CheckFailed(symptoms.trim_end().to_owned())),
        Conclusion::GaveUp(how_far) => Err(Error::CheckInconclusive(how_far)),
        Conclusion::Linearizable => Ok(()),
    }
}

/// The appends that the last read of their key lacks or repeats, each as its text and its key.
#[derive(Default)]
pub(super) struct WrongAppends<'a> {
    pub(super) lost: Vec<(&'a String, &'a String)>,
    pub(super) repeated: Vec<(&'a String, &'a String)>,
}

impl<'a> WrongAppends<'a> {
    /// Finds the lost and the repeated appends, on keys without puts. Each append must have a
    /// unique text. This needs no search, so it also works if the linearizability checker gives up.
    pub(super) fn find(operations: &'a [Operation]) -> Self {
        let mut last_reads = BTreeMap::new();
        let mut overwritten = BTreeSet::new();
        for operation in operations {
            let key = &operation.input.key;
            match (&operation.input.action, &operation.output) {
                (Action::Get, Some(value)) => drop(last_reads.insert(key, (operation.call, value))),
                (Action::Put(_), _) => drop(overwritten.insert(key)),
                _ => {}
            }
        }
        let mut wrong = Self::default();
        for operation in operations.iter().filter(|it| !overwritten.contains(&it.input.key)) {
            let key = &operation.input.key;
            let Action::Append(text) = &operation.input.action else { continue };
            let Some((read_at, value)) = last_reads.get(key) else { continue };
            let count = value.matches(text.as_str()).count();
            if count == 0 && operation.returned.is_some_and(|returned| returned < *read_at) {
                wrong.lost.push((text, key));
            } else if count > 1 {
                wrong.repeated.push((text, key));
            }
        }
        wrong
    }

    /// A line for the lost ones and a line for the repeated ones, if there are any.
    fn in_lines(&self) -> String {
        let line = |what: &str, appends: &[(&String, &String)]| match appends.first() {
            Some((text, key)) => {
                format!("{what}: {}, first {text:?} of key {key:?}\n        ", appends.len())
            }
            None => String::new(),
        };
        line("acknowledged appends that a later read lacks", &self.lost)
            + &line("appends that a read has more than once", &self.repeated)
    }
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use lab_history::{History, KvInput};

    use super::*;

    /// The verdict after an acknowledged append, a pending one, and a read of `value`.
    fn verdict(value: &str) -> String {
        let mut history = History::default();
        let acknowledged = history.call(0, KvInput::append("k", "(a)"), Duration::ZERO);
        history.end(acknowledged, None, Duration::ZERO);
        history.call(1, KvInput::append("k", "(b)"), Duration::ZERO);
        let read = history.call(0, KvInput::get("k"), Duration::ZERO);
        history.end(read, Some(value.to_owned()), Duration::ZERO);
        judge(history.operations()).map_or_else(|error| error.to_string(), |()| "pass".to_owned())
    }

    #[test]
    fn an_open_write_may_take_effect_or_not() {
        assert_eq!([verdict("(a)"), verdict("(a)(b)")], ["pass", "pass"]);
    }

    #[test]
    fn each_wrong_value_is_named() {
        for (value, named) in [
            ("(b)", "FAIL    acknowledged appends that a later read lacks: 1, first \"(a)\""),
            ("(a)(b)(b)", "FAIL    appends that a read has more than once: 1, first \"(b)\""),
            ("(b)(a)", "FAIL    key \"k\": not linearizable"),
        ] {
            assert!(verdict(value).starts_with(named), "{}", verdict(value));
        }
    }
}
