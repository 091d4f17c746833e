//! Calls the methods that a Raft gets in lab 5.

use lab_rules::OpenRead;
use labapi::extensions::Declined;
use labrt_host::now;

use super::cluster::Cluster;
use crate::core::events::ServerEvent;
use crate::core::group::CONFIRM_READ;

impl Cluster {
    /// Asks `server` to transfer its leadership to `to`. `None` if the server is down.
    pub fn transfer_leadership(&self, server: usize, to: usize) -> Option<Result<(), Declined>> {
        let cluster = self.clone();
        self.incarnation(server)?.ask("transfer_leadership", move |raft| {
            cluster.emit(server, || ServerEvent::TransferBegins(to));
            raft.transfer_leadership(to)
                .inspect_err(|why| cluster.emit(server, || ServerEvent::TransferDeclined(*why)))
        })
    }

    /// Calls `confirm_read` of `server`, and checks that its index is fresh. `None` if the server is down,
    /// or crashes meanwhile.
    pub fn confirm_read(&self, server: usize) -> Option<Result<u64, Declined>> {
        let cluster = self.clone();
        // All of this runs on the thread of the call, so the trace gets the call's source line, and
        // the read ends together with its answer.
        self.incarnation(server)?.ask(CONFIRM_READ, move |raft| {
            let read = OpenRead { server, newest: cluster.applied().last_command(), called: now() };
            cluster.emit(server, || ServerEvent::ReadBegins(read.called));
            let answer = raft.confirm_read();
            cluster.emit(server, || ServerEvent::ReadEnds(read, answer));
            if let Ok(index) = answer {
                cluster.check(read.check(index));
            }
            answer
        })
    }
}
