//! Tracks the versions of each part of a results folder, such as one student's results or the
//! roster. A copy of the folder starts with the same versions. So `merge` can tell which copy has
//! changed a part, as with version vectors, and needs no clock.

use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::path::{Path, PathBuf};

use serde::{Deserialize, Serialize};

use super::{LINEAGE, ROSTER, SETTINGS, history, stored};
use crate::error::GradeError;
use crate::results::{Decisions, Report, Subject};
use crate::students::roster::Roster;
use crate::support::digest::short_digest;
use crate::support::text::number;

#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub(crate) struct Lineage {
    /// A hash of the first command of this folder, and of each folder that was merged into it.
    origins: BTreeSet<String>,
    parts: BTreeMap<String, Version>,
    /// The versions that a merge brought in and `undo` removed, as pairs of part key and version
    /// ID.
    undone: BTreeSet<(String, String)>,
}

#[derive(Clone, Debug, Default, Serialize, Deserialize)]
struct Version {
    /// A hash of the content. Empty if there is none.
    content: String,
    /// The IDs of all versions that led to this one. Its own is last.
    ids: Vec<String>,
}

/// A part of a results folder that has its own version history.
#[derive(Clone, Copy)]
pub(crate) enum Part<'a> {
    Results(&'a str),
    Decision(&'a Subject),
    File(&'a str),
    /// The columns that the instructor has added to the roster. They outlast a new export.
    AddedColumns,
}

impl Part<'_> {
    fn key(self) -> String {
        match self {
            Part::Results(name) => format!("results/{name}"),
            Part::Decision(Subject { name, deadline }) => format!("decision/{deadline}/{name}"),
            Part::File(name) => name.to_owned(),
            Part::AddedColumns => "added columns".to_owned(),
        }
    }
}

impl Lineage {
    pub(crate) fn read(path: &Path) -> Result<Self, GradeError> {
        Ok(stored::read(path)?.unwrap_or_default())
    }

    /// The lineage of a folder that has this content now.
    pub(crate) fn new(
        folder: &Path,
        reports: &[Report],
        decisions: &Decisions,
    ) -> Result<Self, GradeError> {
        let mut lineage = Lineage::read(&folder.join(LINEAGE))?;
        let first = fs::read_to_string(folder.join(history::file(1))).ok();
        lineage.origins.extend(first.map(|record| short_digest([record.as_str()])));
        lineage.advance(reports, decisions, |name| folder.join(name));
        Ok(lineage)
    }

    pub(crate) fn bytes(&self) -> Vec<u8> {
        stored::bytes(self)
    }

    /// Gives a new version to each part that has changed. The `reports` must not have decisions
    /// applied, because decisions are parts of their own.
    pub(crate) fn advance(
        &mut self,
        reports: &[Report],
        decisions: &Decisions,
        path: impl Fn(&str) -> PathBuf,
    ) {
        let mut contents: BTreeMap<String, String> =
            self.parts.keys().map(|key| (key.clone(), String::new())).collect();
        for report in reports.iter().filter(|report| !report.status.is_absent()) {
            contents.insert(Part::Results(&report.submission).key(), content(report));
        }
        for subject in decisions.subjects() {
            let decision = serde_json::to_string(&decisions.about(&subject)).unwrap_or_default();
            contents.insert(Part::Decision(&subject).key(), short_digest([decision.as_str()]));
        }
        for name in [ROSTER, SETTINGS] {
            if let Ok(bytes) = fs::read(path(name)) {
                contents.insert(
                    Part::File(name).key(),
                    short_digest([&*String::from_utf8_lossy(&bytes)]),
                );
            }
        }
        if let Ok(roster) = Roster::read(&path(ROSTER)) {
            contents.insert(Part::AddedColumns.key(), short_digest(roster.added_cells()));
        }
        for (key, content) in contents {
            let version = self.parts.entry(key).or_default();
            if version.content != content {
                let parent = version.ids.last().map_or("", String::as_str);
                version.ids.push(short_digest([parent, &content]));
                version.content = content;
            }
        }
    }

    /// Whether the two folders share an origin, because of a copy or an earlier merge.
    pub(crate) fn is_related(&self, other: &Lineage) -> bool {
        !self.origins.is_disjoint(&other.origins)
    }

    fn ids(&self, part: Part<'_>) -> &[String] {
        self.parts.get(&part.key()).map_or(&[], |version| &version.ids)
    }

    /// Whether this folder has had the other one's version of a part, and has changed it since.
    pub(crate) fn supersedes(&self, other: &Lineage, part: Part<'_>) -> bool {
        let knows =
            |one: &[String], other: &[String]| other.last().is_none_or(|id| one.contains(id));
        knows(self.ids(part), other.ids(part)) && !knows(other.ids(part), self.ids(part))
    }

    fn versions(&self) -> BTreeSet<(String, String)> {
        self.parts
            .iter()
            .flat_map(|(key, it)| it.ids.iter().map(|id| (key.clone(), id.clone())))
            .collect()
    }

    /// Records the versions of `later` that an undo to this lineage has removed.
    pub(crate) fn undo(&mut self, later: &Lineage) {
        self.undone = &(&later.versions() | &later.undone) - &self.versions();
    }

    /// Whether the other folder has a version that was undone in this one.
    pub(crate) fn has_undone(&self, other: &Lineage) -> bool {
        !(&self.undone - &self.versions()).is_disjoint(&other.versions())
    }

    /// Adds all versions of another folder.
    pub(crate) fn join(&mut self, other: &Lineage) {
        self.origins.extend(other.origins.iter().cloned());
        self.undone.extend(other.undone.iter().cloned());
        for (key, theirs) in &other.parts {
            let ours = self.parts.entry(key.clone()).or_default();
            let is_later = ours.ids.last().is_none_or(|id| theirs.ids.contains(id));
            let mut earlier = if is_later {
                std::mem::replace(ours, theirs.clone()).ids
            } else {
                theirs.ids.clone()
            };
            earlier.retain(|id| !ours.ids.contains(id));
            ours.ids.splice(..0, earlier);
        }
    }
}

/// A hash of everything that a grade depends on. It leaves out paths and times, which differ
/// between machines.
fn content(report: &Report) -> String {
    let grade =
        (report.status, report.is_final(), number(report.computed_points()), report.days_late());
    let setting = (
        report.framework(),
        report.scale(),
        &report.secret,
        &report.hidden_tests,
        &report.late_policy,
        report.runs_planned,
    );
    let code = (&report.sources, report.upload().map(|upload| &upload.file));
    short_digest([serde_json::to_string(&(grade, setting, code)).unwrap_or_default().as_str()])
}
