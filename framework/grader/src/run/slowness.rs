//! Finds the runs whose verdict may depend on how well the code was optimised.
//!
//! Unoptimised code behaves the same, but needs more CPU time and more stack. So optimising cannot
//! change a pass, or a failed check under the virtual clock.

use std::time::Duration;

use lab_record::ClockKind;

use crate::run::supervise::{EndedRun, RunEnd};
use crate::run::verdict::{Judgement, Verdict};

/// The tests' time limits are in the order of seconds. So a run that used less CPU time than this
/// in total did not miss one because it computed too slowly.
const NEGLIGIBLE_CPU: Duration = Duration::from_millis(500);

pub(super) fn may_be_too_slow(clock: ClockKind, judgement: &Judgement, ended: &EndedRun) -> bool {
    if judgement.record.is_none() {
        // Without a record, the run was stopped by a limit or a signal, unless it exited with a
        // code.
        return !matches!(ended.end, RunEnd::ByItself(status) if status.code().is_some());
    }
    match judgement.verdict {
        Verdict::Pass => false,
        // The harness aborts a run whose stack is full, or whose thread computes for too long.
        Verdict::Aborted => true,
        _ => clock == ClockKind::Real && ended.used.cpu > NEGLIGIBLE_CPU,
    }
}

#[cfg(test)]
mod tests {
    use std::os::unix::process::ExitStatusExt;

    use lab_record::{Order, Record, RunSummary};

    use super::*;
    use crate::run::supervise::Limit;

    #[test]
    fn a_failed_check_counts_unless_it_needed_much_real_time() {
        let is_slow = |clock, verdict, cpu_ms| {
            let order = Order::new("nonce".to_owned(), "2A::test".to_owned(), clock, 1);
            let record = Some(Record::answer(&order, RunSummary::default()));
            let mut ended = EndedRun::default();
            ended.used.cpu = Duration::from_millis(cpu_ms);
            may_be_too_slow(clock, &Judgement { verdict, failure: None, record }, &ended)
        };
        assert!(!is_slow(ClockKind::Virtual, Verdict::Fail, 9000));
        assert!(!is_slow(ClockKind::Real, Verdict::Fail, 50), "a race gets no second chance");
        assert!(!is_slow(ClockKind::Real, Verdict::Pass, 9000));
        assert!(is_slow(ClockKind::Real, Verdict::Fail, 9000));
        assert!(is_slow(ClockKind::Virtual, Verdict::Aborted, 0));
    }

    #[test]
    fn a_process_that_was_stopped_may_be_too_slow() {
        let is_slow = |end| {
            let judgement = Judgement { verdict: Verdict::Aborted, failure: None, record: None };
            may_be_too_slow(
                ClockKind::Virtual,
                &judgement,
                &EndedRun { end, ..EndedRun::default() },
            )
        };
        assert!(is_slow(RunEnd::AtLimit(Limit::Cpu { limit: Duration::ZERO })));
        assert!(is_slow(RunEnd::ByItself(ExitStatusExt::from_raw(libc::SIGSEGV))));
        assert!(!is_slow(RunEnd::ByItself(ExitStatusExt::from_raw(101 << 8))));
    }
}
