//! The warnings about a student's sources that are printed before any test runs.

use std::collections::BTreeSet;
use std::path::Path;

use lab_report::places::STUDENT_CRATES;

use crate::forbidden::forbidden_in;
use crate::imports::{FullPath, full_paths};
use crate::log_level::log_level_in;
use crate::manifests::manifest_warnings;
use crate::sources::{self, Source};
use crate::statics::mutable_statics;
use crate::tokens::Code;
use crate::uncontrolled::{CLOCK, Uncontrolled};

/// A warning for each thing in the students' crates of `workspace` that the lab cannot control, or
/// that the grader rejects. Those that cost points come last, where the reader sees them.
pub fn warnings(workspace: &Path) -> Vec<String> {
    let mut found = Vec::new();
    let mut refused = Vec::new();
    for sources in crates_in(workspace) {
        let code = code_of(&sources);
        found.extend(uncontrolled_uses(&code));
        refused.extend(code.iter().flat_map(mutable_statics));
        found.extend(code.iter().filter_map(log_level_in));
        refused.extend(sources.iter().flat_map(forbidden_in));
    }
    found.extend(
        refused.into_iter().map(|what| format!("{what}; the grader refuses the submission")),
    );
    found.extend(manifest_warnings(workspace));
    found
}

/// A warning for each use of an [`Uncontrolled`] item in a submission. Each file is given as a
/// name, such as `raft/src/log.rs`, and its text.
pub fn warnings_of_files<'a>(
    files: impl Iterator<Item = (&'a str, &'a str)> + Clone,
) -> Vec<String> {
    let crate_warnings = |krate: &&str| {
        let own = files.clone().filter(|(name, _)| name.split('/').next() == Some(krate));
        uncontrolled_uses(&Code::read_crate(own))
    };
    STUDENT_CRATES.iter().flat_map(crate_warnings).collect()
}

/// Describes the first thing in the students' crates of `workspace` that may make two runs of one
/// seed differ, with its line. The flags tell whether the seed controls std's clocks, and the order
/// of a `HashMap`.
pub fn unseeded_input(workspace: &Path, seeds_clocks: bool, seeds_hashes: bool) -> Option<String> {
    let explain = |path: &FullPath<'_>| {
        let text = path.text.as_str();
        let is_in = |modules: &[&str]| modules.iter().any(|module| text.starts_with(module));
        let what = if is_in(&["std::collections::Hash", "std::collections::hash_"]) && !seeds_hashes
        {
            "a HashMap or HashSet, whose order no seed decides here; use a BTreeMap or BTreeSet"
        } else if Uncontrolled::find(text).is_some_and(|it| it.reason == CLOCK) && !seeds_clocks {
            "a clock of std, which no seed decides here; use labrt::time"
        } else if is_in(&["std::thread::spawn", "std::thread::Builder", "std::thread::scope"]) {
            "a thread of std, which no seed controls; use labrt::thread"
        } else if is_in(&["std::process::id", "std::thread::current", "std::fs::read"]) {
            "a value from outside the run; use labrt::rand for an ID"
        } else {
            return None;
        };
        Some(format!("{}:{} uses {what}", path.file, path.line))
    };
    crates_in(workspace).find_map(|sources| {
        let code = code_of(&sources);
        let mut statics = code.iter().flat_map(mutable_statics);
        statics.next().or_else(|| full_paths(&code).iter().find_map(explain))
    })
}

/// The sources of each crate. A project that tests its own Raft has none.
fn crates_in(workspace: &Path) -> impl Iterator<Item = Vec<Source>> {
    let read = |krate| sources::read(&workspace.join(krate).join("src"), workspace).ok();
    STUDENT_CRATES.into_iter().filter_map(read)
}

fn code_of(sources: &[Source]) -> Vec<Code<'_>> {
    Code::read_crate(sources.iter().map(|source| (source.name.as_str(), source.text.as_str())))
}

fn uncontrolled_uses(code: &[Code<'_>]) -> Vec<String> {
    let paths = full_paths(code);
    let uses =
        paths.iter().filter_map(|it| Some((it.file, it.line, Uncontrolled::find(&it.text)?)));
    let warning = |(file, line, item): (&str, usize, &Uncontrolled)| {
        format!("{file}:{line} uses {}: {}; use {}", item.path, item.reason, item.instead)
    };
    uses.collect::<BTreeSet<_>>().into_iter().map(warning).collect()
}
