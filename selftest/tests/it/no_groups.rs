//! When all groups have left, each shard may lose its data once, even after a lagging group has
//! accepted another write. A second loss fails the test.

use std::sync::Arc;
use std::sync::atomic::{AtomicU32, Ordering::Relaxed};

use lab_harness::Approach;
use lab_harness::random::wide::{self, TrialKind};
use lab_report::Verdict;
use lab_runner::TestRun;
use lab_tests::{Submission, TESTS, Test};
use labapi::{Controller, Directory, SHARD_COUNT, ShardKvClerk, shard_of};
use labrt_host::RunConfig;

use crate::common::run_test;

/// The total number of appends that the clerks have dropped, indexed by `LOSSES`.
static LOST: [AtomicU32; 3] = [const { AtomicU32::new(0) }; 3];

/// A clerk that drops `LOSSES` appends to each shard when all groups have left.
struct Losing<const LOSSES: usize> {
    clerk: shardkv::Clerk,
    controller: Arc<dyn Controller>,
    lost: [usize; SHARD_COUNT],
}

impl<const LOSSES: usize> Losing<LOSSES> {
    fn have_all_left(&self) -> bool {
        let latest = self.controller.query(None);
        let previous = self.controller.query(Some(latest.number.saturating_sub(1)));
        [latest, previous].iter().any(|config| config.number > 1 && config.groups.is_empty())
    }
}

impl<const LOSSES: usize> ShardKvClerk for Losing<LOSSES> {
    fn make(controller: Arc<dyn Controller>, directory: Arc<dyn Directory>) -> Self {
        let clerk = shardkv::Clerk::make(controller.clone(), directory);
        Self { clerk, controller, lost: [0; SHARD_COUNT] }
    }

    fn get(&mut self, key: &str) -> String {
        self.clerk.get(key)
    }

    fn put(&mut self, key: &str, value: &str) {
        self.clerk.put(key, value);
    }

    fn append(&mut self, key: &str, value: &str) {
        if self.lost[shard_of(key)] < LOSSES && self.have_all_left() {
            self.lost[shard_of(key)] += 1;
            LOST[LOSSES].fetch_add(1, Relaxed);
        } else {
            self.clerk.append(key, value);
        }
    }
}

fn run<const LOSSES: usize>() -> TestRun {
    let submission = Submission::of::<raft::Raft>()
        .with_ctrler::<shardctrler::CtrlerServer, shardctrler::Clerk>()
        .with_shardkv::<shardkv::ShardKvServer, Losing<LOSSES>>();
    let test = TESTS.iter().find(|it| it.name == "4R::wide_world").expect("a test of the table");
    let test = Test { scenario: |lab| wide::run_shards_as(lab, TrialKind::Schedules), ..*test };
    let test = test.with_approach(Approach::Random { trials: 15 });
    let run = run_test(&test, submission, &RunConfig::virtual_time(1));
    assert!(LOST[LOSSES].load(Relaxed) > 0, "all groups must leave in some trial");
    run
}

#[test]
fn a_shard_may_lose_the_first_write_after_all_groups_have_left() {
    let run = run::<1>();
    assert_eq!(run.verdict(), Verdict::Pass, "{}", run.text());
}

#[test]
fn a_shard_that_loses_a_second_write_is_named() {
    let text = run::<2>().text();
    let headline = "4R::wide_world FAIL  no read returns an acknowledged append\n";
    assert!(text.starts_with(headline), "{text}");
    assert!(text.contains("leaves it without an owner") && !text.contains("group 0"), "{text}");
}
