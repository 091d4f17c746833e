//! Rules S1, S2, S3, S4 and S5: the threads of a server.
//!
//! The harness sees only the effects of breaking S1, S2 and S4: a late election, a late apply, a
//! wrong commit. So the checks for those effects name these rules as alternatives.

use std::time::Duration;

use labrt_host::watch::ThreadReport;

use crate::breach::{Rule, breaches, r};
use crate::{Breach, Check, Violation, seconds};

#[rustfmt::skip]
pub(crate) const RULES: &[Rule] = &[
    r("S1", "elections and heartbeats have threads of their own, which check often",
        "sleep for a small part of the timeout between two checks"),
    r("S2", "one thread applies committed entries, woken by a condition variable",
        "each place that makes the condition true notifies the thread, under the same lock"),
    r("S3", "every RPC goes out in a thread of its own",
        "a call can take seconds: no other thread may wait for it, and a slow reply still counts"),
    r("S4", "a reply may answer a request from long ago",
        "check the term of the request, then use the values in it, not your log as it is now"),
    r("S5", "after `kill`, the server does not lead, and all its threads end soon",
        "`start`, `state` and every loop check the flag, and `kill` wakes every waiting thread"),
];

// The kinds of violation. Each has a severity, the rules that it proves or suggests, the start of
// its trail (`follows`), and its symptom. `Description` in breach.rs explains each part.
breaches! {
    LEADER_LOST_WITH_PEER: Limit, suggests ["S3", "S1", "E9", "R3", "E1", "L4"], follows Candidacy,
        "no agreement: another election begins while a peer does not answer";
    VOTES_ASKED_IN_TURN: Limit, suggests ["S3", "L4", "E9"], follows Election,
        "no leader is elected: candidates do not ask all their peers";
    PEER_DELAYS_OTHERS: Limit + own_limit, suggests ["S3", "S1", "L4"], follows Candidacy,
        "another election begins although only one peer does not answer";
    SILENT_AFTER_ABSENCE: Limit + own_limit, suggests ["S3", "R3", "E9"], follows Actor,
        "a leader stops sending to a peer whose call has no reply";
    CONSTRUCTOR_HANGS: Limit, suggests ["L4"], follows StuckCall,
        "a constructor does not return",
        hint "no other server may be reachable until the constructor has returned, so move this \
              wait into a thread";
    THREADS_LEFT: Limit + own_limit, proves ["S5"], follows Actor,
        "threads live on after `kill`";
    LEADS_AFTER_KILL: Deviation, proves ["S5"], follows Actor,
        "a server acts as a leader after `kill`";
}

/// Checks S3: `leader` must stay leader while only the server `silent` does not answer. `disturbed`
/// is the new term of another server, if there is one.
pub fn check_undisturbed(leader: usize, silent: usize, disturbed: Option<u64>) -> Check {
    let Some(term) = disturbed else { return Ok(()) };
    Err(Violation::new(
        Breach::PEER_DELAYS_OTHERS,
        format!("server {leader} to lead while only server {silent} does not answer"),
        format!("a server that answers is in term {term} by now"),
    ))
}

/// Checks S5: `live` has the threads of `server` that still run `limit` after `kill`, and must be
/// empty. Overload excuses a violation only if it took a large part of `limit`.
pub fn check_threads_ended(server: usize, live: &[ThreadReport], limit: Duration) -> Check {
    const NAMED_MAX: usize = 6;
    if live.is_empty() {
        return Ok(());
    }
    let mut seen = format!("it still has {}", crate::counted(live.len(), "thread", "threads"));
    for thread in live.iter().take(NAMED_MAX) {
        seen += &format!("\n{}", thread.to_string().trim());
    }
    let expected =
        format!("all threads of server {server} to end in under {} after `kill`", seconds(limit));
    Err(Violation::new(Breach::THREADS_LEFT, expected, seen).within(limit))
}
