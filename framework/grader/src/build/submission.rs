//! Builds a battery binary from a submission's sources, and checks that it may run.

use std::path::{Path, PathBuf};
use std::{fs, io};

use lab_bans::{Forbidden, find_hole, find_log_level};

use super::arguments::Optimisation;
use super::hidden::{self, HiddenTests};
use super::shared::LINE_TABLES;
use super::{foreign, statics};
use crate::build::compile::Diagnosis;
use crate::build::workspace::{Battery, Framework, NotBuilt, sources_in, target_of};
use crate::error::GradeError;
use crate::lab::STAGE_FILE;
use crate::lab::student_crates::{self, BASE, STANDALONE};
use crate::run::runner::Runner;
use crate::sandbox::Limits;
use crate::students::intake::Sources;
use crate::support::files::{copy, set_mode};
use crate::support::print::remark;

/// A submission may take this many times as long to build as the reference, even if that exceeds
/// the configured limits.
const TIMES_THE_REFERENCE: u32 = 5;
/// The build of the reference may take this many times the current time limits.
const TIMES_THE_LIMITS: u32 = 20;

/// How a battery is built.
#[derive(Clone, Copy)]
pub(crate) struct BuildTask<'a> {
    /// The folder for the binary. Runs must be able to reach it.
    pub(crate) home: &'a Path,
    pub(crate) runner: &'a Runner,
    pub(crate) optimisation: Optimisation,
}

/// A battery with those crates of a submission that compile.
pub(crate) struct Built {
    pub(crate) battery: PathBuf,
    /// The crates that do not compile, each with the reason.
    pub(crate) left_out: Vec<(&'static str, Diagnosis)>,
}

impl Framework {
    /// Adds the tests in `folder` to all later builds. Also replaces the framework's own battery
    /// with one that is built from these tests and `sources`.
    pub(crate) fn add_hidden_tests(
        &mut self,
        folder: &Path,
        sources: &Sources,
        task: BuildTask<'_>,
    ) -> Result<(), GradeError> {
        if self.contains(folder) {
            let fact =
                "they are inside a crate of the lab, so a hand-out could have them".to_owned();
            return Err(hidden::wrong(folder, fact, "move them to a folder of their own"));
        }
        if self.root.join(STAGE_FILE).exists() {
            let fact = "this hand-out is staged, so its battery may lack their crates".to_owned();
            return Err(hidden::wrong(
                folder,
                fact,
                "grade in the project, or in a whole hand-out",
            ));
        }
        self.hidden = Some(HiddenTests::read(folder)?);
        remark!("build   the hidden tests");
        let why = match self.build_whole(sources, task) {
            Ok(battery) => {
                self.battery = battery;
                return Ok(());
            }
            Err(why) => why.into_text(),
        };
        let why = why.replace("tests/tests/hidden", &folder.to_string_lossy());
        Err(hidden::wrong(folder, why, "fix them"))
    }

    /// Builds the `reference` like a submission, to test the machine and the toolchain. Does
    /// nothing if the working tree has changed manifests: its code may depend on the changes, so a
    /// failure would prove nothing.
    pub(crate) fn build_checked(
        &self,
        reference: &Sources,
        task: BuildTask<'_>,
    ) -> Result<(), NotBuilt> {
        if self.originals.is_some() {
            return Ok(());
        }
        self.build_whole(&self.only_needed(reference), task).map(drop)
    }

    /// Does the same as [`Framework::build_whole`], but leaves out the crates that do not
    /// compile, and those that no test needs.
    pub(crate) fn build_what_compiles(
        &self,
        sources: &Sources,
        task: BuildTask<'_>,
    ) -> Result<Built, NotBuilt> {
        let build = |sources: &Sources| self.build_whole(sources, task);
        let mut kept = self.only_needed(sources);
        let mut left_out = Vec::new();
        loop {
            match build(&kept) {
                Ok(battery) => return Ok(Built { battery, left_out }),
                Err(NotBuilt::DoesNotCompile(why)) => {
                    let (broken, why) = match broken_service(&kept, why, build) {
                        // No service is the cause, so blame Raft. Lab 1 can still be graded without
                        // it.
                        Err(NotBuilt::DoesNotCompile(why))
                            if kept.has_crate(BASE) && kept.has_crate(STANDALONE) =>
                        {
                            (BASE, why)
                        }
                        found => found?,
                    };
                    kept = kept.only(|krate| !student_crates::needs(krate, broken));
                    left_out.push((broken, why));
                }
                Err(other) => return Err(other),
            }
        }
    }

    fn only_needed(&self, sources: &Sources) -> Sources {
        sources.only(|krate| self.needed.contains(krate))
    }

    /// Builds `sources`, checks the compiled code, and returns the path of the binary.
    pub(super) fn build_whole(
        &self,
        sources: &Sources,
        task: BuildTask<'_>,
    ) -> Result<PathBuf, NotBuilt> {
        match self.build_fairly(sources, task) {
            // The optimiser removes statics and calls that have no effect, and those are allowed.
            // So only a fully optimised build can refuse a submission.
            Err(NotBuilt::Refused(_)) if task.optimisation != Optimisation::Full => {
                self.build_fairly(sources, BuildTask { optimisation: Optimisation::Full, ..task })
            }
            built => built,
        }
    }

    /// Builds `sources`, and tries again if the machine may have caused a failure.
    ///
    /// Some sources crash the compiler, or keep it busy. A slow or broken
    /// machine looks the same. So this function builds the reference between two tries that fail. If
    /// that works, and takes a fraction of the limits, the sources are the cause.
    fn build_fairly(&self, sources: &Sources, task: BuildTask<'_>) -> Result<PathBuf, NotBuilt> {
        let limits = self.limits();
        let first = self.build_once(sources, task, limits);
        let is_out_of_time = match &first {
            Err(NotBuilt::Crashed(_)) => false,
            Err(NotBuilt::DoesNotCompile(why)) if why.is_out_of_time => true,
            _ => return first,
        };
        let raised = match self.limits_by_reference(task) {
            Ok(raised) if is_out_of_time && raised.cpu == limits.cpu => return first,
            Ok(raised) => raised,
            Err(NotBuilt::Interrupted) => return Err(NotBuilt::Interrupted),
            Err(why) => {
                let why = why.into_text();
                return Err(NotBuilt::ByMachine(format!(
                    "the reference does not build either: {why}"
                )));
            }
        };
        match self.build_once(sources, task, raised) {
            Err(NotBuilt::Crashed(why)) => {
                Err(NotBuilt::DoesNotCompile(Diagnosis::from_crash(why)))
            }
            second => second,
        }
    }

    /// Builds the reference, and raises the limits for all later builds if it comes near them.
    fn limits_by_reference(&self, task: BuildTask<'_>) -> Result<Limits, NotBuilt> {
        let reference = self.only_needed(&sources_in(&self.root)?);
        let folder = self.copy(&reference)?;
        let mut generous = self.limits();
        generous.cpu *= TIMES_THE_LIMITS;
        generous.wall *= TIMES_THE_LIMITS;
        let took =
            self.build(&reference, folder.path(), task.runner, task.optimisation, generous)?;
        let mut limits = self.limits.lock();
        limits.cpu = limits.cpu.max(took.cpu * TIMES_THE_REFERENCE);
        limits.wall = limits.wall.max(took.wall * TIMES_THE_REFERENCE);
        Ok(*limits)
    }

    fn build_once(
        &self,
        sources: &Sources,
        BuildTask { home, runner, optimisation }: BuildTask<'_>,
        limits: Limits,
    ) -> Result<PathBuf, NotBuilt> {
        let folder = self.copy(sources)?;
        let folder = folder.path();
        let battery = match self.build(sources, folder, runner, optimisation, limits) {
            Err(NotBuilt::DoesNotCompile(why)) => {
                return Err(hide_foreign_code(&why, sources, folder)?);
            }
            built => built?,
        };
        let objections = objections(&battery, sources, folder)?;
        if !objections.is_empty() {
            return Err(NotBuilt::Refused(objections));
        }
        fs::create_dir_all(home)?;
        set_mode(home, 0o755)?;
        let to = home.join("battery");
        fs::copy(&battery.path, &to)?;
        let line_tables = battery.path.with_extension(LINE_TABLES);
        if line_tables.is_dir() {
            copy(&line_tables, &to.with_extension(LINE_TABLES))?;
        }
        set_mode(&to, 0o755)?;
        Ok(to)
    }
}

/// Finds a service crate that keeps `sources` from compiling. Returns an error if no service is the
/// cause.
fn broken_service(
    sources: &Sources,
    why: Diagnosis,
    build: impl Fn(&Sources) -> Result<PathBuf, NotBuilt>,
) -> Result<(&'static str, Diagnosis), NotBuilt> {
    let services: Vec<_> = student_crates::services().filter(|it| sources.has_crate(it)).collect();
    let Some((last, others)) = services.split_last() else {
        return Err(NotBuilt::DoesNotCompile(why));
    };
    if why.crates.contains(BASE) {
        return Err(NotBuilt::DoesNotCompile(why));
    }
    if let Some(named) = services.iter().find(|service| why.crates.contains(**service)) {
        return Ok((named, why));
    }
    // The errors name no student crate: the compiler was stopped, or the battery fails because a
    // crate lacks a type. So build Raft alone, and then with one service at a time.
    build(&sources.only(|krate| krate == BASE))?;
    for service in others {
        match build(&sources.only(|krate| krate == BASE || krate == *service)) {
            Ok(_) => {}
            Err(NotBuilt::DoesNotCompile(why)) => return Ok((service, why)),
            Err(other) => return Err(other),
        }
    }
    Ok((last, why))
}

/// The reasons why the binary must not run. Empty if there are none.
fn objections(battery: &Battery, sources: &Sources, root: &Path) -> io::Result<String> {
    let mut lines: Vec<String> =
        sources.files.iter().filter_map(|(name, text)| find_hole(name, text)).collect();
    lines.extend(find_log_level(sources.files.iter().map(|(name, text)| (&**name, &**text))));
    let mut forbidden = statics::find(&battery.object)?.forbidden;
    for library in &battery.libraries {
        let found = statics::find(&library.path)?;
        forbidden.extend(found.forbidden);
        if !sources.has_crate(&library.krate) {
            continue; // an empty crate is in its place
        }
        let files = foreign::find(&library.krate, &target_of(root), root)?;
        for file in files.ok_or_else(|| io::Error::other("it has no notes"))? {
            lines.push(not_own(&library.krate, &file));
        }
        for found in found.statics {
            let name = found.name;
            let kind = found.kind;
            let bytes = found.byte_count;
            lines.push(format!("{} has a {kind}: {name} ({bytes} bytes)", library.krate));
        }
    }
    lines
        .extend(forbidden.iter().map(|forbidden| forbidden.message_at(&place(forbidden, sources))));
    if lines.iter().any(|line| line.contains("static: ")) {
        lines.push(
            "all servers of a test share it, but they may only communicate by messages: keep the state \
             in the server's own struct"
                .to_owned(),
        );
    }
    Ok(lines.join("\n"))
}

/// The file and line of a forbidden use, or "it" if no source file shows the use.
fn place(forbidden: &Forbidden, sources: &Sources) -> String {
    let line = |(name, text): (&String, &String)| Some(format!("{name}:{}", forbidden.line(text)?));
    sources.files.iter().find_map(line).unwrap_or_else(|| "it".to_owned())
}

/// The result for sources that do not compile. Their author must not see the compiler's messages if
/// these may quote files of other people, such as the reference's.
fn hide_foreign_code(why: &Diagnosis, sources: &Sources, root: &Path) -> io::Result<NotBuilt> {
    let mut certain = Vec::new();
    let mut suspected = Vec::new();
    for krate in why.crates.iter().filter(|krate| sources.has_crate(krate)) {
        if let Some(files) = foreign::find(krate, &target_of(root), root)? {
            certain.extend(files.iter().map(|file| not_own(krate, file)));
            continue;
        }
        for (name, text) in &sources.only(|other| other == krate).files {
            if foreign::may_read_files(text) {
                suspected.push(format!(
                    "it does not compile, and `{name}` may read other files: the compiler's \
                     messages are not shown, because they may quote these files"
                ));
            }
        }
    }
    Ok(if !certain.is_empty() {
        NotBuilt::Refused(certain.join("\n"))
    } else if suspected.is_empty() {
        NotBuilt::DoesNotCompile(why.clone())
    } else if why.crates.contains(BASE) && !sources.has_crate(STANDALONE) {
        NotBuilt::Refused(suspected.join("\n"))
    } else {
        // A mere suspicion of a service must not cost the other parts.
        NotBuilt::DoesNotCompile(why.hidden(suspected.join("\n")))
    })
}

fn not_own(krate: &str, file: &Path) -> String {
    format!("{krate} is compiled from `{}`, which is not among its own sources", file.display())
}
