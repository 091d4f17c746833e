//! The documented exit codes. One `match` gives every error its code.

use crate::error::GradeError;
use crate::run::verdict::Verdict;

pub(crate) const ALL_PASSED: u8 = 0;
pub(crate) const FAILED: u8 = 1;
pub(crate) const INCONCLUSIVE: u8 = 2;
/// Wrong flags or configuration. It also replaces clap's exit code 2, which means inconclusive
/// here.
pub(crate) const USAGE: u8 = 3;
pub(crate) const NOTHING_SELECTED: u8 = 4;
pub(crate) const DOES_NOT_COMPILE: u8 = 5;
/// A replay did not give the same result as the original run.
pub(crate) const NOT_REPRODUCED: u8 = 6;
pub(crate) const NO_TOOLCHAIN: u8 = 120;
pub(crate) const NO_BATTERY: u8 = 121;
pub(crate) const NO_PROCESS: u8 = 122;
pub(crate) const NO_RESULTS: u8 = 123;
pub(crate) const FRAMEWORK_ERROR: u8 = 124;
pub(crate) const INTERRUPTED: u8 = 130;

pub(crate) fn from_error(error: &GradeError) -> u8 {
    match error {
        GradeError::Config { .. }
        | GradeError::Usage { .. }
        | GradeError::Catalogue(_)
        | GradeError::DoesNotFit { .. }
        | GradeError::Mixed { .. }
        | GradeError::Conflict { .. }
        | GradeError::NotRead { .. } => USAGE,
        GradeError::Nothing { .. } | GradeError::NoMutant { .. } => NOTHING_SELECTED,
        GradeError::WorkingTree { .. } | GradeError::Compile(_) => DOES_NOT_COMPILE,
        GradeError::NoToolchain { .. } | GradeError::NoGo { .. } => NO_TOOLCHAIN,
        GradeError::CargoFailed { .. }
        | GradeError::NoCache { .. }
        | GradeError::NoGoRunner
        | GradeError::NoListing { .. }
        | GradeError::Framework { .. } => NO_BATTERY,
        GradeError::NoProcess(_) | GradeError::Sandbox { .. } => NO_PROCESS,
        GradeError::NotWritten { .. } | GradeError::NotCommitted { .. } => NO_RESULTS,
    }
}

pub(crate) fn from_verdict(verdict: Verdict) -> u8 {
    match verdict {
        Verdict::Pass => ALL_PASSED,
        Verdict::Fail | Verdict::Aborted => FAILED,
        Verdict::Inconclusive => INCONCLUSIVE,
        Verdict::FrameworkError => FRAMEWORK_ERROR,
    }
}

/// The worst of several exit codes that are not errors. `None` if there are none.
pub(crate) fn worst(codes: impl Iterator<Item = u8>) -> Option<u8> {
    codes.max_by_key(|code| match *code {
        ALL_PASSED => 0,
        NOTHING_SELECTED => 1,
        INCONCLUSIVE => 2,
        FRAMEWORK_ERROR => 3,
        _ => 4,
    })
}
