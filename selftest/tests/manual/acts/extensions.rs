//! A course adds lab 5. Ann solves it, and Bob hands in his Raft of lab 2.

use crate::act::Act;
use crate::shell::Shell;
use crate::{class, course};

pub(super) const NAME: &str = "extensions";

const PAGE: &str = "docs/instructor-guide.md";
const VIRTUAL: &str = "--clock virtual";

fn tests_of(part: &str) -> impl Iterator<Item = &'static str> {
    lab_extensions::TESTS.iter().filter(move |test| test.part == part).map(|test| test.name)
}

#[test]
fn a_course_gives_out_lab_5_and_grades_it() {
    let act = Act::begin(NAME);
    let course = course::checkout(&act);
    let reference = course.run(&*act.quote(PAGE, "./grade.sh 5A").and(VIRTUAL));
    reference.succeeds().says("this tests the extended reference").gives(15);

    // Until the course hands out lab 5, only a command that names it builds it.
    let lab = Shell::at(act.folder.join("lab-2026"));
    course.run("./grade.sh handout ../lab-2026").succeeds_cleanly();
    course::share_build(&lab);
    course::solve(&lab, "2D");
    lab.run("cargo tree --offline").succeeds().does_not_say("lab-extensions");
    lab.run("cargo test 5A").succeeds().says("part 5A is optional").has_run([""; 0]);
    lab.run(format!("./grade.sh 5B {VIRTUAL}")).exits_with(1).says("not written yet");
    let replay = "cargo test --features lab-tests/extensions --test battery -- --exact 5A::chain --clock virtual --seed 1";
    lab.run(replay).exits_with(101).says(replay);
    hand_in(&lab, "bob");

    let give_out = act.quote(PAGE, "./grade.sh handout ../lab-2026 5A");
    course.run(&*give_out).succeeds_cleanly().says("adds    part 5A, with 15 points");
    course::solve(&lab, "5A");
    lab.run("cargo test 5A").succeeds_cleanly().has_run(tests_of("5A"));
    lab.run("cargo test 5B").succeeds().says("`5B` is not in this hand-out");
    hand_in(&lab, "ann");

    let grade = act.quote(PAGE, "./grade.sh submissions/ 5A");
    course.run(&*grade.and(VIRTUAL)).exits_with(1);
    course.run(&*grade.with(" 5A ", " ")).exits_with(1).says("as before: 5A");
    let totals = ["ann", "bob"].map(|name| class::score(&course, "results-5A", name, "total"));
    assert_eq!(totals, ["15", "0"]);
    course
        .run("cp -R results-5A/bob ../bob && ./grade.sh replay ../bob")
        .exits_with(1)
        .says("hint Q1");

    // This course ends with 5B at first.
    course.run("cp tests/grading.toml ../points.toml").succeeds();
    course.run(&*act.quote(PAGE, "sed '/^changes/d")).succeeds_cleanly();
    course.run(&*give_out.with("5A", "5B 5R")).succeeds_cleanly();
    course::solve(&lab, "5B");
    lab.run(format!("./grade.sh 5A 5B 5R {VIRTUAL}")).succeeds_cleanly().gives(45);

    course.run("cp ../points.toml tests/grading.toml").succeeds();
    course.run(&*give_out.with("5A", "5C")).succeeds().says("adds    part 5C, with 30 points");
    course::solve(&lab, "5C");
    lab.run(format!("./grade.sh 5C 5R --runs 1 {VIRTUAL}")).succeeds_cleanly().gives(45);

    let check = course.run("./grade.sh handout ../checked 5A --check");
    check.succeeds().says("`5B` passes 5A without a warning");

    lab.run("./grade.sh 2A --extended").exits_with(3).says("only the project has");
    course.run(&*grade.and("--extended")).exits_with(3).says("and no submission");
    replay_mistake_of_reference(&course);
    act.end();
}

/// Only the extended reference has the bug, and a test of lab 2 finds it.
fn replay_mistake_of_reference(course: &Shell) {
    let file = "selftest/extended/raft/src/pre_vote.rs";
    course
        .run(format!("sed -i.old 's/if reply.vote_granted/if false/' {file} && rm {file}.old"))
        .succeeds();
    course
        .run(format!("./grade.sh 2A::initial_election 5A::chain --runs 1 {VIRTUAL} >../said"))
        .exits_with(1);
    let replay = course.run("$(grep -m 1 -o './grade.sh replay 2A.*' ../said)");
    replay.exits_with(1).says("this tests the extended reference");
}

fn hand_in(lab: &Shell, name: &str) {
    let folder = "../course/submissions";
    lab.run(format!("mkdir -p {folder} && tar cf {folder}/{name}.tar raft/src")).succeeds();
}
