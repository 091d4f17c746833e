//! Both sides of AppendEntries: heartbeats in part 2A, entries in part 2B. Figure 2; paper §5.3,
//! §5.4.2. Rules A, B, R, and C1, C2, C5, C6 in `docs/lab2.md`.

use crate::rpc::{AppendEntriesArgs, AppendEntriesReply};
use crate::server::Server;

impl Server {
    // Add the leader's side here: a thread that sends heartbeats (E9) and new log entries.

    /// Handles AppendEntries: the follower's side.
    pub(crate) fn handle_append_entries(&self, _args: AppendEntriesArgs) -> AppendEntriesReply {
        panic!("not implemented yet: the AppendEntries handler, parts 2A and 2B")
    }
}
