//! Runs the steps of a release, and remembers those that passed.

use std::collections::BTreeMap;
use std::env::consts;
use std::path::PathBuf;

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
    measurement: Measurement,
}

/// A folder with a record for each step that has passed.
pub(super) struct Progress<'a> {
    pub(super) sh: &'a Shell,
    pub(super) folder: PathBuf,
}

impl Progress<'_> {
    fn file(&self, step: &Step) -> PathBuf {
        self.folder.join("passed").join(step.name.replace("::", ".") + ".json")
    }

    /// An interruption may leave half a record. Its step then runs again.
    fn passed(&self, step: &Step) -> Option<Passed> {
        read_json(self.sh, self.file(step)).ok()
    }

    /// Runs the named steps, or else those that have not passed.
    pub(super) fn run(&self, all: &[Step], names: &[String]) -> Result<()> {
        let mut selected = steps::select(all, names)?;
        selected.retain(|step| !names.is_empty() || self.passed(step).is_none());
        // After a failure or an interruption, an earlier pass must not count.
        selected.iter().try_for_each(|step| self.sh.remove_path(self.file(step)))?;
        steps::run_all("release", &selected, |step| self.run_step(step))
    }

    fn run_step(&self, step: &Step) -> Result<()> {
        let sh = self.sh;
        let (commit, before, mut figures) = (commit(sh)?, framework(sh)?, Figures::default());
        match step.run {
            Action::Check(check) => check(sh)?,
            Action::Measure(measure) => measure(sh, &mut figures)?,
        }
        ensure!(framework(sh)? == before, "the framework changed during this step");
        let measurement = Measurement { framework: before, machine: machine(sh)?, figures };
        let record = serde_json::to_string_pretty(&Passed { commit, measurement })?;
        Ok(sh.write_file(self.file(step), record)?)
    }

    pub(super) fn ensure_none_is_older(&self, all: &[Step]) -> Result<()> {
        let head = commit(self.sh)?;
        let is_older = |step: &&Step| self.passed(step).is_some_and(|it| it.commit != head);
        let older = Vec::from_iter(all.iter().filter(is_older).map(|step| step.name));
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
                Some(Passed { commit, .. }) if commit == head => format!("passed at {commit}"),
                Some(Passed { commit, .. }) => {
                    format!("passed at {commit}; run it again if a later change affects it")
                }
                None => "has not passed".to_owned(),
            };
            println!("{:24} {status}", step.name);
        }
        Ok(())
    }

    /// Fails unless every step has passed.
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

/// The commit, and a checksum of the changes since.
fn commit(sh: &Shell) -> Result<String> {
    let head = cmd!(sh, "git rev-parse --short=8 HEAD").read()?;
    let diff = cmd!(sh, "git diff HEAD").output()?.stdout;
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
    use super::*;

    /// Each passes while its file exists.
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

    #[test]
    fn a_release_resumes_and_has_figures_only_while_every_step_has_passed() -> Result<()> {
        let folder = tempfile::tempdir()?;
        let sh = &crate::shell::at(&Shell::new()?, &folder);
        cmd!(sh, "git init -q").run()?;
        cmd!(sh, "git -c user.name=a -c user.email=a@lab.invalid commit -qm a --allow-empty")
            .run()?;
        sh.write_file("grade.sh", "echo 'raftlab 9.9.9 (1a2b)'")?;
        let progress = Progress { sh, folder: "progress".into() };
        let figures = || match progress.figures(STEPS) {
            Ok(figures) => serde_json::to_string(&figures).expect("JSON"),
            Err(error) => error.to_string(),
        };

        sh.write_file("measure", "first")?;
        assert!(progress.run(STEPS, &[]).is_err(), "the check fails");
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
