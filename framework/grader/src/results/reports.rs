//! Reads the logs of submissions, and makes their reports.

use std::collections::BTreeSet;
use std::fs;
use std::path::{Path, PathBuf};

use super::file::{self, Entry, FILE, Head};
use super::report::Report;
use crate::error::GradeError;
use crate::run::plan::Run;
use crate::run::report::PictureLink;
use crate::support::digest::{checksums, digest};
use crate::support::files::names_in;

/// The folder for the pictures, in the folder of a submission's results.
pub(crate) const PICTURES: &str = "pictures";

/// The folder for the graded sources, in the folder of a submission's results.
pub(crate) const SOURCES: &str = "sources";

/// The folders of the submissions in a folder of results, by name.
pub(crate) fn folders(results: &Path) -> Result<Vec<PathBuf>, GradeError> {
    let not_read = |why: String| GradeError::NotRead { path: results.to_owned(), why };
    let entries = fs::read_dir(results).map_err(|error| not_read(error.to_string()))?;
    let mut folders: Vec<_> = entries.flatten().map(|entry| entry.path()).collect();
    folders.retain(|folder| folder.join(FILE).exists());
    if folders.is_empty() {
        return Err(not_read("there are no results in it".to_owned()));
    }
    folders.sort();
    Ok(folders)
}

/// Makes the scored report from the log in this folder.
pub(crate) fn report(folder: &Path) -> Result<Report, GradeError> {
    Ok(Logged::read(folder)?.score()?.1)
}

/// Everything in a submission's folder that its report depends on, unless the log has format 1.
pub(super) struct Logged {
    file: PathBuf,
    log: Vec<u8>,
    /// The names of the pictures.
    pictures: Vec<String>,
}

impl Logged {
    pub(super) fn read(folder: &Path) -> Result<Self, GradeError> {
        let (file, log) = file::load(folder)?;
        let mut pictures = names_in(&folder.join(PICTURES));
        pictures.retain(|name| folder.join(PICTURES).join(name).exists());
        Ok(Logged { file, log, pictures })
    }

    pub(super) fn fingerprint(&self) -> String {
        digest([(FILE, &checksums(&self.log)[..]), (PICTURES, self.pictures.join("/").as_bytes())])
    }

    /// Returns the head of the log, whose report this takes, and the scored report.
    pub(super) fn score(&self) -> Result<(Head, Report), GradeError> {
        let mut runs = Vec::new();
        let mut head = file::parse(&self.file, &self.log, |entry| {
            if let Entry::Run(logged) = entry {
                runs.push(logged.run);
            }
        })?;
        let mut report = head.report.take().ok_or_else(|| GradeError::NotRead {
            path: self.file.clone(),
            why: "it belongs to a stress run, and not to a submission".to_owned(),
        })?;
        report.secret = head.settings.get(Head::SECRET).cloned();
        report.sources.clone_from(&head.sources);
        // Up to release 0.9.0, the log has this remark among those that the student reads.
        let is_private =
            |it: &mut String| it.starts_with("it contains code from the public reference");
        report.similarity = report.remarks.extract_if(.., is_private).last();
        if head.is_scored {
            return Ok((head, report));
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
            if self.pictures.contains(&file) {
                let path = format!("{PICTURES}/{file}");
                report.add_picture(&run.run(), PictureLink::Page { path, trace: String::new() });
            }
        }
        Ok((head, report))
    }
}
