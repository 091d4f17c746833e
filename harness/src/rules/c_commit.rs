//! Rules C1 to C7: commits, and the delivery of committed entries.
//!
//! Other files report some breaches of these rules: `cluster/applied.rs` reports
//! `DIFFERENT_COMMANDS`, and `cluster/agreement.rs` reports `COMMITTED_BY_MINORITY` and
//! `HELD_AND_NOT_COMMITTED`.

use super::breach::{Rule, breaches, r};
use super::observations::Observations;
use super::{Breach, Check, KnownState, ServerIncarnation, Violation, servers, shown};
use crate::messages::EntryId;
use crate::role::Role;

#[rustfmt::skip]
pub(super) const RULES: &[Rule] = &[
    r("C1", "a leader commits by counting only entries of its own term",
        "older entries are committed together with the first one of this term (Figure 8)"),
    r("C2", "an entry is committed only when a majority of all servers holds it",
        "count the leader once, and more than half of all servers"),
    r("C3", "only committed entries are delivered, each exactly once, in index order, without gaps",
        "one thread delivers, from last_applied + 1, and moves last_applied with each entry"),
    r("C4", "what is committed is applied without waiting for new traffic",
        "every place that moves commit_index notifies the applier"),
    r("C5", "match index is a measurement, next index a guess",
        "only a success moves match_index"),
    r("C6", "after a success, match index covers the entries of that request, and no more",
        "it is the previous index plus the number of entries in that request, and it never falls"),
    r("C7", "`start` returns at once, with the true index and term",
        "append under the lock and return that index; a server that does not lead changes nothing"),
];

breaches! {
    LEADER_REFUSED: Timing ["C7", "E9"],
    WRONG_INDEX: Safety ["C7", "C3"],
    HELD_AND_NOT_COMMITTED: Timing ["C2", "C6", "C5", "C4"],
    NOT_APPLIED_BY_ALL: Timing ["C4", "R3", "B3", "A5", "N6"],
    COMMITTED_BY_MINORITY: Safety ["C2", "E7", "C3"],
    DIFFERENT_COMMANDS: Safety ["C2", "C1", "A2", "A4", "A5", "E6", "E7", "P1"],
    OUT_OF_ORDER: Safety ["C3", "S2", "N8", "N3"],
    DELIVERED_AGAIN: Safety ["C3", "N4", "N8", "S2"],
    COMMIT_WITHOUT_MAJORITY: Safety ["C2", "C5", "C6", "R1"],
    COMMIT_UNACKNOWLEDGED: Safety ["C6", "C5", "C2", "R1"],
    COMMIT_OF_OLD_TERM: Safety ["C1"],
    COMMITTED_OVERWRITTEN: Safety ["C1", "E6", "A2", "P1"],
    APPLIED_UNCOMMITTED: Safety ["C3", "C2", "C1"],
    APPLIED_FROM_NOWHERE: Safety ["C3", "L1"],
    REFUSED_COMMAND_APPLIED: Safety ["C7", "C3"],
    START_MISPLACED: Safety ["C7", "L3"],
    NOT_APPLIED_IN_SILENCE: Timing ["C4", "S2", "N8"],
    CALL_HANGS: Timing ["C7", "L4", "S3"],
    FOLLOWER_APPENDED: Safety ["C7", "P2"],
}

impl Observations {
    /// Checks C1 and C2 when leader `server` of `term` sends commit index `index`: a majority must
    /// hold everything up to there, and an entry of the leader's own term, unless every server
    /// holds them. Paper §5.4.2. If the messages show what the leader counted wrongly, the report
    /// names C6, E12 or R1 first.
    pub(super) fn check_commit_index(&mut self, server: usize, term: u64, index: u64) -> Check {
        self.committed.announce(index);
        let max = self.committed.max;
        if index <= max || self.servers.len() == 1 {
            return Ok(());
        }
        let (breach, why) = self.why_uncommitted(server, term, index);
        Err(Violation::new(
            breach,
            format!("leader {server} of term {term} to commit no further than index {max}"),
            format!("it sent commit index {index}; {why}"),
        ))
    }

    /// The reason why leader `server` of `term` cannot know that `index` is committed.
    fn why_uncommitted(&self, server: usize, term: u64, index: u64) -> (Breach, String) {
        if index <= self.committed.majority_max {
            let why = "a majority holds it, but no entry of the leader's own term";
            return (Breach::COMMIT_OF_OLD_TERM, why.to_owned());
        }
        let holders = self.committed.holders(server, term, index);
        let breach = match holders.len() {
            1 => Breach::COMMIT_UNACKNOWLEDGED,
            _ => Breach::COMMIT_WITHOUT_MAJORITY,
        };
        let all = self.servers.len();
        let why = format!("of {all} servers, these have the entry: {}", servers(&holders));
        if let Some(late) = self.late_reply_counted(server, term, index, holders.len()) {
            return (Breach::LATE_REPLY_COUNTED, format!("{why}\n{late}"));
        }
        let led = |term| self.elections.leader(term);
        if let Some((before, old)) = self.committed.holders_before(server, term, index, led) {
            let counted = (0..all).filter(|it| holders.contains(it) || old.contains(it)).count();
            if self.quorum().is_reached_by(counted) {
                let old = servers(&old);
                let old = format!(
                    "{old} acknowledged index {index} when server {server} led term {before}; this \
                     does not count in term {term}"
                );
                return (Breach::OLD_COPIES_COUNTED, format!("{why}\n{old}"));
            }
        }
        (breach, why)
    }

    /// Checks C2, C3, A5 and N3 when `server` applies a command: the server must have received it,
    /// and must be able to know that it is committed.
    pub(crate) fn applied(&self, who: ServerIncarnation, index: u64, command: &[u8]) -> Check {
        if !self.can_judge(who) || self.servers.len() == 1 {
            return Ok(());
        }
        let (server, known) = (who.server, &self.servers[who.server]);
        let applied = || format!("it applied {} at index {index}", shown(command));
        let given = || known.started.iter().find(|(given, _)| **given == *command);
        if self.entries.command_reached(index, command, server) == Some(false) && given().is_none()
        {
            // If a snapshot covers one entry too many, all later entries have wrong indexes.
            let follows_snapshot = known.own_snapshots.first().is_some_and(|last| *last < index);
            let was_refused = known.refused.iter().any(|given| **given == *command);
            let (breach, why) = match self.entries.index_of(command, server) {
                Some(other) if follows_snapshot => (
                    Breach::LOG_MOVED_BY_SNAPSHOT,
                    format!("; this is the entry of index {other}: a snapshot has moved its log"),
                ),
                Some(other) => {
                    (Breach::ENTRY_MOVED, format!("; it received this entry for index {other}"))
                }
                None if was_refused => {
                    let why = "; its `start` refused this command, because it did not lead";
                    (Breach::REFUSED_COMMAND_APPLIED, why.to_owned())
                }
                None => (Breach::APPLIED_FROM_NOWHERE, String::new()),
            };
            return Err(Violation::new(
                breach,
                format!(
                    "server {server} to apply a command that it received for this index, or from `start`"
                ),
                applied() + &why,
            )
            .suspecting(follows_snapshot.then_some("N1")));
        }
        let possible = known.commit.possible();
        if index <= possible {
            return Ok(());
        }
        let named = known.commit.named;
        // Whether only heartbeats can have brought such a high commit index: no message with
        // entries has, and none from the leader of an earlier term.
        let is_by_heartbeat =
            known.commit.named_with_entries.max(known.commit.named_too_late) < index;
        let (breach, why) = if known.commit.is_alone {
            let why = "; it has not heard from a leader since its restart";
            (Breach::APPLIED_AFTER_RESTART, why.to_owned())
        } else if index <= named {
            let what = if is_by_heartbeat { "heartbeat" } else { "message" };
            let why = format!("; the {what} with commit index {named} did not confirm this entry");
            (Breach::APPLIED_UNVERIFIED, why)
        } else if index <= known.commit.named_too_late {
            let named = known.commit.named_too_late;
            let why = format!("; commit index {named} came from the leader of an earlier term");
            (Breach::STALE_COMMIT_ADOPTED, why)
        } else if let KnownState { role: Some(Role::Leader), term, .. } = known.known_state() {
            let given = given().filter(|(_, successes)| *successes == known.successes);
            let (breach, why) = match given {
                // It has not counted copies wrongly, because there was nothing to count.
                Some(_) => {
                    let why = "nobody has acknowledged anything since `start` got this command";
                    (Breach::APPLIED_UNCOMMITTED, why.to_owned())
                }
                None => self.why_uncommitted(server, term, index),
            };
            (breach, format!(" as the leader of term {term}; {why}"))
        } else {
            (Breach::APPLIED_UNCOMMITTED, String::new())
        };
        let suspect = match breach {
            Breach::APPLIED_UNVERIFIED if is_by_heartbeat => Some("A1"),
            // If nobody else has the entry, the leader may not wait for a commit at all.
            Breach::COMMIT_UNACKNOWLEDGED => Some("C3"),
            _ => None,
        };
        Err(Violation::new(
            breach,
            format!(
                "server {server} to apply no entry after index {possible}: it knows of no later commit"
            ),
            applied() + &why,
        )
        .suspecting(suspect))
    }

    /// Whether all messages could be read, and the server is still in this incarnation.
    fn can_judge(&self, who: ServerIncarnation) -> bool {
        self.coverage.is_whole() && self.present(who.server) == who
    }

    /// Checks C3 when `server` applies a snapshot: a leader must have sent it, or its own service
    /// made it.
    pub(crate) fn applied_snapshot(&self, who: ServerIncarnation, index: u64) -> Check {
        let (server, known) = (who.server, &self.servers[who.server]);
        if !self.can_judge(who)
            || known.own_snapshots.contains(&index)
            || known.snapshots_sent.contains(&index)
        {
            return Ok(());
        }
        Err(Violation::new(
            Breach::APPLIED_FROM_NOWHERE,
            format!(
                "server {server} to deliver a snapshot that it received, or that its service made"
            ),
            format!("it delivered one up to index {index}"),
        ))
    }

    /// Checks C7 when `server` sends an entry of term 0. No server leads term 0, so the server
    /// appended the entry without being the leader, or it has lost the entry's term.
    pub(super) fn check_not_appended_before_terms(
        &self,
        server: usize,
        index: u64,
        has_snapshot: bool,
    ) -> Check {
        if has_snapshot || 1 < self.servers[server].incarnation {
            return Ok(());
        }
        Err(Violation::new(
            Breach::FOLLOWER_APPENDED,
            format!("server {server} to append a command only as a leader, so in term 1 or later"),
            format!("its log has an entry of term 0 at index {index}, as it sent"),
        ))
    }

    /// Checks C7 when `start` of `server` has returned this place for a command. The entry may have
    /// been sent before `start` returned.
    pub(crate) fn check_place(&self, server: usize, place: EntryId, command: &[u8]) -> Check {
        let entry = self.entries.get(place);
        let sent = entry.and_then(|entry| Some((entry, entry.plain()?)));
        let is_other = |sent: &(_, &[u8])| self.coverage.is_whole() && sent.1 != command;
        let Some((entry, sent)) = sent.filter(is_other) else { return Ok(()) };
        let snapshot = self.servers[server].own_snapshots.range(..place.index).next_back();
        let (breach, why) = match snapshot {
            Some(last) => (
                Breach::LOG_MOVED_BY_SNAPSHOT,
                format!("; its log follows a snapshot up to {last}"),
            ),
            None => (Breach::START_MISPLACED, String::new()),
        };
        Err(Violation::new(
            breach,
            format!("{} at {place}, as `start` of server {server} said", shown(command)),
            format!("server {} sent {} as that entry{why}", entry.sender, shown(sent)),
        ))
    }
}
