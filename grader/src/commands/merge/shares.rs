//! Combines gradings of the same tests.

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};

use crate::error::{GradeError, Indented};
use crate::results::ledger::ROSTER;
use crate::results::{self, FILE, Head, Report};
use crate::run::shard::Shard;
use crate::students::intake::shown;
use crate::students::roster::Roster;
use crate::support::print::remark;

/// The results of one student in one folder of results.
pub(super) struct Line {
    folder: PathBuf,
    head: Head,
    report: Report,
}

/// The results of one deadline. Each student counts once; if several machines graded them, the last
/// results count.
#[derive(Default)]
pub(crate) struct Shares {
    lines: BTreeMap<String, Line>,
    /// The name of the line with each ID.
    names: BTreeMap<String, String>,
    pub(crate) roster: Option<Roster>,
    /// The folders of results, in the order of the command line.
    sources: Vec<PathBuf>,
}

impl Line {
    pub(super) fn all_in(results: &Path) -> Result<Vec<Self>, GradeError> {
        results::reports(results)?.into_iter().map(|report| Line::new(results, report)).collect()
    }

    fn new(results: &Path, report: Report) -> Result<Self, GradeError> {
        let folder = results.join(&report.submission);
        Ok(Line { head: results::read(&folder, drop)?, folder, report })
    }

    fn check(&self, other: &Line) -> Result<(), GradeError> {
        let (one, two) = (&self.report, &other.report);
        if one.submission == two.submission
            && let (Some(first), Some(second)) = (one.upload(), two.upload())
            && first.key() != second.key()
            && (one.id().is_none() || one.id() != two.id())
        {
            let (first, second) = (shown(&first.file), shown(&second.file));
            return Err(GradeError::Mixed {
                one: self.folder.clone(),
                other: other.folder.clone(),
                differences: Indented(format!("one name for two students: `{first}`, `{second}`")),
                instead: "the grading of the second one again, with the --out of the first",
            });
        }
        self.head.check(&self.folder, &other.head, &other.folder)
    }
}

/// The full names of all tests in these results.
pub(super) fn tests_of(lines: &[Line]) -> BTreeSet<String> {
    let graded = lines.iter().filter(|line| !line.report.status.is_absent());
    let parts = graded.flat_map(|line| &line.report.parts);
    parts
        .flat_map(|part| part.tests.iter().map(|it| format!("{}::{}", part.part, it.test)))
        .collect()
}

impl Shares {
    /// Adds a folder. Its own lines may differ from each other, and then the tables say so.
    pub(super) fn add(&mut self, results: &Path, lines: Vec<Line>) -> Result<(), GradeError> {
        for line in lines.iter().filter(|line| !line.report.status.is_absent()) {
            let same = self.lines.get(&line.report.submission).into_iter();
            let mut known =
                same.chain(self.lines.values()).filter(|it| !it.report.status.is_absent());
            known.next().map_or(Ok(()), |known| known.check(line))?;
        }
        lines.into_iter().for_each(|line| self.insert(line));
        self.roster = Roster::kept_at(&results.join(ROSTER))?.or(self.roster.take());
        self.sources.push(results.to_owned());
        Ok(())
    }

    /// The student's line so far, which may have another name.
    fn line_of(&self, report: &Report) -> Option<&Line> {
        let by_id = report.id().and_then(|id| self.lines.get(self.names.get(id)?));
        by_id.or_else(|| self.lines.get(&report.submission))
    }

    fn insert(&mut self, line: Line) {
        if let Some(known) = self.line_of(&line.report) {
            if line.report.status.is_absent() && !known.report.status.is_absent() {
                return;
            }
            let name = known.report.submission.clone();
            self.lines.remove(&name);
        }
        self.names.extend(line.report.id().map(|id| (id.clone(), line.report.submission.clone())));
        self.lines.insert(line.report.submission.clone(), line);
    }

    pub(super) fn tell_missing(&self) {
        let shards = self.lines.values().filter_map(|line| line.head.shard.as_ref()?.parse().ok());
        let shards: Vec<Shard> = shards.collect();
        let count = shards.first().map_or(0, |shard| shard.count);
        for shard in
            (0..count).map(|index| Shard { index, count }).filter(|it| !shards.contains(it))
        {
            remark!("note    these results have no submission of share {shard}");
        }
    }

    /// Adds the students that only `out` has, and prefers those that were graded again there. So a
    /// second merge loses no results. Returns whether `out` has such gradings of its own.
    pub(super) fn keep_results_in(
        &mut self,
        out: &Path,
        lines: &[Report],
    ) -> Result<bool, GradeError> {
        let mut has_own_gradings = false;
        let log_in = |folder: &Path| std::fs::read(folder.join(FILE)).unwrap_or_default();
        for report in lines {
            let own = Line::new(out, report.clone())?;
            let other = self.line_of(&own.report);
            if own.report.status.is_absent() {
                if other.is_none() {
                    self.insert(own);
                }
                continue;
            }
            if let Some(other) = other.filter(|other| !other.report.status.is_absent()) {
                if own.head.shard.is_some()
                    || log_in(&other.folder).starts_with(&log_in(&own.folder))
                {
                    continue; // an earlier merge has copied it
                }
                let (own, other) = (own.folder.display(), other.folder.display());
                remark!(
                    "note    `{own}` was graded separately and stays; delete it to get `{other}`"
                );
            }
            let is_other = |it: &&Line| {
                it.report.submission != own.report.submission && !it.report.status.is_absent()
            };
            self.lines.values().find(is_other).map_or(Ok(()), |known| known.check(&own))?;
            has_own_gradings |= own.head.shard.is_none();
            self.insert(own);
        }
        Ok(has_own_gradings)
    }

    pub(crate) fn reports(&self) -> Vec<Report> {
        self.lines.values().map(|line| line.report.clone()).collect()
    }

    /// The name and the folder of each student.
    pub(super) fn folders(&self) -> impl Iterator<Item = (&String, &PathBuf)> {
        self.lines.iter().map(|(name, line)| (name, &line.folder))
    }

    /// The last file with this name in the folders of results. It may not exist.
    pub(crate) fn file(&self, name: &str) -> PathBuf {
        self.sources.iter().map(|it| it.join(name)).rfind(|it| it.exists()).unwrap_or_default()
    }
}
