//! Chooses between results folders that have the same student. If the version history (`Lineage`)
//! shows that only one folder has changed something, that folder wins. Any other disagreement stops
//! the merge.

use std::collections::BTreeSet;
use std::fs;

use super::source::{Line, Role, Source, latest};
use crate::error::GradeError;
use crate::reports::number;
use crate::results::ledger::{EXPORTS, Exports, Lineage, Part, ROSTER};
use crate::results::{Decisions, FILE, Report};
use crate::students::intake::shown;

pub(crate) type Candidate<'a> = (&'a Source, &'a Line);

/// Collects the differences between the folders, as messages that show both values.
#[derive(Default)]
pub(crate) struct Differences {
    settled: Vec<String>,
    conflicts: Vec<String>,
}

impl Differences {
    /// The results that count for one student.
    pub(crate) fn line<'a>(&mut self, all: &[Candidate<'a>]) -> Option<Candidate<'a>> {
        let name = &all.first()?.1.report.submission;
        let sources = latest(all.iter().map(|(source, _)| *source), Part::Results(name));
        let mut open = all.to_vec();
        open.retain(|(source, _)| sources.iter().any(|it| std::ptr::eq(*it, *source)));
        let mut chosen = *open.first()?;
        for other in open.into_iter().skip(1) {
            if gives_way(other, chosen.1) || agree(&chosen.1.report, &other.1.report) {
                continue;
            }
            if gives_way(chosen, other.1) {
                chosen = other;
            } else {
                self.conflicts.push(format!("{name}: {}; {}", has(chosen), has(other)));
            }
        }
        for other in all
            .iter()
            .filter(|(source, line)| source.role == Role::Named && !line.report.status.is_absent())
        {
            if !agree(&chosen.1.report, &other.1.report) {
                self.settled.push(format!(
                    "{name}: {}, which is later and counts; {}",
                    has(chosen),
                    has(*other)
                ));
            }
        }
        Some(chosen)
    }

    pub(crate) fn decisions(&mut self, sources: &[Source]) -> Decisions {
        let first = sources.iter().find(|source| source.role == Role::Out).or(sources.first());
        let mut merged = first.map(|source| source.decisions.clone()).unwrap_or_default();
        let subjects: BTreeSet<_> =
            sources.iter().flat_map(|source| source.decisions.subjects()).collect();
        for subject in &subjects {
            let open = latest(sources, Part::Decision(subject));
            let Some(chosen) = open.first() else { continue };
            let decision = |source: &Source| source.decisions.about(subject);
            let effect = |source: &Source| (decision(source).to_string(), decision(source).comment);
            let differs = |other: &&Source| effect(other) != effect(chosen);
            let has = |source: &Source| {
                format!("in {} is {}", source.shown(), decision(source).explained())
            };
            let name = &subject.name;
            for other in open.iter().copied().filter(differs) {
                self.conflicts.push(format!(
                    "{name}: the decision {}; that {}",
                    has(chosen),
                    has(other)
                ));
            }
            if let Some(other) = sources.iter().filter(|it| it.role == Role::Named).find(differs) {
                self.settled.push(format!(
                    "{name}: the decision {}, which is later and counts; that {}",
                    has(chosen),
                    has(other)
                ));
            }
            merged.copy_from(&chosen.decisions, subject);
        }
        merged
    }

    /// Chooses the folder whose roster counts. It is a conflict if the instructor has added
    /// different cells to another current roster, because the next grading would silently revert
    /// them.
    pub(crate) fn roster<'a>(&mut self, sources: &[&'a Source]) -> Option<&'a Source> {
        let with_roster = sources.iter().copied().filter(|it| it.roster.is_some());
        let mut open = latest(latest(with_roster, Part::AddedColumns), Part::File(ROSTER));
        open.sort_by_cached_key(|it| Exports::read(&it.folder.join(EXPORTS)).ok()?.time());
        // Prefer any other folder to a term's copy of a deadline, because nobody grades in that
        // copy.
        if open.len() > 1 {
            open.retain(|source| source.role != Role::Copy);
        }
        let chosen = open.pop()?;
        for other in open {
            for (name, [ours, theirs]) in
                chosen.roster.as_ref()?.added_cells_unlike(other.roster.as_ref()?)
            {
                self.conflicts.push(format!(
                    "{name}: the roster of {} has {ours}; that of {} has {theirs}",
                    chosen.shown(),
                    other.shown()
                ));
            }
        }
        Some(chosen)
    }

    /// Fails if there are conflicts. Otherwise returns the notes about the resolved differences.
    pub(crate) fn end(self) -> Result<Vec<String>, GradeError> {
        GradeError::if_conflicts(
            "the folders disagree, and none of them is the later one",
            &self.conflicts,
            "grade or decide in the wrong folder as in the right one, then the same command again",
        )?;
        Ok(self.settled)
    }
}

pub(crate) fn joined_lineage(sources: &[Source]) -> Lineage {
    let mut lineage = Lineage::default();
    sources.iter().for_each(|source| lineage.join(&source.lineage));
    lineage
}

fn agree(one: &Report, other: &Report) -> bool {
    let facts = |it: &Report| (it.sources.clone(), it.grade(), it.days_late().unwrap_or(0));
    facts(one) == facts(other)
}

/// Whether `other` replaces these results although the version history does not order the two.
fn gives_way((source, line): Candidate<'_>, other: &Line) -> bool {
    if line.report.status.is_absent() || other.report.status.is_absent() {
        return line.report.status.is_absent();
    }
    let log = |line: &Line| fs::read(line.folder.join(FILE)).unwrap_or_default();
    let is_copy_of_share = source.role != Role::Named && line.head.shard.is_some();
    let is_unfinished = line.report.sources == other.report.sources
        && !line.report.is_final()
        && other.report.is_final();
    is_copy_of_share || is_unfinished || log(other).starts_with(&log(line))
}

fn has((source, Line { report, .. }): Candidate<'_>) -> String {
    let mut facts = vec![if report.status.has_points() {
        format!("{} points", number(report.final_points()))
    } else {
        report.status.name().to_owned()
    }];
    facts.extend(report.upload().map(|upload| format!("for `{}`", shown(&upload.file))));
    facts.extend(report.late.filter(|late| late.days > 0).map(|late| format!("({late})")));
    format!("{} has {}", source.shown(), facts.join(" "))
}
