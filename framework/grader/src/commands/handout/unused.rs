//! Takes the labs that a course does not teach out of its hand-out.

use std::collections::BTreeSet;
use std::fs;
use std::path::Path;

use regex_lite::Regex;

use crate::error::GradeError;
use crate::lab::points::{Grading, part_of};
use crate::support::files::{paths_below, remove, write_bytes};

/// The labs that a hand-out can lack, with their crates. `raft` and `kvraft` always stay, because
/// `./grade.sh cluster` is built from them.
const LABS: [(u32, &[&str]); 2] = [(1, &["kvsrv"]), (4, &["shardctrler", "shardkv"])];

/// The crates that no part of `project` runs, whether it is handed out yet or not. A hidden part keeps
/// only the crate that it names.
pub(super) fn crates(
    project: &Path,
    public: &BTreeSet<String>,
) -> Result<Vec<&'static str>, GradeError> {
    let grading = Grading::read_in_project(project)?.with_hidden(None)?;
    let is_used = |krate: &str| {
        grading.test_names().any(|test| {
            grading.needs(&test, krate)
                || (public.contains(part_of(&test)) && grading.can_run(&test, krate))
        })
    };
    let all = LABS.iter().flat_map(|(_, crates)| crates.iter().copied());
    Ok(all.filter(|krate| !is_used(krate)).collect())
}

/// Removes the `unused` crates from `folder`, and the pages of the labs that have no other crate.
pub(super) fn remove_from(folder: &Path, unused: &[&str]) -> Result<(), GradeError> {
    unused.iter().try_for_each(|krate| remove(&folder.join(krate)))?;
    for (lab, _) in LABS.iter().filter(|(_, crates)| crates.iter().all(|it| unused.contains(it))) {
        remove(&folder.join(format!("docs/lab{lab}.md")))?;
        remove(&folder.join(format!("docs/battery/lab{lab}.md")))?;
        remove_links(folder, *lab)?;
    }
    Ok(())
}

/// Turns the links to the pages of `lab` into plain text.
fn remove_links(folder: &Path, lab: u32) -> Result<(), GradeError> {
    let link = Regex::new(&format!(r"\[([^\]]*)\]\([./a-z]*lab{lab}\.md[^)]*\)"));
    let link = link.expect("the pattern is valid for any number");
    for page in paths_below(folder, &folder.join("docs")) {
        let file = folder.join(page);
        if let Ok(text) = fs::read_to_string(&file)
            && link.is_match(&text)
        {
            let plain = link.replace_all(&text, "$1");
            write_bytes(plain.as_bytes(), &file)?;
        }
    }
    Ok(())
}
