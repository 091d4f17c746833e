//! Leadership transfer: a leader hands over to a successor, without an election timeout (part 5B).
//!
//! The leader stops accepting commands, so the target catches up. Then it tells the target to start an
//! election, and the target's new term deposes it. Thesis §3.10. Rules T1, T2.

use labapi::extensions::Declined;
use labrt::time::Instant;

use crate::rpc::{TimeoutNowArgs, received};
use crate::server::Server;
use crate::state::{RaftState, Role};
use crate::timing;

/// A leader's attempt to hand over.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Transfer {
    target: usize,
    /// After this moment, the attempt has failed (T2).
    deadline: Instant,
    /// Whether the leader has sent TimeoutNow.
    is_sent: bool,
}

impl Server {
    /// Begins a transfer, which the replicator continues (T1).
    pub(crate) fn begin_transfer(&self, target: usize) -> Result<(), Declined> {
        let mut state = self.lock();
        if state.killed || state.role() != Role::Leader {
            return Err(Declined::NotLeader);
        }
        if state.is_transferring() || !state.log.voters().contains(target) {
            return Err(Declined::Busy);
        }
        if target != state.me {
            let deadline = Instant::now() + timing::TRANSFER_TIMEOUT;
            state.transfer = Some(Transfer { target, deadline, is_sent: false });
            self.wake_replicator();
        }
        Ok(())
    }

    /// A lost message needs no action here: the transfer ends at its deadline (T2).
    pub(crate) fn send_timeout_now(&self, peer: usize, args: &TimeoutNowArgs) {
        received(self.peers[peer].timeout_now(args));
    }

    /// Handles TimeoutNow: wakes the ticker, which begins the election. Rules T1, E10.
    pub(crate) fn handle_timeout_now(&self, args: TimeoutNowArgs) {
        let mut state = self.lock();
        state.observe_term(args.term);
        if args.term < state.current_term {
            return; // E10: that transfer is over
        }
        state.chosen_in = Some(state.current_term);
        self.ticker.notify_one();
    }
}

impl RaftState {
    /// Whether a transfer is under way. Then the leader takes no commands (T1, T2).
    pub(crate) fn is_transferring(&self) -> bool {
        self.transfer.is_some_and(|transfer| Instant::now() < transfer.deadline)
    }

    /// Whether `peer` should get TimeoutNow. Without the whole log, it could lose its election (T1, E6).
    pub(crate) fn is_ready_to_take_over(&self, peer: usize) -> bool {
        self.is_transferring()
            && self.transfer.is_some_and(|transfer| transfer.target == peer && !transfer.is_sent)
            && self.match_index[peer] == self.log.last_index()
    }

    /// The request for the target. It counts as sent from here on.
    pub(crate) fn hand_over(&mut self) -> TimeoutNowArgs {
        self.transfer = self.transfer.map(|transfer| Transfer { is_sent: true, ..transfer });
        TimeoutNowArgs { term: self.current_term }
    }

    /// Whether this server must start an election now. A new term ends that, so it starts only one (T1).
    pub(crate) fn is_successor(&self) -> bool {
        self.chosen_in == Some(self.current_term)
    }
}
