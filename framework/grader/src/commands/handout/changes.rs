//! Decides which files an update changes, before it changes any.

use std::collections::BTreeSet;
use std::fs;
use std::path::{Path, PathBuf};

use lab_report::places::is_project;

use super::record::{self, Record};
use super::{files, lock_file, manifests, skeletons};
use crate::error::GradeError;
use crate::lab::{STAGE_FILE, own_scenarios, student_crates};
use crate::support::files::{is_litter, paths_below};

/// The files that students may edit, and that an update then keeps. No grading depends on them.
const SETTINGS: [&str; 6] =
    [CARGO_SETTINGS, ".devcontainer", ".gitignore", ".ignore", ".vscode", own_scenarios::FILE];
/// The file that names the runner of `cargo test`, in the hand-out and in each of the students' crates.
pub(super) const CARGO_SETTINGS: &str = ".cargo/config.toml";

pub(super) struct Changes<'a> {
    new: &'a Path,
    folder: &'a Path,
    old_record: Record,
    /// The record that the hand-out gets.
    pub(super) record: Record,
    /// The files to add, replace or remove.
    pub(super) changed: Vec<PathBuf>,
    /// The `changed` files that have the user's edits.
    pub(super) edited: Vec<PathBuf>,
    /// The edited pages that stay, because the lab has not changed them.
    pub(super) kept_pages: Vec<PathBuf>,
    /// The sources whose skeleton has changed, and that stay as they are.
    pub(super) held_back: Vec<PathBuf>,
}

impl<'a> Changes<'a> {
    /// Compares the hand-out in `folder` with the one in `new`, which comes from the lab in `source`.
    pub(super) fn find(source: &Path, new: &'a Path, folder: &'a Path) -> Result<Self, GradeError> {
        let mut changes = Changes {
            new,
            folder,
            old_record: Record::read(folder),
            record: Record::from_files(new)?,
            changed: Vec::new(),
            edited: Vec::new(),
            kept_pages: Vec::new(),
            held_back: Vec::new(),
        };
        // A crate that the course has dropped stays whole if somebody has worked on it.
        let is_left_alone =
            |krate: &str| !new.join(krate).exists() && !skeletons::is_untouched(krate, folder);
        for path in changes.different_files() {
            let krate = student_crates::names().find(|krate| path.starts_with(krate));
            match krate {
                Some(krate) if !folder.join(krate).exists() => changes.changed.push(path),
                Some(krate) if student_crates::is_compiled(krate, &path) => {} // `add_crate` decides
                Some(krate) if is_left_alone(krate) => {}
                Some(_) => changes.add_setting(path),
                None if SETTINGS.iter().any(|it| path.starts_with(it)) => changes.add_setting(path),
                None => changes.add_file_of_lab(path),
            }
        }
        student_crates::names().for_each(|krate| changes.add_crate(krate, source));
        Ok(changes)
    }

    /// Includes the old files that `new` lacks. A leftover source file can break the build.
    fn different_files(&self) -> BTreeSet<PathBuf> {
        let Changes { new, folder, .. } = *self;
        let mut paths: BTreeSet<_> = paths_below(new, new).into_iter().collect();
        paths.extend(self.old_record.paths().cloned());
        for place in files::framework().chain([STAGE_FILE.to_owned()]) {
            paths.extend(paths_below(folder, &folder.join(place)));
        }
        paths.remove(Path::new(lock_file::NAME));
        paths.remove(Path::new(record::FILE));
        paths.retain(|path| fs::read(new.join(path)).ok() != fs::read(folder.join(path)).ok());
        paths
    }

    /// Whether replacing this file would lose anything.
    fn is_edited(&self, path: &Path) -> bool {
        let is_empty = fs::metadata(self.folder.join(path)).is_ok_and(|about| about.len() == 0);
        !is_empty
            && !is_litter(path)
            && !record::is_bookkeeping(path)
            && self.old_record.is_edited(self.folder, self.new, path)
    }

    fn add_file_of_lab(&mut self, path: PathBuf) {
        if self.is_edited(&path) {
            // Edited code never stays: its tests could pass where the instructor's fail.
            let is_page = path.extension().is_some_and(|ending| ending == "md");
            if is_page && self.old_record.matches(self.new, &path) {
                return self.kept_pages.push(path);
            }
            self.edited.push(path.clone());
        }
        self.changed.push(path);
    }

    fn add_setting(&mut self, path: PathBuf) {
        if !self.old_record.is_edited(self.folder, self.new, &path) {
            self.changed.push(path);
        } else if path.ends_with(CARGO_SETTINGS) && self.is_outdated(&path) {
            self.edited.push(path.clone());
            self.changed.push(path);
        }
    }

    /// Whether these cargo settings began as the lab's, which have changed since. The lab's own
    /// versions are recognised by the comment in their first line.
    fn is_outdated(&self, path: &Path) -> bool {
        let Ok(old) = fs::read_to_string(self.folder.join(path)) else { return false };
        let Ok(new) = fs::read_to_string(self.new.join(path)) else { return false };
        old.lines().next() == new.lines().next() && !self.old_record.matches(self.new, path)
    }

    fn add_crate(&mut self, krate: &str, source: &Path) {
        let Changes { new, folder, .. } = *self;
        // Somebody may have worked in the other hand-out. That work must never count as a skeleton,
        // or a later update would replace it.
        let is_skeleton = is_project(source) || skeletons::is_untouched(krate, source);
        let is_there = folder.join(krate).exists();
        if is_skeleton && is_there {
            let skeletons = skeletons::compare(krate, new, folder, &self.old_record);
            self.changed.extend(skeletons.changed);
            self.held_back.extend(skeletons.held_back);
        }
        let mut paths = skeletons::sources(krate, &[new], &self.old_record);
        paths.insert(Path::new(krate).join(manifests::NAME));
        for path in paths {
            let is_current = self.changed.contains(&path) || self.record.matches(folder, &path);
            if !is_skeleton || !is_current {
                self.record.take_from(&self.old_record, &path);
            }
        }
    }
}
