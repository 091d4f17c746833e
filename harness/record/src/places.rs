//! Distinguishes the lab's source files from those of a submission.
//!
//! In the project, the harness is the folder `harness` and the crates in it. A hand-out has that folder
//! in [`FRAMEWORK_FOLDER`]. In a registry, each of the crates is a folder `lab-NAME-VERSION`.

use std::path::Path;

/// The crates that students write.
pub const STUDENT_CRATES: [&str; 5] = ["kvsrv", "raft", "kvraft", "shardctrler", "shardkv"];

/// A hand-out keeps the parts of the lab that no student needs to read in this folder.
pub const FRAMEWORK_FOLDER: &str = "framework";
/// The top-level folders of the project that a hand-out moves into `FRAMEWORK_FOLDER`.
const IN_FRAMEWORK_FOLDER: [&str; 3] = ["grader", "harness", "serve"];

/// The path in a hand-out of the project's file or folder `path`.
pub fn in_hand_out(path: &str) -> String {
    let is_moved = IN_FRAMEWORK_FOLDER.iter().any(|folder| Path::new(path).starts_with(folder));
    if is_moved { format!("{FRAMEWORK_FOLDER}/{path}") } else { path.to_owned() }
}

/// Whether `workspace` is a hand-out with the [`FRAMEWORK_FOLDER`]. Those up to release 0.7.0 lack it.
pub fn has_framework_folder(workspace: &Path) -> bool {
    workspace.join(in_hand_out("harness")).is_dir()
}

/// The path in `workspace` of the project's file or folder `path`.
pub fn located(workspace: &Path, path: &str) -> String {
    if has_framework_folder(workspace) { in_hand_out(path) } else { path.to_owned() }
}

/// Whether `workspace` is the full project with the reference solution, and not a hand-out.
pub fn is_project(workspace: &Path) -> bool {
    workspace.join("handout/workspace.toml").exists()
}

/// Whether `file` belongs to neither the lab nor the standard library.
pub fn is_of_submission(file: &str) -> bool {
    let folders: Vec<&str> = file.split(['/', '\\']).collect();
    let is_of_lab = |rest: &[&str]| {
        let name = rest[0].split('-').next();
        matches!(name, Some("labrt" | "labrpc" | "labapi"))
            || rest[0] == "library"
            || begins_in_battery(rest)
    };
    !(0..folders.len()).any(|first| is_of_lab(&folders[first..]))
}

/// The languages whose lines a failure can quote: the extension of a file, and the keyword of a function.
const LANGUAGES: [(&str, &str); 2] = [(".rs", "fn"), (".go", "func")];

/// The keyword that begins a function in `file`. `None` unless it is a Rust or Go file.
pub(crate) fn function_keyword(file: &str) -> Option<&'static str> {
    LANGUAGES.iter().find(|(extension, _)| file.ends_with(extension)).map(|(_, keyword)| *keyword)
}

/// Whether two files are below the same folder `src`, or else in the same top-level folder.
pub fn are_of_one_crate(one: &str, other: &str) -> bool {
    fn crate_of(file: &str) -> Option<&str> {
        Some(file.rsplit_once("src").or_else(|| file.split_once('/'))?.0)
    }
    one == other || crate_of(one) == crate_of(other)
}

/// Whether `file` belongs to the harness or the scenarios of this build. Verdicts depend on the
/// answer, so a folder of the same name inside a submission does not count.
pub fn is_of_battery(file: &str) -> bool {
    is_in_battery_of(file!(), file)
}

fn is_in_battery_of(this_file: &str, file: &str) -> bool {
    let [own, folders] = [this_file, file].map(|it| Vec::from_iter(it.split(['/', '\\'])));
    let Some(harness) = (0..own.len()).rfind(|first| begins_in_battery(&own[*first..])) else {
        return false;
    };
    let around_harness = &own[..harness];
    // In a hand-out, the scenarios are one level above the harness.
    let above = around_harness.strip_suffix(&[FRAMEWORK_FOLDER]);
    let in_hand_out = above.and_then(|root| folders.strip_prefix(root));
    folders.strip_prefix(around_harness).is_some_and(begins_in_battery)
        || in_hand_out.is_some_and(begins_in_scenarios)
}

fn begins_in_battery(path: &[&str]) -> bool {
    match path {
        ["harness", "src", ..] | ["harness", _, "src", ..] => true,
        [name, "src", ..] if name.starts_with("lab-") => name.ends_with(env!("CARGO_PKG_VERSION")),
        _ => begins_in_scenarios(path),
    }
}

fn begins_in_scenarios(path: &[&str]) -> bool {
    matches!(path, ["tests", "src", ..] | ["tests", "extensions", "src", ..])
}

#[cfg(test)]
mod tests {
    use super::*;

    const IN_HAND_OUT: &str = "framework/harness/record/src/places.rs";

    #[test]
    fn any_crate_of_the_harness_belongs_to_the_battery() {
        let packaged = |name| format!("/registry/{name}-{}/src/a.rs", env!("CARGO_PKG_VERSION"));
        for (own, file) in [
            (file!(), "harness/src/a.rs"),
            (file!(), "tests/extensions/src/a.rs"),
            (file!(), "harness\\new\\src\\a.rs"),
            ("/git/harness/record/src/places.rs", "/git/tests/src/a.rs"),
            (IN_HAND_OUT, "framework/harness/cluster/src/a.rs"),
            (IN_HAND_OUT, "tests/src/a.rs"),
            (IN_HAND_OUT, "tests/extensions/src/a.rs"),
            (&packaged("lab-record"), &packaged("lab-new")),
        ] {
            assert!(is_in_battery_of(own, file) && !is_of_submission(file), "{file}");
        }
    }

    #[test]
    fn a_similar_name_does_not_make_a_file_the_batterys() {
        for file in [
            "raft/src/harness/mod.rs",
            "tests/my_scenarios.rs",
            "lab-2/src/lib.rs",
            "library-2/src/lib.rs",
        ] {
            assert!(!is_of_battery(file) && is_of_submission(file), "{file}");
        }
        assert!(
            !is_of_battery("raft/src/harness/new/src/a.rs"),
            "a student has made these folders"
        );
        for file in ["harness/src/a.rs", "raft/src/framework/harness/src/a.rs", "raft/src/a.rs"] {
            assert!(!is_in_battery_of(IN_HAND_OUT, file), "{file}");
        }
    }
}
