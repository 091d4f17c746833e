//! The build artifacts that all submissions share, and how each submission gets a copy of them.
//!
//! This module assumes little about the layout of a target folder. It copies everything, except for
//! the files that cargo has reported for the students' crates and for the battery. The working
//! tree's target folder holds much more, so from there it copies only the paths that contain the
//! hash of a reported file.

use std::collections::BTreeSet;
use std::fs;
use std::io;
use std::os::unix::fs::MetadataExt;
use std::path::{Path, PathBuf};

use walkdir::WalkDir;
use walkdir::os::unix::MetadataExt as _;

use super::foreign;
use crate::support::files::copy_file;

/// The minimum size of a hard-linked file. Smaller ones are copied, because cargo may change them
/// in place.
const LINKED_BYTES_MIN: u64 = 64 << 10;
/// The extensions of the files that may be hard-linked: libraries. Build scripts, which have no
/// extension, are linked too. The compiler overwrites other files in place, such as the objects
/// that it keeps on macOS, and cargo does not report them. With a link, all submissions would be
/// compiled into the same file.
const LINKED_ENDINGS: [&str; 4] = ["rlib", "rmeta", "so", "dylib"];
/// The extension of the folder that holds the line tables of a macOS binary.
pub(super) const LINE_TABLES: &str = "dSYM";

/// The number of hexadecimal digits with which cargo tells the builds of a crate apart.
const HASH_DIGITS: usize = 16;

/// A target folder in which the battery was built with the reference.
#[derive(Debug)]
pub(super) struct SharedBuild {
    target: PathBuf,
    /// The inodes of the files with code of the reference. Paths are not enough, because cargo
    /// hard-links some files under a second name.
    reference_files: BTreeSet<u64>,
    /// If only a part of the folder is shared: the hashes in the paths of that part.
    hashes: Option<BTreeSet<String>>,
}

impl SharedBuild {
    pub(super) fn new(target: PathBuf, reference_files: &[PathBuf]) -> Self {
        let found = reference_files.iter().filter_map(|file| fs::metadata(file).ok());
        SharedBuild {
            target,
            reference_files: found.map(|about| about.ino()).collect(),
            hashes: None,
        }
    }

    /// Shares only the `framework_files`, from the target folder that contains `battery`.
    pub(super) fn in_working_tree(battery: &Path, framework_files: &[PathBuf]) -> Option<Self> {
        let target = battery.ancestors().find(|folder| folder.ends_with("debug"))?.parent()?;
        let below = framework_files.iter().filter_map(|file| file.strip_prefix(target).ok());
        let hashes = Some(below.filter_map(hash_in).collect());
        Some(SharedBuild { target: target.to_owned(), reference_files: BTreeSet::new(), hashes })
    }

    /// Creates the target folder `to` with everything that does not depend on student code.
    pub(super) fn copy_to(&self, to: &Path) -> io::Result<()> {
        if self.hashes.is_some() {
            return self.copy_folder(&self.target.join("debug"), &to.join("debug"));
        }
        self.copy_folder(&self.target, to)
    }

    /// Whether this file or folder belongs to a part that is not shared.
    fn is_left_out(&self, path: &Path, is_folder: bool) -> bool {
        if path.extension().is_some_and(|ending| ending == LINE_TABLES) {
            return true;
        }
        let Some(hashes) = &self.hashes else { return false };
        match hash_in(path.strip_prefix(&self.target).unwrap_or(path)) {
            Some(hash) => !hashes.contains(&hash),
            None => !is_folder || path.ends_with("incremental"),
        }
    }

    fn copy_folder(&self, from: &Path, to: &Path) -> io::Result<()> {
        fs::create_dir_all(to)?;
        let walk = WalkDir::new(from).min_depth(1).into_iter();
        for entry in walk.filter_entry(|it| !self.is_left_out(it.path(), it.file_type().is_dir())) {
            let entry = entry?;
            let to = to.join(entry.path().strip_prefix(from).map_err(io::Error::other)?);
            let from = entry.path();
            let about = entry.metadata()?;
            // Skip the reference's code. Also skip its dep-info files, which `foreign` would take
            // for the submission's.
            if self.reference_files.contains(&about.ino()) || foreign::is_dep_info(from) {
                continue;
            }
            let ending = from.extension().map(|ending| ending.to_string_lossy());
            let may_link = ending.is_none_or(|ending| LINKED_ENDINGS.contains(&&*ending));
            if about.is_dir() {
                fs::create_dir_all(&to)?;
            } else if !may_link
                || about.len() < LINKED_BYTES_MIN
                || fs::hard_link(from, &to).is_err()
            {
                copy_file(from, &to)?;
            }
        }
        Ok(())
    }
}

/// The first hash in a path, such as `debug/build/rand/b555fdc1f6d9caf5/out`.
fn hash_in(path: &Path) -> Option<String> {
    let is_hash =
        |word: &&str| word.len() == HASH_DIGITS && word.bytes().all(|it| it.is_ascii_hexdigit());
    path.to_str()?.split(['/', '-', '.']).find(is_hash).map(str::to_owned)
}

#[cfg(test)]
mod tests {
    use std::process::Command;

    use super::*;
    use crate::build::compile::CargoReport;
    use crate::build::toolchain::target_of_tests;
    use crate::support::files::files_below;

    /// Builds a large crate that depends on `text`, with macOS's default for debug information.
    fn build(workspace: &Path, text: &str) -> CargoReport {
        let manifest = "[package]\nname = \"raft\"\nedition = \"2024\"\n[workspace]\n\
                        [profile.dev]\nsplit-debuginfo = \"unpacked\"\ncodegen-units = 1\n\
                        incremental = false\n";
        let function = |number| format!("pub fn {text}_{number:0200}(x: u64) -> u64 {{ x + 1 }}\n");
        fs::create_dir_all(workspace.join("src")).expect("a folder");
        fs::write(workspace.join("Cargo.toml"), manifest).expect("a file");
        fs::write(workspace.join("src/lib.rs"), (0..400).map(function).collect::<String>())
            .expect("a file");
        let mut cargo = Command::new(env!("CARGO"));
        cargo.args(["build", "--message-format=json", "--target", &target_of_tests()]);
        cargo.env("CARGO_TARGET_DIR", "target").env("CARGO_BUILD_BUILD_DIR", "target");
        let output = cargo.env_remove("CARGO_INCREMENTAL").current_dir(workspace).output();
        let output = output.expect("cargo runs");
        assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
        let mut report = CargoReport::default();
        String::from_utf8_lossy(&output.stdout).lines().for_each(|line| report.add_line(line));
        report
    }

    #[test]
    fn the_build_of_a_submission_changes_no_shared_file() {
        let folder = tempfile::tempdir().expect("a folder");
        let lab = folder.path().join("lab");
        let copy = folder.path().join("copy");
        let built = build(&lab, "reference");
        let contents = || -> Vec<_> {
            let files = files_below(&lab.join("target")).expect("a folder").into_iter();
            files.map(|file| (fs::read(&file).expect("a file"), file)).collect()
        };
        let before = contents();
        let is_kept_object = |(bytes, file): &(Vec<u8>, PathBuf)| {
            bytes.len() as u64 > LINKED_BYTES_MIN && file.to_string_lossy().contains(".rcgu.")
        };
        assert!(before.iter().any(is_kept_object), "the compiler keeps a large object");

        let shared = SharedBuild::new(lab.join("target"), &built.with_student_code);
        shared.copy_to(&copy.join("target")).expect("a copy");
        build(&copy, "submitted");
        let changed = contents().into_iter().filter(|file| !before.contains(file));
        assert_eq!(changed.map(|(_, file)| file).collect::<Vec<_>>(), [] as [PathBuf; 0]);
    }
}
