//! A configuration with joint consensus: one set of voters, or the old and the new one (part 5C).
//!
//! Paper §6. Rules J1, J5, J7.

use std::collections::BTreeSet;
use std::iter;

use labapi::extensions::Voters;
use serde::{Deserialize, Serialize};

/// The voters from one entry of the log on.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Configuration {
    pub(crate) incoming: BTreeSet<usize>,
    /// The old voters, while the configuration is joint.
    pub(crate) outgoing: Option<BTreeSet<usize>>,
}

impl Configuration {
    pub(crate) fn new(voters: BTreeSet<usize>) -> Self {
        Self { incoming: voters, outgoing: None }
    }

    fn sets(&self) -> impl Iterator<Item = &BTreeSet<usize>> {
        iter::once(&self.incoming).chain(&self.outgoing)
    }

    pub(crate) fn contains(&self, server: usize) -> bool {
        self.sets().any(|set| set.contains(&server))
    }

    /// Whether more than half of each set agrees. So neither the old nor the new voters decide alone (J1).
    pub(crate) fn has_quorum(&self, agrees: impl Fn(usize) -> bool) -> bool {
        self.sets().all(|set| set.len() < 2 * set.iter().filter(|&&voter| agrees(voter)).count())
    }

    pub(crate) fn to_voters(&self) -> Voters {
        Voters { sets: self.sets().cloned().collect() }
    }
}
