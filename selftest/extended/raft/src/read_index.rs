//! ReadIndex: a leader confirms, without a log entry, that its commit index is the latest (part 5B).
//!
//! That needs two things. The leader must know all that earlier leaders have committed (F1), and no later
//! leader may have been elected before the read began (F2). Thesis §6.4. Rules F1, F2, F3.

use std::collections::{BTreeSet, VecDeque};

use labapi::extensions::Declined;
use labrt::channel::{RecvTimeoutError, Sender, bounded};
use labrt::time::Instant;

use crate::server::Server;
use crate::state::{RaftState, Role};
use crate::timing;

/// The reads of one leadership.
#[derive(Debug, Default)]
pub(crate) struct Reads {
    /// How many have begun. Each has its number, from 1.
    pub(crate) count: u64,
    /// Those without an answer, the oldest first.
    waiting: VecDeque<Read>,
}

#[derive(Debug)]
struct Read {
    number: u64,
    /// The servers that were still in our term after this read had begun, this one included.
    confirmed_by: BTreeSet<usize>,
    answer: Sender<u64>,
}

impl Server {
    /// Sends a round of heartbeats, and waits until their replies confirm the commit index (F2, F3).
    pub(crate) fn confirm_read(&self) -> Result<u64, Declined> {
        let mut state = self.lock();
        if state.killed || state.role() != Role::Leader {
            return Err(Declined::NotLeader);
        }
        let (answer, index) = bounded(1);
        state.begin_read(answer);
        self.wake_replicator();
        drop(state); // L4
        index.recv_timeout(timing::READ_TIMEOUT).map_err(|error| match error {
            RecvTimeoutError::Disconnected => Declined::NotLeader,
            RecvTimeoutError::Timeout => Declined::Busy,
        })
    }
}

impl RaftState {
    fn begin_read(&mut self, answer: Sender<u64>) {
        self.reads.count += 1;
        let confirmed_by = BTreeSet::from([self.me]);
        self.reads.waiting.push_back(Read { number: self.reads.count, confirmed_by, answer });
        for progress in &mut self.progress {
            progress.heartbeat_due = Instant::now();
        }
        self.answer_reads(); // A single server is a majority.
    }

    /// `peer` has replied in our term, to a request that we built after `read_count` reads had begun. For
    /// later reads that proves nothing: the reply may be older than they are (F2).
    pub(crate) fn confirm_reads(&mut self, peer: usize, read_count: u64) {
        for read in self.reads.waiting.iter_mut().filter(|read| read.number <= read_count) {
            read.confirmed_by.insert(peer);
        }
        self.answer_reads();
    }

    /// Gives the commit index to each read that a majority has confirmed.
    fn answer_reads(&mut self) {
        if self.log.term_at(self.commit_index) != self.current_term {
            return; // F1: the last leader may have committed more than it told us
        }
        while let Some(read) = self.reads.waiting.front()
            && self.has_quorum(|voter| read.confirmed_by.contains(&voter))
        {
            let _ = read.answer.try_send(self.commit_index); // Its caller may have given up.
            self.reads.waiting.pop_front();
        }
    }
}
