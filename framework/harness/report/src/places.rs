//! Distinguishes the lab's source files from those of a submission.
//!
//! The harness is the folder `framework/harness` and the crates in it. In a registry, each of the crates
//! is a folder `lab-NAME-VERSION`.

use std::path::Path;

/// The crates that students write.
pub const STUDENT_CRATES: [&str; 5] = ["kvsrv", "raft", "kvraft", "shardctrler", "shardkv"];

/// Whether `workspace` is the full project with the reference solution, and not a hand-out.
pub fn is_project(workspace: &Path) -> bool {
    workspace.join("handout/workspace.toml").exists()
}

/// Whether `file` belongs to neither the lab nor the standard library.
pub fn is_submission_file(file: &str) -> bool {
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
pub fn is_battery_file(file: &str) -> bool {
    is_in_battery_of(file!(), file)
}

fn is_in_battery_of(this_file: &str, file: &str) -> bool {
    let [own, folders] = [this_file, file].map(|it| it.split(['/', '\\']).collect::<Vec<_>>());
    let Some(harness) = (0..own.len()).rfind(|first| begins_in_battery(&own[*first..])) else {
        return false;
    };
    folders.strip_prefix(&own[..harness]).is_some_and(begins_in_battery)
}

fn begins_in_battery(path: &[&str]) -> bool {
    match path {
        ["framework", "harness", "src", ..] | ["framework", "harness", _, "src", ..] => true,
        ["tests", "src", ..] | ["tests", "extensions", "src", ..] => true,
        [name, "src", ..] if name.starts_with("lab-") => name.ends_with(env!("CARGO_PKG_VERSION")),
        _ => false,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn any_crate_of_the_harness_belongs_to_the_battery() {
        let packaged = |name| format!("/registry/{name}-{}/src/a.rs", env!("CARGO_PKG_VERSION"));
        for (own, file) in [
            (file!(), "framework/harness/src/a.rs"),
            (file!(), "tests/src/a.rs"),
            (file!(), "tests/extensions/src/a.rs"),
            (file!(), "framework\\harness\\new\\src\\a.rs"),
            ("/git/framework/harness/report/src/places.rs", "/git/tests/src/a.rs"),
            (&packaged("lab-record"), &packaged("lab-new")),
        ] {
            assert!(is_in_battery_of(own, file) && !is_submission_file(file), "{file}");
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
            assert!(!is_battery_file(file) && is_submission_file(file), "{file}");
        }
        assert!(
            !is_battery_file("raft/src/harness/new/src/a.rs"),
            "a student has made these folders"
        );
        for file in ["harness/src/a.rs", "raft/src/framework/harness/src/a.rs", "raft/src/a.rs"] {
            assert!(!is_battery_file(file), "{file}");
        }
    }
}
