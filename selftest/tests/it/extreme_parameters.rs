//! Trials reach both extremes of each parameter, and a failure names the parameter that it needs.

use std::collections::BTreeSet;
use std::sync::atomic::{AtomicUsize, Ordering::Relaxed};

use lab_harness::Approach;
use lab_harness::cluster::{Dimension, Lab};
use lab_harness::random::wide::{self, TrialKind::Phases, dimensions};
use lab_harness::rules::Breach;
use lab_report::Verdict;
use lab_runner::TestRun;
use lab_tests::{Submission, TESTS, Test};
use labrt_host::{RunConfig, now};

use crate::common::run_test;

fn run(test: Test, trials: u32) -> TestRun {
    let reference = Submission::of::<raft::Raft>()
        .with_kv::<kvraft::KvServer, kvraft::Clerk>()
        .with_ctrler::<shardctrler::CtrlerServer, shardctrler::Clerk>()
        .with_shardkv::<shardkv::ShardKvServer, shardkv::Clerk>();
    let test = test.with_approach(Approach::Random { trials });
    run_test(&test, reference, &RunConfig::virtual_time(1))
}

fn test_named(name: &str) -> Test {
    *TESTS.iter().find(|test| test.name == name).expect("a test of the table")
}

/// A trial draws a parameter only where it uses the value, so a drawn value counts as used.
#[test]
fn the_trials_use_both_ends_of_each_dimension() {
    let tests: [(_, fn(&Lab), _); 4] = [
        ("2R::wide_world", |lab| wide::run_rafts_as(lab, Phases), 80),
        ("3R::wide_world", |lab| wide::run_service_as(lab, Phases), 40),
        ("4R::wide_world", |lab| wide::run_shards_as(lab, Phases), 40),
        ("4R::wide_controller", |lab| wide::run_controller_as(lab, Phases), 25),
    ];
    let mut used = BTreeSet::new();
    for (name, scenario, trials) in tests {
        let run = run(Test { scenario, ..test_named(name) }, trials);
        assert_eq!(run.verdict(), Verdict::Pass, "{}", run.text());
        used.extend(run.levels());
    }
    for Dimension { name, values, .. } in dimensions::ALL {
        let levels = || (0..values.len()).map(|level| (values[level].0, level));
        for (value, level) in [levels().min(), levels().max()].into_iter().flatten() {
            assert!(used.contains(&(*name, level)), "no trial has used {value} as `{name}`");
        }
    }
}

/// The limits on a trial's cost must not keep the largest values out of every trial.
#[test]
fn the_largest_values_show_in_the_network() {
    static REQUEST_BYTES: AtomicUsize = AtomicUsize::new(0);
    static SECONDS: AtomicUsize = AtomicUsize::new(0);
    fn measured(lab: &Lab) {
        lab.network().tap(|event| {
            REQUEST_BYTES.fetch_max(event.message.bytes().len(), Relaxed);
        });
        wide::run_rafts_as(lab, Phases);
        SECONDS.fetch_max(now().as_secs() as usize, Relaxed);
    }
    let run = run(Test { scenario: measured, ..test_named("2R::wide_world") }, 80);
    assert_eq!(run.verdict(), Verdict::Pass, "{}", run.text());
    assert!(REQUEST_BYTES.load(Relaxed) >= 1_100_000, "the largest message: {REQUEST_BYTES:?}");
    assert!(SECONDS.load(Relaxed) >= 900, "the longest trial: {SECONDS:?} s");
}

#[test]
fn the_pages_of_the_battery_name_each_parameter() {
    let pages = concat!(
        include_str!("../../../docs/battery/lab2.md"),
        include_str!("../../../docs/battery/lab3.md"),
        include_str!("../../../docs/battery/lab4.md")
    );
    for Dimension { name, .. } in dimensions::ALL {
        let row = format!("\n| {name}");
        assert!(pages.contains(&row), "no table has a row for `{name}`");
    }
}

static LENGTH: Dimension = Dimension {
    name: "length",
    values: &[(1, 0), (10, 0), (100, 0), (1000, 1)],
    words: |length| format!("a length of {length}"),
};
static WIDTH: Dimension = Dimension {
    name: "width",
    values: &[(1, 0), (9, 1)],
    words: |width| format!("a width of {width}"),
};

fn needs_a_length_of_100(lab: &Lab) {
    lab.draw(&WIDTH);
    if lab.draw(&LENGTH) >= 100 {
        lab.fail(Breach::COMMAND_LOST, "a short length", "it is long");
    }
}

#[test]
fn a_failure_names_only_the_dimension_that_it_needs() {
    let failed = run(Test::new("2H::length", "", &["P1"], needs_a_length_of_100), 1);
    let line = "only with a length of 100: the same run passes with a length of 1";
    assert!(failed.text().contains(line) && !failed.text().contains("width"), "{}", failed.text());
}

#[test]
fn a_failure_shows_the_limit_that_its_dimension_exceeds() {
    let text = |scenario| run(Test::new("2H::length", "", &["P1"], scenario), 1).text();
    let limited = text(|lab| {
        if lab.draw(&LENGTH) > 64 {
            lab.fail(Breach::COMMAND_LOST, "a short length", "it is long");
        }
    });
    let line = "it also passes with a length of 64, but fails with a length of 65";
    assert!(limited.contains(line), "{limited}");

    let by_chance = text(|lab| {
        if lab.draw(&LENGTH).is_multiple_of(100) {
            lab.fail(Breach::COMMAND_LOST, "another length", "it is round");
        }
    });
    assert!(by_chance.contains("only with") && !by_chance.contains("also passes"), "{by_chance}");
}

/// A failure joins these phrases into one sentence. Read each new line of the snapshot.
#[test]
fn each_parameter_fits_into_its_sentence() {
    let mut lines = Vec::new();
    for Dimension { values, words: text, .. } in dimensions::ALL {
        let ordinary = text(values[0].0);
        for (value, _) in &values[1..] {
            lines.push(format!("only with {}: the same run passes with {ordinary}", text(*value)));
        }
    }
    insta::assert_snapshot!(lines.join("\n"));
}
