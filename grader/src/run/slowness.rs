//! Finds the runs whose verdict may depend on how well the code was optimised.
//!
//! Code without optimisation does the same, but needs more CPU time and more stack. So a pass stays a
//! pass, and so does a failed check under the virtual clock.

use std::time::Duration;

use lab_record::Clock;

use crate::run::supervise::{EndedRun, RunEnd};
use crate::run::verdict::{Judgement, Verdict};

/// The time limits of the tests are seconds. A run that needs less CPU time than this in all did not
/// miss one by computing.
const NEGLIGIBLE_CPU: Duration = Duration::from_millis(500);

pub(super) fn may_be_too_slow(clock: Clock, judgement: &Judgement, ended: &EndedRun) -> bool {
    if judgement.record.is_none() {
        // A limit or a signal has stopped it, unless it has chosen an exit code.
        return !matches!(ended.end, RunEnd::ByItself(status) if status.code().is_some());
    }
    match judgement.verdict {
        Verdict::Pass => false,
        // The harness aborts a run whose stack is full, or whose thread computes for too long.
        Verdict::Aborted => true,
        _ => clock == Clock::Real && NEGLIGIBLE_CPU < ended.used.cpu,
    }
}

#[cfg(test)]
mod tests {
    use std::os::unix::process::ExitStatusExt;

    use lab_record::{Finding, Order, Record};

    use super::*;
    use crate::run::supervise::Limit;

    #[test]
    fn a_failed_check_counts_unless_it_needed_much_real_time() {
        let is_slow = |clock, verdict, cpu_ms| {
            let order = Order::new("nonce".to_owned(), "2A::test".to_owned(), clock, 1);
            let record = Some(Record::answer(&order, Finding::default()));
            let mut ended = EndedRun::default();
            ended.used.cpu = Duration::from_millis(cpu_ms);
            may_be_too_slow(clock, &Judgement { verdict, failure: None, record }, &ended)
        };
        assert!(!is_slow(Clock::Virtual, Verdict::Fail, 9000));
        assert!(!is_slow(Clock::Real, Verdict::Fail, 50), "a race gets no second chance");
        assert!(!is_slow(Clock::Real, Verdict::Pass, 9000));
        assert!(is_slow(Clock::Real, Verdict::Fail, 9000));
        assert!(is_slow(Clock::Virtual, Verdict::Aborted, 0));
    }

    #[test]
    fn a_process_that_was_stopped_may_be_too_slow() {
        let is_slow = |end| {
            let judgement = Judgement { verdict: Verdict::Aborted, failure: None, record: None };
            may_be_too_slow(Clock::Virtual, &judgement, &EndedRun { end, ..EndedRun::default() })
        };
        assert!(is_slow(RunEnd::AtLimit(Limit::Cpu { limit: Duration::ZERO })));
        assert!(is_slow(RunEnd::ByItself(ExitStatusExt::from_raw(libc::SIGSEGV))));
        assert!(!is_slow(RunEnd::ByItself(ExitStatusExt::from_raw(101 << 8))));
    }
}
