//! Brings back the results that the last grading has replaced.

use crate::cli::UndoArgs;
use crate::course::history;
use crate::error::GradeError;
use crate::view::{class, files};
use crate::{exit_code, log, print};

pub(crate) fn undo(args: &UndoArgs) -> Result<u8, GradeError> {
    let reports = history::undo(&args.results)?;
    print::out(class::text(&reports));
    files::write_class(&log::with_earlier(&args.results, reports), &args.results)?;
    Ok(exit_code::ALL_PASSED)
}
