//! Finds the students in a table who were graded with other settings than the rest of the class.

use std::collections::BTreeMap;

use crate::results::Report;
use crate::support::print::some_of;

/// A setting that all reports in a table should share.
struct Basis {
    name: &'static str,
    key: fn(&Report) -> String,
    describe: fn(&Report) -> String,
}

const BASES: [Basis; 3] = [
    Basis { name: "another framework", key: Report::framework, describe: Report::framework },
    Basis { name: "other hidden tests", key: hidden_tests, describe: hidden_tests },
    Basis { name: "another scale of points", key: Report::scale, describe: points },
];

/// Settings that earlier releases did not store, so they are compared only between reports of the
/// same framework.
const DETAILS: [Basis; 3] = [
    Basis { name: "another number of runs", key: run_count, describe: run_count },
    Basis { name: "another late policy", key: late_policy, describe: late_policy },
    Basis { name: "other seeds", key: seeds, describe: seeds },
];

fn run_count(report: &Report) -> String {
    report.runs_planned.to_string()
}

fn late_policy(report: &Report) -> String {
    report.late_policy.as_ref().map_or("none".to_owned(), |percents| format!("{percents:?}"))
}

fn seeds(report: &Report) -> String {
    match &report.secret {
        Some(hash) if report.seeds == "secret" => format!("secret {hash:.8}"),
        _ => report.seeds.clone(),
    }
}

fn hidden_tests(report: &Report) -> String {
    report.hidden_tests.clone().unwrap_or_else(|| "none".to_owned())
}

fn points(report: &Report) -> String {
    let parts: Vec<&str> = report.parts.iter().map(|part| part.part.as_str()).collect();
    format!("{} points for {}", report.score.points_max, parts.join(" "))
}

fn is_compared(report: &Report) -> bool {
    !report.status.is_absent() && !report.decision.is_dropped && !report.has_excused_deadline()
}

/// For each report, how it differs from most others. Empty if it does not.
pub(crate) fn notes(reports: &[Report]) -> Vec<String> {
    let mut notes = vec![Vec::new(); reports.len()];
    let bases = BASES.map(|basis| (basis, false)).into_iter().chain(DETAILS.map(|it| (it, true)));
    for (Basis { name, key, describe }, is_detail) in bases {
        let mut groups = BTreeMap::<String, Vec<usize>>::new();
        for (at, report) in reports.iter().enumerate().filter(|(_, it)| is_compared(it)) {
            groups.entry(key(report)).or_default().push(at);
        }
        let mut groups: Vec<Vec<usize>> = groups.into_values().collect();
        groups.sort_by_key(|group| (std::cmp::Reverse(group.len()), group[0]));
        let Some((most, others)) = groups.split_first() else { continue };
        let usual = &reports[most[0]];
        for at in others.iter().flatten() {
            if is_detail && reports[*at].framework() != usual.framework() {
                continue;
            }
            let own = describe(&reports[*at]);
            let other = &usual.submission;
            notes[*at]
                .push(format!("graded with {name} than {other}: {own}, not {}", describe(usual)));
        }
    }
    notes.into_iter().map(|notes| notes.join("; ")).collect()
}

/// A sentence for each kind of difference, with the students that have it.
pub(crate) fn sentences(reports: &[Report]) -> Vec<String> {
    let mut students = BTreeMap::<String, Vec<&str>>::new();
    for (note, report) in notes(reports).into_iter().zip(reports) {
        if !note.is_empty() {
            students.entry(note).or_default().push(&report.submission);
        }
    }
    let sentence = |(note, names): (String, Vec<&str>)| {
        format!("the table is mixed: {}: {note}", some_of(&names))
    };
    students.into_iter().map(sentence).collect()
}
