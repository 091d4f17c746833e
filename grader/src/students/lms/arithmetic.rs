//! The ways in which a learning platform changes a grade by itself.

use crate::support::text::decimal;

#[derive(Clone, Copy, Debug)]
pub(crate) struct Arithmetic {
    /// Whether it can enter 0 at the due date. That 0 outlasts a late upload.
    pub(crate) zeroes_missing_work: bool,
    /// Whether it can deduct from an imported grade. Its download then marks each late upload.
    pub(crate) deducts_for_lateness: bool,
    /// Whether an export can have fewer decimals than the import had.
    pub(crate) rounds: bool,
    /// Whether some versions ignore a 0 in an import.
    pub(crate) may_skip_zero: bool,
    pub(crate) above_maximum: AboveMaximum,
}

/// The fate of an imported grade that exceeds the column's maximum.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum AboveMaximum {
    Kept,
    MayBeCapped,
    /// The student would get no grade, so the grader caps it.
    Skipped,
}

impl Arithmetic {
    pub(super) const NONE: Arithmetic = Arithmetic {
        zeroes_missing_work: false,
        deducts_for_lateness: false,
        rounds: false,
        may_skip_zero: false,
        above_maximum: AboveMaximum::Kept,
    };

    /// Whether `cell` shows `points` at its own precision. A tie can go either way.
    pub(crate) fn can_round(self, points: f64, cell: &str) -> bool {
        let decimals = cell.rsplit_once(['.', ',']).map_or(0, |(_, digits)| digits.len());
        let error_max = 0.5 * 0.1_f64.powf(decimals as f64) + 1e-9;
        self.rounds && decimal(cell).is_some_and(|shown| (shown - points).abs() < error_max)
    }
}
