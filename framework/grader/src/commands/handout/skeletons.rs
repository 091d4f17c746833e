//! Decides which skeletons an update replaces.
//!
//! The files of a crate depend on each other. So a crate gets new code only if nobody has worked on
//! it. In any other crate, an unedited file gets only new comments and messages.

use std::collections::BTreeSet;
use std::fs;
use std::path::{Path, PathBuf};

use rustc_lexer::{LiteralKind, TokenKind};

use super::manifests;
use super::record::Record;
use crate::lab::student_crates;
use crate::support::files::paths_below;

#[derive(Default)]
pub(super) struct Skeletons {
    /// The files to add, replace or remove.
    pub(super) changed: Vec<PathBuf>,
    /// The files whose skeleton has changed, and that stay as they are.
    pub(super) held_back: Vec<PathBuf>,
}

/// Compares `krate` in `folder`, which has this `record`, with its skeleton in `new`.
pub(super) fn compare(krate: &str, new: &Path, folder: &Path, record: &Record) -> Skeletons {
    let read = |root: &Path, path: &Path| fs::read_to_string(root.join(path)).ok();
    let mut paths = sources(krate, &[new, folder], record);
    paths.retain(|path| read(new, path) != read(folder, path));
    let is_own = |path: &PathBuf| {
        let is_deleted = record.lists(path) && !folder.join(path).exists();
        is_deleted || record.is_edited(folder, new, path)
    };
    if !paths.iter().any(is_own) {
        let manifest = Path::new(krate).join(manifests::NAME);
        if record.matches(folder, &manifest) && !record.matches(new, &manifest) {
            paths.insert(manifest);
        }
        return Skeletons { changed: paths.into_iter().collect(), held_back: Vec::new() };
    }
    let mut skeletons = Skeletons::default();
    for path in paths {
        let Some(newer) = read(new, &path) else { continue };
        let has_same_code = read(folder, &path).is_some_and(|old| code(&old) == code(&newer));
        // The record lacks the skeletons of hand-outs that began before release 0.9.0.
        let is_comparable = record.lists(&path) || !folder.join(&path).exists();
        if has_same_code && !is_own(&path) {
            skeletons.changed.push(path);
        } else if is_comparable && !record.matches(new, &path) {
            skeletons.held_back.push(path);
        }
    }
    skeletons
}

/// Whether `krate` in the hand-out `folder` is still the skeleton.
pub(super) fn is_untouched(krate: &str, folder: &Path) -> bool {
    let record = Record::read(folder);
    sources(krate, &[folder], &record).iter().all(|path| record.matches(folder, path))
}

/// The source files of `krate` that are in one of the `roots`, or in the `record`.
pub(super) fn sources(krate: &str, roots: &[&Path], record: &Record) -> BTreeSet<PathBuf> {
    let place = Path::new(krate).join("src");
    let present = roots.iter().flat_map(|root| paths_below(root, &root.join(&place)));
    let recorded = record.paths().filter(|path| path.starts_with(&place)).cloned();
    present.chain(recorded).filter(|path| student_crates::is_source(path)).collect()
}

/// The tokens of a source, without its comments and the texts of its strings.
fn code(text: &str) -> Vec<&str> {
    let mut tokens = Vec::new();
    let mut rest = text;
    for token in rustc_lexer::tokenize(text) {
        let (word, after) = rest.split_at(token.len);
        rest = after;
        match token.kind {
            TokenKind::Whitespace | TokenKind::LineComment | TokenKind::BlockComment { .. } => {}
            TokenKind::Literal { kind: LiteralKind::Str { .. }, .. } => tokens.push("\"\""),
            _ => tokens.push(word),
        }
    }
    tokens
}
