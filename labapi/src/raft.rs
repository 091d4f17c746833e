//! The methods that a Raft must have.

use std::collections::BTreeSet;
use std::sync::Arc;

use labrpc::{ClientEnd, Service};
use labrt::channel::Sender;
use labrt::thread;
use labrt::time::Duration;

use crate::extensions::{Declined, Voters};
use crate::{ApplyMsg, Persister};

/// A Raft server, as the battery and the key/value service use it.
///
/// The type is a handle: it usually holds an `Arc` of the state that its threads share. Any thread
/// may call any method at any time. **No method may wait** for other servers, for the disk or for
/// the apply channel; the docs of each method say why. The only exceptions are
/// [`Raft::wait_while_leader`], which you need not write, and [`Raft::confirm_read`] of lab 5.
#[diagnostic::on_unimplemented(
    message = "`{Self}` is not a Raft that the battery can run: it does not implement `labapi::Raft`",
    label = "`labapi::Raft` is not implemented for `{Self}`",
    note = "write `impl labapi::Raft for {Self}` with make, start, state, snapshot, kill and services; their docs say what each must do"
)]
pub trait Raft: Send + Sync + 'static {
    /// Starts server number `me` with the state in `persister`.
    ///
    /// * `peers[i]` leads to server `i`. `peers[me]` leads to this server itself, and you don't
    ///   need it. The length is the size of the cluster.
    /// * `persister` has the values that an earlier incarnation of this server saved last. At the
    ///   first start it is empty. Save everything there that must survive a crash.
    /// * `apply` carries committed commands and snapshots. The channel may hold a few messages, or
    ///   none, so a send can wait until the service takes a message. The service may call
    ///   [`Raft::snapshot`] before it does that. So never hold a lock while you send (rule L4).
    ///
    /// Returns quickly: slow work needs threads of its own. Other servers can only reach this one
    /// after `make` has returned.
    fn make(
        peers: Vec<ClientEnd>,
        me: usize,
        persister: Arc<Persister>,
        apply: Sender<ApplyMsg>,
    ) -> Self
    where
        Self: Sized;

    /// The RPC services of this server, which the network registers. Usually there is one:
    /// `labrpc::service!` generates a trait, and its `into_service` returns the service.
    fn services(&self) -> Vec<Service>;

    /// Asks the server to append `command` to the replicated log.
    ///
    /// Returns at once, without waiting for agreement. Even if this server is the leader, the
    /// command may never be committed, because the server may lose an election first.
    ///
    /// # Errors
    /// [`NotLeader`] if this server does not believe that it is the leader. Then nothing has
    /// happened. In lab 5, a leader may also return it while it transfers its leadership, or removes itself.
    fn start(&self, command: Vec<u8>) -> Result<Started, NotLeader>;

    /// The current term, and whether this server believes that it is the leader. Returns at once.
    fn state(&self) -> State;

    /// The service has made a snapshot of everything up to and including log index `index`. The log
    /// no longer needs these entries (Figure 13, rules N1, N2, N3).
    ///
    /// The thread that receives from the apply channel calls this between two messages. So this
    /// must return without waiting for the channel.
    fn snapshot(&self, index: u64, data: Vec<u8>);

    /// Waits until this server no longer leads `term`. The service uses this, because its clients
    /// wait in vain when the server has lost its leadership (rule K2). Returns at once if the
    /// server does not lead `term` now.
    ///
    /// You need not write this method: the default checks [`Raft::state`] every twenty
    /// milliseconds. Your own version can return earlier, because your Raft knows when it loses the
    /// leadership.
    fn wait_while_leader(&self, term: u64) {
        while self.state() == (State { term, is_leader: true }) {
            thread::sleep(LEADERSHIP_LOOK_INTERVAL);
        }
    }

    /// The server is no longer needed. Its threads should end soon (rule S5).
    ///
    /// Returns without waiting for them. After this call the server begins no send on `apply`, `start`
    /// returns an error, and `state` says that the server is not the leader, so that threads which
    /// wait for that can go on. A crash does not call `kill`: the threads just stop, at once or
    /// after a call without a reply.
    ///
    /// Other servers may still call the RPC handlers, and may believe the answers. The handlers may
    /// reject every request, with the server's term or with term 0. But a handler must not grant a
    /// vote, or acknowledge entries or a snapshot, unless it persists that first, as before.
    fn kill(&self);

    /// Only for lab 5: asks this leader to transfer its leadership to server `to` (rules T1, T2).
    ///
    /// Returns at once. `Ok` promises nothing, because the transfer can fail later. `to` is any server
    /// of the cluster: it may be down, or be this server itself.
    ///
    /// # Errors
    /// If this server does not start a transfer.
    fn transfer_leadership(&self, to: usize) -> Result<(), Declined> {
        let _ = to;
        Err(Declined::Unsupported)
    }

    /// Only for lab 5: returns an index that covers every command that any server had sent on
    /// its apply channel when the call began. Empty commands do not count. A service may answer a read
    /// from its own state as soon as it has applied that index (rules F1, F2, F3).
    ///
    /// It may wait for other servers, for up to ten seconds. Several threads may call it at once.
    ///
    /// # Errors
    /// If this server cannot provide such an index. A follower may always decline.
    fn confirm_read(&self) -> Result<u64, Declined> {
        Err(Declined::Unsupported)
    }

    /// Only for part 5C: like [`Raft::make`], for a cluster whose voters can change. Always return `Some`.
    ///
    /// `initial` is the initial configuration: the voters at index 0. Every server gets the same set at
    /// every start, so the saved state overrides it (rules J3, J4). The other peers are *non-voters*.
    /// They run from the beginning, and `me` may be one of them.
    fn make_with_voters(
        peers: Vec<ClientEnd>,
        me: usize,
        initial: BTreeSet<usize>,
        persister: Arc<Persister>,
        apply: Sender<ApplyMsg>,
    ) -> Option<Self>
    where
        Self: Sized,
    {
        let _ = (peers, me, initial, persister, apply);
        None
    }

    /// Only for part 5C: asks this leader to change the voters to `target` (rules J1, J2, J5, J7). This target
    /// configuration is any non-empty set of peers. It may omit this server, or equal the current voters.
    ///
    /// Returns at once. The leader may make one configuration change or all of them, because the tests
    /// repeat the call. Each configuration entry is sent on the apply channel as an empty command.
    ///
    /// `Ok` means that this target has replaced all earlier ones. So a server forgets its target when it
    /// stops leading. An undisturbed leader must also accept a target that it has already reached.
    ///
    /// # Errors
    /// If this server does not accept the target now.
    fn change_voters(&self, target: BTreeSet<usize>) -> Result<(), Declined> {
        let _ = target;
        Err(Declined::Unsupported)
    }

    /// Only for part 5C: the voters after the entry at `index`, without learners that are still catching
    /// up (rules J3, J4).
    ///
    /// The service asks about the command or the snapshot that it has just received, so this must not wait
    /// for the apply channel. Return `None` only if a snapshot of a later index has replaced that entry.
    fn voters_at(&self, index: u64) -> Option<Voters> {
        let _ = index;
        None
    }
}

/// How often the default [`Raft::wait_while_leader`] checks.
const LEADERSHIP_LOOK_INTERVAL: Duration = Duration::from_millis(20);

/// The log position that [`Raft::start`] gave to a command.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Started {
    /// The index that the command will have if it is committed. The first is 1.
    pub index: u64,
    /// The leader's current term. If another command is committed at `index`, or if you see a later
    /// term, the command may be lost.
    pub term: u64,
}

/// The result of [`Raft::state`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct State {
    /// The server's current term; 0 before its first election.
    pub term: u64,
    /// Whether the server believes that it is the leader of that term. It may be wrong: another
    /// server may be the leader of a later term.
    pub is_leader: bool,
}

/// The error of [`Raft::start`] on a server that does not believe that it is the leader.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, thiserror::Error)]
#[error("this server is not the leader")]
pub struct NotLeader;
