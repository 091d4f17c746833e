//! A student's ordinary day in a staged hand-out: tests, logs, replays, stress runs and own scenarios.

use crate::act::Act;
use crate::course::{self, points_of, tests_of};
use crate::shell::Shell;

pub(super) const NAME: &str = "student";

const GUIDE: &str = "docs/student-guide.md";
const FAILURES: &str = "docs/failures.md";
const PICTURE: &str = "docs/picture.md";
const STRESS: &str = "docs/stress.md";

/// The student's code in `Raft::make`, which every test calls. It panics if `MY_BUG` is set.
const ADDED: &str = r#"
        ::log::info!("has read its state");
        assert!(std::env::var_os("MY_BUG").is_none(), "my bug");"#;
const UNIT_TEST: &str = "\n#[test]\nfn my_unit_test() {\n    assert_eq!(5 / 2 + 1, 3);\n}\n";

#[test]
fn a_student_uses_each_tool_in_a_staged_hand_out() {
    let act = Act::begin(NAME);
    course::checkout(&act).run("./grade.sh handout ../lab 2A 2B 2C").succeeds_cleanly();
    let lab = Shell::at(act.folder.join("lab"));
    course::share_build(&lab);
    course::solve(&lab, "2C");
    let restore = "state.restore();";
    lab.edit("raft/src/raft.rs", restore, &format!("{restore}{ADDED}"));
    lab.write("raft/src/lib.rs", &(lab.read("raft/src/lib.rs") + UNIT_TEST));

    run_tests(&act, &lab);
    read_the_log(&act, &lab);
    replay(&act, &lab);
    follow_a_failure(&act, &lab);
    stress(&act, &lab);
    run_own_scenarios(&act, &lab);
    move_the_folder(&act, &lab);
    act.end();
}

fn run_tests(act: &Act, lab: &Shell) {
    lab.start(&act.quote(GUIDE, "./grade.sh watch"), " seeds; failure rate at most");
    lab.run(&*act.quote(GUIDE, "./grade.sh explain"))
        .succeeds_cleanly()
        .says("Bugs that violate E5");
    lab.run(&*act.quote(GUIDE, "./grade.sh -h")).succeeds_cleanly().says("./grade.sh watch");
    lab.run(&*act.quote(GUIDE, "cargo test 2A")).succeeds_cleanly().has_run(tests_of("2A"));
    lab.run(&*act.quote(GUIDE, "cargo test initial"))
        .succeeds_cleanly()
        .has_run(["2A::initial_election"]);
    lab.run(&*act.quote(GUIDE, "cargo test -p raft"))
        .succeeds_cleanly()
        .says("my_unit_test ... ok");
    lab.run(&*act.quote(GUIDE, "./grade.sh 2A")).succeeds_cleanly().gives(points_of("2A"));
    Shell::at(lab.folder.join("raft"))
        .run("cargo test 2A")
        .succeeds_cleanly()
        .has_run(tests_of("2A"));

    let several = act.quote("docs/handing-in.md", "cargo test -- 2A");
    lab.run(&*several).succeeds_cleanly().has_run(tests_of("2A 2B"));
    let help = act.quote("docs/handing-in.md", "cargo test --test battery -- --help");
    lab.run(&*help).succeeds_cleanly().says("--seed");

    lab.run("cargo test 2D").has_run([""; 0]).says("`2D` is not in this hand-out");
    lab.run("./grade.sh 2D").exits_with(3).says("there are the parts 2A, 2B, 2C\n");
}

fn read_the_log(act: &Act, lab: &Shell) {
    let line = "has read its state";
    let log_command = act.quote(FAILURES, "RUST_LOG=debug");
    lab.run(&*log_command).succeeds_cleanly().does_not_say(line);
    lab.run(format!("MY_BUG=1 {}", &*log_command)).exits_with(101).says(line);
    lab.run(&*act.quote(FAILURES, "RUST_LOG=raft::election")).succeeds_cleanly().says(line);
    let trace = act.quote(FAILURES, "RUST_LOG=info");
    lab.run(&*trace).succeeds_cleanly().says(line);
    lab.run(&*trace.with("=info", "=warn")).succeeds_cleanly().does_not_say(line);
    lab.run(&*trace.with("=info", "=info/state")).succeeds_cleanly().says(line);
    lab.run(&*trace.with("=info", "=info/votes")).succeeds_cleanly().does_not_say(line);
}

fn replay(act: &Act, lab: &Shell) {
    let command = "./grade.sh replay 2B::rejoin --seed 7719";
    let first =
        lab.run(&*act.quote(FAILURES, command)).succeeds_cleanly().says("2B::rejoin passed");
    lab.run(&*act.quote(STRESS, command)).succeeds_cleanly().says(first.after("\nversion "));
    lab.run(&*act.quote(FAILURES, &format!("{command} --all"))).succeeds_cleanly().says("server 2");

    let expecting = act.quote(FAILURES, &format!("{command} --expect"));
    let own = expecting.with("5be1c1d1d7b1a0c4", &first.after("event hash ")[..16]);
    lab.run(&*own).succeeds_cleanly().says("same    as expected");
    act.compare(STRESS, "2B::rejoin did not reproduce", &lab.run(&*expecting).exits_with(6));
}

/// The failure occurs only with the student's environment variable, and every tool must reproduce
/// it.
fn follow_a_failure(act: &Act, lab: &Shell) {
    let with_bug = |command: &str| lab.run(format!("export MY_BUG=1\n{command}"));
    let failed = with_bug(&act.quote(PICTURE, "cargo test")).exits_with(101).says("my bug");
    lab.has(failed.after("\npicture "));
    with_bug(failed.after("\nreplay  ")).exits_with(101).says("my bug");

    with_bug(&act.quote(FAILURES, "cargo test 2B -- --fail-fast")).exits_with(101).says("my bug");
    lab.start("MY_BUG=1 ./grade.sh watch", "my bug");
    let again = act.quote(FAILURES, "cargo test -- --failed");
    lab.run(&*again)
        .succeeds_cleanly()
        .has_run(tests_of("2A 2B 2C").into_iter().chain(["my::leader_comes_back"]));
    lab.run(&*again).succeeds().has_run([""; 0]);

    let command = "./grade.sh replay 2B::rejoin --seed 7";
    with_bug(&act.quote(PICTURE, command))
        .exits_with(1)
        .says("my bug")
        .does_not_say("trace   none");
    with_bug(&act.quote(PICTURE, &format!("{command} --picture"))).exits_with(1);
    assert!(lab.read("rejoin.html").contains("my bug"), "the picture shows the failure");

    for page in [FAILURES, STRESS] {
        let found =
            with_bug(&act.quote(page, "./grade.sh stress 2C").and("--runs 10")).exits_with(1);
        let replay = format!("./grade.sh replay {}", found.after("./grade.sh replay "));
        with_bug(&replay).exits_with(1).says("same    as expected");
    }
    with_bug("./grade.sh 2A --clock virtual").succeeds_cleanly().gives(points_of("2A"));
}

fn stress(act: &Act, lab: &Shell) {
    let few = act.quote(STRESS, "./grade.sh stress 2B --runs").with("10000", "2");
    lab.run(&*few).succeeds_cleanly().says("total 20 runs: 20 passed");
    for page in [FAILURES, STRESS] {
        let command = act.quote(page, "./grade.sh stress 2B --below").with("1/300", "1/2");
        lab.run(&*command).succeeds_cleanly().says("total 50 runs: 50 passed").says("is excluded");
    }
    lab.run(&*act.quote(STRESS, "./grade.sh stress --duration").with("8h", "2s"))
        .succeeds_cleanly();
    lab.has("night/runs.jsonl");
    let real = act.quote(STRESS, "./grade.sh stress 2A --clock real").and("--runs 1");
    lab.run(&*real.with("400", "3")).succeeds_cleanly().says("total 3 runs: 3 passed");
}

fn run_own_scenarios(act: &Act, lab: &Shell) {
    lab.run(&*act.quote(FAILURES, "cargo test my::"))
        .succeeds_cleanly()
        .has_run(["my::leader_comes_back"]);
    let stress = act.quote(FAILURES, "./grade.sh stress my").with("1000", "10");
    lab.run(&*stress).succeeds_cleanly().says("total 10 runs: 10 passed");
    let replay = act.quote(FAILURES, "./grade.sh replay my::");
    lab.run(&*replay).succeeds_cleanly().says("my::leader_comes_back passed");
}

/// Cargo reuses the build of a folder that has moved, so no library may have its path compiled in.
fn move_the_folder(act: &Act, lab: &Shell) {
    lab.run("mv ../lab ../moved").succeeds_cleanly();
    let moved = Shell::at(act.folder.join("moved"));
    let own_thread = "\nfn _spawn() {\n    std::thread::spawn(|| ());\n}\n";
    moved.write("raft/src/lib.rs", &(moved.read("raft/src/lib.rs") + own_thread));
    moved.run("cargo test 2A").succeeds().says("warning raft/src/lib.rs:");
}
