//! Combines the results of several machines: of stress runs, or of a class.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

use crate::cli::MergeArgs;
use crate::error::GradeError;
use crate::files::copy;
use crate::grade::submission::remove_files_of_old_code;
use crate::grading::Grading;
use crate::log::{self, Entry, FILE, Head, Log, Report, Tally};
use crate::source::shard::Shard;
use crate::stress::worst_code;
use crate::view::files::write_class;
use crate::view::{class, rates};
use crate::{exit_code, print};

/// Reads all results, refuses them if they do not belong together, and prints one table.
pub(crate) fn merge(args: &MergeArgs) -> Result<u8, GradeError> {
    if args.results.iter().any(|results| results.is_file() || results.join(FILE).exists()) {
        merge_stress_runs(args)
    } else {
        merge_class(args)
    }
}

fn merge_stress_runs(args: &MergeArgs) -> Result<u8, GradeError> {
    let mut all = Tally::default();
    let mut first: Option<(&Path, Head)> = None;
    for path in &args.results {
        let head = log::read(path, |entry| {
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
    // In the order of the battery, as far as the file of points names the tests; otherwise by name.
    let mut tests: Vec<String> = all.test_names().map(str::to_owned).collect();
    if let Ok(grading) = Grading::of_project(&args.place.workspace) {
        let names: Vec<String> = grading.test_names().collect();
        tests.sort_by_key(|test| names.iter().position(|name| name == test));
    }
    if let Some(out) = &args.out {
        write_stress_runs(&args.results, out, head.clone())?;
    }
    print::out(rates::text(&all, &tests, &head, None, None));
    Ok(worst_code(&all))
}

/// Writes each run once, and copies the files that were kept of it.
fn write_stress_runs(results: &[PathBuf], out: &Path, head: Head) -> Result<(), GradeError> {
    let mut log = Log::begin(out, head.of_share(None))?;
    let mut written = Tally::default();
    for from in results {
        let mut done = Ok(());
        log::read(from, |entry| {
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

/// The folder, the head of the log and the report of each submission, by its name.
type Submissions = BTreeMap<String, (PathBuf, Head, Report)>;

/// Each submission counts once; if several machines graded it, the last results count.
fn merge_class(args: &MergeArgs) -> Result<u8, GradeError> {
    let mut submissions: Submissions = BTreeMap::new();
    for folder in &args.results {
        for report in log::reports(folder)? {
            let own = folder.join(&report.submission);
            let head = log::read(&own, drop)?;
            let known = submissions.get(&report.submission);
            if let Some((one, known, _)) = known.or_else(|| submissions.values().next()) {
                known.check(one, &head, &own)?;
            }
            submissions.insert(report.submission.clone(), (own, head, report));
        }
    }
    let shards = submissions.values().filter_map(|(_, head, _)| head.shard.as_ref()?.parse().ok());
    let shards: Vec<Shard> = shards.collect();
    let count = shards.first().map_or(0, |shard| shard.count);
    for shard in (0..count).map(|index| Shard { index, count }).filter(|it| !shards.contains(it)) {
        print::remark!("note    these results have no submission of share {shard}");
    }
    if let Some(out) = &args.out {
        keep_results_in(out, &mut submissions)?;
    }
    let reports: Vec<_> = submissions.values().map(|(.., report)| report.clone()).collect();
    if let Some(out) = &args.out {
        for (name, (own, ..)) in &submissions {
            let to = out.join(name);
            // A file that is copied onto itself becomes empty.
            if own.canonicalize().ok() != to.canonicalize().ok() {
                remove_files_of_old_code(&to);
                copy(own, &to).map_err(GradeError::not_written(to))?;
            }
        }
        write_class(&reports, out)?;
    }
    print::out(class::text(&reports));
    Ok(log::worst_code(&reports))
}

/// Adds the submissions that only `out` has, and prefers those that were graded again there. So a
/// second merge loses no results.
fn keep_results_in(out: &Path, submissions: &mut Submissions) -> Result<(), GradeError> {
    let log_in = |folder: &Path| std::fs::read(folder.join(FILE)).unwrap_or_default();
    for report in log::with_earlier(out, Vec::new()) {
        let own = out.join(&report.submission);
        let head = log::read(&own, drop)?;
        if let Some((other, ..)) = submissions.get(&report.submission) {
            if head.shard.is_some() || log_in(other).starts_with(&log_in(&own)) {
                continue; // an earlier merge has copied it
            }
            let (own, other) = (own.display(), other.display());
            print::remark!(
                "note    `{own}` was graded separately and stays; delete it to get `{other}`"
            );
        }
        let mut others = submissions.values().filter(|(.., it)| it.submission != report.submission);
        if let Some((one, known, _)) = others.next() {
            known.check(one, &head, &own)?;
        }
        submissions.insert(report.submission.clone(), (own, head, report));
    }
    Ok(())
}
