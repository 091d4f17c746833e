//! Rules T1 and T2: leadership transfer. Only the scenarios of lab 5 check them.

use crate::breach::{Rule, breaches, r};

#[rustfmt::skip]
pub(crate) const RULES: &[Rule] = &[
    r("T1", "the target of a transfer catches up, starts an election, and gets the votes",
        "accept no commands, wait until the target has your whole log, and tell it to start one \
         election without a pre-vote (TimeoutNow); mark its vote requests, so that no server refuses \
         them for Q2"),
    r("T2", "a failed transfer ends",
        "take commands again after a second, and forget the transfer when you stop leading"),
];

breaches! {
    TRANSFER_FAILS: Limit, suggests ["T1", "T2"], follows Transfer,
        "the target of a transfer does not become the leader";
}
