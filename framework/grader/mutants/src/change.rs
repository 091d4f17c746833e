//! Changes the sources of the reference.

use std::collections::BTreeMap;
use std::fs;
use std::path::Path;

use serde::Deserialize;

use crate::catalogue::{CatalogueError, unreadable};

/// One replacement in one file.
#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Change {
    /// The file, relative to the root of the workspace.
    pub file: String,
    /// This text must occur exactly once in the file.
    pub find: String,
    /// The new text.
    pub replace: String,
}

/// Applies `changes`, one after another, to the sources of the workspace at `root`. Returns the new
/// text of each changed file, and writes nothing.
///
/// # Errors
/// If a change does not match the sources.
pub fn apply(changes: &[Change], root: &Path) -> Result<BTreeMap<String, String>, CatalogueError> {
    apply_after(BTreeMap::new(), changes, root)
}

/// Like [`apply`], but takes a file from `texts` if it is there. The result includes all of
/// `texts`.
pub(crate) fn apply_after(
    mut texts: BTreeMap<String, String>,
    changes: &[Change],
    root: &Path,
) -> Result<BTreeMap<String, String>, CatalogueError> {
    for Change { file, find, replace } in changes {
        let text = texts.remove(file).map_or_else(|| fs::read_to_string(root.join(file)), Ok);
        let text = text.map_err(|error| unreadable(Path::new(file), &error))?;
        let count = text.matches(find.as_str()).count();
        if count != 1 {
            return Err(CatalogueError(format!(
                "the text to replace occurs {count} times in `{file}`, but must occur once (hint: the \
                 reference has changed; adapt the change to it):\n{find}"
            )));
        }
        if find == replace {
            let why = format!("a change of `{file}` replaces a text with itself:\n{find}");
            return Err(CatalogueError(why));
        }
        texts.insert(file.clone(), text.replacen(find, replace, 1));
    }
    Ok(texts)
}

/// Macros that shadow the assertion macros if they come before the modules of a crate. The compiler
/// still checks their arguments, but they do nothing.
const SHADOWS: &str = "\
#[allow(unused_macros)]
macro_rules! assert { ($($tokens:tt)*) => { if false { ::core::assert!($($tokens)*); } }; }
#[allow(unused_macros)]
macro_rules! assert_eq { ($($tokens:tt)*) => { if false { ::core::assert_eq!($($tokens)*); } }; }
#[allow(unused_macros)]
macro_rules! assert_ne { ($($tokens:tt)*) => { if false { ::core::assert_ne!($($tokens)*); } }; }
#[allow(unused_macros)]
macro_rules! debug_assert { ($($tokens:tt)*) => { if false { ::core::assert!($($tokens)*); } }; }
";

/// Changes the root file of a crate (`lib.rs`), so that the crate checks none of its assertions.
///
/// The reference checks itself, so a bug in it often ends in an assertion. That would not test
/// the battery, because a student's program has no such assertions.
///
/// Build it without `debug_assertions` to switch off its invariants too.
///
/// ```
/// let root = "//! Docs.\n\nmod one;\nmod two;\n";
/// let changed = lab_mutants::without_assertions(root);
/// assert!(changed.starts_with("//! Docs.\n\n#[allow(unused_macros)]\nmacro_rules! assert "));
/// assert!(changed.ends_with("mod one;\nmod two;\n"));
/// ```
pub fn without_assertions(root: &str) -> String {
    let is_head = |line: &&str| {
        let line = line.trim_start();
        let is_comment = line.starts_with("//") && !line.starts_with("///");
        line.is_empty() || is_comment || line.starts_with("#![")
    };
    let head: usize = root.split_inclusive('\n').take_while(is_head).map(str::len).sum();
    format!("{}{SHADOWS}\n{}", &root[..head], &root[head..])
}

#[cfg(test)]
mod tests {
    #[test]
    fn an_attribute_of_the_crate_stays_in_front_even_after_a_comment() {
        let head = "//! Docs.\n\n// A reason.\n#![allow(dead_code)]\n";
        let changed = super::without_assertions(&format!("{head}/// Docs.\nmod one;\n"));
        assert!(
            changed.starts_with(head) && changed.ends_with("/// Docs.\nmod one;\n"),
            "{changed}"
        );
    }
}
