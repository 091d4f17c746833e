//! Rules L1, L2, L3, L4, L5, L6 and L7: locks.
//!
//! The virtual clock finds deadlocks and waits under a lock, and `lab-diagnosis` names the rule
//! that they break. A critical section that is too short shows as a violation of another rule, most
//! often while `scenarios/part_2x_stalls.rs` stalls threads.

use crate::breach::{Rule, breaches, r};

#[rustfmt::skip]
pub(crate) const RULES: &[Rule] = &[
    r("L1", "threads touch shared data only under its lock",
        "keep shared data inside the Mutex"),
    r("L2", "changes that belong together happen in one critical section",
        "set term, role and vote without releasing the lock in between"),
    r("L3", "a read and the write that depends on it happen in one critical section",
        "hold the lock from the comparison to the assignment, usually for the whole handler"),
    r("L4", "nothing that waits happens under a lock",
        "copy the data, release the lock, then send"),
    r("L5", "after taking the lock again, a thread checks its assumptions again",
        "check role and term again before you use a reply, also before the last vote counts"),
    r("L6", "a function that takes a lock also releases it",
        "a helper that runs under the lock takes `&mut State`, not the Mutex"),
    r("L7", "threads always take two locks in the same order",
        "decide which lock comes first, and always take them in this order"),
];

breaches! {
    LEADS_OTHER_TERM: Latent of ["E7", "L5"], proves ["E7", "L5", "E3"], follows Actor,
        "a server acts as the leader of a term in which it has asked for no vote",
        hint "only the winner of a term sends AppendEntries in it: check role and term under the \
              lock, before each request and before a vote counts";
    LATE_VOTE_COUNTED: Latent of ["E7", "L5"], proves ["E7", "L5", "R1"], follows Actor,
        "a server acts as a leader without the votes of a majority, after a vote of an earlier term",
        hint "count a vote only if its request has the current term";
    CALL_WAITS: Limit + own_limit, suggests ["L4", "C7", "S3"], follows Actor,
        "`start` or `state` takes too long while the network does not answer";
    TEST_TOO_LONG: Limit, fits ["L4", "B3"], follows Actor,
        "the test does not end within its limit", moves HANGS,
        hint "has one of the servers above stopped? If so, what does it wait for?";
}
