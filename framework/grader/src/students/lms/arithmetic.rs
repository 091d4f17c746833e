//! The ways in which a learning platform changes a grade by itself.

use crate::support::text::decimal;

#[derive(Clone, Copy, Debug)]
pub(crate) struct Arithmetic {
    /// Whether the platform can enter 0 at the due date. That 0 stays even after a late upload.
    pub(crate) zeroes_missing_work: bool,
    /// Whether that grade can also be more than 0.
    pub(crate) credits_missing_work: bool,
    /// Whether the platform can deduct from an imported grade. Its download then marks each late
    /// upload.
    pub(crate) deducts_for_lateness: bool,
    /// Whether an export can have fewer decimals than the import had.
    pub(crate) rounds: bool,
    /// Whether some versions ignore a 0 in an import.
    pub(crate) may_skip_zero: bool,
    pub(crate) above_maximum: AboveMaximum,
}

/// The platform's handling of an imported grade that exceeds the column's maximum.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum AboveMaximum {
    Kept,
    MayBeCapped,
    /// The platform ignores the grade. The student would get none, so the grader caps it.
    Skipped,
}

impl Arithmetic {
    pub(super) const NONE: Arithmetic = Arithmetic {
        zeroes_missing_work: false,
        credits_missing_work: false,
        deducts_for_lateness: false,
        rounds: false,
        may_skip_zero: false,
        above_maximum: AboveMaximum::Kept,
    };

    /// Whether the platform may have rounded `points` to the text in `cell`. A tie can go either
    /// way.
    pub(crate) fn can_round(self, points: f64, cell: &str) -> bool {
        let decimals = cell.rsplit_once(['.', ',']).map_or(0, |(_, digits)| digits.len());
        let error_max = 0.5 * 0.1_f64.powf(decimals as f64) + 1e-9;
        self.rounds && decimal(cell).is_some_and(|shown| (shown - points).abs() < error_max)
    }
}
