//! The methods that a sharded key/value service and its client must have, and the handles that
//! they get.

use std::sync::Arc;

use labrpc::{ClientEnd, Service};

use crate::{Config, GroupId, Persister, State};

/// Lets a server or a clerk query the configurations.
///
/// It is backed by a controller or by a test script. So expect **any sequence** of configurations:
/// a group may gain and lose shards in the same step, all shards may move at once, and a
/// configuration may change nothing.
pub trait Controller: Send + Sync {
    /// Returns the configuration with this number. With `None`, or a number that is too high,
    /// returns the latest one. Any number of threads may call this at the same time.
    ///
    /// Waits for as long as the controller cannot be reached, so never call it under a lock (rule
    /// L4).
    #[track_caller]
    fn query(&self, number: Option<u64>) -> Config;
}

/// Lets a server or a clerk reach the servers of any group.
pub trait Directory: Send + Sync {
    /// An end that leads to the server with this name, one of [`Config::groups`]. It also leads to
    /// that server after a restart, so you may keep it, or ask for a new one for each call. Does not
    /// wait.
    fn make_end(&self, server: &str) -> ClientEnd;
}

/// One server of one group of the sharded service. It creates and owns its Raft.
///
/// A group serves the keys of the shards that it owns and holds (rule M3). When the owner of a shard
/// changes, the two groups move its keys; you design the messages for that. A shard is empty when it
/// gets its first owner. While no group is left, its last owner keeps its keys (rule M10); no test
/// checks that.
#[diagnostic::on_unimplemented(
    message = "`{Self}` is not a server of a group that the battery can run: it does not implement `labapi::ShardKvServer`",
    label = "`labapi::ShardKvServer` is not implemented for `{Self}`",
    note = "write `impl labapi::ShardKvServer for {Self}` with make, services, state and kill; their docs say what each must do"
)]
pub trait ShardKvServer: Send + Sync + 'static {
    /// Starts server number `me` of `group` with the state in `persister`. The group may not have
    /// joined yet.
    ///
    /// `peers[i]` leads to server `i` of the same group; pass these ends to the server's Raft. When
    /// the saved Raft state has `snapshot_above` bytes or more, the service must make a snapshot
    /// (rule M9). With `None` it never makes one. The group must ask `controller` for a new
    /// configuration about every 100 ms.
    ///
    /// Returns quickly: slow work, such as a query, needs threads of its own.
    fn make(
        peers: Vec<ClientEnd>,
        me: usize,
        persister: Arc<Persister>,
        snapshot_above: Option<usize>,
        group: GroupId,
        controller: Arc<dyn Controller>,
        directory: Arc<dyn Directory>,
    ) -> Self
    where
        Self: Sized;

    /// The RPC services to register with the network: those that clerks and other groups call, and
    /// those of the server's Raft.
    fn services(&self) -> Vec<Service>;

    /// The state of the server's Raft. Returns at once.
    fn state(&self) -> State;

    /// The server is no longer needed. Its threads, and those of its Raft, should end soon (rule
    /// S5). Returns without waiting for them.
    fn kill(&self);
}

/// A client of the sharded service. It sends each operation to the group that owns the key's shard
/// ([`shard_of`](crate::shard_of)). If each server of that group refuses or stays silent, it asks
/// for the latest configuration (rule M11).
/// Each operation takes effect exactly once, even while its shard moves
/// (rules M6, M7).
#[diagnostic::on_unimplemented(
    message = "`{Self}` is not a clerk of the sharded service: it does not implement `labapi::ShardKvClerk`",
    label = "`labapi::ShardKvClerk` is not implemented for `{Self}`",
    note = "write `impl labapi::ShardKvClerk for {Self}` with make, get, put and append; their docs say what each must do"
)]
pub trait ShardKvClerk: Send + 'static {
    /// Creates a clerk. Must not wait for the controller or a server, because none may be reachable
    /// yet.
    fn make(controller: Arc<dyn Controller>, directory: Arc<dyn Directory>) -> Self
    where
        Self: Sized;

    /// Returns the value of `key`, or an empty string if nobody has written it. Waits until a
    /// server has answered.
    fn get(&mut self, key: &str) -> String;

    /// Replaces the value of `key`. Waits until a server has answered.
    fn put(&mut self, key: &str, value: &str);

    /// Appends to the value of `key`. Waits until a server has answered.
    fn append(&mut self, key: &str, value: &str);
}
