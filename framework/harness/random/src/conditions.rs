//! Faults that last through all steps of a run. Some bugs need a slow thread or a lost message at
//! the same moment as another fault, and two separate steps rarely coincide that closely.

use std::time::Duration;

use labrt_host::Stalls;
use rand::RngExt;

use crate::draw::{Random, pick};

/// The lasting faults of a run. Most runs have none.
#[derive(Clone, Copy, Debug)]
pub struct Conditions {
    /// Thread stalls that affect all servers.
    pub(crate) stalls: Option<Stalls>,
    pub(crate) loss: Option<Loss>,
    /// How long the lasting faults continue after the others have ended, while the servers catch
    /// up.
    pub(crate) aftermath: Duration,
}

/// The way in which a network loses messages.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Loss {
    pub(crate) delays_replies: bool,
}

/// The choices of stalls: one in how many operations stalls, and the longest stall in milliseconds.
/// Long stalls are rarer, because many of them would stop all progress.
const STALLS: &[(u32, u64)] = &[(2, 5), (2, 30), (8, 30), (4, 150), (4, 600), (16, 1000)];

impl Conditions {
    pub(crate) fn draw(random: &mut Random) -> Self {
        let (one_in, longest_ms) = pick(random, STALLS);
        let stalls = Stalls { one_in, longest: Duration::from_millis(longest_ms) };
        let loss = Loss::draw(random);
        Self {
            stalls: random.random_bool(0.25).then_some(stalls),
            loss: random.random_bool(0.2).then_some(loss),
            aftermath: Duration::from_millis(random.random_range(0..1500)),
        }
    }
}

impl Loss {
    pub(crate) fn draw(random: &mut Random) -> Self {
        Self { delays_replies: random.random_bool(0.4) }
    }

    pub(crate) fn describe(self) -> String {
        let delays = if self.delays_replies { ", and delays replies by seconds" } else { "" };
        format!("the network loses messages{delays}")
    }
}
