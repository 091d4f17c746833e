//! Runs the steps of a release, and remembers those that passed.
//!
//! A release takes many hours, so its records belong in git: they outlive the build folder and the
//! machine. Each step has a file of its own, so the records of several machines merge without a conflict.

use std::collections::BTreeMap;
use std::env::consts;
use std::time::Instant;

use anyhow::{Context, Result, ensure};
use serde::{Deserialize, Serialize};
use xshell::{Shell, cmd};

use super::table::{Action, Step};
use crate::figures::{Figures, Measurement, Published};
use crate::shell::{find, read_json};
use crate::steps;

/// Each version has its own folder in it, so that results never carry over to another version.
const RECORDS: &str = "xtask/passed";

/// The record of a step that has passed.
#[derive(Serialize, Deserialize)]
struct Passed {
    commit: String,
    seconds: u64,
    measurement: Measurement,
}

/// The records of the steps that have passed.
pub(super) struct Progress<'a> {
    sh: &'a Shell,
}

impl<'a> Progress<'a> {
    pub(super) fn new(sh: &'a Shell) -> Self {
        Progress { sh }
    }

    /// Deletes all records, including those of earlier versions.
    pub(super) fn forget(&self) -> Result<()> {
        Ok(self.sh.remove_path(RECORDS)?)
    }

    /// The record of a step, if it has passed. A record that an interruption left incomplete counts
    /// as missing, so its step runs again.
    fn passed(&self, step: &Step) -> Option<Passed> {
        read_json(self.sh, file(step)).ok()
    }

    /// Runs the named steps, or else those that have not passed.
    pub(super) fn run(&self, all: &[Step], names: &[String]) -> Result<()> {
        let mut selected = steps::select(all, names)?;
        selected.retain(|step| !names.is_empty() || self.passed(step).is_none());
        // Delete the old records first, so that they do not count if a step now fails or is
        // interrupted.
        selected.iter().try_for_each(|step| self.sh.remove_path(file(step)))?;
        steps::run_all("release", &selected, |step| self.run_step(step))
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
        Ok(sh.write_file(file(step), record)?)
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

fn file(step: &Step) -> String {
    format!("{RECORDS}/{}/{}.json", env!("CARGO_PKG_VERSION"), step.name.replace("::", "."))
}

/// The hash of the last commit that changed the project, and a checksum of the uncommitted changes if
/// there are any. Changes of the records do not count.
fn commit(sh: &Shell) -> Result<String> {
    let project = &format!(":(exclude){RECORDS}");
    let hash = cmd!(sh, "git rev-list -1 HEAD -- {project}").read()?;
    // Cut the hash here: the length of git's own abbreviation depends on the objects in the clone.
    let head = hash.chars().take(8).collect();
    let diff = cmd!(sh, "git diff --full-index HEAD -- {project}").output()?.stdout;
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

    /// Two steps, each of which passes if its file exists next to the project.
    const STEPS: &[Step] = &[
        Step::new("a::check", "", Action::Check(|sh| Ok(sh.read_file("../check").map(drop)?))),
        Step::new(
            "a::measure",
            "",
            Action::Measure(|sh, figures| {
                figures.fact("the file", sh.read_file("../measure")?);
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
    fn a_clone_continues_from_committed_records_until_the_project_changes() -> Result<()> {
        let folder = tempfile::tempdir()?;
        let first = &project(&folder)?;
        first.write_file("../measure", "first")?;
        Progress::new(first).run(STEPS, &["a::measure".to_owned()])?;
        commit_all(first)?;
        cmd!(first, "git clone -q . ../clone").run()?;

        let second = &crate::shell::at(first, "../clone");
        let progress = Progress::new(second);
        progress.ensure_none_is_older(STEPS)?;
        second.write_file("../check", "")?;
        second.write_file("../measure", "second")?;
        progress.run(STEPS, &[])?;
        let figures = serde_json::to_string(&progress.figures(STEPS)?)?;
        assert!(figures.contains("first"), "{figures}");

        // This changes a committed record, which is no change of the project either.
        progress.run(STEPS, &["a::measure".to_owned()])?;
        progress.ensure_none_is_older(STEPS)?;

        second.write_file("README.md", "")?;
        commit_all(second)?;
        assert!(progress.ensure_none_is_older(STEPS).is_err(), "the commit adds a file");
        progress.forget()?;
        assert!(progress.passed(&STEPS[1]).is_none(), "the records are gone");
        Ok(())
    }

    #[test]
    fn a_release_resumes_and_has_figures_only_while_every_step_has_passed() -> Result<()> {
        let folder = tempfile::tempdir()?;
        let sh = &project(&folder)?;
        let progress = Progress::new(sh);
        let figures = || match progress.figures(STEPS) {
            Ok(figures) => serde_json::to_string(&figures).expect("JSON"),
            Err(error) => error.to_string(),
        };

        sh.write_file("../measure", "first")?;
        let error = progress.run(STEPS, &[]).expect_err("the check fails").to_string();
        assert!(error.ends_with("release a::check"), "{error}");
        assert_eq!(figures(), "a::check has not passed");

        sh.write_file("../check", "")?;
        sh.write_file("../measure", "second")?;
        progress.run(STEPS, &[])?;
        assert!(figures().contains("first") && figures().contains("1a2b"), "{}", figures());
        progress.run(STEPS, &["a::measure".to_owned()])?;
        assert!(figures().contains("second"), "a named step runs again");

        progress.ensure_none_is_older(STEPS)?;
        sh.write_file("grade.sh", "echo 'raftlab 9.9.9 (1a2b)' # edited")?;
        let error = progress.ensure_none_is_older(STEPS).expect_err("the project has changed");
        assert!(error.to_string().contains("passed: a::check a::measure"), "{error}");

        sh.remove_path("../check")?;
        assert!(progress.run(STEPS, &["a".to_owned()]).is_err(), "the check fails again");
        assert_eq!(figures(), "a::check has not passed");
        Ok(())
    }
}
