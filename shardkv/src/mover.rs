//! The mover: sends leaving shards to their new owners (part 4B). Rules M4, M8, M10, M12, M13, L4.

use labapi::{Raft as _, SHARD_COUNT};
use labrt::sync::Arc;
use labrt::thread;

use crate::command::Command;
use crate::ends::Ends;
use crate::rpc::{ShardKvClient, Transfer, TransferReply, received};
use crate::server::Server;

impl Server {
    /// While this server leads, works on the pending moves in every round. It finds them in the
    /// replicated state, so a new leader goes on where the old one stopped (M8).
    pub(crate) fn run_mover(self: Arc<Self>, mut ends: Ends) {
        while self.is_running() {
            let raft = self.raft.state();
            if raft.is_leader {
                self.commit_earlier_terms(raft.term);
                self.send_leaving_shards(&mut ends);
            }
            self.pause();
        }
    }

    /// Raft commits the entries of earlier terms only together with one of the leader's own term. A
    /// shard may be in such an entry, and until it is applied, the handler refuses all requests for
    /// it. So a new leader cannot rely on a clerk for its first entry (M8).
    fn commit_earlier_terms(&self, term: u64) {
        let has_own_entry = term <= self.state.lock().led_term;
        if !has_own_entry {
            self.replicate(&Command::NewTerm);
        }
    }

    /// Sends each leaving shard to all servers of its new owner; one of them leads. Each call has a
    /// thread of its own, so a silent server or group delays no other move (M13).
    fn send_leaving_shards(self: &Arc<Self>, ends: &mut Ends) {
        for shard in 0..SHARD_COUNT {
            let mut state = self.state.lock();
            let Some(transfer) = state.store.transfer(shard) else { continue }; // M4
            let mut receivers = state.store.config().servers_of(shard).to_vec();
            receivers.retain(|receiver| state.sending.insert((transfer.id, receiver.clone())));
            drop(state); // L4, M10

            let transfer = Arc::new(transfer);
            for receiver in receivers {
                let server = Arc::clone(self);
                let transfer = Arc::clone(&transfer);
                let client = ends.to(&receiver).clone();
                thread::spawn(move || {
                    server.send_shard(&client, &transfer);
                    server.state.lock().sending.remove(&(transfer.id, receiver));
                });
            }
        }
    }

    /// Sends a shard once. If no confirmation comes, the shard is still leaving in the next round.
    fn send_shard(&self, receiver: &ShardKvClient, transfer: &Transfer) {
        if received(receiver.receive_shard(transfer)) != Some(TransferReply::Stored) {
            return; // M12: this may be the only copy
        }
        let is_forgotten = self.state.lock().store.has_finished(transfer.id);
        if !is_forgotten {
            self.replicate(&Command::Forget(transfer.id));
        }
    }
}
