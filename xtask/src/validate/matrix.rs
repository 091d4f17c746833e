//! Reads the results of `./grade.sh mutants --json`. `docs/formats.md` describes the fields.

use std::collections::BTreeMap;

use anyhow::{Result, ensure};
use serde::Deserialize;
use xshell::{Cmd, Shell};

use crate::shell::{ExitCodes, read_json};

#[derive(Deserialize)]
struct Matrix {
    interrupted: bool,
    rows: Vec<Row>,
}

/// The results of one mutant or variant.
#[derive(Clone, Default, Deserialize)]
pub(crate) struct Row {
    pub(crate) name: String,
    pub(crate) lab: Option<u32>,
    pub(crate) panics: bool,
    pub(crate) seeds: usize,
    pub(crate) caught: usize,
    pub(crate) panicked: usize,
    pub(crate) undecided: usize,
    pub(crate) catches: usize,
    pub(crate) accused: usize,
    pub(crate) own: usize,
    pub(crate) tests: BTreeMap<String, Count>,
}

#[derive(Clone, Deserialize)]
pub(crate) struct Count {
    pub(crate) runs: usize,
    /// The failed runs of the test, including failures from which a variant is exempt.
    pub(crate) caught: usize,
}

impl Row {
    /// Whether a test caught the mutant. A panic counts only if the panic is the mutant's bug.
    pub(super) fn is_caught(&self) -> bool {
        self.caught > 0 || (self.panics && self.panicked > 0)
    }

    pub(crate) fn failed_seeds(&self) -> usize {
        self.caught + self.panicked
    }

    pub(super) fn runs(&self) -> usize {
        self.tests.values().map(|test| test.runs).sum()
    }
}

/// Runs a `./grade.sh mutants` that must end with one of `exit_codes`.
pub(crate) fn measure(sh: &Shell, mutants: Cmd<'_>, exit_codes: &[i32]) -> Result<Vec<Row>> {
    let folder = tempfile::tempdir()?;
    let file = folder.path().join("matrix.json");
    mutants.arg("--json").arg(&file).run_expecting(exit_codes)?;
    let Matrix { interrupted, rows } = read_json(sh, file)?;
    ensure!(!interrupted && !rows.is_empty(), "the results are incomplete");
    Ok(rows)
}
