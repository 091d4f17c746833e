//! An instructor's checkout, the hand-outs that it writes, and the solutions that students put into them.

use std::sync::Once;

use lab_mutants::Unfinished;
use lab_tests::TESTS;
use toml::{Table, Value};

use crate::act::{Act, Quote};
use crate::pages::project;
use crate::shell::Shell;

/// The only test that a grading of the course runs under the real clock.
const REAL_TEST: (&str, &str) = ("2A", "initial_election");

/// A copy of the project that is already built. Its instructor has chosen one run for each test.
pub(crate) fn checkout(act: &Act) -> Shell {
    static BUILT: Once = Once::new();
    let original = Shell::at(project());
    BUILT.call_once(|| {
        original.run("cargo test --no-run --test battery && cargo build -p lab-serve").succeeds();
        original.run("./grade.sh mutants V5a").succeeds(); // it builds the optimised framework
    });
    let course = Shell::at(act.folder.join("course"));
    let to = course.folder.display();
    xtask::copy_project(&course.folder).expect("a copy of the project");
    let copy = format!(
        "mkdir -p '{to}/target/grading'
         cp -a target/grading/shared '{to}/target/grading'
         ln -s \"$PWD/xtask/js/node_modules\" '{to}/xtask/js'"
    );
    original.run(copy).succeeds();
    xtask::share_build(&course.folder).expect("a copy of the build");
    course.write("tests/grading.toml", &with_few_runs(points_file()).to_string());
    course
}

/// The guide's grading command, changed to use a fixed secret. The secret decides the seeds, so a
/// random one would make a failure of this test impossible to repeat.
pub(crate) fn grading_with_secret(act: &Act) -> Quote {
    act.quote("docs/instructor-guide.md", "./grade.sh download.zip 2A")
        .with("--out", "--secret grade.sh --out")
}

/// Gives the hand-out `lab` a built framework, to save the time of its first build.
pub(crate) fn share_build(lab: &Shell) {
    xtask::share_build(&lab.folder).expect("a copy of the build");
}

fn points_file() -> Table {
    include_str!("../../../tests/grading.toml").parse().expect("TOML")
}

fn with_few_runs(mut file: Table) -> Table {
    file["runs"]["virtual"] = 1.into();
    for (name, part) in file["part"].as_table_mut().expect("parts") {
        let part = part.as_table_mut().expect("a part");
        let real_tests = Vec::from_iter((name == REAL_TEST.0).then_some(REAL_TEST.1));
        part.insert("real_tests".to_owned(), real_tests.into());
        part.remove("runs");
    }
    file
}

/// The tests of `parts`, which is a list separated by spaces.
pub(crate) fn tests_of(parts: &str) -> Vec<&'static str> {
    let is_named = |part: &str| parts.split(' ').any(|it| it == part);
    TESTS.iter().filter(|test| is_named(test.part)).map(|test| test.name).collect()
}

pub(crate) fn points_of(parts: &str) -> i64 {
    points_of_tests(&tests_of(parts))
}

pub(crate) fn points_of_tests(tests: &[&str]) -> i64 {
    let file = points_file();
    let points = |test: &&str| {
        let (part, name) = test.split_once("::").expect("a full name");
        let line = &file["part"][part]["tests"][name];
        line.get("points").map_or(line.as_integer(), Value::as_integer).expect("points")
    };
    tests.iter().map(points).sum()
}

/// Gives a hand-out the solution of this name from `selftest/deadlines`. It writes only the files that
/// differ, as a student would.
pub(crate) fn solve(lab: &Shell, name: &str) {
    let all = Unfinished::read_all(project()).expect("the solutions");
    let solution = all.iter().find(|it| it.name == name).expect(name);
    for (file, text) in solution.files().expect("its steps fit") {
        if !lab.folder.join(&file).exists() || lab.read(&file) != text {
            lab.write(&file, &text);
        }
    }
}
