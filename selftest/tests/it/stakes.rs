//! Which violations fail which tests, and that a pass requires the test's precondition.

use lab_harness::Approach;
use lab_harness::cluster::{KvSetup, Lab, Net};
use lab_harness::rules::{Breach, check_at_most};
use lab_report::Verdict;
use lab_runner::TestRun;
use lab_tests::{Submission, TESTS, Test};
use labrt_host::RunConfig;

use crate::broken::{VotesForAll, submission};
use crate::common::run_test;

fn run(test: Test, submission: Submission) -> TestRun {
    run_test(&test, submission, &RunConfig::virtual_time(7))
}

/// A test in which the servers only start elections. Unsaved state does no harm in it.
fn idle(rules: &'static [&'static str]) -> Test {
    Test::new("2H::idle", "", rules, |lab| lab.cluster(3, Net::Reliable).sleep_ms(2000))
}

/// Like `idle`, but a server restarts at the end.
fn idle_then_restart(rules: &'static [&'static str]) -> Test {
    Test::new("2H::restart", "", rules, |lab| {
        let cluster = lab.cluster(3, Net::Reliable);
        cluster.sleep_ms(2000);
        cluster.restart(0);
    })
}

fn without_saves(test: Test) -> TestRun {
    run(test, submission::<VotesForAll<false>>())
}

#[test]
fn a_latent_violation_fails_the_targeted_tests_that_name_it_and_the_random_runs() {
    let targeted = idle(&["K1"]).failing_for(&[Breach::UNSAVED_TERM]);
    let random = idle(&["K1"]).with_approach(Approach::Random { trials: 1 });
    for run in [targeted, random].map(without_saves) {
        assert_eq!((run.verdict(), run.rule()), (Verdict::Fail, Some("P1")), "{}", run.text());
    }
}

#[test]
fn a_targeted_test_that_names_no_breaches_fails_for_the_latent_violations_of_its_rules() {
    assert_eq!(without_saves(idle(&["P1"])).verdict(), Verdict::Fail);
    assert_eq!(without_saves(idle(&["P1"]).failing_for(&[])).verdict(), Verdict::Pass);
    assert!(!idle(&["A2"]).fails_for(Breach::UNSAVED_ENTRIES), "A2 is only a hint of this hazard");
}

#[test]
fn a_latent_violation_fails_no_classic_test() {
    let run = without_saves(idle_then_restart(&["P1"]).with_approach(Approach::Classic));
    assert_eq!(run.verdict(), Verdict::Pass, "{}", run.text());
}

#[test]
fn elsewhere_a_latent_violation_is_one_warning_that_names_a_test_which_it_fails() {
    let passed = without_saves(idle_then_restart(&["K1"]));
    assert_eq!(passed.verdict(), Verdict::Pass, "{}", passed.text());
    let is_it = |note: &String| note.starts_with("warning: a server sends a term that it has not");
    let warnings: Vec<_> = passed.notes.iter().map(ToString::to_string).filter(is_it).collect();
    assert_eq!(warnings.len(), 1, "{:?}", passed.notes);
    assert!(warnings[0].contains("(rule P1)"), "{warnings:?}");

    let named = TESTS.iter().find(|test| warnings[0].contains(test.name)).expect("it names a test");
    // This Raft elects nobody, so the test must end before it would fail for that.
    let failed = without_saves(Test { names_costs: false, ..*named });
    assert_eq!(failed.breach(), Some(Breach::UNSAVED_TERM), "{}", failed.text());
}

#[test]
fn a_run_without_a_restart_says_nothing_about_saving() {
    let run = without_saves(idle(&["K1"]));
    assert_eq!(run.verdict(), Verdict::Pass, "{}", run.text());
    assert!(!run.text().contains("save"), "{}", run.text());
}

fn with_reference(scenario: fn(&Lab)) -> TestRun {
    run(Test::new("2H::rare", "", &["E1"], scenario), Submission::of::<raft::Raft>())
}

#[test]
fn a_precondition_that_no_seed_reaches_earns_nothing() {
    let run = with_reference(|lab| lab.not_reached("a blue moon"));
    assert_eq!(run.verdict(), Verdict::Fail, "{}", run.text());
    assert_eq!(run.breach(), Some(Breach::NOT_REACHED));
    assert!(run.text().contains("it timed out waiting for a blue moon"), "{}", run.text());
}

#[test]
fn a_seed_that_misses_the_precondition_costs_nothing() {
    let test = Test::new("2H::rare", "", &["E1"], |lab| {
        if lab.chance(500) {
            lab.not_reached("heads");
        }
    });
    let run =
        |seed| run_test(&test, Submission::of::<raft::Raft>(), &RunConfig::virtual_time(seed));
    let runs: Vec<TestRun> = (0..10).map(run).collect();
    assert!(runs.iter().all(|run| run.verdict() == Verdict::Pass), "another seed reaches it");
    assert!(runs.iter().any(|run| run.text().contains("another seed was used")), "it says so");
}

#[test]
fn each_group_of_a_run_has_its_own_checkers() {
    // Both groups elect a leader of term 1, and commit different commands at index 1.
    let passed = with_reference(|lab| {
        for cluster in [lab.cluster(3, Net::Reliable), lab.cluster(3, Net::Reliable)] {
            cluster.agree(3);
        }
    });
    assert_eq!(
        (passed.verdict(), passed.findings.figures.peer_count),
        (Verdict::Pass, 6),
        "{}",
        passed.text()
    );
    assert_eq!(passed.notes, []);

    let test = Test::new("2H::second", "", &["P1"], |lab| {
        let first = lab.cluster(3, Net::Reliable);
        first.all().for_each(|server| first.crash(server));
        lab.cluster(3, Net::Reliable).sleep_ms(2000);
    });
    let failed = run(test, submission::<VotesForAll<false>>());
    assert!(failed.text().contains("these are servers of group 1"), "{}", failed.text());
}

fn wasteful() -> Test {
    Test::new("4H::wasteful", "", &["G1"], |lab| {
        lab.check(check_at_most(1, 2, Breach::TOO_MANY_MOVES, "moves"));
    })
}

#[test]
fn a_cost_fails_only_the_tests_that_name_it() {
    for approach in [Approach::Classic, Approach::Targeted, Approach::Random { trials: 1 }] {
        let test = wasteful().with_approach(approach).naming_costs();
        let passed = without_saves(test);
        assert_eq!(passed.verdict(), Verdict::Pass, "{}", passed.text());
        assert!(passed.text().contains("this can fail 4A::minimal_joins"), "{}", passed.text());
        let targeted = test.failing_for(&[Breach::TOO_MANY_MOVES]);
        assert_eq!(without_saves(targeted).verdict(), Verdict::Fail);
    }
}

#[test]
fn an_instructors_test_fails_for_each_cost_that_it_checks() {
    for test in [wasteful(), wasteful().failing_for(&[])] {
        assert_eq!(without_saves(test).verdict(), Verdict::Fail);
    }
}

#[test]
fn each_cost_fails_some_test_and_no_random_run() {
    for cost in Breach::all().filter(|breach| breach.is_cost) {
        let tests: Vec<_> = TESTS.iter().filter(|test| test.fails_for(cost)).collect();
        assert!(!tests.is_empty(), "no test names {}", cost.name());
        assert!(tests.iter().all(|test| !test.part.ends_with('R')), "{}", cost.name());
    }
}

#[test]
fn a_client_is_not_blamed_for_a_request_that_the_test_holds() {
    fn waits<const IS_HELD: bool>(lab: &Lab) {
        let cluster = lab.kv_cluster(KvSetup::THREE);
        cluster.divide(&[&[0], &[1], &[2]]);
        let _hold = cluster.hold(|message| IS_HELD && message.client().is_some());
        cluster.client(&cluster.everyone()).put("k", "v");
    }
    let breach = |scenario| {
        let service = Submission::of::<raft::Raft>().with_kv::<kvraft::KvServer, kvraft::Clerk>();
        run(Test::new("3H::waits", "", &["K2"], scenario), service).breach()
    };
    assert_eq!(breach(waits::<true>), Some(Breach::NOT_REACHED));
    assert_eq!(breach(waits::<false>), Some(Breach::OPERATION_HANGS));
}
