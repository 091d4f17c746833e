//! The threads that fetch configurations and push shards (part 4B). Rules M2, M8, M10, M12, M13.
//!
//! They only read the replicated state, and propose changes to the log (M1).

use labapi::Raft as _;
use labrt::sync::Arc;
use labrt::thread;
use labrt::time::Duration;

use crate::rpc::{MoveId, ShardKvClient, Transfer, received};
use crate::server::{PATIENCE, Server};
use crate::store::Command;

/// How often a server looks for a new configuration, and for moves to finish.
const POLL_INTERVAL: Duration = Duration::from_millis(100);

/// The pause after no server of the receiver has confirmed a shard.
const RETRY_PAUSE: Duration = Duration::from_millis(50);

impl Server {
    /// Proposes one configuration after the other (M2). This has a thread of its own, because the
    /// controller may not answer for a long time (M10).
    pub(crate) fn follow_configs(&self) {
        // Within one term a proposal cannot get lost, and repeats would only fill the log.
        let mut proposed = None;
        while !self.is_killed() {
            let wanted = self.state.lock().store.wanted_config();
            let role = self.raft.state();
            let is_due = |&number: &u64| role.is_leader && proposed != Some((role.term, number));
            if let Some(number) = wanted.filter(is_due) {
                let config = self.controller.query(Some(number));
                if config.number == number {
                    proposed = self.propose(&Command::Adopt(config)).map(|term| (term, number));
                }
            }
            // A group that is many configurations behind should not pause after each.
            self.wait_until(POLL_INTERVAL, |store| store.wanted_config() != wanted);
        }
    }

    /// While this server leads, keeps one thread at work for each shard that must leave (M8, M13).
    pub(crate) fn drive_moves(self: &Arc<Self>) {
        let mut led_term = None;
        while !self.is_killed() {
            let number = self.state.lock().store.config().number;
            let role = self.raft.state();
            if role.is_leader {
                if led_term != Some(role.term) {
                    led_term = self.propose(&Command::Nothing);
                }
                self.start_pushes();
            }
            self.wait_until(POLL_INTERVAL, |store| store.config().number != number);
        }
    }

    fn start_pushes(self: &Arc<Self>) {
        let mut state = self.state.lock();
        let departures: Vec<MoveId> = state.store.departures().collect();
        for id in departures {
            if state.pushes.insert(id) {
                let server = Arc::clone(self);
                thread::spawn(move || {
                    server.push(id);
                    server.state.lock().pushes.remove(&id);
                });
            }
        }
    }

    /// Offers a shard until its new owner confirms it, and only then deletes it (M12). Ends early
    /// if this server no longer leads: the next leader finds the move still open.
    fn push(&self, id: MoveId) {
        while self.raft.state().is_leader {
            let Some((transfer, receivers)) = self.pack(id) else { return };
            let confirms = |name: &String| {
                let client = ShardKvClient::new(self.directory.make_end(name));
                received(client.receive_shard(&transfer)) == Some(true)
            };
            if receivers.iter().any(confirms) {
                self.propose(&Command::Delete(id));
                // Otherwise the move would look unattended, and be pushed once more.
                self.wait_until(PATIENCE, |store| store.leaving(id).is_none());
                return;
            }
            thread::sleep(RETRY_PAUSE);
        }
    }

    /// The message of a move, and the servers of its receiver. `None` if the move is over.
    fn pack(&self, id: MoveId) -> Option<(Transfer, Vec<String>)> {
        let state = self.state.lock();
        let data = state.store.leaving(id)?.clone();
        Some((Transfer { id, data }, state.store.config().servers_of(id.shard).to_vec()))
    }
}
