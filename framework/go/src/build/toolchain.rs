//! Finds the installed Go toolchain, and runs its commands with fixed settings.

use std::ffi::OsStr;
use std::hash::{DefaultHasher, Hash, Hasher};
use std::io::ErrorKind;
use std::path::{Path, PathBuf};
use std::process::Command;

use crate::error::Error;

/// The oldest and newest Go releases, as 1.N, whose runtimes the overlay is known to fit.
const OLDEST: u32 = 22;
const NEWEST: u32 = 27;

/// Overrides for the user's Go settings, which must neither change the build nor let it download
/// anything.
const SETTINGS: [(&str, &str); 8] = [
    ("CGO_ENABLED", "0"),
    ("GO111MODULE", "on"),
    ("GOFLAGS", "-buildvcs=false"),
    ("GONOPROXY", "none"),
    ("GOPROXY", "off"),
    ("GOSUMDB", "off"),
    ("GOTOOLCHAIN", "local"),
    ("GOWORK", "off"),
];

/// How Go's tools begin and end a line that says that the machine has run out of something. Their
/// exit status is the same as for a compile error.
const CRASH: &str = "fatal error: ";
const SHORTAGES: [&str; 6] = [
    "cannot allocate memory",
    "disk quota exceeded",
    "no space left on device",
    "resource temporarily unavailable",
    "signal: killed",
    "too many open files",
];

pub(crate) struct Toolchain {
    /// For example `go1.26.3`.
    pub(crate) version: String,
    root: PathBuf,
    module_cache: PathBuf,
    /// `GOOS` and `GOARCH` of this machine. They must be set explicitly, because Go would replace
    /// an empty value with the one saved by `go env -w`.
    os: String,
    arch: String,
}

impl Toolchain {
    pub(super) fn find() -> Result<Self, Error> {
        let names = ["GOVERSION", "GOROOT", "GOMODCACHE", "GOHOSTOS", "GOHOSTARCH"];
        let answer = output(Command::new("go").envs(SETTINGS).arg("env").args(names))
            .map_err(|why| Error::toolchain(format!("`go` does not run: {why}")))?;
        let mut lines = answer.lines();
        let [version, root, module_cache, os, arch] =
            names.map(|_| lines.next().unwrap_or_default());
        let version = version.split(' ').find(|it| it.starts_with("go1.")).unwrap_or("this Go");
        let found = Self {
            version: version.to_owned(),
            root: root.into(),
            module_cache: module_cache.into(),
            os: os.to_owned(),
            arch: arch.to_owned(),
        };
        if found.release() < OLDEST {
            return Err(Error::toolchain(format!(
                "{version} is too old; your go.mod can stay as it is"
            )));
        }
        Ok(found)
    }

    /// Makes a downloaded Go release accept an overlay. Go keeps such releases in its module cache,
    /// where it refuses overlays, so `GOROOT` becomes a symlink in `folder`.
    pub(super) fn allow_overlay(&mut self, folder: &Path) -> Result<(), Error> {
        if !self.root.starts_with(&self.module_cache) {
            return Ok(());
        }
        let mut hasher = DefaultHasher::new();
        self.root.hash(&mut hasher);
        let link = folder.join(format!("goroot-{:016x}", hasher.finish()));
        if let Err(error) = std::os::unix::fs::symlink(&self.root, &link)
            && error.kind() != ErrorKind::AlreadyExists
        {
            return Err(Error::at(&link)(error));
        }
        self.root = link;
        Ok(())
    }

    fn release(&self) -> u32 {
        let mut numbers = self.version.split(|it: char| !it.is_ascii_digit()).flat_map(str::parse);
        numbers.nth(1).unwrap_or_default()
    }

    pub(crate) fn is_untested(&self) -> bool {
        self.release() > NEWEST
    }

    pub(super) fn command(&self, program: impl AsRef<OsStr>) -> Command {
        let mut command = Command::new(program);
        command
            .envs(SETTINGS)
            .env("GOROOT", &self.root)
            .env("GOOS", &self.os)
            .env("GOARCH", &self.arch);
        command
    }
}

/// Runs `command`, and returns its stdout. If it fails, the error has its status and stderr.
pub(super) fn output(command: &mut Command) -> Result<String, String> {
    let output = command.output().map_err(|error| error.to_string())?;
    if !output.status.success() {
        return Err(format!("{}\n{}", output.status, String::from_utf8_lossy(&output.stderr)));
    }
    Ok(String::from_utf8_lossy(&output.stdout).into_owned())
}

/// Blames the machine for `error`, if that quotes a tool that could not finish its work.
pub(super) fn unless_shortage(error: Error) -> Error {
    let is_shortage =
        |line: &&str| line.starts_with(CRASH) || SHORTAGES.iter().any(|it| line.ends_with(it));
    match error.facts.lines().find(is_shortage) {
        Some(line) => Error::machine(format!("Go's tools cannot run here: {line}")),
        None => error,
    }
}
