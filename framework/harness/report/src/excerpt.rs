//! The source code around a line that a failure names.

use std::collections::BTreeMap;
use std::ops::Range;
use std::path::{Component, Path};

use serde::{Deserialize, Serialize};

use crate::critical_section;
use crate::places::function_keyword;

const LINES_BEFORE: usize = 1;
const LINES_AFTER: usize = 3;
/// A long line is often a condition, whose end matters as much as its beginning.
const CHARS_MAX: usize = 240;

/// Some lines of a submission.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct Excerpt {
    /// The line that the excerpt is about, as `file:line`.
    pub place: String,
    /// The last function that begins before that line.
    pub function: Option<String>,
    /// The number of the first of `lines`.
    pub first: usize,
    /// The lines, without their common indentation.
    pub lines: Vec<String>,
    /// The numbers of the lines that have changed the state. If there are any, they are marked
    /// instead of `place`.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub marked: Vec<usize>,
    /// The numbers of the lines that the terminal leaves out.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub omitted: Vec<usize>,
    /// Whether `omitted` includes every line that did not run.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub is_path: bool,
    /// Whether it is a function that a quoted line calls, so that `place` is only its beginning.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub is_helper: bool,
    /// The field that the marked lines can change, if the excerpt was found by following calls in
    /// the source.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub field: Option<String>,
}

impl Excerpt {
    /// The lines around `place`, which is `file:line`. `read` returns a file of the project, by its
    /// path from the project's root.
    pub fn of(place: &str, read: impl Fn(&str) -> Option<String>) -> Option<Self> {
        Self::select(place, read, |all, _, at| {
            at.saturating_sub(LINES_BEFORE)..all.len().min(at + 1 + LINES_AFTER)
        })
    }

    /// Like `of`, but takes the lines of the function that lead up to `place`.
    pub(crate) fn up_to(place: &str, read: impl Fn(&str) -> Option<String>) -> Option<Self> {
        Self::select(place, read, |_, head, at| {
            at.saturating_sub(critical_section::LINES_MAX).max(head)..at + 1
        })
    }

    /// Like `of`, but takes the whole critical section that contains `place`.
    pub fn from_critical_section(
        place: &str,
        read: impl Fn(&str) -> Option<String>,
    ) -> Option<Self> {
        Self::select(place, read, critical_section::around)
    }

    /// Like `of`, but takes the whole function that contains `place`, and marks no line.
    pub(crate) fn from_function(
        place: &str,
        read: impl Fn(&str) -> Option<String>,
    ) -> Option<Self> {
        let excerpt =
            Self::select(place, read, |all, head, _| critical_section::around(all, head, head));
        Some(Self { is_helper: true, ..excerpt? })
    }

    /// Makes an excerpt of the lines that `range` selects. `range` gets the lines of the file, the
    /// index of the function's first line, and the index of `place`.
    fn select(
        place: &str,
        read: impl Fn(&str) -> Option<String>,
        range: fn(&[&str], usize, usize) -> Range<usize>,
    ) -> Option<Self> {
        let (file, number) = place.rsplit_once(':')?;
        // A place may come from a submission, which must not choose files outside the project.
        let is_inside = Path::new(file).components().all(|it| matches!(it, Component::Normal(_)));
        let keyword = function_keyword(file)?;
        let text = is_inside.then_some(file).and_then(read)?;
        let all: Vec<&str> = text.lines().collect();
        let at = number.parse::<usize>().ok()?.checked_sub(1).filter(|at| *at < all.len())?;
        let head = (0..=at).rev().find_map(|it| Some((it, function_in(all[it], keyword)?)));
        let (head, function) = head.unzip();
        let range = range(&all, head.unwrap_or(at), at);
        let first = range.start;
        let lines = &all[range];
        let indentation = |line: &&str| line.chars().take_while(|it| it.is_whitespace()).count();
        let common = lines.iter().filter(|line| !line.trim().is_empty()).map(indentation).min();
        let shown = |line: &&str| {
            let symbols = line.trim_end().chars().skip(common.unwrap_or(0)).take(CHARS_MAX);
            symbols.map(|symbol| if symbol.is_control() { ' ' } else { symbol }).collect()
        };
        Some(Self {
            place: place.to_owned(),
            function,
            first: first + 1,
            lines: lines.iter().map(shown).collect(),
            ..Self::default()
        })
    }

    /// The line number of `self.place`.
    pub fn number(&self) -> Option<usize> {
        self.place.rsplit_once(':')?.1.parse().ok()
    }

    /// The line number of `place`, if the excerpt contains that line.
    pub fn number_of(&self, place: &str) -> Option<usize> {
        let (file, number) = place.rsplit_once(':')?;
        let number = number.parse().ok()?;
        let is_here = self.place.rsplit_once(':')?.0 == file && self.numbers().contains(&number);
        is_here.then_some(number)
    }

    /// The source text of the line `self.place`.
    pub(crate) fn own_line(&self) -> Option<&str> {
        Some(self.line(self.number()?))
    }

    pub(crate) fn numbers(&self) -> Range<usize> {
        self.first..self.first.saturating_add(self.lines.len())
    }

    pub(crate) fn is_marked(&self, number: usize) -> bool {
        if self.marked.is_empty() && !self.is_path && !self.is_helper {
            Some(number) == self.number()
        } else {
            self.marked.contains(&number)
        }
    }

    /// Omits the lines that did not run. `run` has the numbers of those that did, by file.
    pub(crate) fn keep_path(&mut self, run: &BTreeMap<String, Vec<usize>>) {
        let Some(run) = self.place.rsplit_once(':').and_then(|(file, _)| run.get(file)) else {
            return;
        };
        // The excerpt's own line may have run in the previous step. Then nothing is omitted.
        if self.number().is_some_and(|number| run.contains(&number)) {
            self.omitted = self.numbers().filter(|number| !run.contains(number)).collect();
            self.is_path = true;
        }
    }

    /// The source of the line with this number. Empty if the excerpt has no such line.
    pub(crate) fn line(&self, number: usize) -> &str {
        number.checked_sub(self.first).and_then(|index| self.lines.get(index)).map_or("", |it| it)
    }

    /// Removes the lines that overlap with `shown`. Returns `None` if `shown` already contains the
    /// line that this excerpt is about.
    pub(crate) fn without(mut self, shown: &Self) -> Option<Self> {
        let [file, other_file] = [&self, shown].map(|it| it.place.rsplit_once(':').unzip().0);
        if file != other_file {
            return Some(self);
        }
        let number = self.number()?;
        let end = shown.first + shown.lines.len();
        if number < shown.first {
            self.lines.truncate(shown.first - self.first);
        } else if number < end {
            return None;
        } else if self.first < end {
            self.lines.drain(..end - self.first);
            self.first = end;
        }
        Some(self)
    }
}

/// The name of the function that this line begins.
pub(crate) fn function_in(line: &str, keyword: &str) -> Option<String> {
    let code = line.split("//").next()?;
    let name = match code.strip_prefix(keyword).map(str::trim_start) {
        // A Go method has its receiver before its name. A closure never begins a line.
        Some(rest) if rest.starts_with('(') => rest.split_once(')')?.1.trim_start(),
        _ => code.split_whitespace().skip_while(|word| *word != keyword).nth(1)?,
    };
    let name = name.split(|symbol: char| !symbol.is_alphanumeric() && symbol != '_').next()?;
    (!name.is_empty()).then(|| name.to_owned())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_excerpt_names_its_function_in_either_language() {
        let function = |place, first: &str| {
            Excerpt::of(place, |_| Some(format!("{first}\n\tgo func(i int) bool {{")))
                .map(|it| it.function)
        };
        for first in ["func get() {", "func (rf *Raft) get() {", "func(rf *Raft)get(){"] {
            assert_eq!(function("raft/a.go:2", first), Some(Some("get".to_owned())), "{first}");
        }
        assert_eq!(function("raft/a.rs:2", "pub fn get() {"), Some(Some("get".to_owned())));
        assert_eq!(function("secret.txt:2", "func get() {"), None);
    }
}
