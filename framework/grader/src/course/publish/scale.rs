//! Remembers `--scale` and `--no-scale`, and checks that the points fit their column.

use std::fs;
use std::path::Path;

use crate::error::GradeError;
use crate::reports::closing::Todo;
use crate::reports::number;
use crate::reports::target::Target;
use crate::results::Report;
use crate::results::ledger::{SCALE, Transaction};
use crate::students::lms::GradeColumn;
use crate::students::roster::Roster;

/// Whether a gradebook fits the points to the maximum of its column.
#[derive(Clone, Copy, Debug)]
pub(crate) enum Scaling {
    On,
    Off,
}

pub(crate) fn remember(
    ledger: &mut Transaction,
    roster: Option<&Roster>,
    scaling: Option<Scaling>,
) -> Result<(), GradeError> {
    match scaling {
        Some(Scaling::On) if roster.is_none_or(|it| it.layout.import.is_none()) => {
            Err(GradeError::usage(
                "--scale needs the export of a learning platform",
                "the same command with an export as --roster",
            ))
        }
        Some(Scaling::On) => ledger.write(SCALE, b"yes\n"),
        Some(Scaling::Off) => ledger.write(SCALE, b"no\n"),
        None => Ok(()),
    }
}

/// Empties the scale file if an undo would remove it. Without the file, a merge would take the
/// setting from an earlier copy of the folder.
pub(crate) fn record_undo(ledger: &mut Transaction) -> Result<(), GradeError> {
    if ledger.folder().join(SCALE).exists() && !ledger.path(SCALE).exists() {
        ledger.write(SCALE, b"")?;
    }
    Ok(())
}

/// Whether `--scale` is on. `file` is the [`SCALE`] file of a folder.
pub(super) fn is_on(file: &Path) -> bool {
    fs::read_to_string(file).is_ok_and(|text| text.trim() == "yes")
}

/// Whether `--scale` or `--no-scale` was given.
pub(super) fn is_decided(file: &Path) -> bool {
    fs::read_to_string(file).is_ok_and(|text| !text.trim().is_empty())
}

/// Checks that the points of `reports` mean the same in the column of `target`. `file` is the
/// folder's [`SCALE`] file, and `decide` the command that takes the flags for it.
pub(super) fn check_fit(
    target: Target<'_>,
    reports: &[Report],
    file: &Path,
    decide: &str,
) -> Result<(), Todo> {
    let column = target.column;
    let heading = column.shown();
    if !column.shows_score {
        return Err(Todo {
            what: format!("there is no gradebook: `{heading}` does not display a score"),
            run: "set the column's display to Score, and grade with a new export as --roster"
                .to_owned(),
        });
    }
    let (Some(theirs), false) = (column.points_max, is_decided(file)) else { return Ok(()) };
    let differs = |report: &&Report| {
        let has_points = report.status.has_points() || report.grade().is_some();
        let is_decided_total = report.has_excused_deadline() && report.decision.is_fixed();
        has_points
            && !report.decision.is_dropped
            && !is_decided_total
            && number(report.score.points_max) != number(theirs)
    };
    let Some(report) = reports.iter().filter(differs).min_by_key(|it| it.has_excused_deadline())
    else {
        return Ok(());
    };
    let ours = number(report.score.points_max);
    let whose = if report.has_excused_deadline() {
        format!("the total of {}, who is excused from a deadline,", report.submission)
    } else {
        "the grading".to_owned()
    };
    Err(Todo {
        what: format!(
            "there is no gradebook: `{heading}` is out of {theirs}, and {whose} out of {ours}"
        ),
        run: format!(
            "{decide} --scale       # {ours} points become {theirs}\n{decide} --no-scale    # they stay {ours}"
        ),
    })
}

pub(super) fn target<'a>(
    roster: &Roster,
    column: &'a GradeColumn,
    file: &Path,
) -> Result<Target<'a>, GradeError> {
    let mut target = Target { column, lms: roster.lms, scale: None };
    if is_on(file) {
        target.scale = column.points_max.filter(|maximum| *maximum > 0.0);
        if target.scale.is_none() {
            return Err(GradeError::usage(
                format!(
                    "--scale needs a maximum above 0, and the export has none for `{}`",
                    column.shown()
                ),
                "the same command with an export that has it, or the grading with --no-scale",
            ));
        }
    }
    Ok(target)
}
