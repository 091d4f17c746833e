//! Keeps the finished rows of the matrix in a folder, so that a long measurement survives an interruption.

use std::fs;
use std::path::Path;

use serde::{Deserialize, Serialize};

use super::bench::Bench;
use super::candidate::Candidate;
use super::matrix::Row;
use crate::commands::cli::MutantsArgs;
use crate::error::GradeError;
use crate::lab::version;
use crate::reports::files;
use crate::students::intake::Sources;
use crate::support::digest::digest;
use crate::support::interrupt::interrupted;

/// The file of one mutant. It is only a cache: if it cannot be read, the mutant runs again.
#[derive(Serialize, Deserialize)]
struct Kept {
    /// A digest of everything that the row depends on.
    inputs: String,
    row: Row,
}

/// Returns the cached row of `candidate` in `folder`, if none of its inputs has changed. Otherwise
/// measures it again, and starts with the tests that caught it last time.
pub(super) fn kept_or_measured(
    bench: &Bench<'_>,
    candidate: &Candidate<'_>,
    sources: &Sources,
    folder: &Path,
) -> Result<Row, GradeError> {
    let name = format!("{}.json", candidate.name);
    let file = folder.join(&name);
    let inputs = inputs(bench, candidate, sources);
    let mut likely = Vec::new();
    if let Some(kept) = read(&file) {
        let reports = bench.options.reports.as_ref();
        let has_report = reports.is_none_or(|it| it.join(&name).exists());
        if kept.inputs == inputs && kept.row.is_decided() && has_report {
            return Ok(kept.row);
        }
        likely.extend(kept.row.catching_tests());
    }
    likely.extend_from_slice(candidate.first);
    let kept = Kept { inputs, row: bench.measure(candidate, sources, &likely)? };
    if !interrupted() {
        fs::create_dir_all(folder).map_err(GradeError::not_written(folder))?;
        files::write_json(&kept, &file)?;
    }
    Ok(kept.row)
}

fn read(file: &Path) -> Option<Kept> {
    serde_json::from_slice(&fs::read(file).ok()?).ok()
}

fn inputs(bench: &Bench<'_>, candidate: &Candidate<'_>, sources: &Sources) -> String {
    let MutantsArgs { seeds, gradings, first_seed, until, tests, clock, place, .. } = bench.options;
    let text = |file: &str| fs::read_to_string(place.workspace.join(file)).unwrap_or_default();
    let all = [
        ("framework", version::framework_hash(&place.workspace)),
        ("manifest", text("Cargo.toml")),
        ("dependencies", text("Cargo.lock")),
        ("points", bench.grading.text.clone()),
        ("flags", format!("{seeds} {gradings:?} {first_seed} {until:?} {tests:?} {clock}")),
        ("profile", format!("{:?}", bench.options.profile)),
        ("reports", format!("{:?}", bench.options.reports)),
        ("trials", format!("{:?}", bench.options.trials)),
        ("loss", format!("{:?}", bench.options.min_loss)),
        ("entry", format!("{candidate:?}")),
        ("sources", sources.digest()),
    ];
    digest(all.iter().map(|(what, value)| (*what, value.as_bytes())))
}
