//! Restarts servers and changes the leader. These methods only call the servers' `state`, so they
//! work for every kind of group.

use super::group::{Group, GroupKind};

impl<K: GroupKind> Group<K> {
    /// Starts these servers with their saved state, and connects all servers. Those that still run
    /// crash first.
    pub fn restart_servers(&self, servers: &[usize]) {
        servers.iter().for_each(|server| self.crash(*server));
        servers.iter().for_each(|server| self.start_server(*server));
        self.connect_all();
    }

    /// Waits for a leader among all servers.
    pub fn leader(&self) -> usize {
        self.leader_among(&self.everyone())
    }

    /// Cuts `server` off from its peers, and waits until they have a leader. Returns that leader.
    pub fn isolate(&self, server: usize) -> usize {
        let others = self.all_but(server);
        self.divide(&[&[server], &others]);
        self.leader_among(&others)
    }

    /// Makes another server the leader, without a crash, and gives the former leader time to catch
    /// up.
    pub fn replace_leader(&self) {
        self.isolate(self.leader());
        self.connect_all();
        self.sleep_ms(500);
    }

    /// Replaces the leader until `server` leads. No server crashes, so all keep their memory.
    pub fn pass_leadership_to(&self, server: usize) {
        const TRIES: usize = 12;
        for _ in 0..TRIES {
            if self.leader() == server {
                return;
            }
            self.replace_leader();
        }
        self.not_reached(self.with_label(&format!("server {server} to win an election")));
    }
}
