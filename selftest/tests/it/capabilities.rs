//! A test must work without each capability, such as persistence, that it does not declare.

use lab_harness::Approach;
use lab_harness::cluster::Capability::{self, *};
use lab_harness::rules::Breach;
use lab_report::Verdict;
use lab_runner::TestRun;
use lab_tests::{Submission, TESTS, Test};
use labrt_host::RunConfig;

use crate::common::run_test;

fn run(test: &Test, lacks: &'static [Capability]) -> TestRun {
    let reference = Submission::of::<raft::Raft>().with_kv::<kvraft::KvServer, kvraft::Clerk>();
    let mut test = *test;
    if let Approach::Random { trials } = &mut test.approach {
        *trials = 5;
    }
    run_test(&test, reference.lacking(lacks), &RunConfig::virtual_time(1))
}

#[test]
fn the_reference_passes_each_test_without_the_capabilities_that_it_does_not_need() {
    for test in TESTS.iter().filter(|test| test.part.starts_with(['2', '3'])) {
        let mut lacks = Capability::ALL.to_vec();
        lacks.retain(|capability| !test.needs.contains(capability));
        let run = run(test, lacks.leak());
        assert_eq!(run.verdict(), Verdict::Pass, "{}", run.text());
    }
}

#[test]
fn an_undeclared_restart_is_no_pass_and_blames_no_server() {
    let test = TESTS.iter().find(|test| test.name == "2C::persist1").expect("a test");
    let run = run(test, &[Persistence]);
    assert_eq!(run.breach(), Some(Breach::NOT_REACHED), "{}", run.text());
}
