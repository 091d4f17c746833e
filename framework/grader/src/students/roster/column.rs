//! Finds the column of an export that gets the points, and reads the grades in it.

use std::collections::BTreeSet;
use std::sync::LazyLock;

use regex_lite::Regex;

use super::file::Roster;
use super::member::Member;
use crate::students::intake::shown;
use crate::students::lms::{Entered, GradeColumn};
use crate::support::print::some_of;
use crate::support::text::{folded, is_of_word};

/// The beginnings of the words that mark a column as one for this lab.
const LAB_WORDS: [&str; 5] = ["lab", "raft", "part", "project", "assignment"];

/// The parts of the lab in the title of a column: `2A` in `Lab 2a`, and none in `Quiz 12A`.
pub(crate) fn parts_in(column: &GradeColumn) -> Vec<String> {
    static WORD: LazyLock<Regex> =
        LazyLock::new(|| Regex::new(r"[\d.]*\d[A-Za-z]+").expect("a valid pattern"));
    let words = WORD.find_iter(&column.title).map(|found| found.as_str().to_uppercase());
    words.filter(|word| word.len() == 2).collect()
}

impl Roster {
    /// The column with this heading or title, or else the only one whose heading contains `wanted`
    /// as whole words. An error says why there is none.
    pub(crate) fn column_named(&self, wanted: &str) -> Result<&GradeColumn, String> {
        let words = folded(wanted);
        let has_words = |column: &GradeColumn| {
            let heading = folded(&column.heading);
            heading.match_indices(&words).any(|(at, _)| {
                let after = &heading[at + words.len()..];
                !heading[..at].ends_with(is_of_word) && !after.starts_with(is_of_word)
            })
        };
        let mut found = self.those(|column| {
            [&column.heading, &column.title].map(|name| folded(name)).contains(&words)
        });
        if found.is_empty() {
            found = self.those(has_words);
        }
        self.only(&found, &format!("`{}`", shown(wanted)))
    }

    /// The column that had this heading in an earlier export.
    pub(crate) fn column_as_before(&self, heading: &str) -> Result<&GradeColumn, String> {
        // Only the learning platform's code knows which part of a heading is the key. So put the
        // old heading into a copy of the table, and let that code parse it.
        let mut table = self.table.clone();
        let at = self.layout.grades.first().map(|column| column.at);
        at.into_iter().for_each(|at| table.rename(at, heading));
        let earlier = self.lms.platform().layout(&table).into_iter().flat_map(|it| it.grades);
        let key = earlier.into_iter().find(|column| Some(column.at) == at).map(|column| column.key);
        let found = self.those(|it| !self.layout.is_of_course || Some(&it.key) == key.as_ref());
        self.only(&found, &format!("`{}`", shown(heading)))
    }

    /// The only column whose title names one of these parts, or the column of an export that has a
    /// single assignment.
    pub(crate) fn column_for(&self, parts: &[&str]) -> Result<&GradeColumn, String> {
        let names_part =
            |it: &GradeColumn| parts_in(it).iter().any(|part| parts.contains(&&**part));
        let found = self.those(|column| !self.layout.is_of_course || names_part(column));
        let what = if parts.is_empty() { "the total".to_owned() } else { parts.join(", ") };
        self.only(&found, &format!("for {what}"))
    }

    /// Like `column_for`, but fails if the title may as well be that of other work, such as `Quiz 2a`.
    pub(crate) fn certain_column_for(&self, parts: &[&str]) -> Result<&GradeColumn, String> {
        let column = self.column_for(parts)?;
        let title = folded(&column.title);
        let words: Vec<_> =
            title.split(|it: char| !it.is_alphabetic()).filter(|it| it.len() > 1).collect();
        let is_of_lab = words.is_empty()
            || words.iter().any(|word| LAB_WORDS.iter().any(|it| word.starts_with(it)));
        let has_only_these = parts_in(column).iter().all(|part| parts.contains(&&**part));
        if !self.layout.is_of_course || (is_of_lab && has_only_these) {
            return Ok(column);
        }
        self.only(&[], &format!("that is surely for {}", parts.join(", ")))
    }

    fn those(&self, is_it: impl Fn(&GradeColumn) -> bool) -> Vec<&GradeColumn> {
        self.layout.grades.iter().filter(|column| is_it(column)).collect()
    }

    fn only<'a>(&self, found: &[&'a GradeColumn], what: &str) -> Result<&'a GradeColumn, String> {
        let title = |column: &GradeColumn| {
            let maximum = column.points_max.map_or(String::new(), |it| format!(" (of {it})"));
            format!("`{}`{maximum}", shown(&column.title))
        };
        let titles: Vec<String> = self.layout.grades.iter().map(title).collect();
        match found {
            [only] => Ok(only),
            _ if titles.is_empty() => Err("the export has no column for points".to_owned()),
            _ => {
                Err(format!("the export has no single column {what}; it has {}", some_of(&titles)))
            }
        }
    }

    /// The cell of a student in the column with this key. `None` if the export has no such column.
    pub(crate) fn cell(&self, member: &Member, key: &str) -> Option<&str> {
        let column = self.layout.grades.iter().find(|column| column.key == key)?;
        Some(self.table.rows[member.row].cell(Some(column.at)))
    }

    /// The IDs of the students for whom this column shows no grade and takes none.
    pub(crate) fn not_assigned(&self, key: &str) -> BTreeSet<&String> {
        let members =
            self.members.iter().filter(|it| self.entered(it, key) == Entered::NotAssigned);
        members.flat_map(|member| &member.id).collect()
    }

    /// The meaning of a student's cell.
    pub(crate) fn entered(&self, member: &Member, key: &str) -> Entered {
        self.cell(member, key).map_or(Entered::Nothing, |cell| self.lms.platform().read_grade(cell))
    }
}
