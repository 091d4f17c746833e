//! A repeated run has the same events, or the grader reports the difference.

use crate::common::{Fixture, GraderOutput, machine_has, run};
use crate::small_lab::{HONEST, Lab};

fn replay(fixture: &Fixture, args: &[&str]) -> GraderOutput {
    run(fixture.subcommand("replay", args))
}

#[test]
fn the_same_event_hash_is_the_same_run() {
    let fixture = Fixture::new(&["passes", "fails"]);
    let output = replay(&fixture, &["2A::passes", "--seed", "7", "--expect", "000000000000feed"]);
    assert_eq!(output.code, 0, "{}{}", output.out, output.err);
    assert!(output.out.contains("event hash 000000000000feed, framework "), "{}", output.out);
    assert!(output.out.contains("\nsame    as expected"), "{}", output.out);
    let output = replay(&fixture, &["2A::fails", "--seed", "7"]);
    assert_eq!(output.code, 1, "a repeated failure is still a failure\n{}", output.err);
    assert!(
        output.out.contains("rule C4"),
        "the output has the text of the failure\n{}",
        output.out
    );
    assert!(
        output.out.contains("\nsame    not known: "),
        "no flag names an earlier run\n{}",
        output.out
    );
}

#[test]
fn another_event_hash_is_never_called_passed() {
    let fixture = Fixture::new(&["passes"]);
    let output = replay(&fixture, &["2A::passes", "--seed", "7", "--expect", "00000000deadbeef"]);
    assert_eq!(output.code, 6, "{}{}", output.out, output.err);
    let expected = "2A::passes did not reproduce: other sources, another build, or an input \
                    that no seed decides\n  \
                    virtual clock, seed 7\n  expected event hash 00000000deadbeef\n  \
                    this run event hash 000000000000feed, framework ";
    assert!(output.out.starts_with(expected), "{}", output.out);
    assert!(!output.out.contains("passed"), "{}", output.out);
}

#[test]
fn replay_and_stress_get_the_variables_of_the_user_and_a_grading_gets_none() {
    let fixture = Fixture::new(&["fails_with_a_variable"]);
    let with_variable = |mut command: std::process::Command| {
        command.env("FAST_TIMERS", "1");
        run(command)
    };
    let seed = ["2A", "--seed", "7"];
    assert_eq!(replay(&fixture, &seed).code, 0, "without the variable it passes");
    assert_eq!(with_variable(fixture.subcommand("replay", &seed)).code, 1);
    assert_eq!(with_variable(fixture.subcommand("stress", &["--runs", "2"])).code, 1);
    assert_eq!(with_variable(fixture.command(&[])).code, 0, "no score depends on a variable");

    let as_in_grading = ["2A", "--seed", "7", "--expect", "000000000000feed"];
    let output = with_variable(fixture.subcommand("replay", &as_in_grading));
    assert_eq!(output.code, 0, "{}", output.out);
    assert!(output.err.contains("so it ran without them, as in a grading"), "{}", output.err);
    assert!(
        !replay(&fixture, &as_in_grading).err.contains("variables"),
        "the first run is the same"
    );
}

#[test]
fn a_replay_needs_one_test_and_a_seed() {
    let fixture = Fixture::new(&["passes", "fails"]);
    let output = replay(&fixture, &["2A", "--seed", "7"]);
    assert_eq!(output.code, 3, "{}", output.err);
    assert!(output.err.contains("it names 2 tests: 2A::passes, 2A::fails"), "{}", output.err);
    let output = replay(&fixture, &["2A::passes"]);
    assert_eq!(output.code, 3, "a run needs its seed\n{}", output.err);
    let output = replay(&fixture, &["2A::passes", "--seed", "7", "--expect", "feed"]);
    assert_eq!(output.code, 3, "{}", output.err);
    assert!(output.err.contains("16 hexadecimal digits"), "{}", output.err);
}

#[test]
fn a_word_is_either_a_command_or_a_selection() {
    let fixture = Fixture::new(&["passes"]);
    assert_eq!(fixture.run(&["2A"]).code, 0, "without a command the grader grades");
    let output = fixture.run(&["--runs", "3", "replay"]);
    assert_eq!(output.code, 3, "a command refuses the flags of a grading\n{}", output.err);
}

#[test]
fn the_expected_result_can_come_from_a_log() {
    let fixture = Fixture::new(&["fails_on_odd_seeds"]);
    run(fixture.subcommand("stress", &["--runs", "2", "--out", "night"]));
    let again = |seed| replay(&fixture, &["2A", "--seed", seed, "--results", "night"]);
    for (seed, code) in [("1", 1), ("2", 0)] {
        let output = again(seed);
        assert!(
            output.code == code && output.out.contains("as expected"),
            "{}{}",
            output.out,
            output.err
        );
    }
    assert!(again("3").err.contains("it has no run of 2A::fails_on_odd_seeds with seed 3"));

    let path = fixture.path("night/runs.jsonl");
    let log = std::fs::read_to_string(&path).expect("the log");
    std::fs::write(path, log.replace("0bad", "1bad")).expect("the log");
    assert_eq!(again("1").code, 6, "the log has another hash");
}

#[test]
fn a_trace_has_the_events_even_of_a_run_that_passed() {
    let fixture = Fixture::new(&["draws"]);
    let output = replay(&fixture, &["draws", "--seed", "1", "--trace", "trace.txt"]);
    assert!(
        output.code == 0 && output.out.starts_with("trace   trace.txt, "),
        "{}{}",
        output.out,
        output.err
    );
    let trace = std::fs::read_to_string(fixture.path("trace.txt")).expect("a trace");
    assert!(trace.contains("wakes up"), "{trace}");
    let output =
        replay(&fixture, &["draws", "--seed", "1", "--clock", "real", "--trace", "real.txt"]);
    assert!(output.out.starts_with("trace   none: "), "{}", output.out);
}

#[test]
fn a_submission_is_replayed_from_its_files_or_its_results_in_the_sandbox() {
    let lab = Lab::claiming();
    let trace = lab.folder.path().join("trace");
    let writes = format!(
        "pub fn make() -> bool {{ let _ = std::fs::write({trace:?}, \"\"); panic!(\"hers\") }}"
    );
    lab.submit("ann", &writes);
    lab.submit("bob", HONEST);
    lab.grade(&["--seed", "1"]);
    for text in [
        &["results/ann"][..],
        &["2A::passes", "--seed", "9", "submissions/ann"],
        &["passes", "--seed", "1", "--results", "results/ann"],
    ] {
        let output = lab.run(&[&["replay", "--grading", "points.toml"], text].concat());
        assert!(
            output.code == 1 && output.out.contains("hers"),
            "{text:?}\n{}{}",
            output.out,
            output.err
        );
        let is_contained = machine_has("a sandbox", output.err.contains("sandbox: contained"));
        assert_eq!(trace.exists(), !is_contained, "{}", output.err);
    }
    let output = lab.run(&["replay", "--grading", "points.toml", "results/bob"]);
    assert!(output.code == 3 && output.err.contains("no such failure"), "{}", output.err);
}
