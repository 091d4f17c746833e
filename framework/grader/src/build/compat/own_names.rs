//! Resolves clashes between a submission's own names and those that the lab has added since the
//! first release.
//!
//! With `use labrt::*`, each new public item of labrt can make a student's name ambiguous. Such
//! code must keep compiling, so the student's name wins. In the grader's copy, the glob imports a
//! *stand-in*: a module that re-exports all items of the lab's module except that one. A path such
//! as `labrt::watch!` still finds the lab's item.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;
use std::path::Path;
use std::{fs, io};

use rustc_lexer::TokenKind;

use super::rewrite::Rewrite;
use crate::build::workspace::{Battery, NotBuilt};
use crate::lab::student_crates::BASE;
use crate::students::intake::Sources;

/// The crates of the lab that a submission can import from.
pub(super) const LAB_CRATES: [&str; 4] = ["labapi", "labgob", "labrpc", "labrt"];
/// The module with the stand-ins, which the grader appends to a student's crate.
const MODULE: &str = "__lab_without_own_names";

/// Builds the copy of a submission, and hides the lab's names that clash with the student's.
pub(crate) struct OwnNames<'a> {
    sources: &'a Sources,
    folder: &'a Path,
    /// For each of the student's crates, the names that its globs no longer import.
    hidden: BTreeMap<String, BTreeSet<String>>,
    rewrites: Vec<Rewrite>,
}

impl<'a> OwnNames<'a> {
    /// `folder` is the copy of the workspace that contains `sources`.
    pub(crate) fn new(sources: &'a Sources, folder: &'a Path) -> Self {
        OwnNames { sources, folder, hidden: BTreeMap::new(), rewrites: Vec::new() }
    }

    pub(crate) fn into_rewrites(self) -> Vec<Rewrite> {
        self.rewrites
    }

    /// Calls `build` again as long as the compiler finds further names ambiguous.
    pub(crate) fn build(
        &mut self,
        build: impl Fn() -> Result<Battery, NotBuilt>,
    ) -> Result<Battery, NotBuilt> {
        loop {
            let built = build();
            let Err(NotBuilt::DoesNotCompile(why)) = &built else { return built };
            let mut has_changed = false;
            for (krate, name) in &why.ambiguous {
                // A service can also get the lab's names through a glob of its Raft.
                has_changed |= self.hide(krate, name)? || self.hide(BASE, name)?;
            }
            if !has_changed {
                return built;
            }
        }
    }

    /// Takes `name` out of the globs of `krate`. Returns whether that has changed its sources.
    fn hide(&mut self, krate: &str, name: &str) -> io::Result<bool> {
        let names = self.hidden.entry(krate.to_owned()).or_default();
        if !names.insert(name.to_owned()) {
            return Ok(false);
        }
        let mut files = self.sources.only(|other| other == krate).files;
        let mut paths = Vec::new();
        files.values_mut().for_each(|text| redirect_globs(text, &mut paths));
        match files.get_mut(&format!("{krate}/src/lib.rs")) {
            Some(root) if !paths.is_empty() => root.push_str(&stand_ins(&paths, names)),
            _ => return Ok(false),
        }
        files.iter().try_for_each(|(file, text)| fs::write(self.folder.join(file), text))?;
        // The lab has no item `log`. That ambiguity is left to `log_crate`, which reports it.
        if name != "log" {
            self.rewrites
                .push(Rewrite::HiddenName { krate: krate.to_owned(), name: name.to_owned() });
        }
        Ok(true)
    }
}

/// The crates of the lab from which `text` imports with a glob.
pub(super) fn globbed_crates(text: &str) -> Vec<String> {
    globs(text).into_iter().filter_map(|(_, path)| path.into_iter().next()).collect()
}

/// Redirects each glob import of a lab module in `text` to a stand-in. Appends the module's path to
/// `paths`, where its index is the number of the stand-in. Line numbers stay the same.
fn redirect_globs(text: &mut String, paths: &mut Vec<Vec<String>>) {
    for (place, path) in globs(text).into_iter().rev() {
        let line_breaks = "\n".repeat(text[place.clone()].matches('\n').count());
        let last = path.last().map_or("", String::as_str);
        let stand_in = format!("crate::{MODULE}::glob_{}::{last}{line_breaks}", paths.len());
        text.replace_range(place, &stand_in);
        paths.push(path);
    }
}

/// Finds the glob imports from the lab's crates: paths followed by `::*`, or by a list that
/// contains `*`. Returns the byte range and the segments of each path.
fn globs(text: &str) -> Vec<(Range<usize>, Vec<String>)> {
    let (places, words): (Vec<Range<usize>>, Vec<&str>) = tokens(text).into_iter().unzip();
    let mut found = Vec::new();
    for first in (0..words.len()).filter(|&at| LAB_CRATES.contains(&words[at])) {
        let mut path = vec![words[first].to_owned()];
        let mut last = first;
        while let [":", ":", name, ..] = words[last + 1..]
            && name.starts_with(char::is_alphabetic)
        {
            path.push(name.to_owned());
            last += 3;
        }
        let start = match words[..first] {
            [.., "use" | "{" | ",", ":", ":"] => first - 2,
            [.., "use" | "{" | ","] => first,
            _ => continue,
        };
        if let [":", ":", imported @ ..] = &words[last + 1..]
            && has_star(imported)
        {
            found.push((places[start].start..places[last].end, path));
        }
    }
    found
}

/// Whether `words` begin with `*`, or with a list of imports that has `*` as one of its items.
fn has_star(words: &[&str]) -> bool {
    let mut depth = 0;
    for (at, word) in words.iter().enumerate() {
        match *word {
            "*" if at == 0 || depth == 1 && words[at - 1] != ":" => return true,
            "{" => depth += 1,
            "}" => depth -= 1,
            _ => {}
        }
        if depth <= 0 {
            break;
        }
    }
    false
}

/// The tokens of `text` with their byte ranges, without whitespace and comments.
pub(super) fn tokens(text: &str) -> Vec<(Range<usize>, &str)> {
    let mut tokens = Vec::new();
    let mut start = 0;
    for token in rustc_lexer::tokenize(text) {
        let place = start..start + token.len;
        start = place.end;
        if !matches!(
            token.kind,
            TokenKind::Whitespace | TokenKind::LineComment | TokenKind::BlockComment { .. }
        ) {
            tokens.push((place.clone(), &text[place]));
        }
    }
    tokens
}

/// The code of [`MODULE`]. A private item hides the item of the same name that a glob exports.
fn stand_ins(paths: &[Vec<String>], names: &BTreeSet<String>) -> String {
    let hide = |name: &String| format!("struct {name}; use ::core::line as {name}; ");
    let private: String = names.iter().map(hide).collect();
    let stand_in = |(number, path): (usize, &Vec<String>)| {
        let last = path.last().map_or("", String::as_str);
        let path = path.join("::");
        format!("pub mod glob_{number} {{ pub mod {last} {{ pub use ::{path}::*; {private}}} }}\n")
    };
    let modules: String = paths.iter().enumerate().map(stand_in).collect();
    let lints = "unused, nonstandard_style, hidden_glob_reexports, unreachable_pub";
    format!("\n#[doc(hidden)]\n#[allow({lints})]\npub mod {MODULE} {{\n{modules}}}\n")
}

#[cfg(test)]
mod tests {
    use super::*;

    fn redirected(text: &str) -> String {
        let mut text = text.to_owned();
        redirect_globs(&mut text, &mut Vec::new());
        text.replace(&format!("crate::{MODULE}::glob_0::"), "@")
    }

    #[test]
    fn every_form_of_a_glob_is_redirected_and_no_line_moves() {
        for (text, expected) in [
            ("use labrt::*;", "use @labrt::*;"),
            ("pub use ::labapi :: *;", "pub use @labapi :: *;"),
            ("use labrt::\n    sync::*;", "use @sync\n::*;"),
            (
                "use labrt::{self, sync::{Arc, Mutex}, *};",
                "use @labrt::{self, sync::{Arc, Mutex}, *};",
            ),
            ("use {std::fmt, labrt::*};", "use {std::fmt, @labrt::*};"),
        ] {
            assert_eq!(redirected(text), expected);
        }
    }

    #[test]
    fn other_code_stays_as_it_is() {
        for text in [
            "use labrt::{thread, watch}; use std::io::*;",
            "use labrt::{sync::*, time};",
            "fn f() { labrt::watch!(2 * 3); } // use labrt::*;",
            "const TEXT: &str = \"use labrt::*;\";",
            "use own::labrt::*;",
            "use labrt::",
        ] {
            assert_eq!(redirected(text), text);
        }
    }
}
