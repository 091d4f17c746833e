//! Names the anomaly in a history that is not linearizable, such as a stale read or a lost append.

use lab_history::{Action, Evidence, Operation};

use crate::{Breach, Violation, counted};

/// The "expected" text of every linearizability violation.
pub const ONE_ORDER: &str =
    "operations that take effect one after the other, each between its call and its answer";

pub(crate) const NO_ORDER: &str = "there is no such order\n";

/// The violation for the read that no linearization can explain.
pub fn wrong_read(history: &[Operation], evidence: &Evidence) -> Violation {
    let found = |breach, fact: &str| Violation::new(breach, ONE_ORDER, format!("{fact}{evidence}"));
    let on_key: Vec<&Operation> =
        history.iter().filter(|it| it.input.key == evidence.key).collect();
    let Some(read) = blocked_read(&on_key, evidence) else {
        return found(Breach::NOT_LINEARIZABLE, NO_ORDER);
    };
    let value = evidence.answer.as_str();
    let answered = read.returned;
    let earlier_writes =
        on_key.iter().copied().filter(|it| Some(it.call) < answered && written(it).is_some());
    let writes: Vec<&Operation> = earlier_writes.collect();

    let Some(parts) = split(value, &writes) else { return found(Breach::FOREIGN_VALUE, NO_ORDER) };
    let times_read = |text: &str| parts.iter().filter(|part| **part == text).count();
    for part in &parts {
        let times = writes.iter().filter(|it| written(it) == Some(part)).count();
        if times < times_read(part) {
            let fact = format!(
                "`{part}` is in the value {} times; clients wrote it {}\n",
                times_read(part),
                counted(times, "time", "times")
            );
            return found(Breach::APPLIED_TWICE, &fact).about_write(part);
        }
    }

    // A write must be in the value if it ended before the read, unless a later put has replaced it.
    let is_due = |write: &&Operation| {
        let is_acknowledged = write.returned.is_some_and(|at| at < read.call);
        let may_follow = |put: &&Operation| {
            let is_read = |text: &String| text.is_empty() || parts.first() == Some(&text.as_str());
            matches!(&put.input.action, Action::Put(text) if is_read(text))
                && put.returned.is_none_or(|at| write.call < at)
        };
        is_acknowledged
            && !writes.iter().filter(|other| !std::ptr::eq(**other, *write)).any(may_follow)
    };
    let due: Vec<&Operation> = writes.iter().copied().filter(is_due).collect();
    let is_missing = |write: &&Operation| {
        let text = written(write).unwrap_or_default();
        !text.is_empty()
            && times_read(text) < due.iter().filter(|it| written(it) == Some(text)).count()
    };
    let Some(missing) = due.iter().copied().find(is_missing) else {
        return found(Breach::NOT_LINEARIZABLE, NO_ORDER);
    };
    let text = written(missing).unwrap_or_default();
    let has_it = |it: &&&Operation| {
        it.output.as_ref().is_some_and(|read| times_read(text) < read.matches(text).count())
    };
    let is_unique = writes.iter().filter(|it| written(it) == Some(text)).count() == 1;
    let is_later_put = |it: &&Operation| {
        matches!(it.input.action, Action::Put(_)) && it.returned.is_none_or(|at| missing.call < at)
    };
    let breach = match on_key.iter().filter(has_it).map(|it| it.call).max() {
        _ if !is_unique || !matches!(missing.input.action, Action::Append(_)) => {
            Breach::WRITE_MISSING
        }
        Some(last) if read.call < last => Breach::STALE_READ,
        // After a put, no read can show whether the append was still there.
        Some(_) if on_key.iter().any(is_later_put) => Breach::STALE_READ,
        Some(_) => Breach::APPEND_FORGOTTEN,
        None => Breach::APPEND_LOST,
    };
    let fact = format!("`{text}` is missing; its write was acknowledged before the read began\n");
    found(breach, &fact).about_write(text)
}

fn blocked_read<'a>(on_key: &[&'a Operation], evidence: &Evidence) -> Option<&'a Operation> {
    let blocked = evidence.operations.get(evidence.blocked)?;
    let is_it = |it: &&Operation| {
        it.client == blocked.client
            && it.returned.map(lab_report::evidence::micros) == blocked.to
            && it.output.is_some()
    };
    on_key.iter().copied().find(is_it)
}

fn written(operation: &Operation) -> Option<&str> {
    match &operation.input.action {
        Action::Get => None,
        Action::Put(text) | Action::Append(text) => Some(text),
    }
}

/// Splits `value` into texts that were written. `None` if something else is in it.
fn split<'a>(mut value: &str, writes: &[&'a Operation]) -> Option<Vec<&'a str>> {
    let mut parts = Vec::new();
    while !value.is_empty() {
        let texts = writes.iter().filter_map(|write| written(write));
        let fitting = texts.filter(|text| !text.is_empty() && value.starts_with(text));
        let part = fitting.max_by_key(|text| text.len())?;
        value = &value[part.len()..];
        parts.push(part);
    }
    Some(parts)
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use super::*;
    use lab_history::{Budget, Conclusion, History, KvInput, check};

    /// The symptom if one client appends `a` and `b`, and then reads these values.
    fn after_reading(values: &[&str]) -> Breach {
        let mut history = History::default();
        let appends = ["a", "b"].map(|text| (KvInput::append("k", text), None));
        let reads = values.iter().map(|value| (KvInput::get("k"), Some((*value).to_owned())));
        for (second, (input, output)) in (1..).zip(appends.into_iter().chain(reads)) {
            let number = history.call(0, input, Duration::from_secs(second));
            history.end(number, output, Duration::from_secs(second));
        }
        let Conclusion::NotLinearizable(evidence) =
            check(history.operations(), Budget::default()).0
        else {
            panic!("no order explains {values:?}")
        };
        wrong_read(history.operations(), &evidence).breach
    }

    #[test]
    fn each_wrong_value_gets_its_own_symptom() {
        assert_eq!(after_reading(&["NoSuchKey"]), Breach::FOREIGN_VALUE);
        assert_eq!(after_reading(&["aab"]), Breach::APPLIED_TWICE);
        assert_eq!(after_reading(&["a", "a"]), Breach::APPEND_LOST);
        assert_eq!(after_reading(&["a", "ab"]), Breach::STALE_READ);
        assert_eq!(after_reading(&["ab", "a"]), Breach::APPEND_FORGOTTEN);
        assert_eq!(after_reading(&["ba"]), Breach::NOT_LINEARIZABLE);
    }
}
