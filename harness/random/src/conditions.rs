//! Faults that last through all steps of a run. Some bugs need a slow thread or a lost message at
//! the very moment of another fault, and two steps seldom meet that closely.

use std::time::Duration;

use labrt_host::Stalls;
use rand::RngExt;

use crate::draw::{Random, pick};

/// The lasting faults of a run. Most runs have none.
#[derive(Clone, Copy, Debug)]
pub struct Conditions {
    /// The stalls of all servers.
    pub(crate) stalls: Option<Stalls>,
    pub(crate) loss: Option<Loss>,
    /// How long they go on after the other faults, while the servers catch up.
    pub(crate) aftermath: Duration,
}

/// The way in which a network loses messages.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Loss {
    pub(crate) delays_replies: bool,
}

/// How rare stalls are, and the longest in milliseconds. With many long ones, nothing else happens.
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
