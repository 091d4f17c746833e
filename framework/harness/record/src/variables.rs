//! The values that the code under test has shown with `labrt::watch!`. The audit of reports compares
//! the facts of a failure with them.

use serde::{Deserialize, Serialize};

/// The changes of all variables in one trial.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Variables {
    /// Whether the first changes are missing, because there were too many.
    pub is_cut: bool,
    /// The changes, in order.
    pub changes: Vec<VariableChange>,
    /// The most recent labels and role changes that the picture of this trial shows for the
    /// servers. Their names are `label` and `role`.
    #[serde(default)]
    pub drawn: Vec<VariableChange>,
}

/// A variable of a server has a new value.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct VariableChange {
    /// The time, in microseconds.
    pub at_us: u64,
    /// The name of the server.
    pub server: String,
    /// The name of the variable.
    pub name: String,
    /// The value. A long one ends with `...`.
    pub value: String,
}
