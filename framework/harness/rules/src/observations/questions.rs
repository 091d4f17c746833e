//! The queries that `lab-cluster` runs against the observations.

use super::cluster::Observations;
use crate::Violation;

impl Observations {
    /// Adds the current term and the highest sent index to `violation`.
    pub(crate) fn with_progress(&self, violation: Violation) -> Violation {
        let actor = violation.act.as_deref().and_then(|act| self.servers.get(act.server()?));
        let highest = self.servers.iter().map(|server| server.shown.term).max();
        let term = actor.map(|server| server.shown.term).or(highest).unwrap_or(0);
        violation.in_term(term, self.entries.last_index())
    }

    /// Whether the scenario has called `kill` in this incarnation of `server`.
    pub fn is_killed(&self, server: usize) -> bool {
        self.servers[server].is_killed
    }

    /// The term and the commit index in the last AppendEntries of `leader`, if it has not yet sent
    /// an entry of that term.
    pub fn announced_by_new_leader(&self, leader: usize) -> Option<(u64, u64)> {
        Some(self.servers[leader].announced).filter(|(term, _)| !self.entries.has_entry_of(*term))
    }

    /// The server that led before the current leader.
    pub fn former_leader(&self) -> Option<usize> {
        let mut leaders = self.elections.leaders().map(|(_, server)| server);
        let current = leaders.next()?;
        leaders.find(|server| *server != current)
    }

    /// Whether any server has made or saved a snapshot.
    pub fn has_snapshots(&self) -> bool {
        self.servers.iter().any(|it| it.saved.snapshot_bytes > 0 || !it.own_snapshots.is_empty())
    }

    /// Whether any server has started more than once.
    pub fn has_restarts(&self) -> bool {
        self.servers.iter().any(|it| it.incarnation > 1)
    }
}
