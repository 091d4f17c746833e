//! Rules B1, B2, B3 and B4: a leader finds the matching entry fast, and sends little.

use crate::breach::{Rule, breaches, r};
use crate::observations::Observations;
use crate::{Breach, Check, Violation, check_at_most};

#[rustfmt::skip]
pub(crate) const RULES: &[Rule] = &[
    r("B1", "a follower whose log is too short reports where it ends",
        "report the index after the last entry, and no conflicting term"),
    r("B2", "a follower with another term at the previous index reports that term and its first index",
        "go back to the first entry of the conflicting term"),
    r("B3", "the leader goes back a whole term at a time",
        "continue after the leader's own last entry of that term, or at the reported index"),
    r("B4", "the leader does not send entries that the peer is known to have",
        "send from next_index on, and move it when entries were sent or acknowledged"),
];

breaches! {
    SHORT_LOG_IGNORED: Limit + own_limit (amount), suggests ["B1", "B3", "B2", "B4"], follows Traffic,
        "a leader sends much more than a short log lacks";
    REFUSED_AGAIN: Limit, suggests ["B3", "C5", "A3", "B1", "R3"], follows Entry,
        "no agreement: a follower refuses entries again and again",
        hint "after each refusal, also of a heartbeat, next_index must fall below the refused \
              index";
    TOO_MANY_BYTES: Limit + own_limit (amount), suggests ["B4", "R3"], follows Traffic,
        "agreement costs too many bytes";
    CONFLICT_COSTS_TOO_MUCH: Limit + own_limit (amount), suggests ["B2", "B3", "B4", "B1"], follows Traffic,
        "the repair of a follower's log costs too many bytes";
    BACK_UP_TOO_SLOW: Limit + own_limit (amount), suggests ["B3", "B2", "B1"], follows Entry,
        "a leader needs too many steps to find where two logs differ";
}

/// Checks B4: the network has carried `bytes`, while one copy of each command for each server takes
/// `needed` bytes.
pub fn check_sent_once(needed: u64, bytes: u64, what: &str) -> Check {
    /// The allowance for headers, replies and heartbeats.
    const OVERHEAD_BYTES: u64 = 50_000;
    check_at_most(needed + OVERHEAD_BYTES, bytes, Breach::TOO_MANY_BYTES, what)
}

/// Checks B3 for a `follower` with this many `wrong` entries of one term. `tried` has the previous
/// index of each request to it, in order. A leader that skips whole terms needs only a few steps.
pub fn check_steps_back(follower: usize, wrong: u64, tried: &[u64]) -> Check {
    // Count only steps back, not refusals: a follower also refuses messages that have overtaken
    // others.
    let mut lowest = u64::MAX;
    let mut steps = 0;
    let most = wrong / 4;
    for prev in tried {
        steps += u64::from(*prev < lowest);
        lowest = lowest.min(*prev);
    }
    if steps <= most {
        return Ok(());
    }
    Err(Violation::new(
        Breach::BACK_UP_TOO_SLOW,
        format!(
            "the leader to try at most {most} ever lower indexes for server {follower}, which has \
             {wrong} wrong entries of one term"
        ),
        format!("it tried {steps}, down to index {lowest}"),
    ))
}

impl Observations {
    /// Checks B1 and B2: the leader has used `bytes` to repair the log of `follower`, and may use
    /// `most`.
    pub fn check_repair(&self, follower: usize, most: u64, bytes: u64, what: &str) -> Check {
        let check = check_at_most(most, bytes, Breach::CONFLICT_COSTS_TOO_MUCH, what);
        let Some((end, after)) = self.servers[follower].sent_too_much else { return check };
        check.map_err(|violation| {
 let seen = format!("there were {bytes}: its log ends at index {end}, and the leader continued after index {after}");
 Violation::new(Breach::SHORT_LOG_IGNORED, violation.expected, seen)
})
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn repeated_requests_are_no_steps_back() {
        assert_eq!(check_steps_back(1, 8, &[9, 9, 9, 1, 9, 1, 5]), Ok(()));
        let slow = check_steps_back(1, 8, &[9, 8, 7]).expect_err("three steps for eight entries");
        assert_eq!(slow.seen, "it tried 3, down to index 7");
    }
}
