//! Decides which tests apply to a solution.

use lab_harness::Approach;
use lab_harness::cluster::Capability;
use lab_tests::{TESTS, Test};

use crate::build::{Description, Package};
use crate::edition::Edition;
use crate::error::Error;
use crate::fields::Mapping;

pub(super) const NO_MESSAGES: &str = "the test cannot read the messages that it needs";

pub(crate) fn package_of(test: &Test) -> Package {
    if test.part.starts_with('2') { Package::Raft } else { Package::KvRaft }
}

/// The tests of labs 2 and 3 that the words name: parts, full names, or names without their part.
pub(crate) fn select(words: &[String], edition: Edition) -> Result<Vec<&'static Test>, Error> {
    let all = TESTS.iter().filter(|test| test.part.starts_with(['2', '3']));
    let names = |word: &String, test: &Test| {
        test.name.split("::").chain([test.name]).any(|it| it.eq_ignore_ascii_case(word))
    };
    if let Some(word) = words.iter().find(|word| !all.clone().any(|test| names(word, test))) {
        let why = unknown_name(word, &Vec::from_iter(all), edition);
        return Err(Error::usage(
            why,
            "the same command with this lab's name of the part or the test",
        ));
    }
    Ok(all.filter(|test| words.is_empty() || words.iter().any(|word| names(word, test))).collect())
}

fn unknown_name(word: &str, all: &[&Test], edition: Edition) -> String {
    let mut lines = vec![format!("there is no part and no test `{word}`")];
    for tests in all.chunk_by(|a, b| package_of(a) == package_of(b)) {
        let mut parts = Vec::from_iter(tests.iter().map(|test| edition.both_names(test.part)));
        parts.dedup();
        lines.push(format!(
            "the parts of {} are {}",
            package_of(tests[0]).name(),
            parts.join(", ")
        ));
    }
    let (part, name) = word.split_once("::").unwrap_or(("", word));
    let bare = |test: &Test| test.name.rsplit(':').next().unwrap_or_default();
    let of_part = Vec::from_iter(
        all.iter().filter(|it| it.part.eq_ignore_ascii_case(part)).map(|it| bare(it)),
    );
    // MIT's names have the form `TestBackup2B`.
    let similarity = |test: &Test| {
        strsim::sorensen_dice(
            name.to_lowercase().trim_start_matches("test"),
            &bare(test).replace('_', ""),
        )
    };
    let nearest = all.iter().max_by(|a, b| similarity(a).total_cmp(&similarity(b)));
    if !of_part.is_empty() {
        lines.push(format!("part {part} has {}", of_part.join(", ")));
    } else if let Some(test) = nearest.filter(|it| 0.5 < similarity(it)) {
        lines.push(format!("the nearest test is {}", test.name));
    }
    lines.join("\n")
}

/// Why the sources alone rule this test out.
pub(crate) fn reason_to_skip(test: &Test, solution: &Description) -> Option<String> {
    let needed: &[&str] = match package_of(test) {
        Package::Raft if test.part == "2A" => &["2A"],
        Package::Raft => &["2A", "2B"],
        Package::KvRaft => &["2A", "2B", "3A"],
    };
    if let Some(reason) = unwritten(needed, solution) {
        return Some(reason);
    }
    let edition = Edition(solution.edition);
    let reason = match (package_of(test), test.name) {
        (Package::KvRaft, _) if !edition.has_our_service() => {
            "the key/value service of this edition has another interface"
        }
        (Package::KvRaft, _) if !solution.folders.iter().any(|it| it == "kvraft") => {
            "there is no folder kvraft"
        }
        (_, "2X::kill_ends_threads") if !solution.has_kill => "this Raft has no `Kill`",
        (_, "3X::steady_memory") => "the lab cannot measure Go's heap",
        _ if test.needs.contains(&Capability::Snapshots) => {
            return lack_of_snapshots(package_of(test), solution);
        }
        _ if test.needs.contains(&Capability::Persistence) => return unwritten(&["2C"], solution),
        _ => return None,
    };
    Some(reason.to_owned())
}

fn unwritten(parts: &[&str], solution: &Description) -> Option<String> {
    let (part, evidence) = parts.iter().find_map(|it| solution.unwritten.get_key_value(*it))?;
    let part = Edition(solution.edition).both_names(part);
    Some(format!("part {part} is not written yet: {evidence}"))
}

/// Why no test can ask this package for snapshots.
pub(crate) fn lack_of_snapshots(package: Package, solution: &Description) -> Option<String> {
    match package {
        Package::Raft if !solution.has_snapshots => {
            Some("the solution has no snapshots that a test can ask for".to_owned())
        }
        Package::Raft => unwritten(&["2C", "2D"], solution),
        Package::KvRaft => unwritten(&["2C", "2D", "3B"], solution),
    }
}

/// Why the mapping rules this test out.
pub(crate) fn unknown_fields(test: &Test, mapping: &Mapping) -> Option<String> {
    let message = match mapping.lacks().into_iter().find(|it| test.needs.contains(it))? {
        Capability::VoteFields => "RequestVote",
        Capability::AppendFields => "AppendEntries",
        _ => "InstallSnapshot",
    };
    Some(format!("some of the paper's fields of {message} were not found"))
}

pub(crate) fn is_randomized(test: &Test) -> bool {
    matches!(test.approach, Approach::Random { .. })
}

/// The rough CPU time of a run, in units of a short test.
pub(crate) fn cost(test: &Test) -> u64 {
    match (test.approach, test.part) {
        (Approach::Random { trials }, _) => 4 * u64::from(trials),
        (_, "2C") if test.name.contains("reliable") => 20,
        (_, "2C" | "2D") => 3,
        _ if package_of(test) == Package::Raft => 1,
        _ => 15,
    }
}

/// Whether these runs take less time than the optimising compiler would.
pub(crate) fn is_quick(tests: &[&Test], runs: u32) -> bool {
    const COST_OF_COMPILER: u64 = 150;
    tests.iter().copied().map(cost).sum::<u64>() * u64::from(runs) <= COST_OF_COMPILER
}
