//! The arguments of the battery binary.

use std::process::Command;

use lab_tests::TESTS;
use libtest_mimic::Trial;

use crate::SUBMISSION;
use crate::process::{Battery, battery};

pub(crate) fn trials() -> Vec<Trial> {
    macro_rules! trials {
        ($($name:ident),* $(,)?) => {
            vec![$(Trial::test(stringify!($name), || { $name(); Ok(()) })),*]
        };
    }
    let mut trials = trials![
        the_list_is_the_table,
        nothing_but_the_list_is_printed_for_tools,
        several_filters_select_the_tests_of_each,
        tests_that_do_not_run_are_counted,
        exact_and_skip_work_as_in_rust,
        zero_threads_are_refused_with_a_message,
        the_thread_variable_is_used,
        an_unknown_clock_is_refused_with_the_choices,
        seed_and_clock_come_from_flags_before_variables,
        a_passing_test_shows_its_figures_and_no_more,
        no_capture_shows_what_a_test_prints,
        one_seed_gives_one_run,
        trials_shorten_a_random_run,
        a_failure_names_the_command_that_repeats_it,
        a_failure_has_a_picture,
        tools_get_the_results_as_json,
        one_mistake_is_one_cause,
        fail_fast_starts_no_test_after_a_failure,
        a_rule_selects_its_targeted_tests,
        a_brief_run_has_the_event_hash_of_the_shrunk_one,
        only_a_placeholder_gets_the_short_summary,
        the_numbers_are_explained_once,
        a_part_that_does_not_exist_is_named,
        an_unknown_flag_is_refused_with_the_command_for_help,
        a_submission_that_exits_does_not_pass,
        a_submission_that_aborts_is_contained,
    ];
    // Only on Unix can the battery capture what a server prints, and a test call `cp`.
    if cfg!(unix) {
        trials.extend(trials![
            a_servers_prints_are_in_its_column,
            shrinking_prints_nothing,
            failed_tests_run_again_with_their_seeds_until_they_pass,
        ]);
    }
    trials
}

fn the_list_is_the_table() {
    let listed = battery("reference", &["--list"]).run();
    let names: Vec<_> = TESTS.iter().map(|test| format!("{}: test", test.name)).collect();
    let lines: Vec<_> = listed.ends_with(0).out.lines().collect();
    assert_eq!(lines, names, "the list has all tests in the order of the table");
}

fn nothing_but_the_list_is_printed_for_tools() {
    let listed = battery("reference", &["--list", "--format", "terse"]).run();
    assert_eq!(listed.ends_with(0).out.lines().count(), TESTS.len(), "a line a test");
}

fn several_filters_select_the_tests_of_each() {
    let listed = battery("reference", &["--list", "initial", "persist1"]).run();
    assert_eq!(listed.out, "2A::initial_election: test\n2C::persist1: test\n", "both");
}

fn tests_that_do_not_run_are_counted() {
    let ran = battery("reference", &["2A"]).run();
    let others = TESTS.len() - 3;
    ran.ends_with(0)
        .says(&format!("3 passed; 0 failed; 0 ignored; 0 measured; {others} filtered out"));
}

fn exact_and_skip_work_as_in_rust() {
    let exact = battery("reference", &["--list", "--exact", "2C::figure8"]).run();
    assert_eq!(exact.out, "2C::figure8: test\n", "the whole name");
    let skipped = battery("reference", &["--list", "2A", "--skip", "many", "--skip=re_"]).run();
    assert_eq!(skipped.out, "2A::initial_election: test\n", "all tests that no filter skips");
}

fn zero_threads_are_refused_with_a_message() {
    battery("reference", &["--test-threads=0"]).run().refuses("1 or more");
    battery("reference", &[]).with("RUST_TEST_THREADS", "0").run().refuses("1 or more");
}

fn the_thread_variable_is_used() {
    let ran = battery("reference", &["2A"]).with("RUST_TEST_THREADS", "1").run();
    ran.ends_with(0).says("3 passed");
    battery("reference", &["2A"]).with("RUST_TEST_THREADS", "many").run().refuses("1 or more");
}

fn an_unknown_clock_is_refused_with_the_choices() {
    let ran = battery("reference", &[]).with("LAB_CLOCK", "sundial").run();
    ran.refuses("`sundial` is no clock (hint: `virtual` and `real` are)");
}

fn seed_and_clock_come_from_flags_before_variables() {
    let with_variables = |args: &[&str]| {
        battery("reference", args).with("LAB_SEED", "41").with("LAB_CLOCK", "virtual").run()
    };
    with_variables(&["initial"]).says("battery: virtual clock, seed 41");
    with_variables(&["initial", "--seed", "42"]).says("battery: virtual clock, seed 42");
    let with_bad_seed = |args: &[&str]| battery("reference", args).with("LAB_SEED", "x").run();
    with_bad_seed(&["initial"]).refuses("LAB_SEED: ");
    with_bad_seed(&["initial", "--seed", "42"]).says("battery: virtual clock, seed 42");
}

fn a_passing_test_shows_its_figures_and_no_more() {
    let ran = battery("reference", &["initial_election"]).run();
    ran.ends_with(0)
        .says("committed commands\ntest 2A::initial_election ... ok   ")
        .is_silent_about("Test (2A)");
    let advice = "\nnext    one seed misses many bugs; `./grade.sh watch 2A`";
    assert_eq!(ran.out.contains(advice), cfg!(unix), "only Unix has the grader: {}", ran.out);
}

fn no_capture_shows_what_a_test_prints() {
    for flag in ["--no-capture", "--nocapture"] {
        let ran = battery("reference", &["initial_election", flag]).run();
        ran.ends_with(0).says("Test (2A): initial election ...\n");
    }
}

fn one_seed_gives_one_run() {
    let args = ["--in-process", "2B", "--seed", "5"];
    let first = battery("reference", &args).run();
    let second = battery("reference", &args).run();
    assert_eq!(first.ends_with(0).out, second.out, "figures of the same seed");
}

fn trials_shorten_a_random_run() {
    let hash = |trials: &[&str]| {
        let args = [&["--in-process", "--show-output", "2R::single_server", "--seed", "5"], trials];
        let ran = battery("reference", &args.concat()).run();
        ran.ends_with(0).out.lines().find(|line| line.contains("event hash")).map(str::to_owned)
    };
    assert_ne!(hash(&["--trials", "1"]), hash(&[]), "the test has two trials");
    assert_eq!(hash(&["--trials", "9"]), hash(&[]), "the flag adds no trials");
}

fn a_failure_names_the_command_that_repeats_it() {
    let ran = battery("idle", &["initial_election", "--seed", "7"]).run();
    ran.ends_with(101)
        .says("2A::initial_election FAIL  no leader is elected")
        .says("--test battery -- --exact 2A::initial_election --clock virtual --seed 7")
        .says("look at E9")
        .says(concat!("version framework ", env!("CARGO_PKG_VERSION"), ", event hash "));
}

fn a_failure_has_a_picture() {
    let ran = battery("idle", &["--exact", "2A::many_elections"]).run();
    let place = ran.out.lines().find_map(|line| line.strip_prefix("picture "));
    let place = place.unwrap_or_else(|| panic!("the text names it: {}", ran.out));
    let page = std::fs::read_to_string(place).expect("the page is at the place in the text");
    assert!(
        page.contains("<title>2A::many_elections FAIL"),
        "the page belongs to this test: {page}"
    );
    assert!(page.contains(r#""kind":"failure""#), "the failure is in the story: {page}");
}

fn a_servers_prints_are_in_its_column() {
    let ran = battery("prints", &["--exact", "2A::initial_election", "--seed", "1"]).run();
    let printed = ran.out.matches("printed in pieces, by").count();
    assert!(printed > 0, "the output of the failed run is missing: {}", ran.out);
    let place = ran.out.lines().find_map(|line| line.strip_prefix("picture "));
    let page = std::fs::read_to_string(place.unwrap_or_else(|| panic!("no page: {}", ran.out)));
    let page = page.expect("the page is at the place in the text");
    let in_column = |server: usize| {
        let event = format!(r#""lane":{server},"words":"printed in pieces, by server {server}""#);
        page.matches(&event).count()
    };
    let in_columns: usize = (0..3).map(in_column).sum();
    assert_eq!(in_columns, printed, "each line is in its server's column, once: {page}");
}

fn shrinking_prints_nothing() {
    let ran = battery("prints_at_start", &["--exact", "2R::faults", "--seed", "1"]).run();
    let first_starts = ran.ends_with(101).out.matches("server 0 starts for the first time").count();
    assert_eq!(first_starts, 1, "only the failed trial prints: {}", ran.out);
}

fn tools_get_the_results_as_json() {
    for (submission, event, code) in [("reference", "ok", 0), ("idle", "failed", 101)] {
        let ran = battery(submission, &["initial", "--format=json", "-Zunstable-options"]).run();
        let read = |line| serde_json::from_str(line).unwrap_or_else(|_| panic!("no JSON: {line}"));
        let lines: Vec<serde_json::Value> = ran.ends_with(code).out.lines().map(read).collect();
        let events: Vec<_> = lines.iter().map(|line| &line["event"]).collect();
        assert_eq!(events, ["started", "started", event, event], "{}", ran.out);
        let text = lines[2]["stdout"].as_str().unwrap_or_default();
        assert_eq!(text.contains("FAIL  no leader"), event == "failed", "{text}");
        assert_eq!(lines[3]["filtered_out"], TESTS.len() - 1);
    }
}

fn one_mistake_is_one_cause() {
    let ran = battery("idle", &["2A", "--test-threads=3"]).run();
    ran.says("test 2A::re_election      ... FAILED  no leader is elected")
        .says("cause 1 of 1: no leader is elected")
        .says(" (3 tests, up to 15 points)\n")
        .says("fails   2A::initial_election, 2A::re_election, 2A::many_elections\n")
        .is_silent_about("failures:");
    assert_eq!(ran.out.matches("\npicture ").count(), 1, "one picture: {}", ran.out);
    assert_eq!(ran.out.matches("\nlook at ").count(), 1, "one whole failure: {}", ran.out);
}

fn failed_tests_run_again_with_their_seeds_until_they_pass() {
    // A battery outside the build folder has failures of its own, which no other test changes.
    let folder = tempfile::tempdir().expect("a folder");
    let copy = folder.path().join("battery");
    let copied =
        Command::new("cp").arg(std::env::current_exe().expect("a path")).arg(&copy).status();
    assert!(copied.is_ok_and(|status| status.success()), "a copy of this binary");
    let run = |submission, args: &[&str]| {
        let mut command = Command::new(&copy);
        command.env(SUBMISSION, submission).env("LAB_SEED", "99").args(args);
        Battery(command).run()
    };
    assert!(run("idle", &["--failed"]).err.contains("none of these tests failed"));
    run("idle", &["re_election", "--seed", "7"]).ends_with(101);
    run("idle", &["--failed"]).ends_with(101).says("running 1 test\n").says("--seed 7\n");
    run("reference", &["re_election"]).ends_with(0);
    run("reference", &["--failed"]).ends_with(0).says("1 passed");
    run("reference", &["--failed"]).says("running 0 tests");
    run("reference", &["--failed", "--seed", "7"]).refuses("cannot be used with");
}

fn fail_fast_starts_no_test_after_a_failure() {
    let args = ["2A", "--fail-fast", "--test-threads=1"];
    battery("idle", &args)
        .run()
        .ends_with(101)
        .says("0 passed; 1 failed; 2 ignored")
        .says("\ntrail ");
    battery("reference", &args).run().ends_with(0).says("3 passed");
}

fn a_rule_selects_its_targeted_tests() {
    let listed = battery("reference", &["--list", "--rule", "e5"]).run();
    listed.says("2X::one_vote: test").is_silent_about("2A::").is_silent_about("2X::conflicts");
    battery("reference", &["--rule", "E55"]).run().refuses("there is no such rule");
}

fn a_brief_run_has_the_event_hash_of_the_shrunk_one() {
    let ran = battery("idle", &["--exact", "2R::faults", "--seed", "1"]).run();
    ran.ends_with(101).says("\ntrail ").says("2R-faults.html").is_silent_about("other steps");
}

fn only_a_placeholder_gets_the_short_summary() {
    let ran = battery("unwritten", &["2A"]).run();
    ran.ends_with(101).says("missing 3 tests reach code").is_silent_about("panicked");
    let last = ran.out.lines().last().unwrap_or_default();
    assert!(last.starts_with("next    write `end` at selftest/tests/as_battery/"), "{}", ran.out);
    battery("unwritten", &["initial"]).run().says("\nreplay  ").says("\nnext    write `end`");
    let ran = battery("panics", &["2A"]).run();
    ran.says("cause 1 of 1: a lab thread panicked").is_silent_about("\nnext ");
}

fn the_numbers_are_explained_once() {
    let legend = "five numbers are seconds, servers, RPCs, bytes and committed commands\n";
    for args in [&["2A"][..], &["2A", "--in-process"], &["2A", "--no-capture"]] {
        let ran = battery("reference", args).run();
        assert_eq!(ran.ends_with(0).out.matches(legend).count(), 1, "{}", ran.out);
    }
    battery("idle", &["2A"]).run().is_silent_about("numbers are");
}

fn a_part_that_does_not_exist_is_named() {
    let note = |word| battery("reference", &["--list", word]).run().err;
    assert!(note("2z").contains("no part 2Z here; there are 1A, 1B"), "{}", note("2z"));
    assert_eq!([note("2a"), note("my_unit_test")], ["", ""]);
}

fn an_unknown_flag_is_refused_with_the_command_for_help() {
    let ran = battery("reference", &["--sed", "7"]).run();
    ran.refuses("'--sed' found\nrun     cargo test --test battery -- --help");
    battery("reference", &["--help"]).run().ends_with(0).says("--seed <N>");
}

fn a_submission_that_exits_does_not_pass() {
    for flags in [&["initial_election"][..], &["initial_election", "--no-capture"]] {
        let ran = battery("exits", flags).run();
        ran.ends_with(101).says("ABORTED  its process exited before the test was over");
    }
}

fn a_submission_that_aborts_is_contained() {
    let ran = battery("aborts", &["2A"]).run();
    ran.ends_with(101).says("ABORTED  its process ended early").says("3 failed");
}
