//! Checks the answers of a replicated store with versions, and names the anomaly in a wrong history.

use lab_history::Evidence;
use lab_history::versions::{self, Answer, Operation, Request};
use lab_report::evidence::micros;
use lab_rules::{Act, Breach, Check, Moment, ONE_ORDER, Violation, counted, seconds};
use labapi::PutOutcome::{Done, Maybe, WrongVersion};

/// A violation, with the history for its picture if it has one.
type Failure = Box<(Violation, Option<Evidence>)>;

/// Checks that the history is linearizable.
pub(super) fn check(operations: &[Operation]) -> Result<(), Failure> {
    let Err(strict) = versions::check(operations) else { return Ok(()) };
    // A clerk that gives up has a put in some log, which may take effect later or never. That search is
    // slower, so it comes second.
    let leave_open = |it: &Operation| match it.outcome() {
        Some(Maybe) => Operation { returned: None, ..it.clone() },
        _ => it.clone(),
    };
    let Err(lenient) = versions::check(&Vec::from_iter(operations.iter().map(leave_open))) else {
        return Ok(());
    };
    if let Some(violation) = refused_but_applied(operations) {
        return Err(Box::new((violation, None)));
    }
    let is_same = blocked(operations, &strict.evidence).map(|it| it.call)
        == blocked(operations, &lenient.evidence).map(|it| it.call);
    let misfit = if is_same { strict } else { lenient };
    let violation =
        match blocked(operations, &misfit.evidence).and_then(|it| missing_write(operations, it)) {
            // The trail follows a value by its text, and gob leaves out an empty one.
            Some(("", _)) => {
                let seen = format!("the put of an empty value is missing\n{misfit}");
                Violation::new(Breach::WRITE_MISSING, ONE_ORDER, seen)
            }
            Some((value, is_latest)) => {
                let seen =
                    format!("`{value}` is missing; it was acknowledged or read before\n{misfit}");
                let violation = Violation::new(Breach::WRITE_MISSING, ONE_ORDER, seen);
                // The trail looks for the step that has removed the value, which must not be a later put.
                if is_latest { violation.about_write(value) } else { violation }
            }
            None => {
                let seen = format!("there is no such order\n{misfit}");
                Violation::new(Breach::STORE_NOT_LINEARIZABLE, ONE_ORDER, seen)
            }
        };
    Err(Box::new((violation, Some(misfit.evidence))))
}

/// Checks that no put has taken effect and ended as `Maybe`. Each put must name a version that its key has had.
pub(super) fn check_no_doubt(operations: &[Operation]) -> Check {
    let has_lost = |put: &Operation| {
        let is_rival =
            |it: &&Operation| it.key == put.key && named_version(it) == named_version(put);
        operations.iter().filter(is_rival).any(|it| it.outcome() == Some(Done))
    };
    let doubted = operations.iter().filter(|put| put.outcome() == Some(Maybe) && !has_lost(put));
    let Some((put, read)) = doubted.filter_map(|put| Some((put, read_of(operations, put)?))).next()
    else {
        return Ok(());
    };
    Err(wrong_outcome(
        Breach::PUT_IN_DOUBT,
        put,
        read,
        "`Done`: no message was lost, and the leader has stayed",
    ))
}

/// A put that was refused after a retry, although a get has returned its value.
fn refused_but_applied(operations: &[Operation]) -> Option<Violation> {
    let is_refused_retry =
        |it: &&Operation| it.outcome() == Some(WrongVersion) && it.request_count > 1;
    let mut refused = operations.iter().filter(is_refused_retry);
    let (put, read) = refused.find_map(|put| Some((put, read_of(operations, put)?)))?;
    let expected = format!(
        "`Maybe`: the clerk has sent {}",
        counted(put.request_count, "request", "requests")
    );
    Some(wrong_outcome(Breach::REFUSED_BUT_APPLIED, put, read, &expected))
}

fn wrong_outcome(breach: Breach, put: &Operation, read: &Operation, expected: &str) -> Violation {
    let Operation { client, key, request, .. } = put;
    let (until, answer) = put.returned.as_ref().expect("the put has an outcome");
    Violation::new(
        breach,
        format!("{} of client {client} to return {expected}", request.describe(key)),
        format!(
            "it returned `{answer}` at {}, but it took effect\nclient {} got {read}",
            seconds(*until),
            read.client
        ),
    )
    .by(Act::Answer { client: *client, until: *until })
    .recalling([Moment::Client(*client, *until)])
}

/// A get that has returned what only `put` can have written.
fn read_of<'a>(operations: &'a [Operation], put: &Operation) -> Option<&'a Operation> {
    let is_twin = |it: &&Operation| it.key == put.key && it.request == put.request;
    let is_read = |it: &&Operation| {
        it.key == put.key && it.request == Request::Get && state_after(it) == written(put)
    };
    operations.iter().find(is_read).filter(|_| operations.iter().filter(is_twin).count() == 1)
}

fn named_version(operation: &Operation) -> Option<u64> {
    written(operation).map(|(version, _)| version)
}

/// The version and the value that a put gives its key if it takes effect.
fn written(put: &Operation) -> Option<(u64, &str)> {
    match &put.request {
        Request::Put { value, version } => Some((version.wrapping_add(1), value)),
        Request::Get => None,
    }
}

/// The version and the value that the answer of `operation` shows. A missing key has version 0.
fn state_after(operation: &Operation) -> Option<(u64, &str)> {
    match operation.answer()? {
        Answer::Found(Some(found)) => Some((found.version, &found.value)),
        Answer::Found(None) => Some((0, "")),
        Answer::Outcome(Done) => written(operation),
        Answer::Outcome(_) => None,
    }
}

/// The value that was known before `read` began, if `read` has returned an older version. Also tells whether
/// no later value was known when `read` returned.
fn missing_write<'a>(operations: &'a [Operation], read: &Operation) -> Option<(&'a str, bool)> {
    let latest_before = |time| {
        let is_earlier = |it: &&Operation| {
            it.key == read.key && it.returned.as_ref().is_some_and(|(at, _)| *at < time)
        };
        operations.iter().filter(is_earlier).filter_map(state_after).max()
    };
    let known = latest_before(read.call)?;
    let is_latest = latest_before(read.returned.as_ref()?.0) == Some(known);
    (read.request == Request::Get && state_after(read)?.0 < known.0).then_some((known.1, is_latest))
}

/// The operation that `evidence` cannot linearize.
pub(super) fn blocked<'a>(
    operations: &'a [Operation],
    evidence: &Evidence,
) -> Option<&'a Operation> {
    let blocked = evidence.operations.get(evidence.blocked)?;
    operations.iter().find(|it| it.client == blocked.client && micros(it.call) == blocked.from)
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use lab_history::versions::History;
    use labapi::{PutOutcome, Versioned};

    use super::*;

    fn put(value: &str, version: u64, outcome: PutOutcome) -> (Request, Answer) {
        (Request::Put { value: value.to_owned(), version }, Answer::Outcome(outcome))
    }

    fn get(value: &str, version: u64) -> (Request, Answer) {
        let found = (version > 0).then(|| Versioned { value: value.to_owned(), version });
        (Request::Get, Answer::Found(found))
    }

    /// A history of one client, which sends each request `request_count` times.
    fn history(request_count: usize, steps: &[(Request, Answer)]) -> Vec<Operation> {
        let mut history = History::default();
        for (second, (request, answer)) in (0..).zip(steps) {
            let at = Duration::from_secs(second);
            let number = history.call(0, "k", request.clone(), at);
            history.end(number, answer.clone(), at).request_count = request_count;
        }
        history.operations
    }

    fn breach(request_count: usize, steps: &[(Request, Answer)]) -> Option<Breach> {
        check(&history(request_count, steps)).err().map(|it| it.0.breach)
    }

    #[test]
    fn a_doubted_put_may_take_effect_at_once_later_or_never() {
        assert_eq!(breach(1, &[put("a", 0, Maybe), get("a", 1)]), None);
        assert_eq!(breach(1, &[put("a", 0, Maybe), get("", 0), get("a", 1)]), None);
        assert_eq!(breach(1, &[put("a", 0, Maybe), get("", 0), put("b", 0, Done)]), None);
        assert_eq!(
            breach(1, &[put("a", 0, Maybe), get("a", 1), get("", 0)]),
            Some(Breach::WRITE_MISSING)
        );
    }

    #[test]
    fn only_a_retry_blames_the_clerk_for_a_wrong_refusal() {
        let steps = [put("a", 0, Done), put("b", 1, WrongVersion), get("b", 2)];
        assert_eq!(breach(2, &steps), Some(Breach::REFUSED_BUT_APPLIED));
        assert_eq!(breach(1, &steps), Some(Breach::STORE_NOT_LINEARIZABLE));
    }

    #[test]
    fn an_old_version_names_the_missing_write() {
        let steps = [put("a", 0, Done), put("b", 1, Done), get("a", 1)];
        let failure = check(&history(1, &steps)).expect_err("b is lost");
        assert_eq!(failure.0.write(), Some("b"));
        assert_eq!(
            breach(1, &[put("a", 0, Done), get("c", 1)]),
            Some(Breach::STORE_NOT_LINEARIZABLE)
        );
    }

    #[test]
    fn only_a_put_that_took_effect_must_not_be_doubted() {
        let is_fine = |steps: &[_]| check_no_doubt(&history(2, steps)).is_ok();
        assert!(is_fine(&[put("a", 0, Done), put("b", 0, Maybe), get("a", 1)]));
        assert!(!is_fine(&[put("a", 0, Done), put("b", 1, Maybe), get("b", 2)]));
    }
}
