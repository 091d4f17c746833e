//! Decides what a grading can reuse of a submission's earlier results.

use std::path::Path;

use crate::error::GradeError;
use crate::results::{self, Head, Log, PICTURES, SOURCES};
use crate::run::report::RunReport;

/// Removes the files from a submission's earlier results that the new results might not overwrite.
pub(super) fn remove_files_of_old_code(folder: &Path) {
    // Any of them may be missing.
    let _ = std::fs::remove_file(folder.join("build.txt"));
    let _ = std::fs::remove_dir_all(folder.join(PICTURES));
    let _ = std::fs::remove_dir_all(folder.join(SOURCES));
}

/// Opens the log in `folder`, and returns it with its head and the runs that can be reused.
pub(super) fn open_log(
    folder: &Path,
    head: &Head,
) -> Result<(Log, Head, Vec<RunReport>), GradeError> {
    match reusable_runs(folder, head) {
        Some((known, runs)) => Ok((Log::open_for_append(folder)?, known, runs)),
        None => Ok((Log::replace(folder, head.clone())?, head.clone(), Vec::new())),
    }
}

/// The head and the runs of the log in `folder`, if they are valid under `head` too.
pub(super) fn reusable_runs(folder: &Path, head: &Head) -> Option<(Head, Vec<RunReport>)> {
    let mut runs = Vec::new();
    let known = results::read(folder, |entry| {
        if let results::Entry::Run(logged) = entry {
            runs.push(logged.run);
        }
    });
    let known = known.ok()?;
    let is_of_runs = known.report.as_ref().is_some_and(|it| it.status.is_of_runs());
    (is_of_runs && known.has_same_runs(head)).then_some((known, runs))
}
