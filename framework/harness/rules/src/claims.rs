//! Checks the servers' claims to lead against each other. This needs no message, so it also works
//! for a Raft whose messages cannot be read.

use std::collections::BTreeMap;
use std::time::Duration;

use crate::{Act, Breach, Check, Moment, Violation, seconds};

/// For each term, the first server that has claimed to lead it, and the time of that claim.
#[derive(Default)]
pub(crate) struct LeaderClaims(BTreeMap<u64, (usize, Duration)>);

impl LeaderClaims {
    /// Checks Election Safety when `server` claims to lead `term`.
    pub(crate) fn check(&mut self, server: usize, term: u64, at: Duration) -> Check {
        let (first, first_at) = *self.0.entry(term).or_insert((server, at));
        if first == server {
            return Ok(());
        }
        let when = seconds(first_at);
        Err(Violation::new(
            Breach::TWO_LEADERS,
            format!(
                "no leader of term {term} but server {first}, which acted as one at {when} ({TOLD})"
            ),
            format!("server {server} acts as one too ({TOLD})"),
        )
        .by(Act::Now(server))
        .recalling([Moment::Server(first, first_at)]))
    }
}

/// How a report describes an answer of `state` or `start`.
pub(crate) const TOLD: &str = "it told the test";

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_one_server_may_claim_a_term() {
        let mut claims = LeaderClaims::default();
        let mut claim = |server, term| claims.check(server, term, Duration::ZERO).err();
        assert!(claim(0, 1).is_none() && claim(1, 2).is_none(), "the terms differ");
        assert!(claim(0, 1).is_none(), "a deposed leader may repeat its claim");
        assert_eq!(claim(2, 1).map(|it| it.breach), Some(Breach::TWO_LEADERS));
    }
}
