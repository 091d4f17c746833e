//! `./grade.sh mutants` builds a mutant and says which tests caught it. These tests build the
//! battery in the project's own target folder; the first time this is slow.

use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

use parking_lot::ReentrantMutex;

/// Serializes the commands, which share one folder of logs. A test that reads a log holds this lock
/// until it has done so.
static TURN: ReentrantMutex<()> = ReentrantMutex::new(());

fn root() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("..")
}

/// The output of a successful `./grade.sh`.
fn grade(arguments: &[&str]) -> String {
    let _turn = TURN.lock();
    let mut command = Command::new(root().join("grade.sh"));
    let output = command.args(arguments).current_dir(root()).output().expect("grade.sh runs");
    let out = String::from_utf8_lossy(&output.stdout).into_owned();
    let is_failure_of_runs = arguments[0] == "merge" && output.status.code() == Some(1);
    assert!(
        output.status.success() || is_failure_of_runs,
        "{out}\n{}",
        String::from_utf8_lossy(&output.stderr)
    );
    out
}

#[test]
fn a_mutant_is_built_and_caught() {
    let _turn = TURN.lock();
    let file = format!("{}/mutants.json", env!("CARGO_TARGET_TMPDIR"));
    let out =
        grade(&["mutants", "C7c", "--seeds", "2", "--tests", "2B::basic_agree", "--json", &file]);
    let row = out.lines().find(|line| line.starts_with("C7c ")).expect("its row");
    assert!(row.contains(" 2/2 "), "the battery catches it with both seeds: {row}");
    assert!(row.ends_with("2B::basic_agree 2/2"), "the only selected test catches it: {row}");
    let text = fs::read_to_string(&file).expect("the matrix as JSON");
    let matrix: serde_json::Value = serde_json::from_str(&text).expect("JSON");
    assert_eq!(matrix["rows"][0]["caught"], 2, "{text}");
    let headline = matrix["rows"][0]["messages"][0]["headline"].as_str().expect("a headline");
    assert!(headline.starts_with("2B::basic_agree FAIL  "), "{headline}");

    let out = grade(&["merge", "target/results/mutants/C7c"]);
    assert!(out.contains("total 2 runs: 0 passed, 2 failed"), "the log has both runs: {out}");
}

#[test]
fn a_mutant_has_the_same_runs_with_each_build_of_the_framework() {
    let _turn = TURN.lock();
    let hashes = ["dev", "release"].map(|profile| {
        grade(&["mutants", "C1a", "--tests", "2X::figure8_steps", "--profile", profile]);
        let log = fs::read_to_string(root().join("target/results/mutants/C1a/runs.jsonl"));
        let log = log.expect("a log");
        let records = serde_json::Deserializer::from_str(&log).into_iter::<serde_json::Value>();
        let hashes = records.flatten().map(|record| record["event_hash"].clone());
        hashes.filter(serde_json::Value::is_string).collect::<Vec<_>>()
    });
    assert!(!hashes[0].is_empty(), "the log has a run");
    assert_eq!(hashes[0], hashes[1]);
}

#[test]
fn each_grading_ends_with_its_first_catch() {
    let out = grade(&[
        "mutants",
        "C7c",
        "--gradings",
        "3",
        "--seeds",
        "10",
        "--tests",
        "2B::basic_agree",
    ]);
    assert!(out.contains("2B::basic_agree 3/3\n"), "one run in each grading: {out}");
    assert!(out.contains("caught in 3 of 3 gradings: 1 of 1"), "{out}");
}

#[test]
fn a_resumed_command_keeps_its_rows_and_begins_with_the_last_catch() {
    let folder = format!("{}/resumed-mutants", env!("CARGO_TARGET_TMPDIR"));
    let _ = fs::remove_dir_all(&folder); // it may not exist
    let resume = |tests| grade(&["mutants", "C4a", "--resume", &folder, "--tests", tests]);
    let first = resume("2B::rejoin");
    assert!(first.contains("2B::rejoin 1/1\n"), "{first}");
    let log = root().join("target/results/mutants/C4a");
    fs::remove_dir_all(&log).expect("the log of its runs");
    assert_eq!(resume("2B::rejoin"), first);
    assert!(!log.exists(), "no test has run again");

    let outdated = resume("2B");
    assert!(log.exists(), "other flags need other runs");
    assert!(outdated.contains("2B::rejoin 1/1\n"), "not the first test of its file: {outdated}");
}

#[test]
fn a_test_that_may_fail_a_variant_does_not_end_its_other_tests() {
    let file = format!("{}/variants.json", env!("CARGO_TARGET_TMPDIR"));
    let tests = "2X::crash_at_snapshot,2X::storm";
    grade(&["mutants", "--variants", "conditional-install", "--tests", tests, "--json", &file]);
    let text = fs::read_to_string(&file).expect("the matrix as JSON");
    let matrix: serde_json::Value = serde_json::from_str(&text).expect("JSON");
    let tests = &matrix["rows"][0]["tests"];
    assert_eq!(tests["2X::crash_at_snapshot"]["caught"], 1, "it is exempt from this one: {text}");
    assert_eq!(tests["2X::storm"]["runs"], 1, "{text}");
}

#[test]
fn a_vote_for_an_empty_log_is_not_taken_for_a_second_vote() {
    let tests = "2X::crash_at_vote,2B::backup";
    grade(&["mutants", "E6c", "--seeds", "1", "--until", "over", "--tests", tests]);
    let log = root().join("target/results/mutants/E6c/runs.jsonl");
    let log = fs::read_to_string(log).expect("a log");
    assert!(log.contains("2X::crash_at_vote") && !log.contains("votes twice"), "{log}");
}

#[test]
fn a_mutant_runs_no_scenario_of_a_student() {
    let out = grade(&["mutants", "C7c", "--until", "over", "--tests", "leader_"]);
    assert!(!out.contains("FRAMEWORK ERROR") && !out.contains("my::"), "{out}");
}

#[test]
fn a_witness_shows_its_latent_violation_and_its_harm() {
    let out = grade(&["mutants", "--witnesses", "C1a", "--seeds", "100"]);
    assert!(out.contains("latent  COMMIT_OF_OLD_TERM"), "{out}");
    assert!(out.contains("harm    two different commands are applied"), "{out}");
}

#[test]
fn a_report_begins_with_the_function_that_made_the_wrong_state() {
    for (mutant, test, function, hint) in [
        ("N5b", "2X::partial_snapshot", "handle_install_snapshot", "N5"),
        ("A5a", "2X::vouched", "follow_commit_index", "A5"),
    ] {
        let example = first_failure(mutant, test);
        assert_eq!(example["code"][0]["function"], function, "{example:#}");
        assert_eq!(example["hint"]["rule"], hint, "{example:#}");
    }
}

/// The first failure that `test` finds in `mutant`.
fn first_failure(mutant: &str, test: &str) -> serde_json::Value {
    clearest_failure(mutant, test, "5")
}

fn clearest_failure(mutant: &str, test: &str, seeds: &str) -> serde_json::Value {
    let _turn = TURN.lock();
    let folder = "target/results/first-steps";
    grade(&["mutants", mutant, "--tests", test, "--seeds", seeds, "--reports", folder]);
    let text = fs::read(root().join(folder).join(format!("{mutant}.json"))).expect("a report");
    let mut report: serde_json::Value = serde_json::from_slice(&text).expect("JSON");
    report["causes"][0]["example"].take()
}

#[test]
fn a_trail_begins_where_an_invariant_first_fails() {
    let failure = first_failure("E12a2", "2X::leads_again");
    let wrong_write = failure["wrong_write"].as_str().expect("a line");
    assert!(wrong_write.starts_with("raft/src/election.rs:"), "{failure:#}");
    assert_eq!(failure["trail"][0]["source"], wrong_write, "{failure:#}");
    assert!(failure["trail"][0]["changes"].to_string().contains("match_index"), "{failure:#}");
}

/// The functions that a failure quotes.
fn quoted(failure: &serde_json::Value) -> Vec<&str> {
    let code = failure["code"].as_array().expect("excerpts");
    code.iter().filter_map(|excerpt| excerpt["function"].as_str()).collect()
}

#[test]
fn a_trail_begins_at_the_append_that_a_restart_has_lost() {
    let failure = first_failure("P1d", "2C::persist3");
    assert_eq!(quoted(&failure), ["start", "append"], "{failure:#}");
    assert_eq!(failure["hint"]["rule"], "P1", "{failure:#}");
}

#[test]
fn a_long_run_records_the_step_that_cut_the_lost_entry_and_quotes_its_callee() {
    // With more seeds, the report would choose a short run.
    let failure = clearest_failure("A2a", "2C::unreliable_churn", "1");
    assert!(failure["state_gaps"].to_string().contains("too large"), "{failure:#}");
    assert_eq!(quoted(&failure)[..2], ["merge", "handle_append_entries"], "{failure:#}");
    assert_eq!(failure["hint"]["rule"], "A2", "{failure:#}");
}

#[test]
fn a_deadlock_first_quotes_the_thread_that_waits_under_its_lock() {
    let failure = first_failure("L4b", "2D::snapshot_basic");
    assert_eq!(quoted(&failure)[..2], ["run_applier", "snapshot"], "{failure:#}");
}

#[test]
fn a_stuck_call_begins_the_trail_and_the_holder_of_its_lock_is_quoted_first() {
    let failure = first_failure("L4a", "2X::returns_at_once");
    assert!(
        ["start", "state"].contains(&failure["trail"][0]["function"].as_str().expect("a name"))
    );
    assert_eq!(failure["code"][0]["place"], failure["trail"][1]["source"], "{failure:#}");
}

#[test]
fn a_wrong_commit_explains_a_conflict_at_its_index_many_terms_later() {
    let failure = first_failure("C1a", "2X::figure8_steps");
    assert_eq!(failure["broken"]["id"], "C1", "{failure:#}");
    let first_two = ["on_append_entries_reply", "advance_commit_index"];
    assert_eq!(quoted(&failure)[..2], first_two, "the applier only notices it: {failure:#}");
    assert!(failure["wrong_write"].is_null(), "a majority has acknowledged it: {failure:#}");
}

#[test]
fn a_latent_violation_alone_is_no_harm() {
    let tests = "2X::one_vote,2X::stalled_threads";
    let out = grade(&["mutants", "E5a", "--only-harm", "--until", "over", "--tests", tests]);
    assert!(out.contains("2X::stalled_threads 1/1"), "two votes lead to harm here: {out}");
    assert!(
        out.contains("2X::one_vote INCONCLUSIVE"),
        "this script ends at the second vote: {out}"
    );
}

#[test]
fn an_unsaved_vote_is_turned_into_two_leaders() {
    let _turn = TURN.lock();
    grade(&["mutants", "E5b", "--only-harm", "--seeds", "10", "--tests", "2X::storm"]);
    let log =
        fs::read_to_string(root().join("target/results/mutants/E5b/runs.jsonl")).expect("a log");
    let shows_it = |run: &str| run.contains("the leader of one term") && run.contains("follows up");
    assert!(log.lines().any(shows_it), "{log}");
}

#[test]
fn harmless_habits_cost_at_most_one_cap() {
    let habits = [
        "asks-then-saves",
        "campaigns-at-start",
        "first-request-brings-term",
        "log-from-0",
        "own-snapshot-again",
        "timestamped-requests",
    ];
    let flags = ["mutants", "--variants", "--tests", "2D,2X,2R", "--trials", "2"];
    let out = grade(&[&flags[..], &habits].concat());
    assert!(out.contains("no test failed: 6 of 6"), "{out}");
}

#[test]
fn a_grading_can_go_on_until_the_mutant_has_lost_enough() {
    let flags =
        ["mutants", "C7c", "--gradings", "1", "--seeds", "10", "--tests", "2B::basic_agree"];
    let out = grade(&[&flags[..], &["--min-loss", "1"]].concat());
    assert!(out.contains("basic_agree 3/3\n") && out.contains("1 point: 1 of 1"), "{out}");
    let out = grade(&[&flags[..], &["--min-loss", "4"]].concat());
    assert!(out.contains("4 points: 0 of 1"), "the test has only 3 points: {out}");
}

#[test]
fn mistakes_of_lab_5_are_caught_and_their_trails_show_them() {
    let bugs = [
        ("Q3a", "has received `vote_granted` from enough servers"),
        ("Q4a", "has received replies from 1 peer"),
        ("T1a", "began with a pre-vote"),
        ("T1b", "the first refused request"),
        ("F1a", "first sent as the leader of term"),
        ("F2a", "a success from 0 peers"),
    ];
    assert_trails("5A,5B,5R::links", &bugs);
}

#[test]
fn mistakes_of_membership_are_caught_and_their_trails_show_them() {
    let bugs = [
        ("J1a", "has acted as a quorum"),
        ("J2a", "share no server"),
        ("J3d", "have been joint since"),
        ("J3e", "without a quorum elect a leader"),
        ("J4b", "changed when its service made a snapshot"),
        ("J6a", "and they lack server"),
        ("J7a", "has shown a newer log"),
    ];
    assert_trails("5C", &bugs);
}

/// The mutants whose reports need not guess their rule. Only the trail leads to these bugs, because
/// a heuristic for one of them would help with no other bug.
const WITHOUT_GUESS: [&str; 1] = ["J3d"];

/// Checks that a grading with `tests` catches each mutant, reports the given fact, and points to
/// the mutant's rule.
fn assert_trails(tests: &str, bugs: &[(&str, &str)]) {
    let _turn = TURN.lock();
    let flags = ["mutants", "--tests", tests, "--gradings", "1", "--seeds", "10"];
    grade(&[&flags[..], &bugs.iter().map(|(name, _)| *name).collect::<Vec<_>>()].concat());
    for (name, fact) in bugs {
        let log = root().join(format!("target/results/mutants/{name}/runs.jsonl"));
        let log = fs::read_to_string(log).expect("a log");
        assert!(log.contains(fact), "{name}: {log}");
        let names_rule = log.contains(&format!("look at {}", &name[..2]));
        assert!(names_rule || WITHOUT_GUESS.contains(name), "{name}: {log}");
    }
}

#[test]
fn joint_consensus_passes_part_5c() {
    let _turn = TURN.lock();
    let out = grade(&["mutants", "--variants", "joint-consensus", "--tests", "5C,5R::changes"]);
    assert!(out.contains("no test failed: 1 of 1"), "{out}");
}

#[test]
fn the_extended_reference_passes_labs_2_to_5() {
    let _turn = TURN.lock();
    grade(&["mutants", "--variants", "extended", "--trials", "3"]);
    let out = grade(&["merge", "target/results/mutants/extended"]);
    for test in ["2X::up_to_date", "3A::speed", "4B::join_leave", "5R::links"] {
        assert!(out.contains(test), "{test} has not run: {out}");
    }
}

/// In this test, the next candidate interrupts each pre-vote of the variant, so the variant never
/// starts a real election.
#[test]
fn a_pre_vote_shows_that_the_election_timer_has_run_out() {
    let out = grade(&[
        "mutants",
        "--variants",
        "patient-extensions",
        "--tests",
        "2X::refused_candidates",
    ]);
    assert!(out.contains("no test failed: 1 of 1"), "{out}");
}
