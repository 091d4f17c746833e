//! Groups the failures of a class by cause, so that an instructor sees what to explain next.

use std::collections::{BTreeMap, BTreeSet};

use serde::Serialize;

use crate::results::Report;

/// The causes in the students' reports that have the same rule, or no rule and the same symptom.
#[derive(Default, Serialize)]
pub(super) struct ClassCause<'a> {
    /// The proven rule, or else the likeliest one.
    rule: Option<String>,
    /// The text of that rule, or else the symptom.
    text: String,
    symptoms: BTreeSet<String>,
    submissions: BTreeSet<&'a str>,
    /// The number of submissions whose runs prove the rule.
    proven_count: usize,
    /// The points that the class has lost.
    points: f64,
}

/// The causes of the class. The one with the most submissions is first.
pub(super) fn causes(reports: &[Report]) -> Vec<ClassCause<'_>> {
    let mut all = BTreeMap::<String, ClassCause<'_>>::new();
    for report in reports.iter().filter(|report| report.status.is_of_runs()) {
        let mut proven = BTreeSet::new();
        for cause in &report.findings().causes {
            let symptom = &cause.example.symptom;
            let rule = cause.example.rule.as_ref();
            let name = rule.map_or(symptom, |rule| &rule.id);
            let common = all.entry(name.to_owned()).or_insert_with(|| ClassCause {
                rule: rule.map(|rule| rule.id.clone()),
                text: rule.map_or(symptom, |rule| &rule.text).to_owned(),
                ..ClassCause::default()
            });
            common.symptoms.insert(symptom.to_owned());
            common.submissions.insert(&report.submission);
            common.points += cause.points;
            if cause.example.is_proven && proven.insert(name.to_owned()) {
                common.proven_count += 1;
            }
        }
    }
    let mut all: Vec<_> = all.into_values().collect();
    all.sort_by(|one, other| {
        let by_count = other.submissions.len().cmp(&one.submissions.len());
        by_count.then(other.points.total_cmp(&one.points))
    });
    all
}
