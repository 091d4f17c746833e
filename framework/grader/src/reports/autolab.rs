//! Autolab's autoresult: a line of JSON with the points of each problem. A part of the lab is a
//! problem of this name.

use serde_json::{Map, Value, json};

use super::gradescope::rounded;
use crate::results::Report;

/// The autoresult of a report. Autolab reads it from the last line of stdout. The scoreboard has a
/// column for each part and one for the total.
pub(crate) fn line(report: &Report) -> String {
    let points = |score| Value::from(rounded(report.final_share(score)));
    let part_points = || report.parts.iter().map(|part| (part, points(part.score)));
    let scores: Map<String, Value> =
        part_points().map(|(part, points)| (part.part.clone(), points)).collect();
    let total = points(report.score);
    let board: Vec<Value> = part_points().map(|(_, points)| points).chain([total]).collect();
    json!({ "scores": scores, "scoreboard": board }).to_string()
}
