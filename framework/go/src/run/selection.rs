//! Finds the tests that the command line names.

use lab_harness::Approach;
use lab_tests::{TESTS, Test};

use super::plan::{Skip, package_of};
use crate::build::Layout;
use crate::edition::Edition;
use crate::error::Error;

/// The labs by the first character of their parts.
const LABS: [(char, &str); 4] = [
    ('1', "kvsrv1 and its lock"),
    ('2', "raft"),
    ('3', "kvraft"),
    ('4', "shardctrler and shardkv"),
];

/// The tests that `names` select, or all tests if `names` is empty.
pub(crate) fn select(names: &[String], layout: &Layout) -> Vec<&'static Test> {
    let named = names.iter().flat_map(|name| preferred(tests_named(name), layout));
    let named: Vec<_> = named.map(|test| test.name).collect();
    TESTS.iter().filter(|test| names.is_empty() || named.contains(&test.name)).collect()
}

/// The names of the `skipped` tests that fail, because the user has asked for them and their code is
/// not written. One of MIT's parts needs all its tests. Any other name needs one test that runs.
pub(crate) fn demanded(
    names: &[String],
    layout: &Layout,
    skipped: &[(&'static Test, Skip)],
) -> Vec<&'static str> {
    let skip_of = |test: &Test| skipped.iter().find(|(it, _)| it.name == test.name).map(|it| &it.1);
    let mut demanded = Vec::new();
    for name in names {
        let tests = preferred(tests_named(name), layout);
        let is_of_classic_part = |test: &&Test| {
            test.approach == Approach::Classic && test.part.eq_ignore_ascii_case(name)
        };
        if tests.iter().any(is_of_classic_part) || tests.iter().all(|it| skip_of(it).is_some()) {
            let is_unwritten = |test: &&Test| skip_of(test).is_some_and(|skip| skip.is_unwritten);
            demanded.extend(tests.into_iter().filter(is_unwritten).map(|test| test.name));
        }
    }
    demanded
}

/// The tests that match `name`, which is a part, a full name, or a name without its part.
fn tests_named(name: &str) -> Vec<&'static Test> {
    let has_name = |test: &&Test| {
        test.name.split("::").chain([test.name]).any(|it| it.eq_ignore_ascii_case(name))
    };
    TESTS.iter().filter(has_name).collect()
}

/// Drops the matches in labs 1 and 4 if the solution has a match in lab 2 or 3. Scripts rely on a
/// name such as `concurrent` to select a single test of lab 3.
fn preferred(mut tests: Vec<&'static Test>, layout: &Layout) -> Vec<&'static Test> {
    let is_required = |test: &&Test| !package_of(test).is_optional();
    if tests.iter().any(|test| is_required(test) && layout.has(package_of(test))) {
        tests.retain(is_required);
    }
    tests
}

pub(crate) fn check_names(names: &[String], edition: Edition) -> Result<(), Error> {
    match names.iter().find(|name| tests_named(name).is_empty()) {
        Some(name) => Err(Error::usage(
            unknown_name(name, edition),
            "the same command with this lab's name of the part or the test",
        )),
        None => Ok(()),
    }
}

fn unknown_name(word: &str, edition: Edition) -> String {
    let mut lines = vec![format!("there is no part and no test `{word}`")];
    for (lab, packages) in LABS {
        let tests = TESTS.iter().filter(|test| test.part.starts_with(lab));
        let mut parts: Vec<_> = tests.map(|test| edition.both_names(test.part)).collect();
        parts.dedup();
        lines.push(format!("the parts of {packages} are {}", parts.join(", ")));
    }
    let (part, name) = word.split_once("::").unwrap_or(("", word));
    let bare = |test: &Test| test.name.rsplit(':').next().unwrap_or_default();
    let in_part: Vec<_> =
        TESTS.iter().filter(|it| it.part.eq_ignore_ascii_case(part)).map(bare).collect();
    // MIT's names have the form `TestBackup2B`.
    let similarity = |test: &Test| {
        strsim::sorensen_dice(
            name.to_lowercase().trim_start_matches("test"),
            &bare(test).replace('_', ""),
        )
    };
    let nearest = TESTS.iter().max_by(|a, b| similarity(a).total_cmp(&similarity(b)));
    if !in_part.is_empty() {
        lines.push(format!("part {part} has {}", in_part.join(", ")));
    } else if let Some(test) = nearest.filter(|it| similarity(it) > 0.5) {
        lines.push(format!("the nearest test is {}", test.name));
    }
    lines.join("\n")
}
