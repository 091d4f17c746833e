//! The commands that run in a checkout: for newcomers, stress runs, autograders, and work on the lab.

use lab_tests::TESTS;

use crate::act::Act;
use crate::course::{self, points_of, points_of_tests, tests_of};
use crate::shell::Shell;

pub(super) const NAME: &str = "project";

const README: &str = "README.md";
const STRESS: &str = "docs/stress.md";
const MUTANTS: &str = "docs/mutants.md";
const MEASURING: &str = "docs/measuring.md";
const OWN_RAFT: &str = "docs/your-own-raft.md";

#[test]
fn the_commands_for_a_checkout_work() {
    let act = Act::begin(NAME);
    let course = course::checkout(&act);
    follow_the_readme(&act, &course);
    list_coverage_points(&act, &course);
    share_a_stress_run(&act, &course);
    test_a_library(&act, &course);
    pack_autograders(&act, &course);
    measure_mutants(&act, &course);
    measure_figures(&act, &course);
    draw_the_example(&act, &course);
    act.end();
}

fn follow_the_readme(act: &Act, course: &Shell) {
    // CI runs the whole command, which also tests the framework.
    let all: Vec<_> = TESTS.iter().map(|test| test.name).collect();
    let test = act.quote(README, "cargo test").and("--test battery");
    course
        .run(&*test)
        .succeeds_cleanly()
        .has_run(all.iter().copied().chain(["my::leader_comes_back"]));
    course.run(&*act.quote(README, "./grade.sh 2A")).succeeds_cleanly().gives(points_of("2A"));
    course.run(&*act.quote(README, "./grade.sh")).succeeds_cleanly().gives(points_of_tests(&all));

    course
        .run("./grade.sh 2B --runs 3")
        .succeeds_cleanly()
        .gives(points_of("2B"))
        .says("30 runs: 30 passed");
    course
        .run(&*act.quote(README, "./grade.sh replay"))
        .succeeds_cleanly()
        .says("2B::rejoin passed");
    let stress = act.quote(README, "./grade.sh stress").with("10000", "2");
    course.run(&*stress).succeeds_cleanly().says("total 20 runs: 20 passed");
    // The term has the page on its usual port.
    drop(course.start(&act.quote(README, "./grade.sh cluster").and("--http 0"), "page    http://"));
    course.run(&*act.quote(README, "./grade.sh handout")).succeeds_cleanly();
    course.has("../lab/docs/student-guide.md");

    course.run("mkdir submissions && tar czf submissions/ann.tar.gz kvsrv/src").succeeds();
    course.run(&*act.quote(README, "./grade.sh submissions/")).exits_with(1);
    let total = crate::class::score(course, "results", "ann", "total");
    assert_eq!(total, points_of("1A 1B 1X 1R").to_string(), "she has written only lab 1");
    course.run("rm -r results").succeeds();
}

fn list_coverage_points(act: &Act, course: &Shell) {
    let list = act.quote(STRESS, "./grade.sh stress 2R").with("10", "1");
    course.run(&*list).succeeds_cleanly().says("part 2R: ").says("a snapshot arrives; it follows");
}

fn share_a_stress_run(act: &Act, course: &Shell) {
    // An optimised build of the battery takes minutes.
    let build = act.quote(STRESS, "cargo test --profile").with("--profile stress ", "");
    course.run(&*build).succeeds();
    let shares = act.script(STRESS, "parallel --halt never").with("100000", "8");
    course.run(&*shares).succeeds().says("total 80 runs: 80 passed");
}

/// The reference stands for the library. `cargo xtask release install::adapter` builds the project of that page.
fn test_a_library(act: &Act, course: &Shell) {
    for parts in ["2A 2B 2C 2D", "2X 2R"] {
        let test = act.quote(OWN_RAFT, &format!("cargo test --test battery -- {parts}"));
        course.run(&*test).succeeds_cleanly().has_run(tests_of(parts));
    }
    course
        .run(&*act.quote(OWN_RAFT, "cargo test --test battery -- --help"))
        .succeeds_cleanly()
        .says("--trials");
    let stress = act.quote(OWN_RAFT, "raftlab stress").with("raftlab", "target/debug/raftlab");
    let stress = stress.with("1000", "2").with("PATH", "./battery");
    course.run(&*stress).succeeds_cleanly().says("total 26 runs: 26 passed");
}

fn pack_autograders(act: &Act, course: &Shell) {
    let page = "docs/autograders.md";
    course
        .run(&*act.quote(page, "./grade.sh gradescope"))
        .succeeds_cleanly()
        .says("with 15 points");
    let packed = course.run("unzip -Z1 autograder.zip").succeeds();
    for file in ["setup.sh", "run_autograder", "settings.sh", "grade.sh"] {
        assert!(packed.text.lines().any(|it| it == file), "{file} is not at the top of\n{packed}");
    }

    course.run(&*act.script(page, "./grade.sh handout CLASSROOM")).succeeds_cleanly();
    course.has("CLASSROOM/autograders/ASSIGNMENT/autograder.py");
    course.has("CLASSROOM/autograders/ASSIGNMENT/lab/grade.sh");
}

/// Commands for the whole catalogue get one mutant or variant. `cargo xtask validate` runs all.
fn measure_mutants(act: &Act, course: &Shell) {
    let quote =
        |beginning: &str| act.quote(MUTANTS, format!("./grade.sh mutants {beginning}").trim());
    for (command, promise) in [
        (quote("").and("V5a"), "caught at least once: 1 of 1"),
        (quote("E5"), "caught at least once: 3 of 3"),
        (quote("L5b2").with("150", "3"), "caught at least once: 1 of 1"),
        (quote("K3").with("K3", "K3a").with("20", "2"), "caught in 2 of 2 gradings: 2 of 2"),
        (quote("--tests 2R,3R").and("E5a"), "caught in 1 of 1 gradings: 1 of 1"),
        (quote("--variants").and("kvsrv-long-pauses"), "no test failed: 1 of 1"),
        (quote("--clock real").and("C7c"), "caught at least once: 1 of 1"),
    ] {
        course.run(&*command).succeeds_cleanly().says(promise);
    }
}

fn measure_figures(act: &Act, course: &Shell) {
    let in_script = |build: &str, script: &str| {
        let built = course.run(build).succeeds();
        let binary = built.after("Executable ").split(['(', ')']).nth(1).expect("a path");
        course.run(script.replace("BINARY", binary))
    };
    let overload = act.script(MEASURING, "export LAB_TESTS_OF_BATTERY").with("400", "2");
    let (build, runs) = overload.split_once('\n').expect("several commands");
    let output = in_script(build, runs);
    assert_eq!(
        output.text.matches("FAIL  two servers act as the leader of one term").count(),
        2,
        "{output}"
    );
}

fn draw_the_example(act: &Act, course: &Shell) {
    let command = act.quote("CONTRIBUTING.md", "cargo xtask pictures --shots");
    course.run(format!("rm docs/example/C1a.png\n{}", &*command)).succeeds();
    course.has("docs/example/C1a.png");
}
