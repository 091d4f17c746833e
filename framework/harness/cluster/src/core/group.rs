//! A group of servers that run one Raft together. This file names the servers, calls them, and
//! reports their violations. An *incarnation* is a server from one start to its next crash.

use std::collections::BTreeSet;
use std::ops::{Deref, Range};
use std::sync::{Arc, OnceLock};

use lab_messages::{GroupIndex, Members, TERM_LIMIT};
use lab_rules::{
    Act, Breach, Check, Checkers, Occasion, Quorum, ServerIncarnation, SnapshotSource, Violation,
    seconds,
};
use labapi::{Persister, State};
use labrt::time::Duration;
use labrt_host::watch::ThreadReport;
use labrt_host::{Machine, Stalls, now};
use parking_lot::Mutex;

use super::events::ServerEvent;
use super::findings::ServerStatus;
use super::server::{Incarnation, is_of_harness};
use super::world::World;

/// A call that has not returned after this time counts as hung.
pub(super) const HANGS: Duration = Duration::from_secs(20);

/// The name of the only call that may wait.
pub(crate) const CONFIRM_READ: &str = "confirm_read";

/// The kind of servers in a group, with the data that only this kind needs.
pub trait GroupKind: Sized + Send + Sync + 'static {
    /// The `labapi` trait of the servers.
    type Server: ?Sized + Send + Sync + 'static;

    /// Whether the servers run a Raft. If not, reports show no role, term or log for them.
    const HAS_RAFT: bool = true;

    /// Starts `server` with the state that it last saved.
    fn start(group: &Group<Self>, server: usize);

    /// Calls `state` of a server.
    fn state(server: &Self::Server) -> State;

    /// Calls `kill` of a server.
    fn kill(server: &Self::Server);

    /// The number of commands that the harness has seen applied. It sees none inside a service.
    fn applied_count(&self) -> u64 {
        0
    }

    /// Runs the final checks for this kind of group, after the scenario has ended.
    fn check_at_end(_group: &Group<Self>) {}
}

/// Servers that run one Raft together. Their numbers begin with 0. Clones are the same group.
pub struct Group<K: GroupKind> {
    pub(crate) shared: Arc<Shared<K>>,
}

impl<K: GroupKind> Clone for Group<K> {
    fn clone(&self) -> Self {
        Self { shared: self.shared.clone() }
    }
}

impl<K: GroupKind> Deref for Group<K> {
    type Target = World;

    fn deref(&self) -> &World {
        &self.shared.world
    }
}

pub(crate) struct Shared<K: GroupKind> {
    pub(crate) kind: K,
    pub(crate) world: Arc<World>,
    pub(crate) members: Arc<Members>,
    checkers: Checkers,
    pub(crate) slots: Mutex<Vec<Slot<K::Server>>>,
    /// Only the checks in `every_server` need it.
    pub(super) senders: OnceLock<Senders>,
}

/// The servers that have sent a request to a peer.
pub(super) type Senders = Arc<Mutex<BTreeSet<usize>>>;

pub(crate) struct Slot<S: ?Sized> {
    pub(crate) incarnation: Option<Arc<Incarnation<S>>>,
    /// The number of the current or last incarnation, from 1.
    pub(crate) incarnations: u32,
    /// The saved state of the last incarnation, while the server is down.
    pub(super) saved: Persister,
    /// The peers to connect and the stalls to apply before the next incarnation's `make` runs.
    pub(super) at_start: Option<(Vec<usize>, Stalls)>,
}

impl<K: GroupKind> Group<K> {
    /// A group whose servers have not started yet.
    pub(crate) fn from_members(
        kind: K,
        world: Arc<World>,
        members: Members,
        snapshots: SnapshotSource,
    ) -> Self {
        let members = Arc::new(members);
        let referee = world.referee.clone();
        let group = members.clone();
        let report = move |violation: Violation| referee.report(violation.in_group(&group));
        let checkers = Checkers::new(&members, snapshots, report);
        world.checkers.write().push(checkers.clone());
        world.referee.add_group(&members, &checkers);
        let slot = |_| Slot {
            incarnation: None,
            incarnations: 0,
            saved: Persister::default(),
            at_start: None,
        };
        let slots = Mutex::new((0..members.len()).map(slot).collect());
        let senders = OnceLock::new();
        Self { shared: Arc::new(Shared { kind, world, members, checkers, slots, senders }) }
    }

    /// The identity of the group in its run.
    pub(crate) fn id(&self) -> GroupIndex {
        self.shared.members.group
    }

    /// The number of its servers.
    #[expect(clippy::len_without_is_empty, reason = "a group is never empty")]
    pub fn len(&self) -> usize {
        self.shared.members.len()
    }

    /// The majority of all its servers. If the voters can change, use [`has_quorum`](Self::has_quorum).
    pub fn quorum(&self) -> Quorum {
        Quorum::new(self.len())
    }

    /// The numbers of its servers.
    pub fn all(&self) -> Range<usize> {
        0..self.len()
    }

    /// The numbers of its servers, as a list.
    pub fn everyone(&self) -> Vec<usize> {
        self.all().collect()
    }

    /// The numbers of all servers but this one.
    pub fn all_but(&self, server: usize) -> Vec<usize> {
        self.all().filter(|other| *other != server).collect()
    }

    /// Whether a server has sent a pre-vote.
    pub(crate) fn uses_pre_votes(&self) -> bool {
        self.directory.pre_votes(self.id()).are_used()
    }

    /// The name of `server` in the network. Its machines have the same name.
    pub fn name(&self, server: usize) -> &str {
        &self.shared.members.names[server]
    }

    /// Prefixes `text` with the group's label, if it has one. Labels tell the groups of a run
    /// apart.
    #[doc(hidden)]
    pub fn with_label(&self, text: &str) -> String {
        let label = self.shared.members.label.as_ref();
        label.map_or_else(|| text.to_owned(), |label| format!("{label}: {text}"))
    }

    /// The index of `server` among the servers of all groups of the run.
    pub(crate) fn lane(&self, server: usize) -> usize {
        self.shared.members.offset + server
    }

    pub(crate) fn update(&self, server: usize, change: impl FnOnce(&mut ServerStatus)) {
        self.referee.update(self.lane(server), change);
    }

    pub(crate) fn status(&self, server: usize) -> ServerStatus {
        self.referee.with_findings(|findings| findings.servers[self.lane(server)])
    }

    /// The name of the `ClientEnd` through which this `incarnation` of server `from` calls server
    /// `to`.
    ///
    /// Each incarnation has new ends, so a message of an earlier one cannot be sent again.
    pub(crate) fn end_name(&self, from: usize, to: usize, incarnation: u32) -> String {
        format!("{} -> {}, incarnation {incarnation}", self.name(from), self.name(to))
    }

    /// Like [`World::check`], for a violation in this group.
    pub fn check(&self, check: Check) {
        check.unwrap_or_else(|it| self.referee.charge(it.in_group(&self.shared.members)));
    }

    /// Fails the test with this violation. If the violation is minor, this returns, so that the
    /// scenario can go on to look for harm.
    pub fn report(&self, violation: Violation) {
        self.check(Err(violation));
    }

    /// Ends the test with this violation. The server numbers in it refer to this group.
    pub fn fail_with(&self, violation: Violation) -> ! {
        self.referee.fail(violation.in_group(&self.shared.members))
    }

    /// Ends the test, because the servers broke a rule.
    pub fn fail(&self, breach: Breach, expected: impl Into<String>, seen: impl Into<String>) -> ! {
        self.fail_with(Violation::new(breach, expected, seen))
    }

    /// Like [`fail`](Self::fail), if it is known which act broke the rule.
    pub fn fail_by(
        &self,
        act: Act,
        breach: Breach,
        expected: impl Into<String>,
        seen: impl Into<String>,
    ) -> ! {
        self.fail_with(Violation::new(breach, expected, seen).by(act))
    }

    /// Like [`fail`](Self::fail), if something did not happen within `limit`.
    pub fn fail_after(
        &self,
        limit: Duration,
        breach: Breach,
        expected: impl Into<String>,
        seen: impl Into<String>,
    ) -> ! {
        self.fail_with(Violation::new(breach, expected, seen).within(limit))
    }

    /// Calls `state` of `server`; `None` if the server is down.
    pub fn state(&self, server: usize) -> Option<State> {
        let incarnation = self.incarnation(server)?;
        let asked = self.checkers().incarnation_and_term(server);
        let state = incarnation.ask("state", K::state)?;
        self.check_term_possible(server, state.term);
        if self.is_serving(server) {
            self.state_returned(asked, state);
        }
        Some(state)
    }

    /// Fails the test if `server` has returned an impossibly high term. Scenarios do arithmetic on
    /// these terms.
    pub(crate) fn check_term_possible(&self, server: usize, term: u64) {
        if term >= TERM_LIMIT {
            let expected = format!("a term of server {server} that its elections can have reached");
            let seen = format!("it told the test term {term}");
            self.fail_by(Act::Now(server), Breach::IMPOSSIBLE_TERM, expected, seen);
        }
    }

    /// Calls `kill` of `server`. Its peers and clients can still call it.
    pub fn kill(&self, server: usize) {
        if let Some(incarnation) = self.incarnation(server) {
            self.checkers().kills(server);
            incarnation.ask("kill", K::kill);
        }
    }

    /// Whether `server` runs, and `kill` was not called.
    pub fn is_serving(&self, server: usize) -> bool {
        self.is_running(server) && !self.checkers().look_up(|known| known.is_killed(server))
    }

    /// Waits at most `limit` for the next such trigger at `server`, or at any server if that is
    /// `None`. Returns the server at which the trigger happened.
    #[track_caller]
    pub fn wait_for_occasion(
        &self,
        occasion: Occasion,
        server: Option<usize>,
        limit: Duration,
    ) -> Option<usize> {
        self.checkers().wait_for(occasion, server, limit)
    }

    /// Stops the checkers. Then calls `kill` on every server, one after the other.
    pub fn kill_all(&self) {
        self.checkers().close();
        for incarnation in self.all().filter_map(|server| self.incarnation(server)) {
            incarnation.ask("kill", K::kill);
        }
    }

    pub(crate) fn checkers(&self) -> &Checkers {
        &self.shared.checkers
    }

    /// Passes a state that a server has returned to the observer and the checkers. `term_min` is
    /// the lowest term that this state may have.
    pub(crate) fn state_returned(&self, (who, term_min): (ServerIncarnation, u64), state: State) {
        self.emit(who.server, || ServerEvent::Tells(state));
        self.checkers().state_returned(who, state, term_min);
    }

    pub(super) fn hanging_call(&self) -> Option<Violation> {
        self.all().find_map(|server| {
            let unanswered = self.incarnation(server)?.unanswered.lock().clone();
            let (call, asked) = unanswered.into_iter().min_by_key(|(_, asked)| *asked)?;
            if now() <= asked + HANGS {
                return None;
            }
            let (breach, when) = match call {
                CONFIRM_READ => (Breach::READ_HANGS, "within ten seconds"),
                _ => (Breach::CALL_HANGS, "at once"),
            };
            let expected = format!("`{call}` of server {server} to return {when}");
            let seen = format!("it was called at {}, and has not returned", seconds(asked));
            Some(Violation::new(breach, expected, seen).within(now() - asked))
        })
    }

    /// The threads that the submission runs on `server`.
    pub fn threads_of(&self, server: usize) -> Vec<ThreadReport> {
        let mut threads =
            self.machine(server).map_or(Vec::new(), |machine| machine.thread_reports());
        threads.retain(|thread| !is_of_harness(thread));
        threads
    }

    /// The machine of `server`; `None` if the server is down.
    pub fn machine(&self, server: usize) -> Option<Machine> {
        self.incarnation(server).map(|incarnation| incarnation.machine.clone())
    }
}
