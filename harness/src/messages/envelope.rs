//! The RPC of a message, its caller, and the called server.

use labgob::Value;
use labrpc_host::{Direction, Message};

use super::figure2::is_pre_vote;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Kind {
    RequestVote,
    /// A pre-vote with its own method.
    PreVote,
    AppendEntries,
    InstallSnapshot,
}

/// The RPC of this message; `None` if it is not one of the paper's.
pub fn kind(message: &Message<'_>) -> Option<Kind> {
    let has = |field| message.request_value().field(field).is_some();
    if has("candidate_id") && !is_pre_vote(message.method().method) {
        Some(Kind::RequestVote)
    } else if has("prev_log_index") {
        Some(Kind::AppendEntries)
    } else if has("last_included_index") {
        Some(Kind::InstallSnapshot)
    } else {
        is_pre_vote(message.method().method).then_some(Kind::PreVote)
    }
}

/// The name of a server in the network. Its machines have the same name.
pub fn server_name(server: usize) -> String {
    format!("server {server}")
}

/// The number of the server that has this name in the network.
pub fn server_number(name: &str) -> Option<usize> {
    name.strip_prefix("server ")?.parse().ok()
}

/// The server that made the call of this message.
pub fn caller(message: &Message<'_>) -> Option<usize> {
    server_number(message.caller())
}

pub fn called(message: &Message<'_>) -> Option<usize> {
    server_number(message.called())
}

pub fn is_request(message: &Message<'_>) -> bool {
    message.direction() == Direction::Request
}

pub fn request_term(message: &Message<'_>) -> Option<u64> {
    message.request_value().field("term").and_then(Value::as_u64)
}

/// Whether this is a request of server `by`, or the reply to one.
pub fn is_of(message: &Message<'_>, direction: Direction, of: Kind, by: usize) -> bool {
    message.direction() == direction && kind(message) == Some(of) && caller(message) == Some(by)
}
