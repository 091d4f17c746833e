//! A repeated run has the same events, or the grader reports the difference.

use crate::common::{Fixture, GraderOutput, machine_has, run};
use crate::small_lab::{HONEST, Lab};

fn replay(fixture: &Fixture, args: &[&str]) -> GraderOutput {
    run(fixture.subcommand("replay", args))
}

#[test]
fn the_same_event_hash_is_the_same_run() {
    let fixture = Fixture::new(&["passes", "fails"]);
    let said = replay(&fixture, &["2A::passes", "--seed", "7", "--expect", "000000000000feed"]);
    assert_eq!(said.code, 0, "{}{}", said.out, said.err);
    assert!(said.out.contains("event hash 000000000000feed, framework "), "{}", said.out);
    assert!(said.out.contains("\nsame    as expected"), "{}", said.out);
    let said = replay(&fixture, &["2A::fails", "--seed", "7"]);
    assert_eq!(said.code, 1, "a repeated failure is still a failure\n{}", said.err);
    assert!(said.out.contains("rule C4"), "the output has the text of the failure\n{}", said.out);
    assert!(
        said.out.contains("\nsame    not known: "),
        "no flag names an earlier run\n{}",
        said.out
    );
}

#[test]
fn another_event_hash_is_never_called_passed() {
    let fixture = Fixture::new(&["passes"]);
    let said = replay(&fixture, &["2A::passes", "--seed", "7", "--expect", "00000000deadbeef"]);
    assert_eq!(said.code, 6, "{}{}", said.out, said.err);
    let expected = "2A::passes did not reproduce: other sources, another build, or an input \
                    that no seed decides\n  \
                    virtual clock, seed 7\n  expected event hash 00000000deadbeef\n  \
                    this run event hash 000000000000feed, framework ";
    assert!(said.out.starts_with(expected), "{}", said.out);
    assert!(!said.out.contains("passed"), "{}", said.out);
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

    let of_grading = ["2A", "--seed", "7", "--expect", "000000000000feed"];
    let said = with_variable(fixture.subcommand("replay", &of_grading));
    assert_eq!(said.code, 0, "{}", said.out);
    assert!(said.err.contains("so it ran without them, as in a grading"), "{}", said.err);
    assert!(!replay(&fixture, &of_grading).err.contains("variables"), "the first run is the same");
}

#[test]
fn a_replay_needs_one_test_and_a_seed() {
    let fixture = Fixture::new(&["passes", "fails"]);
    let said = replay(&fixture, &["2A", "--seed", "7"]);
    assert_eq!(said.code, 3, "{}", said.err);
    assert!(said.err.contains("it names 2 tests: 2A::passes, 2A::fails"), "{}", said.err);
    let said = replay(&fixture, &["2A::passes"]);
    assert_eq!(said.code, 3, "a run needs its seed\n{}", said.err);
    let said = replay(&fixture, &["2A::passes", "--seed", "7", "--expect", "feed"]);
    assert_eq!(said.code, 3, "{}", said.err);
    assert!(said.err.contains("16 hexadecimal digits"), "{}", said.err);
}

#[test]
fn a_word_is_either_a_command_or_a_selection() {
    let fixture = Fixture::new(&["passes"]);
    assert_eq!(fixture.run(&["2A"]).code, 0, "without a command the grader grades");
    let said = fixture.run(&["--runs", "3", "replay"]);
    assert_eq!(said.code, 3, "a command refuses the flags of a grading\n{}", said.err);
}

#[test]
fn the_expected_result_can_come_from_a_log() {
    let fixture = Fixture::new(&["fails_on_odd_seeds"]);
    run(fixture.subcommand("stress", &["--runs", "2", "--out", "night"]));
    let again = |seed| replay(&fixture, &["2A", "--seed", seed, "--results", "night"]);
    for (seed, code) in [("1", 1), ("2", 0)] {
        let said = again(seed);
        assert!(said.code == code && said.out.contains("as expected"), "{}{}", said.out, said.err);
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
    let said = replay(&fixture, &["draws", "--seed", "1", "--trace", "trace.txt"]);
    assert!(
        said.code == 0 && said.out.starts_with("trace   trace.txt, "),
        "{}{}",
        said.out,
        said.err
    );
    let trace = std::fs::read_to_string(fixture.path("trace.txt")).expect("a trace");
    assert!(trace.contains("wakes up"), "{trace}");
    let said =
        replay(&fixture, &["draws", "--seed", "1", "--clock", "real", "--trace", "real.txt"]);
    assert!(said.out.starts_with("trace   none: "), "{}", said.out);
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
    lab.grade(&[]);
    for words in [
        &["results/ann"][..],
        &["2A::passes", "--seed", "9", "submissions/ann"],
        &["passes", "--seed", "1", "--results", "results/ann"],
    ] {
        let said = lab.run(&[&["replay", "--grading", "points.toml"], words].concat());
        assert!(said.code == 1 && said.out.contains("hers"), "{words:?}\n{}{}", said.out, said.err);
        let is_contained = machine_has("a sandbox", said.err.contains("sandbox: contained"));
        assert_eq!(trace.exists(), !is_contained, "{}", said.err);
    }
    let said = lab.run(&["replay", "--grading", "points.toml", "results/bob"]);
    assert!(said.code == 3 && said.err.contains("no such failure"), "{}", said.err);
}
