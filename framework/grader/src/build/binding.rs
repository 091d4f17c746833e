//! Generates the source file that binds the battery to the students' crates. A hand-out gets a
//! version with only the crates that its parts need.

use std::path::Path;
use std::{fs, io};

use crate::lab::student_crates::BASE;

/// The path of that file, relative to the workspace root.
pub(crate) const FILE: &str = "tests/tests/battery.rs";

/// Each crate but [`BASE`]: its name, the feature of `lab-tests` that it needs, and the call that binds it.
const SERVICES: [(&str, Option<&str>, &str); 4] = [
    ("kvsrv", Some("single-server"), "with_kvsrv::<kvsrv::Server, kvsrv::Clerk, kvsrv::Lock>"),
    ("kvraft", None, "with_kv::<kvraft::KvServer, kvraft::Clerk>"),
    (
        "shardctrler",
        Some("sharding"),
        "with_ctrler::<shardctrler::CtrlerServer, shardctrler::Clerk>",
    ),
    ("shardkv", Some("sharding"), "with_shardkv::<shardkv::ShardKvServer, shardkv::Clerk>"),
];

/// The source for a hand-out whose tests run these `crates`.
pub(crate) fn for_hand_out(crates: &[&str]) -> String {
    source(crates, r#"Some(include_str!("../grading.toml"))"#)
}

fn source(crates: &[&str], points: &str) -> String {
    let statements = statements(crates).join("\n    ");
    format!(
        r#"//! The battery, bound to the submission. Run it with `cargo test`; see `lab_tests` for more.
//!
//! The grader generates this file for each hand-out, with the crates that its tests run. If a submission
//! lacks a crate, or it does not compile, or no graded test runs it, the grader builds this file with
//! `--cfg without="CRATE"`. Other packages compile this file too, and may lack the features.
#![allow(unexpected_cfgs, reason = "only the grader sets `without`")]

use std::process::ExitCode;

/// Some tests measure the memory of the servers.
#[global_allocator]
static ALLOCATOR: lab_tests::CountingAllocator = lab_tests::CountingAllocator;

#[cfg(feature = "my-scenarios")]
#[path = "../my_scenarios.rs"]
mod my_scenarios;

/// A hand-out has its points file here, and so has only the tests that this file names.
const POINTS: Option<&str> = {points};

/// The grader puts an instructor's own tests here, in its copies of the framework.
const OWN_TESTS: &[lab_tests::Test] = &[];

fn main() -> ExitCode {{
    {statements}
    let lineup = lab_tests::Lineup::new(submission).limited_to(POINTS).with(OWN_TESTS);
    #[cfg(feature = "my-scenarios")]
    let lineup = lineup.with_scenarios(my_scenarios::TESTS);
    lineup.main()
}}
"#
    )
}

/// The lines that define `submission`.
fn statements(crates: &[&str]) -> Vec<String> {
    let without_raft = "let submission = lab_tests::Submission::without_raft();";
    let base: &[&str] = if crates.contains(&BASE) {
        &[
            r#"#[cfg(without = "raft")]"#,
            without_raft,
            r#"#[cfg(not(without = "raft"))]"#,
            "let submission = lab_tests::Submission::of::<raft::Raft>();",
        ]
    } else {
        &[without_raft]
    };
    let mut lines: Vec<_> = base.iter().map(|&line| line.to_owned()).collect();
    for (krate, feature, call) in SERVICES.iter().filter(|(krate, ..)| crates.contains(krate)) {
        let is_there = format!("not(without = {krate:?})");
        lines.push(match feature {
            Some(feature) => format!("#[cfg(all(feature = {feature:?}, {is_there}))]"),
            None => format!("#[cfg({is_there})]"),
        });
        lines.push(format!("let submission = submission.{call}();"));
    }
    lines
}

/// Puts `code` in place of the line that defines the constant `name`, in a copy of the framework.
pub(crate) fn replace_constant(workspace: &Path, name: &str, code: &str) -> io::Result<()> {
    let path = workspace.join(FILE);
    let text = fs::read_to_string(&path)?;
    let head = format!("const {name}:");
    let Some(line) = text.lines().find(|line| line.starts_with(&head) && line.ends_with(';'))
    else {
        return Err(io::Error::other(format!("`{FILE}` has no line `{head} ...;`")));
    };
    fs::write(path, text.replacen(line, code, 1))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::lab::student_crates;

    #[test]
    fn the_project_has_the_source_for_all_crates() {
        let own = include_str!("../../../../tests/tests/battery.rs").replace('\r', "");
        assert_eq!(source(&student_crates::names().collect::<Vec<_>>(), "None"), own);
    }

    #[test]
    fn a_stage_names_only_its_own_crates() {
        for crates in [&["kvsrv"][..], &["raft"], &["raft", "shardctrler"]] {
            let source = for_hand_out(crates);
            let is_named = |krate: &&str| source.contains(&format!("<{krate}::"));
            assert_eq!(student_crates::names().filter(is_named).collect::<Vec<_>>(), crates);
        }
    }
}
