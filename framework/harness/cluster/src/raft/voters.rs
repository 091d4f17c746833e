//! Membership changes (part 5C): gives the servers target configurations, and collects and checks
//! their answers to `voters_at`.

use std::sync::atomic::Ordering;

use lab_rules::voters::{ServerSet, is_quorum};
use lab_rules::{Act, Breach, Check, ServerIncarnation, Violation, VoterHistory, VotersAnswer};
use labapi::Raft;
use labapi::extensions::{Declined, Voters};
use labrt_host::now;

use super::cluster::Cluster;
use crate::core::events::{AskedFor, Event, ServerEvent};
use crate::core::group::{Group, GroupKind};

impl<K: GroupKind> Group<K> {
    /// The voters after the entry at `index`, as far as the applied entries show them.
    pub fn voters_at(&self, index: u64) -> Voters {
        let known = self.with_history(|history| history.at(index).clone());
        known.unwrap_or_else(|| ServerSet::from_iter(self.all()).into())
    }

    /// The voters after the last entry that any server has applied.
    pub fn voters(&self) -> Voters {
        self.voters_at(u64::MAX)
    }

    /// Whether `servers` are a quorum of the current voters.
    pub fn has_quorum(&self, servers: &[usize]) -> bool {
        is_quorum(&servers.iter().copied().collect(), &self.voters())
    }

    /// Runs `work` on the history of the voters. `None` if the group's voters are fixed.
    fn with_history<T>(&self, work: impl FnOnce(&mut VoterHistory) -> T) -> Option<T> {
        self.referee.with_findings(|findings| findings.voters.get_mut(&self.id()).map(work))
    }
}

impl Cluster {
    pub(crate) fn begin_history(&self, initial_voters: ServerSet) {
        self.checkers().let_voters_change();
        self.referee.emit(|| Event::InitialVoters(self.id(), initial_voters.clone()));
        let history = VoterHistory::new(self.len(), initial_voters);
        self.referee.with_findings(|findings| findings.voters.insert(self.id(), history));
    }

    /// Asks `server` to make `target` the voters. `None` if the server is down.
    pub fn change_voters(&self, server: usize, target: &ServerSet) -> Option<Result<(), Declined>> {
        self.with_history(|history| history.add_target(target));
        let cluster = self.clone();
        let target = target.clone();
        self.incarnation(server)?.ask("change_voters", move |raft| {
            cluster.emit(server, || ServerEvent::GetsTarget(target.clone()));
            let answer = raft.change_voters(target.clone());
            cluster.emit(server, || ServerEvent::AnswersTarget(target, answer));
            answer
        })
    }

    /// Declares that the change to `target` has finished. Any further configuration change fails
    /// the test, until a server gets another target.
    pub fn expect_voters_to_stay(&self, target: &ServerSet) {
        self.with_history(|history| history.settle(target));
    }

    /// Calls `voters_at` on the thread of the service, and checks the answer. Does nothing outside part 5C.
    pub(crate) fn check_voters(
        &self,
        raft: &dyn Raft,
        who: ServerIncarnation,
        index: u64,
        asked_for: AskedFor,
    ) -> Check {
        if self.shared.kind.initial_voters.is_none() {
            return Ok(());
        }
        let server = who.server;
        let voters = raft.voters_at(index);
        let due = if let AskedFor::Entry { .. } = asked_for { index - 1 } else { index };
        if self.applied().last_applied_in(who) != Some(due) {
            return Ok(()); // The server has crashed, or the check of the apply order will fail.
        }
        let Some(voters) = voters else { return self.check_may_not_know(server, index, asked_for) };
        let answer = VotersAnswer { server, index, voters, at: now() };
        self.emit(server, || ServerEvent::NamesVoters(answer.clone(), asked_for));
        let has_command = asked_for == AskedFor::Entry { has_command: true };
        let check = self.with_history(|history| history.record(&answer, has_command));
        check.unwrap_or(Ok(())).map_err(|violation| violation.by(Act::Now(server)))
    }

    /// Checks whether `voters_at` was allowed to return `None` for `index`.
    fn check_may_not_know(&self, server: usize, index: u64, asked_for: AskedFor) -> Check {
        let may_be_replaced = index < self.shared.kind.snapshot_max.load(Ordering::SeqCst);
        let is_killed = self.checkers().look_up(|known| known.is_killed(server));
        if may_be_replaced || is_killed || asked_for == AskedFor::OwnSnapshot {
            return Ok(());
        }
        let expected =
            format!("the voters at index {index}, which server {server} has just applied");
        let seen = "its `voters_at` returned `None`, and no service has made a later snapshot";
        let has_answered = self.with_history(|history| history.has_answers()) == Some(true);
        let breach = if has_answered { Breach::VOTERS_UNKNOWN } else { Breach::NOT_WRITTEN };
        Err(Violation::new(breach, expected, seen).by(Act::Now(server)))
    }
}
