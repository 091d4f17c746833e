//! Remembers `--scale`, and applies it to a column.

use std::fs;
use std::path::Path;

use crate::commands::cli::ScaleArgs;
use crate::error::GradeError;
use crate::reports::target::Target;
use crate::results::ledger::{SCALE, Transaction};
use crate::students::lms::GradeColumn;
use crate::students::roster::Roster;

pub(crate) fn remember(
    ledger: &mut Transaction,
    roster: Option<&Roster>,
    args: &ScaleArgs,
) -> Result<(), GradeError> {
    if args.scale {
        if roster.is_none_or(|it| it.layout.import.is_none()) {
            return Err(GradeError::usage(
                "--scale needs the export of a learning platform",
                "the same command with an export as --roster",
            ));
        }
        ledger.write(SCALE, b"yes\n")?;
    } else if args.no_scale {
        ledger.write(SCALE, b"no\n")?;
    }
    Ok(())
}

/// Writes "no" if an undo would remove the scale file. Without the file, a merge would take the
/// setting from an earlier copy of the folder.
pub(crate) fn record_undo(ledger: &mut Transaction) -> Result<(), GradeError> {
    if ledger.folder().join(SCALE).exists() && !ledger.path(SCALE).exists() {
        ledger.write(SCALE, b"no\n")?;
    }
    Ok(())
}

/// Whether `--scale` is on. `file` is the [`SCALE`] file of a folder.
pub(super) fn is_on(file: &Path) -> bool {
    fs::read_to_string(file).is_ok_and(|text| text.trim() == "yes")
}

pub(super) fn target<'a>(
    roster: &Roster,
    column: &'a GradeColumn,
    file: &Path,
) -> Result<Target<'a>, GradeError> {
    let mut target = Target { column, lms: roster.lms, scale: None };
    if is_on(file) {
        target.scale = column.points_max.filter(|maximum| 0.0 < *maximum);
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
