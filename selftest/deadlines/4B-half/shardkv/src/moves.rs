//! The leader's threads that follow the configurations and move the shards. Rules M1, M2, M8, M9.

use labapi::Raft as _;
use labrt::sync::Arc;
use labrt::thread;
use labrt::time::Duration;

use crate::command::Command;
use crate::server::Server;

const ROUND: Duration = Duration::from_millis(100);

impl Server {
    pub(crate) fn start_move_threads(self: &Arc<Self>) {
        self.spawn_rounds("poller", Self::poll);
    }

    /// Runs `round` again and again while this server leads. The thread lives until `kill` (M8).
    ///
    /// `round` gets a memory of what it has proposed, so that it proposes nothing twice (M9). The
    /// memory lasts for one term, because another leader may overwrite the proposals.
    fn spawn_rounds<M: Default + 'static>(self: &Arc<Self>, name: &str, round: fn(&Self, &mut M)) {
        let server = Arc::clone(self);
        let run = move || {
            let mut term = 0;
            let mut memory = M::default();
            while !server.is_killed() {
                let state = server.raft.state();
                if state.term != term {
                    term = state.term;
                    memory = M::default();
                }
                if state.is_leader {
                    round(&server, &mut memory);
                }
                thread::sleep(ROUND);
            }
        };
        thread::Builder::new().name(name.to_owned()).spawn(run).expect("a thread can be started");
    }

    fn is_killed(&self) -> bool {
        self.state.lock().killed
    }

    fn propose(&self, command: &Command) -> bool {
        self.raft.start(command.encode()).is_ok()
    }

    /// Proposes the configuration after the present one (M2).
    fn poll(&self, proposed: &mut u64) {
        let due = self.state.lock().store.due_config();
        let Some(number) = due.filter(|&number| number > *proposed) else { return };
        let config = self.controller.query(Some(number));
        if config.number == number && self.propose(&Command::Adopt(config)) {
            *proposed = number;
        }
    }
}
