//! Lists the grades that a command changes, each with its reason.

use std::collections::BTreeMap;

use super::number;
use crate::results::Report;
use crate::students::identity::{Identity, Key, Proof, identify};
use crate::students::intake::shown;

/// Reasons for changed grades that the command knows, but that the reports do not show.
#[derive(Default)]
pub(crate) struct Reasons {
    /// The reasons for single students, by the name of their results.
    pub(crate) by_student: BTreeMap<String, Vec<String>>,
    pub(crate) for_all: Option<String>,
}

/// A sentence for each student whose points or decisions differ.
pub(crate) fn between(
    before: &[Report],
    after: &[Report],
    reasons: &Reasons,
    is_term: bool,
) -> Vec<String> {
    let identities = |reports: &[Report]| reports.iter().map(identity).collect::<Vec<_>>();
    let matches = identify(&identities(after), &identities(before));
    let earlier: Vec<Option<usize>> = matches.iter().map(|found| found.sure()).collect();
    let pairs = after.iter().zip(&earlier).map(|(new, at)| (at.map(|at| &before[at]), Some(new)));
    let gone = (0..before.len()).filter(|at| !earlier.contains(&Some(*at)));
    let sentence = |(old, new): (Option<&Report>, Option<&Report>)| {
        let name = &new.or(old)?.submission;
        let from = grade(old);
        let to = grade(new);
        let [earlier, decision] = [old, new].map(decisions);
        let is_decided = new.is_some() && earlier != decision;
        if from == to {
            return is_decided
                .then(|| format!("the decision about {name} from {earlier} to {decision}"));
        }
        let mut why: Vec<String> = reasons.for_all.iter().cloned().collect();
        if is_decided {
            why.push(match decision.as_str() {
                "none" => format!("a decision is taken back: {earlier}"),
                decision => format!("a decision: {decision}"),
            });
        }
        let known = reasons.by_student.get(name).cloned().unwrap_or_default();
        match new {
            Some(new) if is_decided && (new.decision.is_fixed() || new.decision.is_dropped) => {}
            Some(new) if is_term => why.extend(part_reasons(old, new)),
            Some(new) => why.extend(report_reasons(old, new, known)),
            None if known.is_empty() => why.push("the line leaves the tables".to_owned()),
            None => why.extend(known),
        }
        if why.is_empty() {
            why.push("other runs count".to_owned());
        }
        Some(format!("the points of {name} from {from} to {to}: {}", why.join("; ")))
    };
    pairs.chain(gone.map(|at| (Some(&before[at]), None))).filter_map(sentence).collect()
}

fn identity(report: &Report) -> Identity {
    let id = report.id().map(|id| Key::new(Proof::Id, id));
    id.into_iter().chain([Key::new(Proof::Results, &report.submission)]).collect()
}

fn grade(report: Option<&Report>) -> String {
    let so_far = report.filter(|it| it.final_points() > 0.0 && !it.decision.is_dropped);
    let so_far = so_far.map(|it| format!("{} (not final)", number(it.final_points())));
    report.and_then(Report::grade).or(so_far).unwrap_or("none".to_owned())
}

fn decisions(report: Option<&Report>) -> String {
    report.filter(|it| it.has_decisions()).map_or("none".to_owned(), Report::explained_decisions)
}

fn report_reasons(old: Option<&Report>, new: &Report, mut why: Vec<String>) -> Vec<String> {
    if !new.status.has_points() {
        return vec![new.status.name().to_owned()];
    }
    let old = old.filter(|old| old.status.has_points());
    let file = |report: &Report| report.upload().map(|upload| shown(&upload.file));
    if why.is_empty() && old.and_then(file) != file(new) {
        why.extend(file(new).map(|file| format!("the upload `{file}` counts")));
    }
    let percent_off = |report: &Report| report.late.map_or(0, |late| late.percent_off);
    if old.map_or(0, percent_off) != percent_off(new) {
        why.push(new.late.map_or("no late penalty".to_owned(), |late| late.to_string()));
    }
    if old.is_some_and(|old| old.scale() != new.scale()) {
        why.push(format!("another scale, with {} points", new.score.points_max));
    }
    if old.is_some_and(|old| old.status != new.status) {
        why.push(new.status.name().to_owned());
    }
    why
}

/// The reasons why the points of a term report changed: changed parts, and late penalties.
fn part_reasons(old: Option<&Report>, new: &Report) -> Vec<String> {
    let points = |report: Option<&Report>, part: &str| {
        report
            .and_then(|report| report.part(part))
            .map_or("none".to_owned(), |result| number(result.score.points))
    };
    let mut why = Vec::new();
    for part in super::part_names(old.into_iter().chain([new])) {
        let from = points(old, part);
        let to = points(Some(new), part);
        if from != to {
            why.push(format!("{part} from {from} to {to}"));
        }
    }
    let penalty = |report: &Report| number(report.score.points - report.final_points());
    let is_decided = old.into_iter().chain([new]).any(Report::has_decisions);
    if !is_decided && old.map_or("0".to_owned(), penalty) != penalty(new) {
        why.push(format!("late submissions cost {}", penalty(new)));
    }
    why
}
