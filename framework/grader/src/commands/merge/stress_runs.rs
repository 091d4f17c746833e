//! Combines the stress runs of several machines.

use std::path::{Path, PathBuf};

use crate::commands::cli::MergeArgs;
use crate::commands::stress::worst_code;
use crate::error::GradeError;
use crate::exit_code;
use crate::lab::points::Grading;
use crate::reports::{files, junit, rates};
use crate::results::{self, Entry, Head, Log, Tally, Times};
use crate::support::files::copy;
use crate::support::print;

pub(super) fn merge_stress_runs(args: &MergeArgs) -> Result<u8, GradeError> {
    let mut all = Tally::default();
    let mut first: Option<(&Path, Head)> = None;
    for path in &args.results {
        let head = results::read(path, |entry| {
            all.add(&entry);
        })?;
        let (one, known) = first.get_or_insert_with(|| (path, head.clone()));
        known.check(one, &head, path)?;
        for earlier in head.earlier {
            if !known.earlier.contains(&earlier) {
                known.earlier.push(earlier);
            }
        }
    }
    let Some((_, head)) = first else { return Ok(exit_code::NOTHING_SELECTED) };
    // Sort the tests as in the points file. Those that it does not name come first, by name.
    let mut tests: Vec<String> = all.test_names().map(str::to_owned).collect();
    if let Ok(grading) = Grading::read_in_project(&args.place.workspace) {
        let names: Vec<String> = grading.test_names().collect();
        tests.sort_by_key(|test| names.iter().position(|name| name == test));
    }
    if let Some(out) = &args.out {
        write_stress_runs(&args.results, out, head.clone())?;
        let document = junit::stress_document(&all, &tests, &Times::default());
        files::write_text(&document, &out.join(junit::FILE))?;
    }
    print::out(rates::text(&all, &tests, &head, None, None));
    Ok(worst_code(&all))
}

/// Writes each run once, and copies the files that were kept of it.
fn write_stress_runs(results: &[PathBuf], out: &Path, head: Head) -> Result<(), GradeError> {
    let mut log = Log::begin(out, head.for_share(None))?;
    let mut written = Tally::default();
    for from in results {
        let mut done = Ok(());
        results::read(from, |entry| {
            if done.is_ok() && written.add(&entry) {
                done = copy_kept(&entry, from, out).and_then(|()| log.add(entry));
            }
        })?;
        done?;
    }
    log.flush()
}

fn copy_kept(entry: &Entry, from: &Path, out: &Path) -> Result<(), GradeError> {
    let Entry::Run(run) = entry else { return Ok(()) };
    let Some(kept) = &run.kept else { return Ok(()) };
    let to = out.join(kept);
    copy(&from.join(kept), &to).map(drop).map_err(GradeError::not_written(to))
}
