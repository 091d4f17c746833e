//! Handing the leadership to another server (part 5B). Thesis §3.10. Rules T1, T2.

use labapi::extensions::Declined;
use labrt::sync::Arc;
use labrt::thread;
use labrt::time::{Duration, Instant};

use crate::rpc::{TimeoutNowArgs, TimeoutNowReply, received};
use crate::server::Server;
use crate::state::RaftState;

const TRANSFER_TIMEOUT: Duration = Duration::from_secs(1);

/// While a leader has a transfer, it takes no commands.
#[derive(Debug)]
pub(crate) struct Transfer {
    target: usize,
    deadline: Instant,
    is_order_sent: bool,
}

impl RaftState {
    pub(crate) fn begin_transfer(&mut self, target: usize) -> Result<(), Declined> {
        if !self.leads() {
            return Err(Declined::NotLeader);
        }
        if self.transfer.is_some() {
            return Err(Declined::Busy);
        }
        if target != self.me {
            let deadline = Instant::now() + TRANSFER_TIMEOUT;
            self.transfer = Some(Transfer { target, deadline, is_order_sent: false });
        }
        Ok(())
    }
}

impl Server {
    /// Sends the order once the target has the whole log, or gives up.
    pub(crate) fn advance_transfer(self: &Arc<Self>, state: &mut RaftState) {
        let Some(transfer) = &mut state.transfer else { return };
        let target = transfer.target;
        let has_log = state.progress[target].match_index == state.log.last_index();
        if Instant::now() >= transfer.deadline {
            state.transfer = None;
        } else if has_log && !transfer.is_order_sent {
            transfer.is_order_sent = true;
            let server = Arc::clone(self);
            let args = TimeoutNowArgs { term: state.current_term };
            thread::spawn(move || server.send_timeout_now(target, &args));
        }
    }

    fn send_timeout_now(&self, target: usize, args: &TimeoutNowArgs) {
        if let Some(reply) = received(self.peers[target].timeout_now(args)) {
            self.state.lock().observe_term(reply.term);
        }
    }

    /// The target's side. Its next tick starts an election.
    pub(crate) fn handle_timeout_now(&self, args: TimeoutNowArgs) -> TimeoutNowReply {
        let mut state = self.state.lock();
        if state.accept_leader(args.term) {
            state.ordered_in_term = Some(args.term);
        }
        TimeoutNowReply { term: state.current_term }
    }
}
