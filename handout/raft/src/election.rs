//! Elections (part 2A): the ticker, and both sides of RequestVote. Figure 2; paper §5.2, §5.4.1.
//! Rules E of the student guide; E6 and E12 are in `docs/lab2.md`.

use crate::rpc::{RequestVoteArgs, RequestVoteReply};
use crate::server::Server;

impl Server {
    // The ticker is a thread that starts an election when the election timeout has passed without a
    // message from a leader (S1, E2). It sleeps briefly between two checks (`labrt::thread::sleep`,
    // `labrt::time::Instant`). Draw each timeout with `labrt::rand` (E4).

    /// Handles RequestVote: the voter's side.
    pub(crate) fn handle_request_vote(&self, _args: RequestVoteArgs) -> RequestVoteReply {
        panic!("not implemented yet: the RequestVote handler, part 2A")
    }
}
