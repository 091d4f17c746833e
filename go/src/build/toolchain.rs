//! The installed Go.

use std::ffi::OsStr;
use std::process::Command;

use crate::error::Error;

/// The releases, as 1.N, whose runtimes the overlay is known to fit.
const OLDEST: u32 = 22;
const NEWEST: u32 = 26;

/// The user's settings must neither change the build, nor let it download anything.
const SETTINGS: [(&str, &str); 10] = [
    ("CGO_ENABLED", "0"),
    ("GO111MODULE", "on"),
    ("GOARCH", ""),
    ("GOFLAGS", "-buildvcs=false"),
    ("GONOPROXY", "none"),
    ("GOOS", ""),
    ("GOPROXY", "off"),
    ("GOSUMDB", "off"),
    ("GOTOOLCHAIN", "local"),
    ("GOWORK", "off"),
];

pub(crate) struct Toolchain {
    /// For example `go1.26.3`.
    pub(crate) version: String,
    root: String,
}

impl Toolchain {
    pub(super) fn find() -> Result<Self, Error> {
        let answer = output(Command::new("go").envs(SETTINGS).args(["env", "GOVERSION", "GOROOT"]))
            .map_err(|why| Error::toolchain(format!("`go` does not run: {why}")))?;
        let (version, root) = answer.split_once('\n').unwrap_or_default();
        let version = version.split(' ').find(|it| it.starts_with("go1.")).unwrap_or("this Go");
        let found = Self { version: version.to_owned(), root: root.trim_end().to_owned() };
        if found.release() < OLDEST {
            return Err(Error::toolchain(format!(
                "{version} is too old; your go.mod can stay as it is"
            )));
        }
        Ok(found)
    }

    fn release(&self) -> u32 {
        let mut numbers = self.version.split(|it: char| !it.is_ascii_digit()).flat_map(str::parse);
        numbers.nth(1).unwrap_or_default()
    }

    pub(crate) fn is_untested(&self) -> bool {
        NEWEST < self.release()
    }

    pub(super) fn command(&self, program: impl AsRef<OsStr>) -> Command {
        let mut command = Command::new(program);
        command.envs(SETTINGS).env("GOROOT", &self.root);
        command
    }
}

/// The standard output of a command that succeeds.
pub(super) fn output(command: &mut Command) -> Result<String, String> {
    let output = command.output().map_err(|error| error.to_string())?;
    if !output.status.success() {
        return Err(format!("{}\n{}", output.status, String::from_utf8_lossy(&output.stderr)));
    }
    Ok(String::from_utf8_lossy(&output.stdout).into_owned())
}
