//! Everything that the harness can see of a cluster. This file handles the events other than
//! messages: a server starts, returns its state, gets a command, or saves, or its service makes a
//! snapshot. `c_commit` handles applied entries.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use lab_messages::EntryId;
use labapi::State;

use super::calls::OpenCall;
use super::committed::CommittedLog;
use super::coverage::Coverage;
use super::elections::Elections;
use super::entries::Entries;
use super::occasions::{Occasion, Occasions};
use super::server::{KnownState, Server, ServerIncarnation};
use super::snapshots::{SnapshotSource, Snapshots};
use crate::quorum::Quorum;
use crate::{Check, Severity, Violation};

/// Everything that the harness can see of a cluster. Each event is recorded here, and checked
/// against the rules.
pub struct Observations {
    /// The time of the current event.
    pub(crate) at: Duration,
    pub(crate) servers: Vec<Server>,
    pub(crate) elections: Elections,
    pub(crate) entries: Entries,
    /// The committed log. It stays empty if the voters can change.
    pub(crate) committed: CommittedLog,
    /// Whether all servers vote, for the whole run. Only then do messages show a majority.
    pub(crate) has_fixed_voters: bool,
    pub(crate) snapshots: Snapshots,
    /// Which messages the checkers could read.
    pub coverage: Coverage,
    pub(crate) occasions: Occasions,
    /// Whether any server has refused a request with entries because its log was too short (first),
    /// or had another term at the previous index (second). If so, the submission does check such
    /// requests.
    pub(crate) refuses_entries: [bool; 2],
    /// A violation in the current message that does not stop the remaining checks.
    side_finding: Option<Violation>,
    /// The calls between servers that are not over yet, by their numbers. Boxed, because a map moves
    /// its values often.
    pub(super) calls: BTreeMap<u64, Box<OpenCall>>,
}

impl Observations {
    pub(crate) fn new(servers: usize, snapshots: SnapshotSource) -> Self {
        Self {
            at: Duration::ZERO,
            servers: vec![Server::default(); servers],
            elections: Elections::default(),
            entries: Entries::default(),
            committed: CommittedLog::new(servers),
            has_fixed_voters: true,
            snapshots: Snapshots::new(snapshots),
            coverage: Coverage::default(),
            refuses_entries: [false; 2],
            side_finding: None,
            occasions: Occasions::default(),
            calls: BTreeMap::new(),
        }
    }

    /// Sets the violation of `check` aside until the whole message is handled, so that the other
    /// checks still run.
    pub(crate) fn check_aside(&mut self, check: Check) {
        let Err(violation) = check else { return };
        let findings = self.side_finding.take().into_iter().chain([violation]);
        // A deviation must not hide a latent violation in the same message.
        self.side_finding = findings.min_by_key(|it| it.breach.severity == Severity::Deviation);
    }

    /// Returns `violation` as an error, which ends the checks of this message. A mere deviation
    /// from the paper is set aside instead.
    pub(crate) fn unless_deviation(&mut self, violation: Violation) -> Check {
        if violation.breach.severity != Severity::Deviation {
            return Err(violation);
        }
        self.check_aside(Err(violation));
        Ok(())
    }

    /// Combines `check` with the violation that was set aside, into the result for the whole
    /// message.
    pub(super) fn with_side_finding(&mut self, check: Check) -> Check {
        match (self.side_finding.take(), check) {
            // Otherwise the earlier violation wins, because the later one may be a mere consequence
            // of it.
            (Some(side), Err(later)) if later.breach.is_harm() || side.breach.keeps_facts() => {
                Err(later)
            }
            (Some(side), _) => Err(side),
            (None, check) => check,
        }
    }

    /// Whether the log of `server` has been through a snapshot or a restart. Then a wrong answer may
    /// come from a damaged log, and not from the handler.
    pub(crate) fn may_be_damaged(&self, server: usize) -> bool {
        let known = &self.servers[server];
        known.incarnation > 1
            || known.saved.snapshot_bytes > 0
            || !known.own_snapshots.is_empty()
            || known.snapshot_sent_max() > 0
    }

    /// Whether `server` may have `entry` although no message has shown that. A single voter can win a term,
    /// commit entries and drop them, all without a message.
    pub(crate) fn may_have_written_alone(&self, server: usize, entry: EntryId) -> bool {
        !self.has_fixed_voters && self.elections.leader(entry.term).is_none_or(|it| it == server)
    }

    pub(crate) fn quorum(&self) -> Quorum {
        Quorum::new(self.servers.len())
    }

    pub(crate) fn known_state(&self, server: usize) -> KnownState {
        self.servers[server].known_state()
    }

    /// The last leader and the last index of its snapshot, if it has one.
    pub(crate) fn snapshot_of_leader(&self) -> Option<(usize, u64)> {
        let (_, leader) = self.elections.leaders().next()?;
        let covered = self.servers[leader].saved.snapshot_index;
        (covered > 0).then_some((leader, covered))
    }

    /// Whether the messages prove that `server` never got the committed entry at `index`, neither
    /// as an entry nor in a snapshot.
    pub(crate) fn never_got(&self, server: usize, index: u64) -> bool {
        let has_entry = match self.committed.entry_at(index) {
            Some(entry) => self.entries.has_reached(entry, server),
            None => self.entries.has_reached_index(index, server),
        };
        self.coverage.is_whole() && !has_entry && self.servers[server].snapshot_sent_max() < index
    }

    /// Whether a leader has begun its term with a no-op entry. Paper §8.
    pub fn has_blank_entries(&self) -> bool {
        self.coverage.has_blank_entries || self.coverage.delivers_blank_entries
    }

    /// Whether a committed entry contains these bytes.
    pub fn was_committed(&self, bytes: &[u8]) -> bool {
        (1..=self.committed.max).any(|index| {
            let entry = self.committed.entry_at(index).and_then(|id| self.entries.get(id));
            entry.is_some_and(|entry| entry.contains(bytes))
        })
    }

    pub(crate) fn present(&self, server: usize) -> ServerIncarnation {
        ServerIncarnation { server, incarnation: self.servers[server].incarnation }
    }

    /// Records that `server` starts a new incarnation, which ends its earlier one.
    pub(crate) fn begin_incarnation(&mut self, server: usize) -> ServerIncarnation {
        // The crash has ended all the server's handlers, but a vote that it has already sent may
        // still arrive.
        let is_handled = |call: &OpenCall| call.to == server && call.running > 0;
        self.calls.retain(|_, call| !is_handled(call) || (call.granted && !call.is_over));
        for (_, call) in self.calls.iter_mut().filter(|(_, call)| is_handled(call)) {
            call.running = 0;
        }
        self.servers[server].begin_incarnation();
        self.present(server)
    }

    /// Records and checks the state that `who` has returned. `known` is the lowest term that this
    /// state may have, because the server had shown that term before.
    pub(crate) fn state_returned(
        &mut self,
        who: ServerIncarnation,
        state: State,
        known: u64,
    ) -> Check {
        self.servers[who.server].shown.record_state(state);
        self.check_aside(self.check_term(who.server, state.term, known, "what it told the test"));
        self.servers[who.server].terms.record_returned(state.term, self.at);
        let check = if state.is_leader { self.check_claim(state.term, who) } else { Ok(()) };
        self.with_side_finding(check)
    }

    /// Records that the scenario is about to give `command` to `start` of `server`.
    pub fn starting(&mut self, server: usize, command: &Arc<[u8]>) -> Check {
        let known = &mut self.servers[server];
        known.started.push((command.clone(), known.successes));
        Ok(())
    }

    /// Records that `start` of `server` has refused the command.
    pub fn start_refused(&mut self, server: usize, command: &Arc<[u8]>) -> Check {
        let known = &mut self.servers[server];
        if let Some(place) = known.started.iter().rposition(|(given, _)| given == command) {
            let (refused, _) = known.started.swap_remove(place);
            known.refused.push(refused);
        }
        Ok(())
    }

    pub(crate) fn saved(&mut self, server: usize, snapshot: &[u8]) -> Check {
        if self.has_saved(server, snapshot) {
            return Ok(());
        }
        self.occasions.notice(Occasion::Snapshot, server);
        self.check_saved_snapshot(server, snapshot)
    }

    /// Whether `snapshot` is the one that `server` saved last. A snapshot of the same length counts
    /// as the same.
    pub(crate) fn has_saved(&self, server: usize, snapshot: &[u8]) -> bool {
        self.servers[server].saved.snapshot_bytes == snapshot.len()
    }

    pub(crate) fn snapshot_made(&mut self, server: usize, index: u64, data: &[u8]) {
        self.servers[server].own_snapshots.insert(index);
        self.snapshots.add(index, data);
    }
}
