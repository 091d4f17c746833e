//! New configurations, and the moves of shards (part 4B). Rules M1, M2, M8, M10, M12, M13.
//!
//! A move has three steps, and each is an entry in a log:
//! 1. Both groups adopt the configuration. The giver freezes the shard, and goes on.
//! 2. The receiver pulls the frozen shard, and installs it.
//! 3. The giver asks until the receiver has done that, and then deletes its copy.

use labapi::Raft as _;
use labrt::sync::Arc;
use labrt::thread;
use labrt::time::Duration;

use crate::rpc::{MoveId, ShardKvClient, received};
use crate::server::Server;
use crate::store::{Command, MovesByGroup, Step};

/// How often a leader asks the controller, and the other group of an open move.
const POLL_INTERVAL: Duration = Duration::from_millis(100);

impl Server {
    /// The thread that asks for configurations. It does nothing else, because the controller may
    /// keep it waiting (M10).
    pub(crate) fn follow_configs(&self) {
        loop {
            let wanted = self.state.lock().store.next_config();
            if let Some(number) = wanted
                && self.raft.state().is_leader
            {
                self.propose(Step::Adopt(self.controller.query(Some(number))));
            }
            // A group that is behind catches up without pauses.
            let mut state = self.state.lock();
            self.stepped.wait_while_for(
                &mut state,
                |state| !state.killed && state.store.next_config() == wanted,
                POLL_INTERVAL,
            );
            if state.killed {
                return;
            }
        }
    }

    /// The thread that finishes the open moves. Each round begins from the replicated state, so a
    /// new leader needs nothing from the old one (M8).
    pub(crate) fn drive_moves(self: &Arc<Self>) {
        let mut led_term = None;
        for round in 0..usize::MAX {
            let raft = self.raft.state();
            let mut state = self.state.lock();
            let config = state.store.config_number();
            let incoming = state.store.incoming();
            let outgoing = state.store.outgoing();
            drop(state);

            if raft.is_leader {
                if led_term != Some(raft.term) {
                    led_term = self.start(&Command::NewLeader);
                }
                self.ask_groups(incoming, round, Self::pull_shards);
                self.ask_groups(outgoing, round, Self::delete_received);
            }

            state = self.state.lock();
            self.stepped.wait_while_for(
                &mut state,
                |state| !state.killed && state.store.config_number() == config,
                POLL_INTERVAL,
            );
            if state.killed {
                return;
            }
        }
    }

    /// Asks one server of each group, and another one in the next round. No round waits for the
    /// replies, because a call to a server that is down can take seconds (M8, M13).
    fn ask_groups(
        self: &Arc<Self>,
        groups: MovesByGroup,
        round: usize,
        ask: fn(&Self, &ShardKvClient, Vec<MoveId>),
    ) {
        for (servers, moves) in groups {
            let other = self.directory.make_end(&servers[round % servers.len()]);
            let server = Arc::clone(self);
            thread::spawn(move || ask(&server, &ShardKvClient::new(other), moves));
        }
    }

    fn pull_shards(&self, giver: &ShardKvClient, moves: Vec<MoveId>) {
        for (id, shard) in received(giver.pull(&moves)).unwrap_or_default() {
            self.propose(Step::Install(id, shard));
        }
    }

    fn delete_received(&self, receiver: &ShardKvClient, moves: Vec<MoveId>) {
        for id in received(receiver.confirm(&moves)).unwrap_or_default() {
            self.propose(Step::Delete(id));
        }
    }

    /// Puts a step into the log if it is due. Once in a term is enough, because a leader never
    /// loses its own entries. More copies would only fill the log of a leader that is cut off.
    fn propose(&self, step: Step) {
        let id = step.id();
        let mut state = self.state.lock();
        if !state.store.is_due(id) || state.proposed.get(&id) == Some(&self.raft.state().term) {
            return;
        }
        if let Some(term) = self.start(&Command::Step(step)) {
            state.proposed.insert(id, term);
        }
    }
}
