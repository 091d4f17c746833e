//! Lists the changes that no comparison of two reports shows.

use std::collections::BTreeSet;
use std::fs;
use std::path::{Path, PathBuf};

use crate::error::GradeError;
use crate::results::Report;
use crate::results::ledger::{COLUMN, SETTINGS, Settings, Transaction};
use crate::students::intake::shown;

pub(super) fn changed_settings(
    ledger: &Transaction,
    has_other_roster: bool,
) -> Result<Vec<String>, GradeError> {
    let mut changed = Vec::new();
    let old = Settings::read(&ledger.folder().join(SETTINGS))?;
    if let (Some(old), Some(new)) = (old, Settings::read(&ledger.path(SETTINGS))?) {
        for ((what, from), (_, to)) in old.described().into_iter().zip(new.described()) {
            if from != to {
                changed.push(format!("{what} from {from} to {to}"));
            }
        }
    }
    if has_other_roster {
        changed.push("the roster".to_owned());
    }
    let column = |path: PathBuf| {
        fs::read_to_string(path).map_or("none".to_owned(), |it| format!("`{}`", shown(&it)))
    };
    let (from, to) = (column(ledger.folder().join(COLUMN)), column(ledger.path(COLUMN)));
    if from != to {
        changed.push(format!("the column from {from} to {to}"));
    }
    Ok(changed)
}

/// The lines of the last tables whose folders somebody has deleted.
pub(super) fn deleted_lines(folder: &Path, before: &[Report]) -> Vec<String> {
    let summary = fs::read(folder.join("summary.json")).unwrap_or_default();
    let summary: serde_json::Value = serde_json::from_slice(&summary).unwrap_or_default();
    let known: BTreeSet<&str> = before.iter().map(|it| it.submission.as_str()).collect();
    let sentence = |line: &serde_json::Value| {
        let name = line["submission"].as_str().filter(|name| !known.contains(name))?;
        let points = line["points_final"].as_f64().or(line["points"].as_f64())?;
        let points = crate::reports::number(points);
        Some(format!("the points of {name} from {points} to none: the results are gone"))
    };
    summary["submissions"].as_array().into_iter().flatten().filter_map(sentence).collect()
}
