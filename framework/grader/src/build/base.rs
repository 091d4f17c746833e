//! Chooses the build of the framework that submissions are linked with.
//!
//! An optimised framework takes minutes to build, and halves the CPU time of each run. That does
//! not pay off for a student who checks one archive, and who already has the build of `cargo test`.

use std::path::{Path, PathBuf};

use crate::support::files::names_in;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Base {
    /// The grader's own build, in `target/grading`.
    Optimised,
    /// The build that `cargo test` uses.
    WorkingTree,
}

impl Base {
    /// The base that finishes a few runs in `workspace` soonest, including the time to build it.
    pub(crate) fn for_few_runs(workspace: &Path) -> Self {
        if has_battery(workspace) && !optimised_target(workspace).exists() {
            Base::WorkingTree
        } else {
            Base::Optimised
        }
    }

    pub(super) fn profile(self) -> &'static str {
        match self {
            Base::Optimised => "grade",
            Base::WorkingTree => "dev",
        }
    }
}

pub(super) fn grading_folder(root: &Path) -> PathBuf {
    root.join("target").join("grading")
}

pub(super) fn optimised_target(workspace: &Path) -> PathBuf {
    grading_folder(workspace).join("shared")
}

/// Whether the battery of the working tree was ever built. A wrong answer only costs time.
pub(super) fn has_battery(workspace: &Path) -> bool {
    is_battery_in(&target(workspace).join("debug"))
}

/// The same for the battery of long stress runs.
pub(crate) fn has_stress_battery(workspace: &Path) -> bool {
    is_battery_in(&target(workspace).join("stress"))
}

fn target(workspace: &Path) -> PathBuf {
    workspace.join(std::env::var_os("CARGO_TARGET_DIR").unwrap_or_else(|| "target".into()))
}

fn is_battery_in(profile_folder: &Path) -> bool {
    let builds = profile_folder.join("build/lab-tests");
    let outputs = |build: String| names_in(&builds.join(build).join("out"));
    // `cargo check` leaves only files with an extension.
    let is_program = |name: String| name.starts_with("battery-") && !name.contains('.');
    names_in(&builds).into_iter().flat_map(outputs).any(is_program)
}

#[cfg(test)]
mod tests {
    use std::fs;
    use std::process::Command;

    use super::*;

    #[test]
    fn the_battery_is_found_where_cargo_builds_it() {
        let folder = tempfile::tempdir().expect("a folder");
        let lab = folder.path();
        let manifest = "[package]\nname = 'lab-tests'\nedition = '2024'\n[workspace]\n\
                        [[test]]\nname = 'battery'\npath = 'battery.rs'\nharness = false\n";
        fs::write(lab.join("Cargo.toml"), manifest).expect("a file");
        fs::write(lab.join("battery.rs"), "fn main() {}").expect("a file");
        let is_found_after = |command: &str| {
            let mut cargo = Command::new(env!("CARGO"));
            cargo.args([command, "--quiet", "--test", "battery"]).current_dir(lab);
            cargo.env("CARGO_TARGET_DIR", "target").env("CARGO_BUILD_BUILD_DIR", "target");
            assert!(cargo.status().expect("cargo runs").success());
            is_battery_in(&lab.join("target/debug"))
        };
        assert!(!is_found_after("check"));
        assert!(is_found_after("build"));
    }
}
