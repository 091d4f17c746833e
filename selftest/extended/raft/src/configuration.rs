//! A configuration: the servers that count in elections and commits (part 5C).
//!
//! Thesis §4.1. Rules J1, J5, J7.

use std::collections::BTreeSet;

use labapi::extensions::Voters;
use serde::{Deserialize, Serialize};

/// The voters from one entry of the log on. Never empty.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Configuration(BTreeSet<usize>);

impl Configuration {
    pub(crate) fn new(voters: BTreeSet<usize>) -> Self {
        Self(voters)
    }

    pub(crate) fn contains(&self, server: usize) -> bool {
        self.0.contains(&server)
    }

    /// Whether more than half of the voters agree. No other server is asked, so neither a learner (J5)
    /// nor a removed leader (J7) counts.
    pub(crate) fn has_quorum(&self, agrees: impl Fn(usize) -> bool) -> bool {
        self.0.len() < 2 * self.0.iter().filter(|&&voter| agrees(voter)).count()
    }

    /// One voter more. Each majority of the result overlaps each majority of `self` (J1).
    pub(crate) fn with(&self, server: usize) -> Self {
        let mut voters = self.0.clone();
        voters.insert(server);
        Self(voters)
    }

    /// One voter less. The majorities overlap here too (J1).
    pub(crate) fn without(&self, server: usize) -> Self {
        let mut voters = self.0.clone();
        voters.remove(&server);
        Self(voters)
    }

    pub(crate) fn to_voters(&self) -> Voters {
        Voters::from(self.0.clone())
    }
}
