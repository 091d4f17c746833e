//! The runs of one test, and their points.

use lab_record::ClockKind;
use serde::{Deserialize, Serialize};

use super::origin::Origin;
use super::score::{Passes, Score, test_share};
use super::status::Status;
use crate::lab::points::{Curve, PerClock};
use crate::run::report::RunReport;
use crate::run::verdict::Verdict;

/// A test, and all its runs.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub(crate) struct TestReport {
    pub(crate) test: String,
    #[serde(flatten)]
    pub(crate) score: Score,
    /// The points that its minor failures would cost without the cap.
    #[serde(skip)]
    pub(super) minor_loss: f64,
    /// The part of `minor_loss` that the cap gives back. `score` includes it.
    #[serde(default, skip_serializing_if = "is_zero")]
    pub(crate) points_waived: f64,
    #[serde(rename = "virtual")]
    pub(crate) virtual_clock: Passes,
    #[serde(rename = "real")]
    pub(crate) real_clock: Passes,
    /// Empty in an abridged report, which has their `origin` instead.
    pub(crate) runs: Vec<RunReport>,
    #[serde(skip)]
    pub(super) origin: Option<Origin>,
    /// Whether the test's crate is missing or does not compile. It then has no runs and no points.
    #[serde(default)]
    pub(crate) is_missing: bool,
    /// Whether it is one of the instructor's hidden tests.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub(crate) is_hidden: bool,
    /// The errors of its crate, if that does not compile.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) build_errors: Option<String>,
}

fn is_zero(points: &f64) -> bool {
    *points == 0.0
}

impl TestReport {
    /// The run to show for this test: one with harm, or else a minor failure, or else an undecided one.
    pub(crate) fn first_not_passed(&self) -> Option<&RunReport> {
        let not_passed = self.runs.iter().filter(|run| run.verdict != Verdict::Pass);
        not_passed.min_by_key(|run| (!run.verdict.counts(), run.minor().is_some()))
    }

    pub(crate) fn has_passed(&self) -> bool {
        let Passes { passed, counted, left_out } =
            Passes::sum([self.virtual_clock, self.real_clock].into_iter());
        passed > 0 && passed == counted + left_out
    }

    pub(super) fn finish(&mut self, weights: PerClock<u32>, curve: Curve, status: Status) {
        self.score = Score { points_max: self.score.points_max, ..Score::default() };
        self.runs.sort_by_key(|run| (run.clock, run.seed));
        let tallies = self.tallies(|run| run.verdict);
        [self.virtual_clock, self.real_clock] = tallies.map(|(_, passes)| passes);
        // A refused submission gets no points, even if it was refused for something that it did in
        // its runs.
        let is_valid = status.is_of_runs() || status == Status::NotGraded;
        // A missing test or an invalid submission has 0 points for certain, so none are undecided.
        let is_open = !self.is_missing && is_valid;
        let share = test_share(&tallies, weights, curve);
        let points_max = self.score.points_max;
        self.score.points = if is_valid { share.won * points_max } else { 0.0 };
        self.score.points_undecided = if is_open { share.undecided * points_max } else { 0.0 };
        // Score again as if the minor failures had passed. The difference is what they cost.
        let forgiving = self.tallies(|run| run.minor().map_or(run.verdict, |_| Verdict::Pass));
        let minor_share = test_share(&forgiving, weights, curve).won - share.won;
        self.minor_loss = if is_valid { minor_share * points_max } else { 0.0 };
        self.points_waived = 0.0;
    }

    fn tallies(&self, verdict: fn(&RunReport) -> Verdict) -> [(ClockKind, Passes); 2] {
        [ClockKind::Virtual, ClockKind::Real].map(|clock| {
            let mut passes = Passes::default();
            self.runs
                .iter()
                .filter(|run| run.clock == clock)
                .for_each(|it| passes.add(verdict(it)));
            (clock, passes)
        })
    }
}
