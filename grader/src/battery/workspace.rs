//! Makes a new copy of the framework's workspace for each submission, and builds the battery in it.
//!
//! The parts that all submissions share are built once, in `target/grading` of the framework. Each
//! copy gets them in a target folder of its own, with links to the large files. So only the
//! student's crates and the battery binary are compiled. This works because cargo's names for a
//! workspace's packages do not depend on the workspace's place.

use std::collections::BTreeSet;
use std::fs;
use std::io;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};

use tempfile::TempDir;

use crate::STUDENT_CRATES;
use crate::battery::compile::{CargoReport, Diagnosis, Library};
use crate::error::{GradeError, Indented};
use crate::files::{copy, copy_file, files_below};
use crate::grading::{self, BuildLimits};
use crate::intake::Sources;
use crate::run::runner::Runner;
use crate::run::supervise::{EndedRun, Limit, RunEnd};
use crate::sandbox::{AllowedPaths, Job, Limits};
use crate::scratch::Scratch;
use crate::source::seeds::digest;

const PROFILE: &str = "grade";

/// Cargo keeps the compiler's answers in this file. Without it, each build starts the compiler three
/// more times.
const ANSWERS: &str = ".rustc_info.json";

/// Smaller files are copied, because cargo may change them in place.
const LINKED_BYTES_MIN: u64 = 64 << 10;

/// The framework's own workspace, with the built parts that submissions share.
#[derive(Debug)]
pub(crate) struct Framework {
    root: PathBuf,
    /// The optimisation level for the students' crates, if it is not that of the profile.
    pub(crate) opt_level: Option<u8>,
    limits: Limits,
    pieces: BTreeSet<PathBuf>,
    toolchain: Toolchain,
    /// The folder with the copies.
    copies: Scratch,
    /// The framework's own battery, with the reference.
    pub(crate) battery: PathBuf,
}

#[derive(Debug)]
struct Toolchain {
    sysroot: PathBuf,
    cargo: PathBuf,
    rustc: PathBuf,
    cargo_home: PathBuf,
}

/// The result of building a submission.
#[derive(Debug)]
pub(crate) struct Battery {
    pub(crate) path: PathBuf,
    pub(crate) libraries: Vec<Library>,
    /// The object of the binary itself. Generic or `#[inline]` student code is compiled where it is
    /// used, which is here.
    pub(crate) object: PathBuf,
}

#[derive(Debug)]
pub(crate) enum NotBuilt {
    /// The compiler named an error, or was stopped.
    DoesNotCompile(Diagnosis),
    /// It compiles, but it must not run.
    Refused(String),
    /// The machine failed. This says nothing about the submission.
    ByMachine(String),
    Interrupted,
}

impl From<io::Error> for NotBuilt {
    fn from(error: io::Error) -> Self {
        NotBuilt::ByMachine(error.to_string())
    }
}

pub(crate) fn sources_in(workspace: &Path) -> io::Result<Sources> {
    let mut sources = Sources::default();
    let crates = STUDENT_CRATES.map(|krate| workspace.join(krate).join("src"));
    for folder in crates.iter().filter(|folder| folder.is_dir()) {
        for file in files_below(folder)? {
            let name = file.strip_prefix(workspace).unwrap_or(&file);
            let name = name.to_string_lossy().replace('\\', "/");
            sources.files.insert(name, fs::read_to_string(&file)?);
        }
    }
    Ok(sources)
}

impl Framework {
    /// Finds the toolchain, and builds the shared parts. The limits are those of each later build.
    pub(crate) fn prepare(workspace: &Path, limits: BuildLimits) -> Result<Self, GradeError> {
        let root = fs::canonicalize(workspace).map_err(no_files)?;
        let toolchain = Toolchain::find(&root)?;
        let pieces = pieces(&root).map_err(no_files)?;
        let battery = build_shared(&root, &toolchain)?;
        let copies = Scratch::new_in(&shared_folder(&root)).map_err(no_files)?;
        let limits = limits.limits();
        Ok(Framework { root, opt_level: None, limits, pieces, toolchain, copies, battery })
    }

    /// The sources of the reference, in the form of a submission.
    pub(crate) fn reference(&self) -> Result<Sources, GradeError> {
        sources_in(&self.root).map_err(no_files)
    }

    /// A digest of all files that a run depends on, except for the submission. The folder of the
    /// workspace does not matter, so several machines can share a class.
    pub(crate) fn digest(&self) -> io::Result<String> {
        let mut all = Vec::new();
        for piece in &self.pieces {
            let from = self.root.join(piece);
            let mut files = if from.is_dir() { files_below(&from)? } else { vec![from] };
            // Editors leave files with other endings.
            files.retain(|file| {
                file.extension().is_some_and(|it| it == "rs" || it == "toml" || it == "lock")
            });
            // No run depends on the points, so a change of the points needs no new runs.
            for file in files.into_iter().filter(|file| *file != self.root.join(grading::FILE)) {
                let name = file.strip_prefix(&self.root).unwrap_or(&file);
                all.push((name.to_string_lossy().into_owned(), fs::read(&file)?));
            }
        }
        Ok(digest(all.iter().map(|(name, bytes)| (name.as_str(), bytes.as_slice()))))
    }

    /// Makes a workspace with `sources`, on the same file system as the shared parts.
    ///
    /// If the submission lacks a crate, the copy has the reference's, so that the battery can be
    /// linked. Don't run tests of that crate.
    pub(crate) fn copy(&self, sources: &Sources) -> io::Result<TempDir> {
        let own = tempfile::tempdir_in(self.copies.path())?;
        let folder = own.path();
        for piece in &self.pieces {
            copy(&self.root.join(piece), &folder.join(piece))?;
        }
        sources.write(folder)?;
        let (shared, target) = (shared_folder(&self.root), folder.join("target"));
        seed_target(&shared.join(PROFILE), &target.join(PROFILE))?;
        let _ = fs::copy(shared.join(ANSWERS), target.join(ANSWERS)); // it only saves time
        Ok(own)
    }

    /// Builds the battery of the workspace in `folder`, in the runner's sandbox, and offline.
    pub(crate) fn build(&self, folder: &Path, runner: &Runner) -> Result<Battery, NotBuilt> {
        let temporary = folder.join("target").join("tmp");
        fs::create_dir_all(&temporary)?;
        let job = self.toolchain.job(folder, &temporary, self.opt_level, self.limits);
        let ended = runner.supervise(&job, None)?;
        let mut built = CargoReport::default();
        String::from_utf8_lossy(&ended.record).lines().for_each(|line| built.add_line(line));
        if let RunEnd::Interrupted = ended.end {
            return Err(NotBuilt::Interrupted);
        }
        let succeeded = matches!(&ended.end, RunEnd::ByItself(status) if status.success());
        match built.binary.take() {
            Some(path) if succeeded => {
                Ok(Battery { object: path.with_extension("o"), path, libraries: built.libraries })
            }
            _ if is_fault_of_machine(&built, &ended) => {
                Err(NotBuilt::ByMachine(Diagnosis::new(built, &ended).short))
            }
            _ => Err(NotBuilt::DoesNotCompile(Diagnosis::new(built, &ended))),
        }
    }
}

/// Whether the machine is the reason why nothing was built. Sources that do not compile cause
/// errors. Sources that compile forever use up their CPU time long before the wall limit.
fn is_fault_of_machine(built: &CargoReport, ended: &EndedRun) -> bool {
    match &ended.end {
        RunEnd::AtLimit(limit) => matches!(limit, Limit::Wall(_)),
        _ => built.errors.is_empty(),
    }
}

pub(crate) fn no_files(source: io::Error) -> GradeError {
    GradeError::Framework { what: "its files cannot be read", said: Indented(source.to_string()) }
}

/// The folder of the compiled crates of the workspace in `folder`.
pub(crate) fn libraries(folder: &Path) -> PathBuf {
    folder.join("target").join(PROFILE).join("deps")
}

fn shared_folder(root: &Path) -> PathBuf {
    root.join("target").join("grading")
}

fn build_shared(root: &Path, toolchain: &Toolchain) -> Result<PathBuf, GradeError> {
    let mut cargo = Command::new(&toolchain.cargo);
    cargo
        .current_dir(root)
        .arg("build")
        .args(BATTERY)
        .args(["--profile", PROFILE])
        .args(["--target-dir", &shared_folder(root).to_string_lossy()])
        .stdin(Stdio::null());
    // Settings of this shell only would make cargo build everything again in the copies. The copies
    // do get the settings of profiles.
    let of_cargo = |name: &str| {
        (name.starts_with("CARGO") && name != "CARGO_HOME" && !name.starts_with(PROFILE_SETTING))
            || name.starts_with("RUSTC")
            || ["RUSTFLAGS", "RUSTUP_TOOLCHAIN"].contains(&name)
    };
    for (name, _) in std::env::vars_os() {
        if name.to_str().is_some_and(of_cargo) {
            cargo.env_remove(name);
        }
    }
    cargo.env("RUSTC", &toolchain.rustc);
    let is_known = shared_folder(root).join(PROFILE).join("deps").exists();
    let what = if is_known { "the framework" } else { "the framework, once: about 2 minutes" };
    crate::battery::compile::run(cargo, what)
}

/// The beginning of variables that change a profile.
const PROFILE_SETTING: &str = "CARGO_PROFILE_";

const BATTERY: [&str; 7] =
    ["--locked", "-p", "lab-tests", "--test", "battery", "--message-format", "json"];

/// Makes the compiler keep the battery's own object.
const LEAVE_OBJECT: [&str; 3] = ["--", "--emit=obj", "-Ccodegen-units=1"];

impl Toolchain {
    fn find(root: &Path) -> Result<Self, GradeError> {
        let said = Command::new("rustc")
            .args(["--print", "sysroot"])
            .current_dir(root)
            .stderr(Stdio::inherit())
            .output()
            .map_err(|source| GradeError::NoToolchain { source })?;
        let sysroot = PathBuf::from(String::from_utf8_lossy(&said.stdout).trim());
        let of_sysroot = |name| Some(sysroot.join("bin").join(name)).filter(|it| it.exists());
        let cargo = of_sysroot("cargo").or_else(|| std::env::var_os("CARGO").map(PathBuf::from));
        let cargo = cargo.unwrap_or_else(|| "cargo".into());
        let rustc = of_sysroot("rustc").unwrap_or_else(|| "rustc".into());
        let home = std::env::home_dir().unwrap_or_default();
        let cargo_home = std::env::var_os("CARGO_HOME").map_or(home.join(".cargo"), PathBuf::from);
        Ok(Toolchain { sysroot, cargo, rustc, cargo_home })
    }

    /// A job in which cargo builds the battery of the workspace in `folder`.
    fn job(&self, folder: &Path, temporary: &Path, opt_level: Option<u8>, limits: Limits) -> Job {
        let text = |path: &Path| path.to_string_lossy().into_owned();
        let programs = [self.sysroot.join("bin"), "/usr/local/bin".into(), "/usr/bin".into()];
        let path: Vec<String> = programs.iter().map(|path| text(path)).collect();
        let env = [
            ("PATH", format!("{}:/bin", path.join(":"))),
            ("RUSTC", text(&self.rustc)),
            ("HOME", text(temporary)),
            ("CARGO_HOME", text(&self.cargo_home)),
            ("CARGO_TARGET_DIR", text(&folder.join("target"))),
            ("CARGO_NET_OFFLINE", "true".to_owned()),
            ("CARGO_TERM_COLOR", "never".to_owned()),
            // A build uses at most two cores, because several run at the same time.
            ("CARGO_BUILD_JOBS", "2".to_owned()),
            ("TMPDIR", text(temporary)),
        ];
        let levels = STUDENT_CRATES.map(|krate| {
            Some(format!("--config=profile.{PROFILE}.package.{krate}.opt-level={}", opt_level?))
        });
        let args = ["rustc", "--offline", "--profile", PROFILE]
            .into_iter()
            .chain(levels.iter().filter_map(Option::as_deref))
            .chain(BATTERY)
            .chain(LEAVE_OBJECT);
        let system = ["/usr", "/bin", "/opt", "/nix/store"].map(PathBuf::from);
        Job {
            program: Some(self.cargo.clone()),
            args: args.map(str::to_owned).collect(),
            env: env
                .into_iter()
                .map(|(name, value)| (name.to_owned(), value))
                .chain(std::env::vars().filter(|(name, _)| name.starts_with(PROFILE_SETTING)))
                .collect(),
            folder: folder.to_owned(),
            reach: AllowedPaths {
                read: ["registry", "git", "config.toml", "config"]
                    .map(|name| self.cargo_home.join(name))
                    .to_vec(),
                execute: system.into_iter().chain([self.sysroot.clone()]).collect(),
                write: vec![folder.join("target")],
            },
            limits,
            ..Job::default()
        }
    }
}

/// The root's own files, and the members of the workspace.
fn pieces(root: &Path) -> io::Result<BTreeSet<PathBuf>> {
    let manifest: toml::Table = toml::from_str(&fs::read_to_string(root.join("Cargo.toml"))?)
        .map_err(|error| io::Error::other(format!("Cargo.toml: {}", error.message())))?;
    let members = manifest.get("workspace").and_then(|workspace| workspace.get("members"));
    let members = members.and_then(toml::Value::as_array).into_iter().flatten();
    // A member inside another one is copied with it.
    let tops = members.filter_map(|member| member.as_str()?.split('/').next());
    Ok(tops.chain(["Cargo.toml", "Cargo.lock"]).map(PathBuf::from).collect())
}

/// Creates a target folder with everything that does not depend on student code.
fn seed_target(shared: &Path, own: &Path) -> io::Result<()> {
    fs::create_dir_all(own)?;
    for entry in fs::read_dir(shared)? {
        let entry = entry?;
        let (name, path) = (entry.file_name(), entry.path());
        let (name, to) = (name.to_string_lossy(), own.join(&name));
        let is_of_students = STUDENT_CRATES.iter().any(|krate| {
            name.starts_with(&format!("{krate}-")) || name.starts_with(&format!("lib{krate}"))
        });
        if is_of_students || name.starts_with("battery-") || name == "incremental" {
            continue;
        }
        let about = entry.metadata()?;
        if about.is_dir() {
            seed_target(&path, &to)?;
        } else if about.len() < LINKED_BYTES_MIN || fs::hard_link(&path, &to).is_err() {
            copy_file(&path, &to)?;
        }
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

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
        let (limit, own_cpu) = (Duration::from_secs(300), Duration::from_secs(9));
        let missed = lab_record::MissedLimit { limit, lost: Duration::ZERO, own_cpu };
        let wall = RunEnd::AtLimit(Limit::Wall(missed));
        assert!(is_to_blame(wall, ""), "the build had no processor time");
        assert!(is_to_blame(failed(), ""), "the compiler names no error");
        let error = r#"{"reason":"compiler-message","package_id":"path+file:///lab/raft#0.1.0",
            "message":{"message":"mismatched types","level":"error","spans":[],"rendered":""}}"#;
        assert!(!is_to_blame(failed(), &error.replace('\n', "")), "the compiler names an error");
        assert!(
            !is_to_blame(RunEnd::AtLimit(Limit::Cpu { limit }), ""),
            "the sources keep the compiler busy forever"
        );
    }
}
