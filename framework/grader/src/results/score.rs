//! Computes points from verdicts; `tests/grading.toml` describes the rules.

use lab_record::ClockKind;
use serde::{Deserialize, Serialize, Serializer};

use crate::lab::points::{Curve, PerClock};
use crate::run::verdict::Verdict;

/// The points, the largest possible number, and the points that are still unknown.
#[derive(Clone, Copy, Debug, Default, Serialize, Deserialize)]
pub(crate) struct Score {
    pub(crate) points: f64,
    #[serde(serialize_with = "whole_if_possible")]
    pub(crate) points_max: f64,
    pub(crate) points_undecided: f64,
}

impl Score {
    pub(super) fn sum(scores: impl Iterator<Item = Score>) -> Score {
        let sum = scores.fold(Score::default(), |sum, score| Score {
            points: sum.points + score.points,
            points_max: sum.points_max + score.points_max,
            points_undecided: sum.points_undecided + score.points_undecided,
        });
        // The thirds of a part's points must add up to a whole number again.
        let rounded = |points: f64| (points * 1e9).round() / 1e9;
        Score { points: rounded(sum.points), points_max: rounded(sum.points_max), ..sum }
    }

    /// `points_max` for a JSON document.
    pub(crate) fn json_max(self) -> serde_json::Value {
        whole_if_possible(&self.points_max, serde_json::value::Serializer).unwrap_or_default()
    }
}

/// Writes `15` and not `15.0`, which a script that expects an integer would reject.
fn whole_if_possible<S: Serializer>(points: &f64, to: S) -> Result<S::Ok, S::Error> {
    if points.fract() == 0.0 { to.serialize_u64(*points as u64) } else { to.serialize_f64(*points) }
}

/// Runs of one test under one clock.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Passes {
    pub(crate) passed: u32,
    /// The runs that passed, failed or were aborted.
    pub(crate) counted: u32,
    /// The runs that stayed undecided after every repeat; the score ignores them.
    pub(crate) left_out: u32,
}

impl Passes {
    pub(crate) fn add(&mut self, verdict: Verdict) {
        if verdict.counts() {
            self.counted += 1;
            self.passed += u32::from(verdict == Verdict::Pass);
        } else {
            self.left_out += 1;
        }
    }

    pub(crate) fn sum(tallies: impl Iterator<Item = Passes>) -> Self {
        tallies.fold(Passes::default(), |sum, tally| Passes {
            passed: sum.passed + tally.passed,
            counted: sum.counted + tally.counted,
            left_out: sum.left_out + tally.left_out,
        })
    }

    fn share(self, curve: Curve) -> Option<f64> {
        (self.counted > 0).then(|| curve.share(f64::from(self.passed) / f64::from(self.counted)))
    }
}

impl Curve {
    /// The share of the points for this share of passed runs; both are from 0 to 1.
    pub(crate) fn share(self, passed: f64) -> f64 {
        match self {
            Curve::AllOrNothing => {
                if passed < 1.0 {
                    0.0
                } else {
                    1.0
                }
            }
            Curve::LinearAbove(percent) => {
                let from = f64::from(percent) / 100.0;
                ((passed - from) / (1.0 - from)).max(0.0)
            }
            Curve::Quadratic => passed * passed,
        }
    }
}

/// The points of a test, as shares from 0 to 1.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) struct Share {
    pub(crate) won: f64,
    /// The share that belongs to clocks without any decided run.
    pub(crate) undecided: f64,
}

/// The share of the points that the runs of a test earn.
///
/// If a clock had no runs, the other clock gets its weight. If all runs of a clock stayed
/// undecided, it keeps its weight: otherwise a submission that would fail could gain points by
/// undecided runs. A clock with weight zero counts only if no other clock ran.
pub(crate) fn test_share(
    tallies: &[(ClockKind, Passes)],
    weights: PerClock<u32>,
    curve: Curve,
) -> Share {
    let weight = |clock| f64::from(weights.under(clock));
    let was_run = |tally: &Passes| tally.counted + tally.left_out > 0;
    let run = || tallies.iter().filter(|(_, tally)| was_run(tally));
    let sum: f64 = run().map(|(clock, _)| weight(*clock)).sum();
    let part = |clock| if sum > 0.0 { weight(clock) / sum } else { 1.0 / run().count() as f64 };

    let nothing = Share { won: 0.0, undecided: if run().count() == 0 { 1.0 } else { 0.0 } };
    run().fold(nothing, |share, (clock, tally)| match tally.share(curve) {
        Some(won) => Share { won: share.won + part(*clock) * won, ..share },
        None => Share { undecided: share.undecided + part(*clock), ..share },
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    const WEIGHTS: PerClock<u32> = PerClock { virtual_clock: 80, real_clock: 20 };

    fn tally(passed: u32, counted: u32) -> Passes {
        Passes { passed, counted, left_out: 0 }
    }

    #[track_caller]
    fn assert_share(tallies: &[(ClockKind, Passes)], curve: Curve, expected: f64) {
        assert_known(tallies, curve, expected, 0.0);
    }

    #[track_caller]
    fn assert_known(tallies: &[(ClockKind, Passes)], curve: Curve, won: f64, undecided: f64) {
        let share = test_share(tallies, WEIGHTS, curve);
        assert!((share.won - won).abs() < 1e-9, "won {}, expected {won}", share.won);
        let not_known = share.undecided;
        assert!((not_known - undecided).abs() < 1e-9, "{not_known} not known, not {undecided}");
    }

    #[test]
    fn each_curve_gives_no_points_for_no_pass_and_all_for_all() {
        for curve in [Curve::AllOrNothing, Curve::LinearAbove(50), Curve::Quadratic] {
            assert_share(&[(ClockKind::Virtual, tally(0, 10))], curve, 0.0);
            assert_share(&[(ClockKind::Virtual, tally(10, 10))], curve, 1.0);
        }
    }

    #[test]
    fn curves_differ_if_some_runs_pass() {
        let runs = [(ClockKind::Virtual, tally(9, 10))];
        assert_share(&runs, Curve::AllOrNothing, 0.0);
        assert_share(&runs, Curve::LinearAbove(50), 0.8);
        assert_share(&runs, Curve::Quadratic, 0.81);
        assert_share(&[(ClockKind::Virtual, tally(5, 10))], Curve::LinearAbove(50), 0.0);
    }

    #[test]
    fn the_other_clock_gets_the_weight_of_a_missing_one() {
        let good = tally(10, 10);
        let bad = tally(0, 1);
        assert_share(&[(ClockKind::Virtual, good), (ClockKind::Real, bad)], Curve::Quadratic, 0.8);
        assert_share(&[(ClockKind::Real, tally(1, 1))], Curve::Quadratic, 1.0);
    }

    #[test]
    fn undecided_runs_never_earn_more_than_passed_ones() {
        let left_out = Passes { passed: 0, counted: 0, left_out: 1 };
        let good = tally(10, 10);
        let bad = tally(0, 10);
        let quadratic = Curve::Quadratic;
        assert_known(
            &[(ClockKind::Virtual, good), (ClockKind::Real, left_out)],
            quadratic,
            0.8,
            0.2,
        );
        assert_known(
            &[(ClockKind::Virtual, bad), (ClockKind::Real, left_out)],
            quadratic,
            0.0,
            0.2,
        );
        assert_known(
            &[(ClockKind::Virtual, left_out), (ClockKind::Real, good)],
            quadratic,
            0.2,
            0.8,
        );
    }

    #[test]
    fn a_clock_without_weight_counts_if_no_other_ran() {
        let weights = PerClock { virtual_clock: 100, real_clock: 0 };
        let real = [(ClockKind::Real, tally(1, 1))];
        let share = test_share(&real, weights, Curve::Quadratic);
        assert_eq!(share, Share { won: 1.0, undecided: 0.0 }, "no other clock ran");
    }

    #[test]
    fn without_decided_runs_the_points_are_unknown() {
        let left_out = Passes { passed: 0, counted: 0, left_out: 3 };
        assert_known(&[(ClockKind::Real, left_out)], Curve::Quadratic, 0.0, 1.0);
        assert_known(&[], Curve::Quadratic, 0.0, 1.0);
    }
}
