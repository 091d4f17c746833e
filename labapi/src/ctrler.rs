//! The methods that the shard controller and its client must have.

use std::sync::Arc;

use labrpc::{ClientEnd, Service};

use crate::{Config, GroupId, Groups, Persister, State};

/// One server of the shard controller, which keeps the numbered [`Config`]s. It creates and owns
/// its Raft, and needs no snapshots.
#[diagnostic::on_unimplemented(
    message = "`{Self}` is not a controller that the battery can run: it does not implement `labapi::CtrlerServer`",
    label = "`labapi::CtrlerServer` is not implemented for `{Self}`",
    note = "write `impl labapi::CtrlerServer for {Self}` with make, services, state and kill; their docs say what each must do"
)]
pub trait CtrlerServer: Send + Sync + 'static {
    /// Starts server number `me` with the state in `persister`.
    ///
    /// `peers[i]` leads to server `i`; pass these ends to the server's Raft. Returns quickly: slow
    /// work needs threads of its own.
    fn make(peers: Vec<ClientEnd>, me: usize, persister: Arc<Persister>) -> Self
    where
        Self: Sized;

    /// The RPC services to register with the network: the one that clerks call, and those of the
    /// server's Raft.
    fn services(&self) -> Vec<Service>;

    /// The state of the server's Raft. Returns at once.
    fn state(&self) -> State;

    /// The server is no longer needed. Its threads, and those of its Raft, should end soon (rule
    /// S5). Returns without waiting for them.
    fn kill(&self);
}

/// A client of the controller. Each method waits until a server has answered.
///
/// Each join, leave and move makes exactly one configuration, however often the clerk sends it
/// (rule G1). All servers compute the same one (rule G2). The tests never join a group that is a member
/// already, never remove a non-member, and never move a shard to a non-member.
#[diagnostic::on_unimplemented(
    message = "`{Self}` is not a clerk of the controller: it does not implement `labapi::CtrlerClerk`",
    label = "`labapi::CtrlerClerk` is not implemented for `{Self}`",
    note = "write `impl labapi::CtrlerClerk for {Self}` with make, query, join, leave and move_shard; their docs say what each must do"
)]
pub trait CtrlerClerk: Send + 'static {
    /// Creates a clerk. Each of the `servers` leads to one server of the controller, in random
    /// order. Must not wait for a server, because none may be reachable yet.
    fn make(servers: Vec<ClientEnd>) -> Self
    where
        Self: Sized;

    /// Returns the configuration with this number. With `None`, or a number that is too high,
    /// returns the latest one, which reflects every finished change (rule G3).
    fn query(&mut self, number: Option<u64>) -> Config;

    /// Adds groups. A group that has left may join again.
    ///
    /// Afterwards every shard has an owner, and the groups' numbers of shards differ by at most one
    /// (rule G4). As few shards as possible change their owner (rule G5).
    fn join(&mut self, groups: Groups);

    /// Removes groups, and balances the shards as [`join`](Self::join) does. If no group is left,
    /// all shards get the owner [`NO_GROUP`](crate::NO_GROUP).
    fn leave(&mut self, groups: &[GroupId]);

    /// Gives one shard to `group`, and changes nothing else (rule G5). A later join or leave may
    /// undo that.
    fn move_shard(&mut self, shard: usize, group: GroupId);
}
