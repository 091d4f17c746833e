//! The errors that stop the command, and the exit codes, which are those of the grader.

use std::io;
use std::path::Path;

use crate::wasm::address_space::tight_limit;

pub(crate) const PASSED: u8 = 0;
pub(crate) const FAILED: u8 = 1;
pub(crate) const INCONCLUSIVE: u8 = 2;
pub(crate) const USAGE: u8 = 3;
pub(crate) const NOTHING_SELECTED: u8 = 4;
pub(crate) const DOES_NOT_COMPILE: u8 = 5;
pub(crate) const NOT_REPRODUCED: u8 = 6;
pub(crate) const NO_TOOLCHAIN: u8 = 120;
pub(crate) const MACHINE: u8 = 122;
pub(crate) const FRAMEWORK_ERROR: u8 = 124;

/// An error that stops the command. Its text gives the kind of error, the facts and a remedy.
#[derive(Debug, thiserror::Error)]
#[error(
    "error[{label}]: {}\nrun     {remedy}\nmeans   there is no verdict; exit code {code}",
    facts.trim_end().replace('\n', "\n  ")
)]
pub(crate) struct Error {
    label: &'static str,
    pub(crate) facts: String,
    remedy: String,
    pub(crate) code: u8,
}

impl Error {
    pub(crate) fn usage(facts: impl Into<String>, remedy: impl Into<String>) -> Self {
        Self { label: "usage", facts: facts.into(), remedy: remedy.into(), code: USAGE }
    }

    pub(crate) fn build(facts: String, remedy: &str) -> Self {
        Self { label: "build", facts, remedy: remedy.to_owned(), code: DOES_NOT_COMPILE }
    }

    pub(crate) fn toolchain(facts: String) -> Self {
        let remedy = "the same command with Go 1.22 to 1.27 on the PATH; see https://go.dev/dl";
        Self { label: "toolchain", facts, remedy: remedy.to_owned(), code: NO_TOOLCHAIN }
    }

    /// An error of the machine. A tight address space can cause any of them, so it is always named.
    pub(crate) fn machine(mut facts: String) -> Self {
        let mut remedy = "the same command when that is fixed".to_owned();
        if let Some(bytes) = tight_limit() {
            facts += &format!("\n`ulimit -v` limits the address space to {} MiB", bytes >> 20);
            remedy =
                "the same command after `ulimit -v unlimited`, or with a higher limit".to_owned();
        }
        Self { label: "machine", facts, remedy, code: MACHINE }
    }

    /// An error of the runner itself: the solution may be fine, but the runner cannot handle it.
    pub(crate) fn own(facts: &str) -> Self {
        let facts = format!("the fault is the runner's, and not your solution's\n{facts}");
        let remedy = "go test        instead, and please report this message to the lab".to_owned();
        Self { label: "runner", facts, remedy, code: FRAMEWORK_ERROR }
    }

    /// Returns a closure for `map_err`, which turns an I/O error at `path` into a machine error.
    pub(crate) fn at(path: &Path) -> impl FnOnce(io::Error) -> Self {
        move |error| Self::machine(format!("{}: {error}", path.display()))
    }
}
