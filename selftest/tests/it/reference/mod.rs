//! Tests of properties of the reference that go beyond what the battery requires.

mod alone;
mod service;
mod traffic;

use lab_harness::cluster::Lab;
use lab_report::Verdict;
use lab_tests::{Submission, Test};
use labrt::time::Duration;
use labrt_host::{LockWatch, RunConfig};

use crate::common::run_test;

const SEEDS: u64 = 20;

const fn ms(millis: u64) -> Duration {
    Duration::from_millis(millis)
}

/// The settings for a run that fails if a thread waits under a lock (L4).
fn strict(seed: u64) -> RunConfig {
    RunConfig { lock_watch: LockWatch::Strict, ..RunConfig::virtual_time(seed) }
}

/// The reference must pass `scenario` with each seed.
fn passes(scenario: fn(&Lab)) {
    let test = Test::new("2H::reference", "", &["K10"], scenario);
    for seed in 0..SEEDS {
        let reference = Submission::of::<raft::Raft>().with_kv::<kvraft::KvServer, kvraft::Clerk>();
        let run = run_test(&test, reference, &strict(seed));
        assert_eq!(run.verdict(), Verdict::Pass, "{}", run.text());
    }
}

/// Like `passes`, for a `body` that creates its one server itself, because it needs the server's
/// concrete type.
fn passes_without_cluster(body: fn()) {
    for seed in 0..SEEDS {
        let outcome = labrt_host::run(&strict(seed), body);
        assert!(outcome.warnings.is_empty(), "seed {seed}: {:?}", outcome.warnings);
        if let Err(failure) = outcome.result {
            panic!("seed {seed}: {failure}");
        }
    }
}
