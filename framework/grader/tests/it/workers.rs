//! The runs of a stress run share processes, but no run can change the verdict of another.

use std::collections::BTreeSet;

use crate::common::{Fixture, GraderOutput, run};

/// The result of a stress run, and the process of each run that a battery has begun.
fn stress(tests: &[&str], flags: &[&str]) -> (GraderOutput, Vec<String>) {
    let fixture = Fixture::new(tests).with_battery("fake_worker");
    let output =
        run(fixture.subcommand("stress", &[&["--jobs", "1", "--keep", "0"], flags].concat()));
    let log = std::fs::read_to_string(fixture.path("battery.runs")).expect("a run");
    (output, log.lines().map(str::to_owned).collect())
}

fn distinct(processes: &[String]) -> usize {
    BTreeSet::from_iter(processes).len()
}

#[track_caller]
fn assert_total(output: &GraderOutput, total: &str) {
    assert!(output.out.contains(&format!("{total};")), "{}{}", output.out, output.err);
}

#[test]
fn runs_share_a_process_only_under_the_virtual_clock() {
    for (clock, process_count) in [("virtual", 1), ("real", 20)] {
        let (output, processes) = stress(&["passes"], &["--runs", "20", "--clock", clock]);
        assert_total(&output, "20 runs: 20 passed");
        assert_eq!((processes.len(), distinct(&processes)), (20, process_count), "{clock}");
        assert!(!output.err.contains("each run gets a new process"), "{}", output.err);
    }
}

#[test]
fn a_mutable_static_gives_each_run_a_process_and_is_named() {
    let fixture = Fixture::new(&["remembers_earlier_runs"]);
    let output = run(fixture.subcommand("stress", &["--runs", "5"]));
    assert_total(&output, "5 runs: 5 passed");
    assert!(output.err.contains("the static `fake_battery::"), "{}", output.err);
}

#[test]
fn a_failure_counts_only_if_a_new_process_repeats_it() {
    let (output, _) = stress(&["fails_after_another_run"], &["--runs", "10"]);
    assert_total(&output, "10 runs: 10 passed");
    let (output, processes) = stress(&["fails"], &["--runs", "10"]);
    assert_total(&output, "10 runs: 0 passed, 10 failed");
    assert_eq!(processes.len(), 11, "only the first run is done twice");
}

#[test]
fn a_crash_or_a_hang_costs_only_its_run() {
    let (output, _) = stress(&["aborts_with_seed_3", "hangs_with_seed_3"], &["--runs", "6"]);
    assert_total(&output, "12 runs: 10 passed, 2 aborted");
}

#[test]
fn the_leaks_of_many_runs_do_not_add_up_to_a_failure() {
    let (output, processes) = stress(&["leaks"], &["--runs", "10"]);
    assert_total(&output, "10 runs: 10 passed");
    assert!(distinct(&processes) > 1, "one process has kept 600 MiB");
}
