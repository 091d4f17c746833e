//! Confirming reads without the log (part 5B). Thesis §6.4. Rules F1, F2, F3.

use labapi::extensions::Declined;
use labrt::time::{Duration, Instant};

use crate::server::Server;

const READ_TIMEOUT: Duration = Duration::from_secs(2);
/// How often a waiting read checks that this server still leads.
const CHECK_INTERVAL: Duration = Duration::from_millis(50);

impl Server {
    /// Returns the commit index, once a majority has shown that this server still leads.
    pub(crate) fn confirm_read(&self) -> Result<u64, Declined> {
        let deadline = Instant::now() + READ_TIMEOUT;
        let mut state = self.state.lock();
        if !state.leads() {
            return Err(Declined::NotLeader);
        }
        state.last_read += 1;
        let term = state.current_term;
        let read = state.last_read;
        state.next_heartbeat = Instant::now();
        self.heartbeat.notify_one();
        while state.leads() && state.current_term == term {
            let is_noop_committed = state.log.term_at(state.commit_index) == Some(term);
            if is_noop_committed && state.has_majority(|peer| peer.confirmed_read >= read) {
                return Ok(state.commit_index);
            }
            if Instant::now() >= deadline {
                return Err(Declined::Busy);
            }
            self.readers.wait_for(&mut state, CHECK_INTERVAL);
        }
        Err(Declined::NotLeader)
    }
}
