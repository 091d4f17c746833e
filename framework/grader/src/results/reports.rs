//! Reads the logs of submissions, and makes their reports.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};
use std::{fs, io};

use super::file::{self, Entry, FILE, Head};
use super::report::Report;
use crate::error::GradeError;
use crate::run::plan::Run;
use crate::run::report::PictureLink;

/// The folder for the pictures, in the folder of a submission's results.
pub(crate) const PICTURES: &str = "pictures";

/// The folder for the graded sources, in the folder of a submission's results.
pub(crate) const SOURCES: &str = "sources";

/// The reports of all submissions in a folder of results, by name.
pub(crate) fn reports(results: &Path) -> Result<Vec<Report>, GradeError> {
    let not_read = |why: String| GradeError::NotRead { path: results.to_owned(), why };
    let folders = folders(results).map_err(|error| not_read(error.to_string()))?;
    if folders.is_empty() {
        return Err(not_read("there are no results in it".to_owned()));
    }
    folders.iter().map(|folder| report(folder)).collect()
}

/// The folders of submissions that have a log.
fn folders(results: &Path) -> io::Result<Vec<PathBuf>> {
    let mut folders: Vec<_> = fs::read_dir(results)?.flatten().map(|entry| entry.path()).collect();
    folders.retain(|folder| folder.join(FILE).exists());
    folders.sort();
    Ok(folders)
}

/// Makes the scored report from the log in this folder.
pub(crate) fn report(folder: &Path) -> Result<Report, GradeError> {
    let mut runs = Vec::new();
    let head = file::read(folder, |entry| {
        if let Entry::Run(logged) = entry {
            runs.push(logged.run);
        }
    })?;
    let mut report = head.report.ok_or_else(|| GradeError::NotRead {
        path: folder.join(FILE),
        why: "it belongs to a stress run, and not to a submission".to_owned(),
    })?;
    report.secret = head.settings.get(Head::SECRET).cloned();
    report.sources = head.sources;
    // Up to release 0.9.0, the log has this remark among those that the student reads.
    let is_private = |it: &mut String| it.starts_with("it contains code from the public reference");
    report.similarity = report.remarks.extract_if(.., is_private).last();
    if head.is_scored {
        return Ok(report);
    }
    let planned: BTreeSet<&Run> = head.planned.iter().collect();
    runs.into_iter().filter(|run| planned.contains(&run.run())).for_each(|run| report.add(run));
    let tests: BTreeSet<&str> = head.planned.iter().map(|run| run.test.as_str()).collect();
    let left_out: BTreeSet<&Run> =
        tests.iter().flat_map(|test| report.leave_out(test, &head.planned)).collect();
    let is_whole = planned.len() <= report.runs().count() + left_out.len();
    report.set_complete(is_whole);
    report.finish(report.status.is_of_runs() && !is_whole);
    for (run, file) in report.runs_to_draw() {
        let path = format!("{PICTURES}/{file}");
        if folder.join(&path).exists() {
            report.add_picture(&run.run(), PictureLink::Page { path, trace: String::new() });
        }
    }
    Ok(report)
}
