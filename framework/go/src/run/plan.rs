//! Decides which tests apply to a solution.

use lab_harness::Approach;
use lab_harness::cluster::{Capability, StudentCrate};
use lab_tests::Test;

use crate::build::{Description, Layout, Package};
use crate::edition::Edition;
use crate::fields::Mapping;
use crate::present;

pub(super) const NO_MESSAGES: &str = "the test cannot read the messages that it needs";

/// The reason why a test does not run.
#[derive(Clone)]
pub(crate) struct Skip {
    pub(crate) reason: String,
    /// Whether the solution lacks code that its edition asks for. Otherwise the test does not apply.
    pub(crate) is_unwritten: bool,
}

impl Skip {
    pub(crate) fn inapplicable(reason: impl Into<String>) -> Self {
        Self { reason: reason.into(), is_unwritten: false }
    }

    fn unwritten(reason: impl Into<String>) -> Self {
        Self { reason: reason.into(), is_unwritten: true }
    }
}

pub(crate) fn package_of(test: &Test) -> Package {
    match test.crates {
        // Only the tests of the present edition run no crate of the Rust lab.
        [] if present::RSM.iter().any(|it| it.name == test.name) => Package::Rsm,
        [] if test.part.starts_with('5') => Package::ShardKv1,
        [] => Package::KvRaft1,
        // The IDs of the lock's rules begin with D.
        [StudentCrate::KvSrv] if test.rules.iter().any(|rule| rule.starts_with('D')) => {
            Package::Lock
        }
        [StudentCrate::KvSrv] => Package::KvSrv,
        [StudentCrate::Raft] => Package::Raft,
        [StudentCrate::KvRaft] => Package::KvRaft,
        [StudentCrate::ShardCtrler] => Package::ShardCtrler,
        _ => Package::ShardKv,
    }
}

/// Returns the reason if the solution has no testable form of `package`.
pub(crate) fn absence(package: Package, layout: &Layout, edition: Edition) -> Option<Skip> {
    if package.has_raft() && !layout.has(Package::Raft) {
        return Some(Skip::unwritten("there is no folder raft or raft1"));
    }
    // Lab 1 needs no Raft, so it may come from another edition.
    if !package.has_raft() && layout.has(package) {
        return None;
    }
    match edition.lacks(package) {
        Some(reason) => Some(Skip::inapplicable(reason)),
        None if layout.has(package) => None,
        None => Some(Skip {
            reason: format!("there is no folder {}", package.folder()),
            is_unwritten: package.has_raft() || edition.name_of("1A").is_some(),
        }),
    }
}

/// Returns the reason to skip `test` if a part that it builds on is not written yet.
pub(crate) fn unwritten_part(test: &Test, solution: &Description) -> Option<Skip> {
    let needed: &[&str] = match package_of(test) {
        Package::Raft if test.part == "2A" => &["2A"],
        Package::Raft => &["2A", "2B"],
        Package::KvRaft => &["2A", "2B", "3A"],
        Package::Rsm => &["2A", "2B", "3S"],
        Package::KvRaft1 => &["2A", "2B", "3S", "3A"],
        Package::KvSrv => &["1A"],
        Package::Lock => &["1B"],
        Package::ShardCtrler => &["2A", "2B", "2C", "4A"],
        Package::ShardKv if test.name == "4B::static_shards" => &["2A", "2B", "2C", "4B"],
        Package::ShardKv if test.crates.contains(&StudentCrate::ShardCtrler) => {
            &["2A", "2B", "2C", "4B", "moves", "4A"]
        }
        Package::ShardKv => &["2A", "2B", "2C", "4B", "moves"],
        Package::ShardKv1 if test.name == "5A::init_query" => &["2A", "1A", "5A"],
        Package::ShardKv1 if test.name == "5A::static_one_shard_group" => {
            &["2A", "2B", "1A", "3S", "5A", "groups"]
        }
        Package::ShardKv1 if test.needs.contains(&Capability::ControllerRecovery) => {
            &["2A", "2B", "1A", "2C", "3S", "5A", "groups", "moves", "5B"]
        }
        Package::ShardKv1 => &["2A", "2B", "1A", "2C", "3S", "5A", "groups", "moves"],
    };
    unwritten(needed, solution)
}

/// Returns the reason if the sources alone rule out `test`.
pub(crate) fn reason_to_skip(test: &Test, solution: &Description) -> Option<Skip> {
    if let Some(reason) = unwritten_part(test, solution) {
        return Some(reason);
    }
    let reason = match test.name {
        "2X::kill_ends_threads" if !solution.has_kill => "MIT's tests call no `Kill` of this Raft",
        "1A::many_clerks" | "3X::steady_memory" | "4X::steady_memory" => {
            "the lab cannot measure Go's heap"
        }
        _ if test.needs.contains(&Capability::Snapshots) => {
            return lack_of_snapshots(package_of(test), solution);
        }
        _ if test.needs.contains(&Capability::Persistence) => return unwritten(&["2C"], solution),
        _ => return None,
    };
    Some(Skip::inapplicable(reason))
}

fn unwritten(parts: &[&str], solution: &Description) -> Option<Skip> {
    let (part, evidence) = parts.iter().find_map(|it| solution.unwritten.get_key_value(*it))?;
    let edition = Edition(solution.edition);
    Some(Skip::unwritten(match part.as_str() {
        "groups" | "moves" | "snapshots" => {
            format!(
                "part {} is not finished: {evidence}",
                edition.both_names(edition.part_of_moves())
            )
        }
        _ => format!("part {} is not written yet: {evidence}", edition.both_names(part)),
    }))
}

/// Returns the reason if no test can ask `package` for snapshots.
pub(crate) fn lack_of_snapshots(package: Package, solution: &Description) -> Option<Skip> {
    match package {
        Package::Raft if !solution.has_snapshots => Some(Skip {
            reason: "the solution has no snapshots that a test can ask for".to_owned(),
            is_unwritten: Edition(solution.edition).name_of("2D").is_some(),
        }),
        Package::Raft => unwritten(&["2C", "2D"], solution),
        Package::KvRaft | Package::Rsm | Package::KvRaft1 => {
            unwritten(&["2C", "2D", "3B"], solution)
        }
        Package::ShardKv => unwritten(&["2C", "2D", "snapshots"], solution),
        Package::ShardKv1 => unwritten(&["2C", "2D", "3B", "snapshots"], solution),
        Package::KvSrv | Package::Lock | Package::ShardCtrler => None,
    }
}

/// Returns the reason if `test` needs message fields that the mapping lacks.
pub(crate) fn unknown_fields(test: &Test, mapping: &Mapping) -> Option<Skip> {
    let message = match mapping.lacks().into_iter().find(|it| test.needs.contains(it))? {
        Capability::VoteFields => "RequestVote",
        Capability::AppendFields => "AppendEntries",
        _ => "InstallSnapshot",
    };
    Some(Skip::inapplicable(format!("some of the paper's fields of {message} were not found")))
}

pub(crate) fn is_randomized(test: &Test) -> bool {
    matches!(test.approach, Approach::Random { .. })
}

/// The rough CPU time of a run, in units of a short test.
pub(crate) fn cost(test: &Test) -> u64 {
    match (test.approach, test.part) {
        (_, "1R") => 2,
        (Approach::Random { trials }, _) => 4 * u64::from(trials),
        (_, "2C") if test.name.contains("reliable") => 20,
        (_, "2C" | "2D") => 3,
        (_, "4B") if test.name.contains("concurrent") => 40,
        _ if matches!(package_of(test), Package::KvRaft | Package::ShardKv | Package::ShardKv1) => {
            15
        }
        _ if matches!(package_of(test), Package::Rsm | Package::KvRaft1) => 4,
        _ => 1,
    }
}

/// Whether these runs take less time than the optimising compiler would.
pub(crate) fn is_quick(tests: &[&Test], runs: u32) -> bool {
    const COST_OF_COMPILER: u64 = 150;
    tests.iter().copied().map(cost).sum::<u64>() * u64::from(runs) <= COST_OF_COMPILER
}
