//! Rules R1, R2 and R3: how a leader handles replies, and calls that get none.
//!
//! A leader that breaks R2 ignores a higher term, so `e_elections` lists that violation.

use crate::breach::{Rule, breaches, r};
use crate::{Breach, Check, check_at_most};

#[rustfmt::skip]
pub(crate) const RULES: &[Rule] = &[
    r("R1", "a server drops a reply to a request from an earlier term",
        "compare the current term with the term of the request"),
    r("R2", "a leader steps down if a peer refuses because of a newer term",
        "step down, and do not change next_index"),
    r("R3", "lost entries are sent again with the next heartbeat or sooner, but not in a tight loop",
        "each heartbeat carries the entries that the peer still lacks"),
];

breaches! {
    NEVER_COMMITTED: Limit, fits ["R3", "A3", "B3", "C2", "C4", "C6"], follows Entry,
        "no agreement: a command is not committed";
    NEVER_SENT: Limit, suggests ["R3", "K10", "S3", "A3"], follows Entry,
        "no agreement: no follower acknowledges the command";
    LATE_REPLY_COUNTED: Latent of ["C2", "R1"], proves ["C2", "R1", "L5", "E12"], follows Actor,
        "a leader commits an entry that no majority has acknowledged, after a late reply",
        hint "drop a reply whose request has an earlier term, before it moves match_index";
    LEADER_FLOODS: Limit + own_limit (amount), proves ["R3"], follows Traffic,
        "a leader calls a peer again without a pause",
        hint "after a call without a reply, wait for the next heartbeat";
    TOO_MANY_RPCS: Limit + own_limit (amount), suggests ["R3", "E9"], follows Traffic,
        "agreement costs too many messages",
        hint "between heartbeats, send only for new entries, or if a refusal has lowered next index";
}

/// Checks R3: `count` requests have reached the `servers` while they agreed on this many
/// `commands`. Each server may get one request for each command, and three heartbeats.
pub fn check_no_tight_loop(commands: u64, servers: u64, count: u64, what: &str) -> Check {
    check_at_most((commands + 3) * servers, count, Breach::TOO_MANY_RPCS, what)
}
