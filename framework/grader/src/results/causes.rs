//! Groups the failures of a submission by cause, so that a report shows each bug once.

use lab_report::{Failure, counted};

use super::report::Report;
use super::test_report::TestReport;
use crate::run::report::RunReport;
use crate::run::verdict::clean;
use crate::support::text::number;

/// The failures that `lab_report::causes` attributes to one bug, and the points that they cost.
pub(crate) struct Cause<'a> {
    title: String,
    /// The simplest failure. One that can have a picture is preferred.
    pub(crate) example: &'a RunReport,
    is_safety: bool,
    /// The tests that failed for this cause. Any of them may hide a second bug.
    pub(crate) costs: Vec<Cost<'a>>,
    /// The other symptoms of this cause, each with its title and its clearest failure.
    consequences: Vec<(String, &'a RunReport)>,
}

/// The failures of one test that have the same cause.
pub(crate) struct Cost<'a> {
    pub(crate) test: &'a TestReport,
    pub(crate) first: &'a RunReport,
    pub(crate) run_count: usize,
    /// The points lost. If the test failed for several causes, each cause gets a share in
    /// proportion to its number of failed runs.
    pub(crate) points: f64,
}

impl Cost<'_> {
    pub(crate) fn sum(costs: &[Self]) -> f64 {
        costs.iter().fold(0.0, |sum, cost| sum + cost.points)
    }
}

impl Cause<'_> {
    fn points(&self) -> f64 {
        Cost::sum(&self.costs)
    }

    /// For example `rule C1: a committed entry is lost`.
    pub(crate) fn title(&self) -> String {
        clean(&self.title)
    }

    /// One line for each other symptom that may follow from this cause.
    pub(crate) fn consequences(&self) -> impl Iterator<Item = String> {
        self.consequences
            .iter()
            .map(|(title, run)| format!("{} ({}, seed {})", clean(title), run.test, run.seed))
    }
}

/// Each failed run of a test, with its share of the lost points.
fn costs_of_runs(test: &TestReport) -> impl Iterator<Item = Cost<'_>> {
    let failures = || test.runs.iter().filter(|run| run.verdict.is_failure());
    let lost = test.score.points_max - test.score.points - test.score.points_undecided;
    let lost_in_full = lost - failures().map(|run| run.minor_cost).sum::<f64>();
    let full_cost =
        lost_in_full.max(0.0) / failures().filter(|it| it.fails_in_full()).count() as f64;
    failures().map(move |first| {
        let points = if first.fails_in_full() { full_cost } else { first.minor_cost };
        Cost { test, first, run_count: 1, points }
    })
}

impl Report {
    /// The causes of all failures: harm first, then safety before liveness, and then the most expensive.
    pub(crate) fn causes(&self) -> Vec<Cause<'_>> {
        let runs: Vec<Cost<'_>> = self.tests().flat_map(costs_of_runs).collect();
        let failures: Vec<_> = runs.iter().map(|run| run.first.failure()).collect();
        let failures: Vec<&Failure> = failures.iter().map(AsRef::as_ref).collect();
        let rank = |place: usize| {
            let run = runs[place].first;
            (run.clock, run.event_hash.is_none())
        };
        let mut causes = Vec::new();
        for cause in lab_report::causes(&failures, rank) {
            let lab_report::Cause { title, members, example, is_safety, consequences } = cause;
            let consequences =
                consequences.into_iter().map(|it| (it.title, runs[it.example].first));
            let by_test =
                members.chunk_by(|one, next| runs[*one].first.test == runs[*next].first.test);
            let cost = |places: &[usize]| Cost {
                run_count: places.len(),
                points: places.iter().map(|place| runs[*place].points).sum(),
                ..runs[places[0]]
            };
            causes.push(Cause {
                title,
                example: runs[example].first,
                is_safety,
                costs: by_test.map(cost).collect(),
                consequences: consequences.collect(),
            });
        }
        // The sorts are stable, so the second one decides first, and the points break its ties.
        causes.sort_by(|one, other| other.points().total_cmp(&one.points()));
        causes.sort_by_key(|it| (it.example.minor().is_some(), !it.is_safety));
        causes
    }

    /// The failures that get a picture, each with the name of its file: the first one of each test,
    /// and the example of each cause.
    pub(crate) fn runs_to_draw(&self) -> Vec<(RunReport, String)> {
        let stem = |run: &RunReport| run.test.replace("::", "-");
        let firsts = self.tests().filter_map(TestReport::first_not_passed);
        let firsts = firsts.filter(|run| run.verdict.counts());
        let mut runs: Vec<_> =
            firsts.map(|it| (it.clone(), format!("{}.html", stem(it)))).collect();
        for Cause { example, .. } in self.causes() {
            if runs.iter().all(|(run, _)| run.run() != example.run()) {
                runs.push((
                    example.clone(),
                    format!("{}-seed-{}.html", stem(example), example.seed),
                ));
            }
        }
        runs
    }

    /// A sentence that explains why failed tests keep points. `None` if the cap waived no points.
    pub(crate) fn why_points_are_waived(&self) -> Option<String> {
        let waived: f64 = self.tests().map(|test| test.points_waived).sum();
        let points = |points: f64| counted(number(points), "point", "points");
        (waived > 0.0).then(|| {
            let cap = points(self.minor_cap().into());
            let waived = points(waived);
            format!(
                "Minor failures cost at most {cap} for each rule, so failed tests keep {waived}."
            )
        })
    }
}
