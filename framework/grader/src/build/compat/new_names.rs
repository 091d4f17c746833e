//! Finds the names in a student's code that an update of the lab makes ambiguous.
//!
//! A grading resolves them in its own copy (`own_names.rs`, `own_methods.rs`). At home, only
//! the student may change the sources, so the update says which file needs a change.

use std::collections::BTreeSet;
use std::fs;
use std::path::Path;

use regex_lite::Regex;

use super::own_methods::{ADDED_METHODS, defines};
use super::own_names::{LAB_CRATES, globbed_crates};
use crate::build::workspace::sources_in;
use crate::students::intake::Sources;
use crate::support::files::files_below;

/// A note for each file in the hand-out `folder` that may not compile with the framework of `new`.
pub(crate) fn clashes(new: &Path, folder: &Path) -> Vec<String> {
    let sources = sources_in(folder).unwrap_or_default();
    let own: BTreeSet<String> = sources.files.values().flat_map(|text| defined_in(text)).collect();
    let mut notes = method_clashes(&sources, folder);
    for lab_crate in LAB_CRATES {
        let [before, after] = [folder, new].map(|root| defined_below(&root.join(lab_crate)));
        let globs = |text: &str| globbed_crates(text).iter().any(|it| it == lab_crate);
        for name in after.difference(&before).filter(|name| own.contains(*name)) {
            // In the file that defines a name, the definition wins over a glob.
            let clashes = |text: &str| text.contains(name) && !defined_in(text).contains(name);
            for (file, _) in sources.files.iter().filter(|(_, text)| globs(text) && clashes(text)) {
                notes.push(format!(
                    "note    {lab_crate} now has a `{name}` too, and {file} imports `{lab_crate}::*`; \
                     if cargo calls the name ambiguous, import by name there. The grader uses your own"
                ));
            }
        }
    }
    notes
}

fn method_clashes(sources: &Sources, folder: &Path) -> Vec<String> {
    let before = fs::read_to_string(folder.join("labapi/src/raft.rs")).unwrap_or_default();
    let mut notes = Vec::new();
    for name in ADDED_METHODS.into_iter().filter(|name| !defines(&before, name)) {
        for (file, _) in sources.files.iter().filter(|(_, text)| defines(text, name)) {
            notes.push(format!(
                "note    `labapi::Raft` now has a `{name}` too; rename the one in {file}, or cargo may \
                 call the wrong one. The grader uses your own"
            ));
        }
    }
    notes
}

fn defined_below(krate: &Path) -> BTreeSet<String> {
    let files = files_below(&krate.join("src")).unwrap_or_default();
    let texts = files.iter().filter_map(|file| fs::read_to_string(file).ok());
    texts.flat_map(|text| defined_in(&text)).collect()
}

/// The macros and the public items that begin a line of `text`.
fn defined_in(text: &str) -> BTreeSet<String> {
    let pattern = r"(?m)^(?:macro_rules!|pub\S* (?:struct|enum|trait|type|fn|const)) (\w+)";
    let pattern = Regex::new(pattern).expect("a valid pattern");
    pattern.captures_iter(text).map(|found| found[1].to_owned()).collect()
}
