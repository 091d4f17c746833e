//! Rules F1, F2 and F3: reads that do not go through the log (ReadIndex).

use std::time::Duration;

use crate::breach::{Rule, breaches, r};
use crate::{Act, Breach, Check, Moment, Violation, seconds};

#[rustfmt::skip]
pub(crate) const RULES: &[Rule] = &[
    r("F1", "a leader with a majority confirms reads, once it has committed an entry of its term",
        "append a no-op entry when you win, let reads wait until it is committed, and return the commit \
         index"),
    r("F2", "a majority confirms the leader after the read began",
        "count each peer once, and only its replies in your term to requests that you built after \
         the call; a lease counts from the request, and ends with a transfer"),
    r("F3", "reads add at most one entry in each term",
        "confirm a read with a round of heartbeats (ReadIndex), not with a log entry"),
];

breaches! {
    STALE_READ_INDEX: Harm, fits ["F2", "F1"], follows Read,
        "a read misses a command that was applied before it";
    READ_NOT_CONFIRMED: Limit, fits ["F1", "F2"], follows Read,
        "an undisturbed leader confirms no read";
    READS_DECLINED: Limit (amount), suggests ["F1", "F2"], follows Read,
        "a leader with a majority declines many reads",
        hint "let each read wait for its own majority, whatever other reads and other peers do";
    READ_HANGS: Limit, suggests ["F2", "F1", "L4"], follows Read,
        "a read does not return",
        hint "decline the waiting reads when you stop leading, or after two seconds";
    READ_INDEX_NOT_DELIVERED: Limit, suggests ["F1", "C4"], follows Read,
        "a server does not apply the index of its read";
    READS_IN_LOG: Limit (amount), suggests ["F3"], follows Read,
        "the log grows, although there are only reads";
}

/// A call of `confirm_read` that has begun.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct OpenRead {
    /// The called server.
    pub server: usize,
    /// The time of the call.
    pub called: Duration,
    /// The index of the last command that was applied before the call, and the server that applied
    /// it first.
    pub newest: Option<(u64, usize)>,
}

impl OpenRead {
    /// Checks F1 and F2 when the call has returned `index`.
    pub fn check(self, index: u64) -> Check {
        let Self { server, called, newest } = self;
        let Some((newest, by)) = newest.filter(|(newest, _)| index < *newest) else {
            return Ok(());
        };
        Err(Violation::new(
            Breach::STALE_READ_INDEX,
            format!(
                "index {newest} or more: server {by} had applied it before the read began at {}",
                seconds(called)
            ),
            format!("`confirm_read` of server {server} returned index {index}"),
        )
        .by(Act::Now(server))
        .recalling([Moment::Server(server, called)]))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::ServerIncarnation;
    use crate::applied::AppliedLog;

    /// The violation if server 0 returns `index`, after server 1 has applied these commands.
    fn breach(commands: &[&str], index: u64) -> Option<Breach> {
        let applied = AppliedLog::new(2);
        let who = ServerIncarnation { server: 1, incarnation: 1 };
        applied.begin_incarnation(who, &[]).expect("no snapshot");
        for (index, command) in (1..).zip(commands) {
            applied.record(who, index, command.as_bytes().to_vec()).expect("in order");
        }
        let read = OpenRead { server: 0, called: Duration::ZERO, newest: applied.last_command() };
        read.check(index).err().map(|violation| violation.breach)
    }

    #[test]
    fn a_read_must_cover_the_commands_of_other_servers() {
        assert_eq!(breach(&["a", "b"], 1), Some(Breach::STALE_READ_INDEX));
        assert_eq!(breach(&["a", "b"], 2), None);
        assert_eq!(breach(&["a", "b"], 3), None, "it may name an entry that is under way");
    }

    #[test]
    fn a_read_may_miss_blank_entries() {
        assert_eq!(breach(&[""], 0), None);
        assert_eq!(breach(&["", "a", ""], 2), None);
        assert_eq!(breach(&["", "a", ""], 1), Some(Breach::STALE_READ_INDEX));
    }
}
