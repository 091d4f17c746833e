//! Automatically generated mutants, read from the output of `cargo mutants --list --json`.

use std::collections::BTreeMap;
use std::fs;
use std::path::Path;

use serde::Deserialize;

use crate::Change;
use crate::catalogue::{CatalogueError, unreadable};

/// The file that says which of these mutants may pass all tests.
pub const HARMLESS_FILE: &str = "selftest/harmless.toml";

/// The reference solution with one operator or one function body replaced.
#[derive(Clone, Debug)]
pub struct Generated {
    /// The crate, the file, and the mutant's number within that file: `raft.log.17`.
    pub name: String,
    /// A description of the change. It has no line number, so it stays the same while other code
    /// changes.
    pub what: String,
    /// The reason why it may pass all tests, if it may.
    pub harmless: Option<String>,
    /// The change to the reference.
    pub changes: Vec<Change>,
}

/// An element of the list that `cargo mutants` prints.
#[derive(Deserialize)]
struct Listed {
    /// `FILE:LINE:COLUMN: DESCRIPTION`
    name: String,
    package: String,
    file: String,
    span: Span,
    replacement: String,
}

#[derive(Deserialize)]
struct Span {
    start: Position,
    end: Position,
}

/// A position in a file. Lines and columns count from 1, and a column is a character.
#[derive(Clone, Copy, Deserialize)]
struct Position {
    line: usize,
    column: usize,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct HarmlessFile {
    harmless: Vec<Harmless>,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Harmless {
    why: String,
    mutants: Vec<String>,
}

impl Generated {
    /// Reads the `list` that `cargo mutants` has written for the workspace at `root`.
    ///
    /// # Errors
    /// If a file is missing or malformed, or if the list does not fit the sources.
    pub fn read_all(list: &Path, root: &Path) -> Result<Vec<Self>, CatalogueError> {
        let listed: Vec<Listed> = serde_json::from_str(&read(list)?).map_err(|error| {
            let list = list.display();
            CatalogueError(format!("`{list}` is not from `cargo mutants --list --json`: {error}"))
        })?;
        let reasons = reasons(root)?;
        let mut in_file = BTreeMap::new();
        let mut with_description = BTreeMap::new();
        let mut all = Vec::new();
        for mutant in listed {
            let text = mutant.name.split_once(": ").map_or(&*mutant.name, |(_, text)| text);
            let mut what = format!("{}: {text}", mutant.file);
            // A function can have the same operator twice, so number the repeated descriptions.
            if let repeat @ 2.. = count(&mut with_description, &what) {
                what = format!("{what} ({repeat})");
            }
            let stem = Path::new(&mutant.file).file_stem().unwrap_or_default().display();
            all.push(Self {
                name: format!("{}.{stem}.{}", mutant.package, count(&mut in_file, &mutant.file)),
                harmless: reasons.get(&what).cloned(),
                changes: vec![mutant.change(root)?],
                what,
            });
        }
        Ok(all)
    }
}

impl Listed {
    fn change(&self, root: &Path) -> Result<Change, CatalogueError> {
        let text = read(&root.join(&self.file))?;
        let range = self.span.start.offset_in(&text).zip(self.span.end.offset_in(&text));
        let Some((start, end)) = range.filter(|(start, end)| start <= end) else {
            let hint = "hint: the reference has changed; write the list again";
            return Err(CatalogueError(format!("`{}` is outside its file ({hint})", self.name)));
        };
        let replace = [&text[..start], &self.replacement, &text[end..]].concat();
        Ok(Change { file: self.file.clone(), find: text, replace })
    }
}

impl Position {
    fn offset_in(self, text: &str) -> Option<usize> {
        let mut lines = text.split_inclusive('\n');
        let before: usize = lines.by_ref().take(self.line.checked_sub(1)?).map(str::len).sum();
        let (offset, _) = lines.next()?.char_indices().nth(self.column.checked_sub(1)?)?;
        Some(before + offset)
    }
}

/// Maps the description of each harmless mutant to the reason why it is harmless.
fn reasons(root: &Path) -> Result<BTreeMap<String, String>, CatalogueError> {
    let file: HarmlessFile = toml::from_str(&read(&root.join(HARMLESS_FILE))?)
        .map_err(|error| CatalogueError(format!("`{HARMLESS_FILE}` is malformed: {error}")))?;
    let mut reasons = BTreeMap::new();
    for Harmless { why, mutants } in file.harmless {
        reasons.extend(mutants.into_iter().map(|what| (what, why.clone())));
    }
    Ok(reasons)
}

/// Increments the count of `key`, and returns the new count.
fn count(counts: &mut BTreeMap<String, usize>, key: &str) -> usize {
    let count = counts.entry(key.to_owned()).or_default();
    *count += 1;
    *count
}

fn read(path: &Path) -> Result<String, CatalogueError> {
    fs::read_to_string(path).map_err(|error| unreadable(path, &error))
}
