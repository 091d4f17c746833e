//! Runs the steps of a release, and remembers those that passed.
//!
//! A release takes many hours. Each step has a file of its own, so the records of several machines can be
//! copied into one folder.

use std::collections::BTreeMap;
use std::env::consts;
use std::path::{Path, PathBuf};
use std::time::Instant;

use anyhow::{Context, Result, ensure};
use serde::{Deserialize, Serialize};
use xshell::{Shell, cmd};

use super::table::{Action, Step};
use crate::figures::{Figures, Measurement, Published};
use crate::shell::{find, read_json};
use crate::steps;

/// The record of a step that has passed.
#[derive(Serialize, Deserialize)]
struct Passed {
    commit: String,
    seconds: u64,
    measurement: Measurement,
}

/// A folder with a record for each step that has passed.
pub(super) struct Progress<'a> {
    sh: &'a Shell,
    records: &'a Path,
}

impl<'a> Progress<'a> {
    pub(super) fn new(sh: &'a Shell, records: &'a Path) -> Self {
        Progress { sh, records }
    }

    /// Deletes the records of these steps. It leaves the folder, because the user may have chosen
    /// one with other files.
    pub(super) fn forget(&self, all: &[Step]) -> Result<()> {
        Ok(all.iter().try_for_each(|step| self.sh.remove_path(self.file(step)))?)
    }

    /// The path of a step's record. Each version has its own folder, so that results never carry
    /// over to another version.
    fn file(&self, step: &Step) -> PathBuf {
        self.records.join(env!("CARGO_PKG_VERSION")).join(step.name.replace("::", ".") + ".json")
    }

    /// The record of a step, if it has passed. A record that an interruption left incomplete counts
    /// as missing, so its step runs again.
    fn passed(&self, step: &Step) -> Option<Passed> {
        read_json(self.sh, self.file(step)).ok()
    }

    /// Runs the named steps, or else those that have not passed.
    pub(super) fn run(&self, all: &[Step], names: &[String]) -> Result<()> {
        let mut selected = steps::select(all, names)?;
        selected.retain(|step| !names.is_empty() || self.passed(step).is_none());
        // Delete the old records first, so that they do not count if a step now fails or is
        // interrupted.
        selected.iter().try_for_each(|step| self.sh.remove_path(self.file(step)))?;
        let command = format!("release --records {:?}", self.records);
        steps::run_all(&command, &selected, |step| self.run_step(step))
    }

    fn run_step(&self, step: &Step) -> Result<()> {
        let sh = self.sh;
        let commit = commit(sh)?;
        let before = framework(sh)?;
        let mut figures = Figures::default();
        let start = Instant::now();
        match step.run {
            Action::Check(check) => check(sh)?,
            Action::Measure(measure) => measure(sh, &mut figures)?,
        }
        let seconds = start.elapsed().as_secs();
        ensure!(framework(sh)? == before, "the framework changed during this step");
        let measurement = Measurement { framework: before, machine: machine(sh)?, figures };
        let record = serde_json::to_string_pretty(&Passed { commit, seconds, measurement })? + "\n";
        Ok(sh.write_file(self.file(step), record)?)
    }

    /// Fails if the project has changed since any step passed.
    pub(super) fn ensure_none_is_older(&self, all: &[Step]) -> Result<()> {
        let head = commit(self.sh)?;
        let is_older = |step: &&Step| self.passed(step).is_some_and(|it| it.commit != head);
        let older: Vec<_> = all.iter().filter(is_older).map(|step| step.name).collect();
        ensure!(
            older.is_empty(),
            "the project has changed since these steps passed: {}\n\
             Start again with --fresh, or run the affected steps by name and continue with --keep-older",
            older.join(" ")
        );
        Ok(())
    }

    pub(super) fn print(&self, all: &[Step]) -> Result<()> {
        let head = commit(self.sh)?;
        for step in all {
            let status = match self.passed(step) {
                Some(Passed { commit, seconds, .. }) => {
                    let advice = if commit == head {
                        ""
                    } else {
                        "; run it again if a later change affects it"
                    };
                    format!("passed at {commit} in {} min{advice}", seconds.div_ceil(60))
                }
                None => "has not passed".to_owned(),
            };
            println!("{:24} {status}", step.name);
        }
        Ok(())
    }

    /// Collects the figures of all steps. Fails unless every step has passed.
    pub(super) fn figures(&self, all: &[Step]) -> Result<Published> {
        let mut steps = BTreeMap::new();
        for step in all {
            let passed =
                self.passed(step).with_context(|| format!("{} has not passed", step.name))?;
            if let Action::Measure(_) = step.run {
                steps.insert(step.name.to_owned(), passed.measurement);
            }
        }
        Ok(Published { release: env!("CARGO_PKG_VERSION").to_owned(), steps })
    }
}

/// The hash of the last commit, and a checksum of the uncommitted changes if there are any.
fn commit(sh: &Shell) -> Result<String> {
    // Cut the hash here: the length of git's own abbreviation depends on the objects in the clone.
    let head = cmd!(sh, "git rev-parse HEAD").read()?.chars().take(8).collect();
    let diff = cmd!(sh, "git diff --full-index HEAD").output()?.stdout;
    Ok(if diff.is_empty() { head } else { format!("{head}+{:08x}", crc32fast::hash(&diff)) })
}

fn framework(sh: &Shell) -> Result<String> {
    Ok(find(r"\((\w+)\)", &cmd!(sh, "sh grade.sh --version").read()?)?.to_owned())
}

fn machine(sh: &Shell) -> Result<String> {
    let cores = std::thread::available_parallelism()?;
    let memory_kib: u64 = find(r"^MemTotal: +(\d+)", &sh.read_file("/proc/meminfo")?)?.parse()?;
    let memory_gib = memory_kib.div_ceil(1 << 20);
    Ok(format!("{cores} {} cores with {memory_gib} GiB of memory, under Linux", consts::ARCH))
}

#[cfg(all(test, target_os = "linux"))]
mod tests {
    use tempfile::TempDir;

    use super::*;

    const RECORDS: &str = "../records";

    /// Two steps, each of which passes if its file exists.
    const STEPS: &[Step] = &[
        Step::new("a::check", "", Action::Check(|sh| Ok(sh.read_file("check").map(drop)?))),
        Step::new(
            "a::measure",
            "",
            Action::Measure(|sh, figures| {
                figures.fact("the file", sh.read_file("measure")?);
                Ok(())
            }),
        ),
    ];

    /// A repository in which no step passes yet.
    fn project(folder: &TempDir) -> Result<Shell> {
        let sh = crate::shell::at(&Shell::new()?, folder);
        sh.change_dir(sh.create_dir("project")?);
        cmd!(sh, "git init -q").run()?;
        sh.write_file("grade.sh", "echo 'raftlab 9.9.9 (1a2b)'")?;
        commit_all(&sh)?;
        Ok(sh)
    }

    fn commit_all(sh: &Shell) -> Result<()> {
        cmd!(sh, "git add --all").run()?;
        Ok(cmd!(sh, "git -c user.name=a -c user.email=a@lab.invalid commit -qm a").run()?)
    }

    #[test]
    fn a_clone_with_a_copy_of_the_records_continues_until_the_project_changes() -> Result<()> {
        let folder = tempfile::tempdir()?;
        let first = &project(&folder)?;
        first.write_file("measure", "first")?;
        Progress::new(first, Path::new(RECORDS)).run(STEPS, &["a::measure".to_owned()])?;
        cmd!(first, "git clone -q . ../clone").run()?;
        cmd!(first, "cp -r {RECORDS} ../copied").run()?;

        let second = &crate::shell::at(first, "../clone");
        let progress = Progress::new(second, Path::new("../copied"));
        progress.ensure_none_is_older(STEPS)?;
        second.write_file("check", "")?;
        progress.run(STEPS, &[])?;
        let figures = serde_json::to_string(&progress.figures(STEPS)?)?;
        assert!(figures.contains("first"), "{figures}");

        commit_all(second)?;
        assert!(progress.ensure_none_is_older(STEPS).is_err(), "the commit adds the file `check`");
        let other_file = progress.file(&STEPS[1]).with_file_name("notes.txt");
        second.write_file(&other_file, "")?;
        progress.forget(STEPS)?;
        assert!(second.path_exists(other_file), "it is no record");
        assert!(progress.passed(&STEPS[1]).is_none(), "the records are gone");
        Ok(())
    }

    #[test]
    fn a_release_resumes_and_has_figures_only_while_every_step_has_passed() -> Result<()> {
        let folder = tempfile::tempdir()?;
        let sh = &project(&folder)?;
        let progress = Progress::new(sh, Path::new(RECORDS));
        let figures = || match progress.figures(STEPS) {
            Ok(figures) => serde_json::to_string(&figures).expect("JSON"),
            Err(error) => error.to_string(),
        };

        sh.write_file("measure", "first")?;
        let error = progress.run(STEPS, &[]).expect_err("the check fails").to_string();
        assert!(error.ends_with("release --records \"../records\" a::check"), "{error}");
        assert_eq!(figures(), "a::check has not passed");

        sh.write_file("check", "")?;
        sh.write_file("measure", "second")?;
        progress.run(STEPS, &[])?;
        assert!(figures().contains("first") && figures().contains("1a2b"), "{}", figures());
        progress.run(STEPS, &["a::measure".to_owned()])?;
        assert!(figures().contains("second"), "a named step runs again");

        progress.ensure_none_is_older(STEPS)?;
        cmd!(sh, "git add measure").run()?;
        let error = progress.ensure_none_is_older(STEPS).expect_err("the project has changed");
        assert!(error.to_string().contains("passed: a::check a::measure"), "{error}");

        sh.remove_path("check")?;
        assert!(progress.run(STEPS, &["a".to_owned()]).is_err(), "the check fails again");
        assert_eq!(figures(), "a::check has not passed");
        Ok(())
    }
}
