//! Neither the battery's rounds and faults nor the OS scheduler make a server miss a time limit.

use std::sync::Arc;
use std::time::Duration;

use lab_harness::Approach;
use lab_harness::cluster::{Lab, Net};
use lab_harness::rules::{Breach, check_at_most};
use lab_runner::{Runner, Settings};
use lab_tests::{Submission, Test};
use labapi::{ApplyMsg, NotLeader, Persister, Started};
use labrpc::ClientEnd;
use labrt::channel::{Sender, bounded};
use labrt::sync::Mutex;
use labrt_host::{RunConfig, Stalls};

use crate::broken::StartsForEver;
use crate::common::{run_test, runner};
use crate::idle::{Behaviour, submission};

fn targeted(scenario: fn(&Lab)) -> Test {
    Test::new("2H::limits", "", &["C7"], scenario).naming_costs()
}

/// The violation that fails the test, if one does.
fn breach(test: Test, submission: Submission) -> Option<Breach> {
    let run = run_test(&test, submission, &RunConfig::virtual_time(1));
    assert_eq!(run.verdict().is_failure(), run.findings.violation.is_some(), "{}", run.text());
    run.breach()
}

fn reference() -> Submission {
    Submission::of::<raft::Raft>()
}

fn breach_without_amounts(test: Test) -> Option<Breach> {
    let settings = Settings { ignores_amounts: true, ..Settings::default() };
    Runner { settings, ..runner(&test, reference(), &RunConfig::virtual_time(1)) }.run().breach()
}

#[test]
fn only_a_classic_test_limits_the_sum_of_its_rounds() {
    let rounds = targeted(|lab| (0..30).for_each(|_| lab.sleep_ms(12_000)));
    assert_eq!(breach(rounds, reference()), None);
    let classic = rounds.with_approach(Approach::Classic);
    assert_eq!(breach(classic, reference()), Some(Breach::TEST_TOO_LONG));
}

#[test]
fn a_targeted_test_that_makes_no_progress_still_ends() {
    let blocked = targeted(|_| {
        let (_open, never) = bounded::<()>(0);
        let _ = never.recv();
    });
    assert_eq!(breach(blocked, reference()), Some(Breach::TEST_TOO_LONG));
}

#[test]
fn a_run_that_ignores_counts_goes_on_to_its_other_checks() {
    fn exceeds(lab: &Lab, breach: Breach) {
        lab.check(check_at_most(42, 46, breach, "things"));
    }
    let counts = targeted(|lab| exceeds(lab, Breach::TOO_MANY_RPCS));
    assert_eq!(breach(counts, reference()), Some(Breach::TOO_MANY_RPCS));
    assert_eq!(breach_without_amounts(counts), None);
    let is_slow = targeted(|lab| {
        exceeds(lab, Breach::TOO_MANY_RPCS);
        exceeds(lab, Breach::OPERATIONS_TOO_SLOW);
    });
    assert_eq!(breach_without_amounts(is_slow), Some(Breach::OPERATIONS_TOO_SLOW));
}

/// A Raft whose `start` takes no time, but has many critical sections that a stall can hit.
struct LocksOften(Arc<Mutex<()>>);

impl Behaviour for LocksOften {
    fn make(_: Vec<ClientEnd>, _: usize, _: Arc<Persister>, _: Sender<ApplyMsg>) -> Self {
        Self(Arc::default())
    }

    fn start(&self, _: Vec<u8>) -> Result<Started, NotLeader> {
        for _ in 0..1000 {
            // Use a new thread each time, because a thread that has often been stalled runs freely
            // for a while.
            let lock = self.0.clone();
            let _ = labrt::thread::spawn(move || drop(lock.lock())).join();
        }
        Err(NotLeader)
    }
}

#[test]
fn a_call_hangs_only_if_it_does_not_return_after_the_stalls_either() {
    let stalled = targeted(|lab| {
        let cluster = lab.cluster(1, Net::Reliable);
        // The second call must not starve either.
        for _ in 0..2 {
            cluster.stall_all(Some(Stalls { one_in: 1, longest: Duration::from_secs(5) }));
            cluster.start_everywhere();
        }
    });
    assert_eq!(breach(stalled, submission::<LocksOften>()), None);
    assert_eq!(breach(stalled, submission::<StartsForEver>()), Some(Breach::CALL_HANGS));
}
