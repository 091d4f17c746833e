//! Writes the files of a grading. Each file is written completely or not at all.

use std::fs;
use std::path::Path;

use lab_picture::Picture;
use serde::Serialize;

use super::{autolab, class, class_page, classroom50, csv, gradescope, junit, student};
use crate::error::GradeError;
use crate::log::Report;

/// Writes the report about one submission in every format.
pub(crate) fn write_submission(report: &Report, folder: &Path) -> Result<(), GradeError> {
    write_json(report, &folder.join("grading.json"))?;
    write_json(&gradescope::results(report), &folder.join("results.json"))?;
    write_text(&student::markdown(report), &folder.join("report.md"))?;
    write_text(&student::page(report), &folder.join("report.html"))?;
    write_text(&junit::document(report), &folder.join("junit.xml"))?;
    write_text(&(autolab::line(report) + "\n"), &folder.join("autolab.json"))?;
    match classroom50::result(report, |name| std::env::var(name).ok()) {
        Some(result) => write_json(&result, &folder.join("classroom50.json")),
        None => Ok(()),
    }
}

/// Writes the files about all submissions together.
pub(crate) fn write_class(reports: &[Report], out: &Path) -> Result<(), GradeError> {
    for report in reports {
        // The class page has links to them, and earlier releases wrote none.
        let page = out.join(&report.submission).join("report.html");
        if !page.exists() {
            write_text(&student::page(report), &page)?;
        }
    }
    write_json(&class::summary(reports), &out.join("summary.json"))?;
    write_text(&csv::table(reports), &out.join("scores.csv"))?;
    write_text(&class_page::page(reports), &out.join("class.html"))
}

/// Writes the page of a failure. The folder need not exist yet.
pub(crate) fn write_page(picture: &Picture, path: &Path) -> Result<(), GradeError> {
    if let Some(folder) = path.parent() {
        fs::create_dir_all(folder).map_err(GradeError::not_written(folder))?;
    }
    write_text(&lab_picture::page(picture), path)
}

pub(crate) fn write_json(what: &impl Serialize, path: &Path) -> Result<(), GradeError> {
    let json = serde_json::to_string_pretty(what).expect("strings and numbers are always JSON");
    write_text(&(json + "\n"), path)
}

/// Writes a file. A reader sees the old text or the new one, and never a part.
pub(crate) fn write_text(text: &str, path: &Path) -> Result<(), GradeError> {
    // A pipe or a terminal cannot be replaced.
    if fs::metadata(path).is_ok_and(|about| !about.is_file()) {
        return fs::write(path, text).map_err(GradeError::not_written(path));
    }
    // If the process is killed here, the next one writes the same file again.
    let new =
        path.with_file_name(format!(".{}.new", path.file_name().unwrap_or_default().display()));
    fs::write(&new, text)
        .and_then(|()| fs::rename(new, path))
        .map_err(GradeError::not_written(path))
}
