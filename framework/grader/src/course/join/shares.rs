//! Combines gradings of the same tests: the shares of a class, or copies of one folder.

use std::collections::BTreeMap;
use std::fs;
use std::path::PathBuf;

use super::copies::{Candidate, Differences, joined_lineage};
use super::source::{Line, Role, Source, latest};
use crate::error::{GradeError, Indented};
use crate::reports::closing::Todo;
use crate::results::ledger::{
    COLUMN, EXPORTS, Exports, LINEAGE, Lineage, OFFERS, OVERWRITTEN, Offers, Part, ROSTER, SCALE,
    SECRET, SETTINGS, SIMILARITIES, Similarities,
};
use crate::results::{Decisions, Report};
use crate::run::shard::Shard;
use crate::students::intake::shown;
use crate::students::roster::Roster;
use crate::support::print::remark;

/// The results of one deadline. Each student counts once.
pub(crate) struct Shares {
    lines: Vec<Line>,
    pub(crate) decisions: Decisions,
    pub(crate) roster: Option<Roster>,
    /// Messages about the resolved differences between the folders.
    notes: Vec<String>,
    lineage: Lineage,
    /// The merged folders. The one whose roster counts is first.
    folders: Vec<PathBuf>,
    settings: PathBuf,
    /// The path of the [`SCALE`] file that counts. The file may not exist.
    pub(crate) scale: PathBuf,
}

impl Shares {
    /// Takes the results of a single folder, for which there is nothing to compare.
    pub(crate) fn from_one(
        Source { folder, lines, decisions, lineage, roster, .. }: Source,
    ) -> Self {
        Shares {
            settings: folder.join(SETTINGS),
            scale: folder.join(SCALE),
            folders: vec![folder],
            notes: Vec::new(),
            lines,
            decisions,
            roster,
            lineage,
        }
    }

    pub(crate) fn join(sources: &[Source]) -> Result<Self, GradeError> {
        let mut differences = Differences::default();
        let mut chosen: Vec<Candidate<'_>> =
            by_student(sources)?.iter().filter_map(|all| differences.line(all)).collect();
        // A student who was removed from a deadline's folder is also removed from the term's copy.
        chosen.retain(|(source, Line { report, .. })| {
            let has_left = |it: &Source| {
                it.role == Role::Named
                    && (report.status.is_absent()
                        || it
                            .lineage
                            .supersedes(&source.lineage, Part::Results(&report.submission)))
            };
            source.role != Role::Copy || !sources.iter().any(has_left)
        });
        chosen.sort_by_key(|(_, line)| &line.report.submission);
        // Ignore the roster of an earlier merge if all its shares were graded again in new folders.
        let counts = |source: &&Source| {
            source.role == Role::Named
                || chosen.iter().any(|(it, _)| std::ptr::eq(*it, *source))
                || sources
                    .iter()
                    .any(|it| it.role == Role::Named && it.lineage.is_related(&source.lineage))
        };
        let counting: Vec<&Source> = sources.iter().filter(counts).collect();
        let with_roster = differences.roster(&counting);
        let mut decisions = differences.decisions(sources);
        let notes = differences.end()?;
        check_settings(sources, &chosen)?;

        let reports: Vec<Report> =
            chosen.iter().map(|(_, line)| line.report.without_runs()).collect();
        decisions.bind(&reports);
        let mut lineage = joined_lineage(sources);
        let settings = latest(counting, Part::File(SETTINGS))
            .last()
            .map(|it| it.folder.join(SETTINGS))
            .unwrap_or_default();
        let roster = with_roster.and_then(|source| source.roster.clone());
        let roster_path = roster.as_ref().map(|roster| roster.path.clone()).unwrap_or_default();
        lineage.advance(&reports, &decisions, |name| {
            if name == ROSTER { &roster_path } else { &settings }.clone()
        });
        let mut folders: Vec<&Source> = sources.iter().collect();
        folders.sort_by_key(|source| {
            source.roster.as_ref().map(|roster| &roster.bytes)
                != roster.as_ref().map(|roster| &roster.bytes)
        });
        // Prefer any other folder to a term's copy, which only has the setting from the last merge.
        let with_scale = sources.iter().filter(|it| it.folder.join(SCALE).exists());
        let scale = with_scale
            .min_by_key(|source| source.role == Role::Copy)
            .map(|source| source.folder.join(SCALE));
        Ok(Shares {
            scale: scale.unwrap_or_default(),
            lines: chosen.into_iter().map(|(_, line)| line.clone()).collect(),
            folders: folders.iter().map(|source| source.folder.clone()).collect(),
            decisions,
            roster,
            notes,
            lineage,
            settings,
        })
    }

    /// Prints the differences between the folders.
    pub(crate) fn print_notes(&self) {
        self.notes.iter().for_each(|note| remark!("note    {note}"));
    }

    /// An item for each share that none of the folders has.
    pub(crate) fn missing(&self) -> Vec<Todo> {
        let shards = self.lines.iter().filter_map(|line| line.head.shard.as_ref()?.parse().ok());
        let shards: Vec<Shard> = shards.collect();
        let count = shards.first().map_or(0, |shard| shard.count);
        let todo = |shard: Shard| Todo {
            what: format!("these results have no submission of share {shard}"),
            run: format!("the grading with --shard {shard}, then this command with its folder too"),
        };
        let all = (0..count).map(|index| Shard { index, count });
        all.filter(|it| !shards.contains(it)).map(todo).collect()
    }

    /// The students' reports, with the decisions applied.
    pub(crate) fn reports(&self) -> Vec<Report> {
        self.computed().map(|it| it.clone().decided(&self.decisions.about(&it.subject()))).collect()
    }

    /// The students' reports, without the decisions.
    pub(crate) fn computed(&self) -> impl Iterator<Item = &Report> {
        self.lines.iter().map(|line| &line.report)
    }

    /// The name and the folder of each student.
    pub(crate) fn folders(&self) -> impl Iterator<Item = (&String, &PathBuf)> {
        self.lines.iter().map(|line| (&line.report.submission, &line.folder))
    }

    /// The path of the first file with this name in the folders. Empty if none of them has it.
    pub(crate) fn file(&self, name: &str) -> PathBuf {
        self.folders
            .iter()
            .map(|folder| folder.join(name))
            .find(|path| path.exists())
            .unwrap_or_default()
    }

    /// The name and the content of each hidden file of the merged folder.
    pub(crate) fn records(&self) -> Result<Vec<(&'static str, Vec<u8>)>, GradeError> {
        let mut records = vec![(LINEAGE, self.lineage.bytes())];
        records.extend(Similarities::bytes_of(self.computed()).map(|bytes| (SIMILARITIES, bytes)));
        for name in [SETTINGS, SECRET, ROSTER, COLUMN, SCALE, OVERWRITTEN] {
            let path = match name {
                SETTINGS => self.settings.clone(),
                SECRET if self.settings.exists() => self.settings.with_file_name(SECRET),
                SCALE => self.scale.clone(),
                _ => self.file(name),
            };
            if path.exists() {
                let bytes = fs::read(&path)
                    .map_err(|it| GradeError::NotRead { path, why: it.to_string() })?;
                records.push((name, bytes));
            }
        }
        if self.file(OFFERS).exists() {
            let mut offers = Offers::default();
            let mut exports = Exports::read(&self.file(EXPORTS))?;
            for folder in &self.folders {
                offers.complete_with(Offers::read(&folder.join(OFFERS))?);
                exports.join(&Exports::read(&folder.join(EXPORTS))?);
            }
            records.extend([(OFFERS, offers.bytes()), (EXPORTS, exports.bytes())]);
        }
        Ok(records)
    }
}

/// Groups the results by student. A student with an ID may have another name in another folder.
fn by_student(sources: &[Source]) -> Result<Vec<Vec<Candidate<'_>>>, GradeError> {
    let mut students = BTreeMap::<&String, Vec<Candidate<'_>>>::new();
    let mut names = BTreeMap::new();
    for source in sources {
        for line in &source.lines {
            let own = &line.report.submission;
            let name = line.report.id().map_or(own, |id| *names.entry(id).or_insert(own));
            let known = students.entry(name).or_default();
            let mut strangers = known.iter().filter(|(it, _)| {
                !it.lineage.supersedes(&source.lineage, Part::Results(own))
                    && !source.lineage.supersedes(&it.lineage, Part::Results(own))
            });
            strangers.try_for_each(|(_, other)| check_names(other, line))?;
            known.push((source, line));
        }
    }
    Ok(students.into_values().collect())
}

fn check_names(line: &Line, other: &Line) -> Result<(), GradeError> {
    let one = &line.report;
    let two = &other.report;
    if let (Some(first), Some(second)) = (one.upload(), two.upload())
        && first.key() != second.key()
        && (one.id().is_none() || one.id() != two.id())
    {
        let first = shown(&first.file);
        let second = shown(&second.file);
        return Err(GradeError::Mixed {
            one: line.folder.clone(),
            other: other.folder.clone(),
            differences: Indented(format!("one name for two students: `{first}`, `{second}`")),
            instead: "the grading of the second one again, with the --out of the first",
        });
    }
    Ok(())
}

/// Checks that the folders were graded with the same settings. The results within one folder may
/// differ, and then the tables say so.
fn check_settings(sources: &[Source], chosen: &[Candidate<'_>]) -> Result<(), GradeError> {
    let mut earlier: Vec<&Line> = Vec::new();
    for source in sources {
        let own = chosen
            .iter()
            .filter(|(it, line)| std::ptr::eq(*it, source) && !line.report.status.is_absent());
        let own: Vec<&Line> = own.map(|(_, line)| *line).collect();
        for line in &own {
            let check = |known: &&Line| known.head.check(&known.folder, &line.head, &line.folder);
            if !earlier.iter().any(|known| check(known).is_ok()) {
                earlier.first().map_or(Ok(()), check)?;
            }
        }
        earlier.extend(own);
    }
    Ok(())
}
