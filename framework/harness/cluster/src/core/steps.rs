//! The drawn steps of a randomized test. The runner can leave some out, to shrink a failure.

use std::collections::BTreeMap;
use std::time::Duration;

/// The part of a step that a trial leaves out.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Omission {
    /// The whole step.
    Whole,
    /// Only the step's fault. The scenario still waits for the moment at which it would inject it.
    Fault,
}

/// The steps that a trial leaves out, by their numbers.
pub type Omissions = BTreeMap<usize, Omission>;

#[derive(Clone, Default)]
pub struct Steps {
    pub(crate) omissions: Omissions,
    pub(crate) begun_count: usize,
    pub taken: Vec<TakenStep>,
}

impl Steps {
    /// The numbers of the steps that were taken. A step may have several phases.
    pub fn taken_numbers(&self) -> Vec<usize> {
        let mut numbers: Vec<usize> = self.taken.iter().map(|step| step.number).collect();
        numbers.dedup();
        numbers
    }
}

#[derive(Clone)]
pub struct TakenStep {
    pub(crate) number: usize,
    pub at: Duration,
    pub text: String,
}
