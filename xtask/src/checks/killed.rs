//! Kills a grading at random moments, and resumes it each time. It must end with the results of an
//! undisturbed grading, and leave nothing behind.

use std::collections::BTreeSet;
use std::path::Path;
use std::process::{Command, Stdio};
use std::time::{Duration, Instant};

use anyhow::{Result, ensure};
use xshell::{Cmd, Shell, cmd};

use super::course::write_class;
use crate::shell::{ExitCodes, VERDICTS, find};

const KILL_COUNT: usize = 20;
const SUBMISSION_COUNT: usize = 6;

pub(crate) fn check(sh: &Shell) -> Result<()> {
    let scratch = tempfile::tempdir()?;
    let folder = scratch.path();
    cmd!(sh, "chmod 711 {folder}").run()?; // the sandbox gives each run its own user
    let class = write_class(sh, folder, SUBMISSION_COUNT)?;
    // Use a private TMPDIR, so that the files of other gradings do not count as leftovers.
    let tmp = sh.create_dir(folder.join("tmp"))?;
    let grade = |name: &str| {
        cmd!(sh, "./grade.sh {class} 2A --seed 1 --out {folder}/{name}").env("TMPDIR", &tmp)
    };

    // The first grading also builds the framework, so only the second is timed.
    grade("first").read_expecting(VERDICTS)?;
    let start = Instant::now();
    grade("whole").read_expecting(VERDICTS)?;
    let mut duration = start.elapsed();

    let mut kill_count = 0;
    let mut is_disturbed = false;
    while kill_count < KILL_COUNT {
        let delay = duration.mul_f64(rand::random());
        if kill_after(grade("killed"), delay)? {
            kill_count += 1;
            is_disturbed = true;
            println!("kill {kill_count}, after {delay:.1?}");
            continue;
        }
        compare(sh, folder)?;
        if !is_disturbed {
            duration = delay; // gradings have become faster
        }
        sh.remove_path(folder.join("killed"))?;
        is_disturbed = false;
    }
    grade("killed").read_expecting(VERDICTS)?;
    compare(sh, folder)?;
    check_leftovers(sh, folder)
}

/// Starts a grading, and kills it after `delay`. Returns whether the grader was still running. It
/// is an error if the grader crashes by itself.
fn kill_after(grade: Cmd<'_>, delay: Duration) -> Result<bool> {
    let mut grader = Command::from(grade).stdout(Stdio::null()).spawn()?;
    let deadline = Instant::now() + delay;
    while Instant::now() < deadline {
        if let Some(status) = grader.try_wait()? {
            let is_verdict = status.code().is_some_and(|code| VERDICTS.contains(&code));
            ensure!(is_verdict, "the grader ended with {status}");
            return Ok(false);
        }
        std::thread::sleep(Duration::from_millis(1));
    }
    grader.kill()?;
    Ok(grader.wait()?.code().is_none())
}

fn compare(sh: &Shell, folder: &Path) -> Result<()> {
    cmd!(sh, "diff {folder}/whole/scores.csv {folder}/killed/scores.csv").run()?;
    let list = |name: &str| cmd!(sh, "find {folder}/{name} -printf").arg("%P\n").read();
    compare_files(&list("whole")?, &list("killed")?)
}

/// Compares two lists of paths. A file in the cache is named by a hash of a log, which has the times
/// of its grading. So those files are only counted.
fn compare_files(whole: &str, killed: &str) -> Result<()> {
    let is_cached = |path: &&str| path.starts_with(".cache/");
    let (whole_cache, whole): (BTreeSet<_>, _) = whole.lines().partition(is_cached);
    let (killed_cache, killed): (BTreeSet<_>, _) = killed.lines().partition(is_cached);
    let different = &whole ^ &killed;
    ensure!(different.is_empty(), "only one of the gradings has {different:?}");
    ensure!(killed_cache.len() == whole_cache.len(), "the caches have different numbers of files");
    Ok(())
}

fn check_leftovers(sh: &Shell, folder: &Path) -> Result<()> {
    let files = cmd!(sh, "find {folder} -name .*.new -o -path {folder}/tmp/*").read()?;
    ensure!(files.is_empty(), "the gradings have left files:\n{files}");
    let cgroups = cmd!(sh, "find /sys/fs/cgroup -type d -name lab-[0-9]*-*");
    for cgroup in cgroups.ignore_status().ignore_stderr().read()?.lines() {
        let grader = find(r".*/lab-(\d+)-", cgroup)?;
        ensure!(sh.path_exists(format!("/proc/{grader}")), "a grading has left {cgroup}");
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::compare_files;

    #[test]
    fn only_the_names_in_the_cache_may_differ() {
        let whole = "scores.csv\n.cache/1a";
        assert!(compare_files(whole, ".cache/2b\nscores.csv").is_ok());
        assert!(compare_files(whole, "scores.csv\n.cache/2b\n.cache/3c").is_err());
        assert!(compare_files(whole, "scores.csv\n.cache/2b\n.journal.json").is_err());
        assert!(compare_files(whole, ".cache/2b").is_err());
    }
}
