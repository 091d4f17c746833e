//! Makes a new copy of the framework's workspace for each submission, and builds the battery in it.
//!
//! The parts that all submissions share are built once, as `base` explains. Each
//! copy gets them in a target folder of its own, with links to the large files. So only the
//! student's crates and the battery binary are compiled. This works because cargo's names for a
//! workspace's packages do not depend on the workspace's place.

use std::collections::BTreeSet;
use std::fs;
use std::io;
use std::io::Read;
use std::path::{Path, PathBuf};
use std::time::Duration;

use parking_lot::Mutex;
use tempfile::TempDir;

use super::arguments::{self, OBJECT, Optimisation};
use super::base::{Base, grading_folder, optimised_target};
use super::hidden::HiddenTests;
use super::manifests;
use super::members::{self, Members};
use super::shared::SharedBuild;
use super::toolchain::Toolchain;
use super::{bans, compile, working_tree};
use crate::build::compile::{CargoReport, Diagnosis, Library};
use crate::error::{GradeError, Indented};
use crate::lab::optional::{self, Features};
use crate::lab::points::{self, Grading};
use crate::lab::{own_scenarios, student_crates};
use crate::run::runner::Runner;
use crate::run::supervise::{EndedRun, Limit, RunEnd};
use crate::sandbox::{Job, Limits};
use crate::students::intake::Sources;
use crate::support::digest::digest;
use crate::support::files::files_below;
use crate::support::print::remark;
use crate::support::scratch::Scratch;

/// The framework's own workspace, with the built parts that submissions share.
#[derive(Debug)]
pub(crate) struct Framework {
    pub(crate) root: PathBuf,
    /// The students' crates that the tests can run. A submission is built without its other crates.
    pub(super) needed: BTreeSet<&'static str>,
    /// The limits for a build. The grader raises them on a slow machine.
    pub(super) limits: Mutex<Limits>,
    pub(super) features: Features,
    members: Members,
    /// The workspace without the members that no submission needs.
    template: PathBuf,
    pub(super) toolchain: Toolchain,
    shared: SharedBuild,
    /// The folder with the copies of the workspace, one for each build.
    pub(super) copies: Scratch,
    /// A copy of the workspace with the lab's own manifests, if those in `root` differ.
    pub(super) originals: Option<PathBuf>,
    pub(super) hidden: Option<HiddenTests>,
    /// The names of the hidden tests.
    pub(crate) hidden_tests: Vec<String>,
    /// The framework's own battery, with the reference.
    pub(crate) battery: PathBuf,
}

/// The result of building a submission.
#[derive(Debug)]
pub(crate) struct Battery {
    pub(crate) path: PathBuf,
    pub(crate) libraries: Vec<Library>,
    /// The object file of the binary itself. Generic or `#[inline]` student code is compiled where
    /// it is used, so it ends up in this file.
    pub(crate) object: PathBuf,
    /// The CPU time that the build took.
    pub(super) cpu: Duration,
    pub(super) wall: Duration,
}

#[derive(Debug)]
pub(crate) enum NotBuilt {
    /// The compiler named an error, or was stopped.
    DoesNotCompile(Diagnosis),
    /// The submission must not run, for example because it uses a forbidden call.
    Refused(String),
    /// The compiler ended or hung without naming an error. The sources or the machine may be the
    /// cause.
    Crashed(String),
    /// The grader's own input or output failed. This says nothing about the submission.
    ByMachine(String),
    Interrupted,
}

impl NotBuilt {
    pub(super) fn into_text(self) -> String {
        match self {
            NotBuilt::DoesNotCompile(why) => why.full,
            NotBuilt::Refused(why) | NotBuilt::Crashed(why) | NotBuilt::ByMachine(why) => why,
            NotBuilt::Interrupted => "interrupted".to_owned(),
        }
    }
}

impl From<io::Error> for NotBuilt {
    fn from(error: io::Error) -> Self {
        NotBuilt::ByMachine(error.to_string())
    }
}

pub(crate) fn sources_in(workspace: &Path) -> io::Result<Sources> {
    let mut sources = Sources::default();
    let crates = student_crates::names().map(|krate| workspace.join(krate).join("src"));
    for folder in crates.filter(|folder| folder.is_dir()) {
        for file in files_below(&folder)?.into_iter().filter(|it| student_crates::is_source(it)) {
            let name = file.strip_prefix(workspace).unwrap_or(&file);
            let name = name.to_string_lossy().replace('\\', "/");
            let text = fs::read_to_string(&file)
                .map_err(|error| io::Error::new(error.kind(), format!("{name}: {error}")))?;
            sources.files.insert(name, text);
        }
    }
    Ok(sources)
}

impl Framework {
    /// Finds the toolchain, and builds the shared parts, with `base` if that is possible. `grading`
    /// decides which tests are built, and the limits of each later build.
    pub(crate) fn prepare(
        workspace: &Path,
        grading: &Grading,
        base: Base,
    ) -> Result<Self, GradeError> {
        let root = fs::canonicalize(workspace).map_err(no_files)?;
        let features = grading.features();
        let mut toolchain = Toolchain::find(&root)?;
        let members = Members::read(&root).map_err(no_files)?;
        let working_tree_build = match base {
            Base::WorkingTree => working_tree::build(&root, &toolchain, features)?,
            Base::Optimised => None,
        };
        let (battery, shared) = match working_tree_build {
            Some(built) => {
                toolchain.base = Base::WorkingTree;
                built
            }
            None => build_optimised(&root, &toolchain, features)?,
        };
        fs::create_dir_all(grading_folder(&root)).map_err(no_files)?;
        let copies = Scratch::new_in(&grading_folder(&root)).map_err(no_files)?;
        Ok(Framework {
            needed: student_crates::names().collect(),
            hidden: None,
            hidden_tests: Vec::new(),
            originals: None,
            limits: Mutex::new(grading.file.build.limits()),
            features,
            template: template(&root, &members, &toolchain, &copies)?,
            members,
            toolchain,
            shared,
            copies,
            battery,
            root,
        })
    }

    pub(crate) fn base(&self) -> Base {
        self.toolchain.base
    }

    /// The limits for the next build.
    pub(crate) fn limits(&self) -> Limits {
        *self.limits.lock()
    }

    /// Builds the shared parts with the lab's own manifests too, if the working tree has changed them.
    /// An added crate can switch on features of all others.
    pub(super) fn prepare_originals(&mut self) -> Result<(), GradeError> {
        if !manifests::has_changes(&self.root) {
            return Ok(());
        }
        let folder = self.copies.path().join("originals");
        self.members.copy(&self.root, &folder).map_err(no_files)?;
        manifests::restore(&folder).map_err(no_files)?;
        self.members.drop_others(&folder).map_err(no_files)?;
        // No `--locked`, because cargo must drop the dependencies that the student has added from
        // `Cargo.lock`.
        let mut cargo = self.toolchain.command(&folder, &optimised_target(&self.root));
        cargo.args(["build", "--package=lab-tests", "--lib", "--profile", self.base().profile()]);
        cargo.args(self.features);
        remark!("build   the framework with the lab's own manifests");
        compile::run_quietly(cargo)?;
        self.originals = Some(folder);
        Ok(())
    }

    /// A sentence for each ban that does not work with this toolchain.
    pub(crate) fn broken_bans(&self) -> Result<Vec<String>, GradeError> {
        let broken =
            bans::broken(&self.toolchain, &grading_folder(&self.root)).map_err(no_files)?;
        let version = &self.toolchain.version;
        let sentence = |ban| {
            format!(
                "with {version}, the grader cannot see whether a submission uses {ban}; update the \
                 lab, or grade with an earlier toolchain"
            )
        };
        Ok(broken.into_iter().map(sentence).collect())
    }

    /// The sources of the reference, in the form of a submission.
    pub(crate) fn reference(&self) -> Result<Sources, GradeError> {
        sources_in(&self.root).map_err(no_files)
    }

    /// A digest of all files that a run depends on, except for the submission. It does not depend
    /// on the workspace's path, so several machines can each grade a share of one class.
    pub(crate) fn digest(&self) -> io::Result<String> {
        let mut all = Vec::new();
        for path in self.members.paths() {
            let from = self.root.join(path);
            let mut files = if from.is_dir() { files_below(&from)? } else { vec![from] };
            // Ignore other extensions, such as those of the files that editors leave.
            files.retain(|file| {
                student_crates::is_source(file)
                    || file.extension().is_some_and(|it| it == "toml" || it == "lock")
            });
            files.retain(|file| *file != self.root.join(own_scenarios::FILE));
            // No run depends on the points, so a change of the points needs no new runs.
            files.retain(|file| !file.starts_with(self.root.join(optional::POINTS_FOLDER)));
            for file in files.into_iter().filter(|file| *file != self.root.join(points::FILE)) {
                let name = file.strip_prefix(&self.root).unwrap_or(&file);
                all.push((name.to_string_lossy().into_owned(), fs::read(&file)?));
            }
        }
        Ok(digest(all.iter().map(|(name, bytes)| (name.as_str(), bytes.as_slice()))))
    }

    /// A hash of the hidden tests, as eight hexadecimal digits. `None` if there are no hidden
    /// tests.
    pub(crate) fn hidden_hash(&self) -> Option<String> {
        self.hidden.as_ref().map(|hidden| hidden.digest()[..8].to_owned())
    }

    /// Whether `path` is in a folder that hand-outs and copies of the framework are made from.
    pub(super) fn contains(&self, path: &Path) -> bool {
        let path = path.canonicalize().unwrap_or_default();
        self.members.all_folders().any(|folder| path.starts_with(self.root.join(folder)))
    }

    /// Makes a workspace with `sources`, on the same file system as the shared parts.
    ///
    /// If the submission lacks a crate, the copy has an empty one in its place.
    pub(crate) fn copy(&self, sources: &Sources) -> io::Result<TempDir> {
        let own = tempfile::tempdir_in(self.copies.path())?;
        let folder = own.path();
        self.members.copy(self.originals.as_ref().unwrap_or(&self.template), folder)?;
        let mut all = sources.clone();
        for krate in sources.missing_crates() {
            all.files.insert(format!("{krate}/src/lib.rs"), "//! Not submitted.\n".to_owned());
        }
        all.write(folder)?;
        own_scenarios::remove_from(folder)?;
        self.hidden.as_ref().map_or(Ok(()), |hidden| hidden.add_to(folder))?;
        self.shared.copy_to(&target_of(folder))?;
        Ok(own)
    }

    /// Builds the battery of the copy with `sources` in `folder`, in the runner's sandbox.
    pub(super) fn build(
        &self,
        sources: &Sources,
        folder: &Path,
        runner: &Runner,
        optimisation: Optimisation,
        limits: Limits,
    ) -> Result<Battery, NotBuilt> {
        let args = arguments::for_submission(
            sources,
            self.base(),
            self.features,
            optimisation,
            &self.toolchain.host,
        );
        self.compile(&self.toolchain.job(folder, &target_of(folder), args, limits)?, runner)
    }

    /// Runs a `job` in which cargo builds the battery of a copy.
    pub(super) fn compile(&self, job: &Job, runner: &Runner) -> Result<Battery, NotBuilt> {
        let object = job.folder.join(OBJECT);
        let ended = runner.supervise(job, None)?;
        let mut built = CargoReport::default();
        String::from_utf8_lossy(&ended.record).lines().for_each(|line| built.add_line(line));
        if let RunEnd::Interrupted = ended.end {
            return Err(NotBuilt::Interrupted);
        }
        let succeeded = matches!(&ended.end, RunEnd::ByItself(status) if status.success());
        // On a full disk, the compiler and the linker report errors that have no place in the code.
        if !succeeded && !built.has_error_in_code() {
            check_room(&job.folder)?;
        }
        match built.binary.take() {
            Some(path) if succeeded => {
                let cpu = ended.used.cpu;
                let wall = ended.wall;
                Ok(Battery { object, path, libraries: built.libraries, cpu, wall })
            }
            _ if is_fault_of_machine(&built, &ended) => {
                Err(NotBuilt::Crashed(Diagnosis::new(built, &ended).short))
            }
            _ => Err(NotBuilt::DoesNotCompile(Diagnosis::new(built, &ended))),
        }
    }
}

/// The workspace in `root` with only the kept `members`.
fn template(
    root: &Path,
    members: &Members,
    toolchain: &Toolchain,
    copies: &Scratch,
) -> Result<PathBuf, GradeError> {
    if members.are_all_kept() {
        return Ok(root.to_owned());
    }
    let folder = copies.path().join("template");
    members.copy(root, &folder).and_then(|()| members.drop_others(&folder)).map_err(no_files)?;
    // Update the lock file now, because a build in the sandbox cannot write it. This only removes
    // packages, and changes no version.
    let mut cargo = toolchain.command(&folder, &target_of(&folder));
    cargo.args(["update", "--workspace", "--offline"]);
    compile::run_quietly(cargo)?;
    members::drop_unused_settings(&folder).map_err(no_files)?;
    Ok(folder)
}

/// Builds the optimised framework. Returns its own battery, and the parts that submissions share.
fn build_optimised(
    root: &Path,
    toolchain: &Toolchain,
    features: Features,
) -> Result<(PathBuf, SharedBuild), GradeError> {
    let target = optimised_target(root);
    let what = if target.exists() { "the framework" } else { "the framework, once: some minutes" };
    let crates = student_crates::names().filter(|krate| root.join(krate).is_dir());
    let mut cargo = toolchain.command(root, &target);
    cargo.args(arguments::for_framework(crates, features));
    let (battery, built) = compile::run(cargo, what)?;
    Ok((battery, SharedBuild::new(target, &built.with_student_code)))
}

/// Fails unless another build fits into `folder`. It writes a file, because a quota does not show
/// in the free space.
fn check_room(folder: &Path) -> io::Result<()> {
    const BUILD_BYTES: u64 = 256 << 20;
    io::copy(&mut io::repeat(1).take(BUILD_BYTES), &mut tempfile::tempfile_in(folder)?).map(drop)
}

/// Whether the machine may be the reason why nothing was built. Sources that do not compile cause
/// errors. Sources that compile forever use up their CPU time long before the wall limit.
fn is_fault_of_machine(built: &CargoReport, ended: &EndedRun) -> bool {
    match &ended.end {
        RunEnd::AtLimit(limit) => matches!(limit, Limit::Wall(_)),
        _ => built.errors.is_empty(),
    }
}

pub(crate) fn no_files(source: io::Error) -> GradeError {
    GradeError::Framework { what: "its files cannot be read", output: Indented(source.to_string()) }
}

/// The target folder of the copy in `folder`.
pub(super) fn target_of(folder: &Path) -> PathBuf {
    folder.join("target")
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Whether the machine counts as the cause if the compiler reported `line`.
    fn is_to_blame(end: RunEnd, line: &str) -> bool {
        let mut built = CargoReport::default();
        built.add_line(line);
        is_fault_of_machine(&built, &EndedRun { end, ..EndedRun::default() })
    }

    #[test]
    fn failures_of_the_machine_are_distinguished_from_wrong_sources() {
        let failed = || RunEnd::ByItself(std::os::unix::process::ExitStatusExt::from_raw(101 << 8));
        let limit = Duration::from_secs(300);
        let own_cpu = Duration::from_secs(9);
        let missed = lab_record::MissedLimit { limit, lost: Duration::ZERO, own_cpu };
        let wall = RunEnd::AtLimit(Limit::Wall(missed));
        assert!(is_to_blame(wall, ""), "the build had no processor time");
        assert!(is_to_blame(failed(), ""), "the compiler names no error");
        let error = r#"{"reason":"compiler-message","package_id":"path+file:///lab/raft#0.1.0",
            "target":{"name":"raft","kind":["lib"],"src_path":"/lab/raft/src/lib.rs"},
            "message":{"message":"mismatched types","level":"error","spans":[],"children":[]}}"#;
        assert!(!is_to_blame(failed(), &error.replace('\n', "")), "the compiler names an error");
        assert!(
            !is_to_blame(RunEnd::AtLimit(Limit::Cpu { limit }), ""),
            "the sources keep the compiler busy forever"
        );
    }
}
