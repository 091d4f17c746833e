//! One folder that a merge reads.

use std::collections::BTreeSet;
use std::fs;
use std::path::{Path, PathBuf};

use crate::error::GradeError;
use crate::results::ledger::{
    COLUMN, Cache, Lineage, Part, ROSTER, SETTINGS, SIMILARITIES, Settings, Similarities,
};
use crate::results::{self, Abridged, Decisions, Head, Report};
use crate::students::roster::Roster;

pub(crate) struct Source {
    pub(crate) folder: PathBuf,
    pub(crate) role: Role,
    pub(crate) lines: Vec<Line>,
    /// The full names of all its tests.
    pub(crate) tests: BTreeSet<String>,
    pub(crate) decisions: Decisions,
    pub(crate) lineage: Lineage,
    pub(crate) roster: Option<Roster>,
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Role {
    /// The command line names the folder as an input.
    Named,
    /// The folder is the merge's output.
    Out,
    /// The folder is a term's copy of a deadline, from an earlier merge.
    Copy,
}

/// The results of one student, before any decision is applied.
#[derive(Clone)]
pub(crate) struct Line {
    pub(crate) folder: PathBuf,
    pub(crate) head: Head,
    pub(crate) report: Report,
}

impl Role {
    pub(crate) fn decisions(self, folder: &Path) -> Result<Decisions, GradeError> {
        match self {
            Role::Named => Decisions::settled(folder),
            Role::Out => Decisions::edited(folder),
            Role::Copy => Decisions::applied(folder),
        }
    }
}

impl Source {
    /// Reads the results folder of one deadline.
    pub(crate) fn read(folder: &Path, role: Role, cache: &Cache) -> Result<Self, GradeError> {
        let read = |own: PathBuf| Ok(Abridged::read(&own, cache)?.report);
        let mut reports: Vec<Report> =
            results::folders(folder)?.into_iter().map(read).collect::<Result<_, GradeError>>()?;
        Similarities::read(&folder.join(SIMILARITIES))?.mark(&mut reports);
        Settings::mark_outdated(&folder.join(SETTINGS), &mut reports)?;
        let mut decisions = role.decisions(folder)?;
        decisions.bind(&reports);
        Source::new(folder, role, reports, decisions, cache)
    }

    pub(crate) fn new(
        folder: &Path,
        role: Role,
        reports: Vec<Report>,
        decisions: Decisions,
        cache: &Cache,
    ) -> Result<Self, GradeError> {
        let lineage = Lineage::new(folder, &reports, &decisions)?;
        let parts = reports
            .iter()
            .filter(|report| !report.status.is_absent())
            .flat_map(|report| &report.parts);
        let tests = parts
            .flat_map(|part| part.tests.iter().map(|it| format!("{}::{}", part.part, it.test)))
            .collect();
        let line = |report: Report| {
            let folder = folder.join(&report.submission);
            Ok(Line { head: Abridged::read(&folder, cache)?.head, folder, report })
        };
        let lines = reports.into_iter().map(line).collect::<Result<_, GradeError>>()?;
        let roster = Roster::kept_at(&folder.join(ROSTER))?;
        Ok(Source { folder: folder.to_owned(), role, lines, tests, decisions, lineage, roster })
    }

    pub(crate) fn graded(&self) -> impl Iterator<Item = &Line> {
        self.lines.iter().filter(|line| !line.report.status.is_absent())
    }

    /// The key of its column in the gradebook of the course.
    pub(crate) fn column(&self) -> Option<&String> {
        let roster = self.roster.as_ref().filter(|roster| roster.layout.is_of_course)?;
        let heading = fs::read_to_string(self.folder.join(COLUMN)).ok()?;
        Some(&roster.column_as_before(&heading).ok()?.key)
    }

    pub(crate) fn shown(&self) -> String {
        format!("`{}`", self.folder.display())
    }
}

/// The sources whose version of `part` no other source supersedes.
pub(crate) fn latest<'a>(
    sources: impl IntoIterator<Item = &'a Source>,
    part: Part<'_>,
) -> Vec<&'a Source> {
    let sources: Vec<_> = sources.into_iter().collect();
    let is_latest =
        |one: &&Source| !sources.iter().any(|other| other.lineage.supersedes(&one.lineage, part));
    sources.iter().copied().filter(is_latest).collect()
}
