//! Starts and crashes the servers of a group. Each start of a server is a new incarnation.

use std::sync::Arc;

use lab_report::evidence::Standing;
use lab_rules::ServerIncarnation;
use labapi::Persister;
use labrpc::ClientEnd;
use labrpc_host::Server;
use labrt_host::Machine;
use parking_lot::Mutex;

use super::findings::ServerStatus;
use super::group::{Group, GroupKind};
use super::server::{Incarnation, ServerParts, keep};

impl<K: GroupKind> Group<K> {
    /// Starts `server` with the state that it last saved, without connecting it to its peers. If it
    /// still runs, it crashes first.
    pub fn start_server(&self, server: usize) {
        K::start(self, server);
    }

    /// Starts `server` with the state that it last saved, without connecting it. If it still runs,
    /// it crashes first. `prepare` gets the new incarnation and the saved state, and returns a
    /// function that makes the server. That function runs on the server's machine.
    pub(crate) fn begin_incarnation<M>(
        &self,
        server: usize,
        prepare: impl FnOnce(ServerIncarnation, &Persister) -> M,
    ) where
        M: FnOnce(Vec<ClientEnd>, Arc<Persister>) -> ServerParts<K::Server> + Send + 'static,
    {
        self.crash(server);
        let (saved, incarnation) = {
            let slot = &mut self.shared.slots.lock()[server];
            slot.incarnations += 1;
            (slot.saved.hand_over(), slot.incarnations)
        };
        if incarnation > 1 && !self.allows_restarts() {
            self.not_reached("servers that save their state, because the test restarts one");
        }
        self.update(server, |status| {
            *status = ServerStatus { standing: Standing::CutOff, ..ServerStatus::default() };
        });
        let make = prepare(ServerIncarnation { server, incarnation }, &saved);

        let network = self.network();
        let machine = Machine::new(self.name(server));
        let end = |to| {
            network.make_end_on(&machine, &self.end_name(server, to, incarnation), self.name(to))
        };
        let peers = self.all().map(end).collect();
        let at_start = self.shared.slots.lock()[server].at_start.take();
        if let Some((side, stalls)) = at_start {
            machine.stall(Some(stalls));
            for peer in side {
                network.enable(&self.end_name(server, peer, incarnation), true);
            }
        }
        let on_change = self.observe_incarnation(server, &machine);
        let persister =
            Arc::new(self.checkers().begin_incarnation(server, &machine, saved, on_change));
        let given = persister.clone();
        let (made, services) = self.construct(&machine, move || keep(make(peers, given)));
        // From now on, others can reach the server.
        network.add_server(self.name(server), Server::new(&machine, services));
        let referee = self.referee.clone();
        let incarnation =
            Incarnation { machine, server: made, persister, referee, unanswered: Mutex::default() };
        self.shared.slots.lock()[server].incarnation = Some(Arc::new(incarnation));
    }

    /// Crashes `server`: disconnects it and ends its threads at once, but keeps its saved state.
    /// Does nothing if the server is down.
    pub fn crash(&self, server: usize) {
        self.link(&[server], &self.everyone(), false);
        let incarnation = self.shared.slots.lock()[server].incarnation.take();
        let Some(incarnation) = incarnation else { return };
        incarnation.machine.crash();
        // Threads of this incarnation may still run, but they can no longer change the saved state.
        self.shared.slots.lock()[server].saved = incarnation.persister.hand_over();
        self.update(server, |status| status.standing = Standing::Crashed);
    }

    /// Crashes `server` after its machine has run this many more steps. Does nothing under the real
    /// clock.
    pub fn crash_in_steps(&self, server: usize, steps: u64) {
        if let Some(incarnation) = self.incarnation(server) {
            incarnation.machine.crash_at_step(incarnation.machine.steps() + steps);
        }
    }

    /// Crashes `server` when it next saves a new snapshot.
    pub fn crash_at_new_snapshot(&self, server: usize) {
        if let Some(incarnation) = self.incarnation(server) {
            self.checkers().crash_at_new_snapshot(server, &incarnation.machine);
        }
    }

    pub(crate) fn incarnation(&self, server: usize) -> Option<Arc<Incarnation<K::Server>>> {
        self.shared.slots.lock()[server].incarnation.clone()
    }

    /// Whether `server` has started, and the scenario has not crashed it since.
    pub fn is_up(&self, server: usize) -> bool {
        self.incarnation(server).is_some()
    }

    /// Whether `server` is up and its machine has not crashed. Unlike `is_up`, this notices a crash
    /// that `crash_in_steps` or `crash_at_new_snapshot` has scheduled.
    pub fn is_running(&self, server: usize) -> bool {
        self.incarnation(server).is_some_and(|incarnation| !incarnation.machine.is_crashed())
    }

    /// Whether `server` has started more than once.
    pub(crate) fn has_restarted(&self, server: usize) -> bool {
        self.shared.slots.lock()[server].incarnations > 1
    }
}
