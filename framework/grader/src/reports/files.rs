//! Writes the files of a grading. Each file is written completely or not at all.

use std::fs;
use std::path::Path;

use lab_picture::Picture;
use serde::Serialize;

use super::{autolab, class, class_page, classroom50, csv, enrolled, gradescope, junit, student};
use crate::error::GradeError;
use crate::results::ledger::Transaction;
use crate::results::{self, Report};
use crate::support::files::{remove, write_bytes};

const PAGE: &str = "report.html";
/// A hidden file with the facts in a student's report files that do not come from the log.
/// `is_outdated` compares it with the current ones.
const SHOWN_DECISION: &str = ".decision";

/// Writes the report about one submission in every format.
pub(crate) fn write_submission(report: &Report, folder: &Path) -> Result<(), GradeError> {
    write_json(report, &folder.join("grading.json"))?;
    write_views(report, folder)
}

fn facts_beyond_log(report: &Report) -> String {
    let doubt = report.open_doubt().map_or("", |_| "in doubt");
    let decisions = report.decisions_in(ToString::to_string);
    [&decisions, doubt, &report.decision.comment, &report.gradebook_remark].concat()
}

fn is_outdated(report: &Report, folder: &Path) -> bool {
    // Up to release 0.9.0, the report has the remark that only the instructor may read.
    let has_private = |remark: &String| {
        fs::read_to_string(folder.join("results.json")).is_ok_and(|text| text.contains(remark))
    };
    if report.similarity.as_ref().is_some_and(has_private) {
        return true;
    }
    let shown = fs::read_to_string(folder.join(SHOWN_DECISION)).unwrap_or_default();
    shown != facts_beyond_log(report) || !folder.join(PAGE).exists()
}

fn write_again(report: &Report, folder: &Path) -> Result<(), GradeError> {
    let report = &report.with_runs()?;
    // In format 1, `grading.json` is the only copy of the points, so it must not be rewritten.
    if results::read(folder, drop)?.is_scored {
        write_views(report, folder)
    } else {
        write_submission(report, folder)
    }
}

fn write_views(report: &Report, folder: &Path) -> Result<(), GradeError> {
    match facts_beyond_log(report).as_str() {
        "" => remove(&folder.join(SHOWN_DECISION))?,
        decision => write_text(decision, &folder.join(SHOWN_DECISION))?,
    }
    write_json(&gradescope::results(report), &folder.join("results.json"))?;
    write_for_student(report, folder)?;
    write_text(&junit::document(report), &folder.join(junit::FILE))?;
    write_text(&(autolab::line(report) + "\n"), &folder.join("autolab.json"))?;
    let path = folder.join("classroom50.json");
    let earlier = serde_json::from_slice(&fs::read(&path).unwrap_or_default()).unwrap_or_default();
    let variable =
        |name: &str| std::env::var(name).ok().or(classroom50::variable_in(&earlier, name));
    match classroom50::result(report, variable) {
        Some(result) => write_json(&result, &path),
        None => Ok(()),
    }
}

pub(crate) fn write_for_student(report: &Report, folder: &Path) -> Result<(), GradeError> {
    write_text(&student::markdown(report), &folder.join("report.md"))?;
    write_text(&student::page(report), &folder.join(PAGE))
}

/// Rewrites the files of each student whose decision has changed, or who lacks `report.html`
/// because an earlier release wrote none.
pub(crate) fn refresh(ledger: &mut Transaction, reports: &[Report]) -> Result<(), GradeError> {
    for report in reports {
        if is_outdated(report, &ledger.path(&report.submission)) {
            write_again(report, &ledger.edit(&report.submission)?)?;
        }
    }
    Ok(())
}

/// Writes the tables of a deadline or of a term. Returns notes about them for the instructor.
pub(crate) fn write_tables(
    ledger: &mut Transaction,
    reports: &[Report],
) -> Result<Vec<String>, GradeError> {
    for (name, text) in tables(reports) {
        if reports.is_empty() {
            ledger.remove(name)?;
        } else {
            ledger.write(name, text.as_bytes())?;
        }
    }
    Ok(csv::renamed_columns(reports))
}

/// Writes the tables and the outdated reports for the copy of a deadline in a term.
pub(crate) fn write_deadline(reports: &[Report], folder: &Path) -> Result<(), GradeError> {
    for report in reports {
        let own = folder.join(&report.submission);
        if is_outdated(report, &own) {
            write_again(report, &own)?;
        }
    }
    tables(reports).iter().try_for_each(|(name, text)| write_text(text, &folder.join(name)))
}

fn tables(reports: &[Report]) -> [(&'static str, String); 3] {
    let reports = &*enrolled(reports);
    [
        ("summary.json", json(&class::summary(reports))),
        ("scores.csv", csv::table(reports)),
        ("class.html", class_page::page(reports)),
    ]
}

/// Writes the page of a failure. The folder need not exist yet.
pub(crate) fn write_page(picture: &Picture, path: &Path) -> Result<(), GradeError> {
    if let Some(folder) = path.parent() {
        fs::create_dir_all(folder).map_err(GradeError::not_written(folder))?;
    }
    write_text(&lab_picture::page(picture), path)
}

pub(crate) fn write_json(what: &impl Serialize, path: &Path) -> Result<(), GradeError> {
    write_text(&json(what), path)
}

fn json(what: &impl Serialize) -> String {
    serde_json::to_string_pretty(what).expect("strings and numbers are always JSON") + "\n"
}

pub(crate) fn write_text(text: &str, path: &Path) -> Result<(), GradeError> {
    write_bytes(text.as_bytes(), path)
}
