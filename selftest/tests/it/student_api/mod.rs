//! The students' API is frozen: a new name can break a submission that imports with a glob, and a new
//! method can take a call away from the student's own. `docs/stability.md` has the rules.
//!
//! `released.txt` is deliberately no snapshot, so that no command accepts a change.

mod cases;
mod rustdoc;

use std::collections::BTreeSet;
use std::fs;
use std::path::Path;

const CRATES: [&str; 4] = ["labapi", "labgob", "labrpc", "labrt"];

/// A line for each name: its path, a space, and its kind.
type Api = BTreeSet<String>;

/// The forbidden differences between two versions of an API.
fn violations(released: &Api, current: &Api) -> Vec<String> {
    let is_extension = |line: &str| {
        let parent = line.rsplit_once("::").map_or("", |(parent, _)| parent);
        let is_closed = |kind| released.contains(&format!("{parent} {kind}"));
        parent.split("::").nth(1) == Some("extensions") && !is_closed("trait") && !is_closed("enum")
    };
    let lost = released.difference(current).map(|line| format!("lost {line}"));
    let gained = current.difference(released).filter(|line| !is_extension(line));
    lost.chain(gained.map(|line| format!("gained {line}"))).collect()
}

#[test]
fn the_students_api_grows_only_below_extensions() {
    let root = Path::new(env!("CARGO_MANIFEST_DIR")).join("..");
    let scratch = Path::new(env!("CARGO_TARGET_TMPDIR")).join("student-api");
    let libraries = rustdoc::library_flags(&root);
    let read =
        |name| rustdoc::read(name, &root.join(name).join("src/lib.rs"), &libraries, &scratch);
    let current: Api = CRATES.into_iter().flat_map(read).collect();
    // A release freezes its extensions with this file.
    let text: String = current.iter().map(|line| format!("{line}\n")).collect();
    fs::write(scratch.join("current.txt"), text).expect("a file");

    let released = include_str!("released.txt").lines().map(str::to_owned).collect();
    let found = violations(&released, &current);
    assert!(
        found.is_empty(),
        "these changes can break submissions:\n  {}\nkeep each released name; put new items into \
         `labapi::extensions`, and new methods into a new trait there (docs/stability.md)",
        found.join("\n  ")
    );
}
