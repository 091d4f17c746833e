//! Chooses the violation after a check of `c_commit` has found a wrongly committed or applied entry.
//!
//! IDs such as C1 name rules of the student guide. The file for each letter declares its rules.

use crate::role::Role;
use crate::{
    Breach, KnownState, LateReply, Observations, ServerIncarnation, Violation, seconds, servers,
    shown,
};

impl Observations {
    /// The reason why leader `server` of `term` cannot know that `index` is committed.
    pub(crate) fn why_uncommitted(&self, server: usize, term: u64, index: u64) -> (Breach, String) {
        if index <= self.committed.majority_max && self.is_on_majority(server, term, index) {
            let why = "a majority holds it, but no entry of the leader's own term";
            return (Breach::COMMIT_OF_OLD_TERM, why.to_owned());
        }
        let holders = self.committed.holders(server, term, index);
        let breach = match holders.len() {
            1 => Breach::COMMIT_UNACKNOWLEDGED,
            _ => Breach::COMMIT_WITHOUT_MAJORITY,
        };
        let all = self.servers.len();
        let why = format!("of {all} servers, the leader can count only {}", servers(&holders));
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

    /// Whether a majority has acknowledged `index` to leader `server` of `term`.
    fn is_on_majority(&self, server: usize, term: u64, index: u64) -> bool {
        self.quorum().is_reached_by(self.committed.holders(server, term, index).len())
    }

    /// Chooses the violation when `server` has applied a command that it never received for this
    /// index.
    pub(crate) fn applied_from_elsewhere(
        &self,
        server: usize,
        index: u64,
        command: &[u8],
    ) -> Violation {
        let known = &self.servers[server];
        let applied = || format!("it applied {} at index {index}", shown(command));
        // If a snapshot covers one entry too many, all later entries have wrong indexes.
        let follows_snapshot =
            known.own_snapshots.first().is_some_and(|snapshot_index| *snapshot_index < index);
        let was_refused = known.refused.iter().any(|given| **given == *command);
        let (breach, why) = match self.entries.index_of(command, server) {
            Some(other) if follows_snapshot => (
                Breach::LOG_MOVED_BY_SNAPSHOT,
                format!("; this is the entry of index {other}, and its log follows a snapshot"),
            ),
            Some(other) => {
                (Breach::ENTRY_MOVED, format!("; it received this entry for index {other}"))
            }
            None if was_refused => {
                let why = "; its `start` refused this command";
                (Breach::REFUSED_COMMAND_APPLIED, why.to_owned())
            }
            None => (Breach::APPLIED_FROM_NOWHERE, String::new()),
        };
        Violation::new(
                breach,
                format!(
                    "server {server} to apply a command that it received for this index, or from `start`"
                ),
                applied() + &why,
            )
            .suspecting(follows_snapshot.then_some("N1"))
    }

    /// Chooses the violation when `server` has applied an entry after `possible`, the highest
    /// commit index that it can know.
    pub(crate) fn applied_too_early(
        &self,
        server: usize,
        index: u64,
        command: &[u8],
        possible: u64,
    ) -> Violation {
        let known = &self.servers[server];
        let applied = || format!("it applied {} at index {index}", shown(command));
        let given = || known.started.iter().find(|(given, _)| **given == *command);
        let received_max = known.commit.received_max;
        // Whether only heartbeats can have brought such a high commit index: no message with
        // entries has, and none from the leader of an earlier term.
        let is_by_heartbeat =
            known.commit.received_with_entries_max.max(known.commit.received_stale_max) < index;
        let is_leader = known.known_state().role == Some(Role::Leader);
        let (breach, why) = if known.commit.has_no_leader_since_restart && !is_leader {
            let why = "; it has not heard from a leader since its restart";
            (Breach::APPLIED_AFTER_RESTART, why.to_owned())
        } else if index <= received_max {
            let why = format!(
                "; it has received commit index {received_max}, but no message confirmed this entry"
            );
            (Breach::APPLIED_UNVERIFIED, why)
        } else if index <= known.commit.received_stale_max {
            let received_max = known.commit.received_stale_max;
            let why =
                format!("; commit index {received_max} came from the leader of an earlier term");
            (Breach::STALE_COMMIT_ADOPTED, why)
        } else if let KnownState { role: Some(Role::Leader), term, .. } = known.known_state() {
            let given = given().filter(|(_, successes)| *successes == known.successes);
            let (breach, why) = match given {
                // The leader cannot have miscounted replicas, because it had no acknowledgement to
                // count.
                Some(_) => {
                    let why = "it has received no acknowledgement since `start` got this command";
                    (Breach::APPLIED_UNCOMMITTED, why.to_owned())
                }
                None => self.why_uncommitted(server, term, index),
            };
            // A leader that wrongly commits an entry of its own term applies the older entries
            // first. So an old entry does not prove a violation of C1 here. The leader has an entry
            // of its own if it has sent one, or if `start` got a command after the last
            // acknowledgement.
            let has_own_entry = self.entries.has_entry_of(term)
                || known.started.last().is_some_and(|(_, successes)| *successes == known.successes);
            let is_unproven = breach == Breach::COMMIT_OF_OLD_TERM && has_own_entry;
            let breach = if is_unproven { Breach::OLD_ENTRY_APPLIED } else { breach };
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
        Violation::new(
            breach,
            format!(
                "server {server} to apply no entry after index {possible}: it knows of no later commit"
            ),
            applied() + &why,
        )
        .suspecting(suspect)
        .unproven_if(breach == Breach::COMMIT_UNACKNOWLEDGED)
    }

    /// Checks R1 when leader `server` of `term` commits `index` with too few `holders`. If a late
    /// reply from an earlier term completes the majority, returns a description of that reply.
    fn late_reply_counted(
        &self,
        server: usize,
        term: u64,
        index: u64,
        holders: usize,
    ) -> Option<String> {
        let late = self.servers[server].late_reply?;
        let LateReply { from, term: asked, at, .. } = late;
        let is_counted = late.led == term && index <= late.index;
        (is_counted && self.quorum().is_reached_by(holders + 1)).then(|| {
            let at = seconds(at);
            format!("server {server} got a late reply from server {from} at {at}, to a request of term {asked}")
        })
    }

    /// Refines `violation` if `who` has applied `index` out of order, after `last`. `is_first` is
    /// true if the server had applied nothing in this incarnation.
    pub fn why_out_of_order(
        &self,
        mut violation: Violation,
        who: ServerIncarnation,
        last: u64,
        index: u64,
        is_first: bool,
    ) -> Violation {
        if violation.breach != Breach::OUT_OF_ORDER {
            return violation;
        }
        let known = &self.servers[who.server];
        // If the server has received a snapshot that ends at `last` or just before `index`, do not
        // blame a lower commit index. Those arrive all the time, so the snapshot is more likely.
        let is_at_snapshot =
            [last, index.saturating_sub(1)].iter().any(|it| known.snapshots_received.contains(it));
        let breach = if !is_at_snapshot && let Some(commit) = known.commit.moved_back(last, index) {
            violation.seen += &format!("; a leader's message had the lower commit index {commit}");
            Breach::COMMIT_WENT_BACK
        } else if last + 1 < index && index == known.saved.snapshot_index + 1 {
            Breach::SNAPSHOT_NOT_DELIVERED
        } else if who.incarnation > 1 && is_first {
            Breach::OUT_OF_ORDER_AFTER_RESTART
        } else if (1..=last).contains(&index) && known.snapshots_received.contains(&(index - 1)) {
            Breach::APPLIED_SET_BACK
        } else if index < last {
            Breach::DELIVERED_AGAIN
        } else {
            Breach::OUT_OF_ORDER
        };
        violation.seen_as(breach)
    }
}
