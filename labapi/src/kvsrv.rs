//! The methods that a single key/value server with versions, its client, and a lock must have
//! (lab 1).

use labrpc::{ClientEnd, Service};
use serde::{Deserialize, Serialize};

/// The value of a key, with its version.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Versioned {
    /// The value. It may be empty.
    pub value: String,
    /// The number of puts that have taken effect on this key. It is at least 1.
    pub version: u64,
}

/// The outcome of a put.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum PutOutcome {
    /// The put took effect.
    Done,
    /// The key does not exist, and the put named a version other than 0. It changed nothing.
    NoKey,
    /// The key exists, but its version differs from the put's. It changed nothing.
    WrongVersion,
    /// The clerk retried the put, and the server rejected its version. An earlier attempt may or
    /// may not have taken effect (rules V5, V6).
    Maybe,
}

/// A key/value server on one machine. It never crashes, and it saves nothing.
#[diagnostic::on_unimplemented(
    message = "`{Self}` is not a server that the battery can run: it does not implement `labapi::VersionedServer`",
    label = "`labapi::VersionedServer` is not implemented for `{Self}`",
    note = "write `impl labapi::VersionedServer for {Self}` with make and services; their docs say what each must do"
)]
pub trait VersionedServer: Send + Sync + 'static {
    /// Creates a server without keys. Returns quickly.
    fn make() -> Self
    where
        Self: Sized;

    /// The RPC services to register with the network. Clerks call them.
    fn services(&self) -> Vec<Service>;
}

/// The operations on a map whose keys have versions. Each waits until the server has answered,
/// however long that takes (rule V4).
///
/// A client runs one operation at a time, so the methods take `&mut self`.
#[diagnostic::on_unimplemented(
    message = "`{Self}` has no get and put: it does not implement `labapi::VersionedStore`",
    label = "`labapi::VersionedStore` is not implemented for `{Self}`",
    note = "write `impl labapi::VersionedStore for {Self}` with get and put; their docs say what each must do"
)]
pub trait VersionedStore: Send + 'static {
    /// Returns the value and the version of `key`, or `None` if there is no such key (rule V1).
    fn get(&mut self, key: &str) -> Option<Versioned>;

    /// Sets the value of `key` if the key has this `version`, and adds 1 to the version. Version 0
    /// creates a key that does not exist (rule V2).
    fn put(&mut self, key: &str, value: &str, version: u64) -> PutOutcome;
}

/// A client of a [`VersionedServer`].
#[diagnostic::on_unimplemented(
    message = "`{Self}` is not a clerk that the battery can use: it does not implement `labapi::VersionedClerk`",
    label = "`labapi::VersionedClerk` is not implemented for `{Self}`",
    note = "write `impl labapi::VersionedClerk for {Self}` with make"
)]
pub trait VersionedClerk: VersionedStore + Sized {
    /// Creates a clerk. The end `server` leads to the server. Must not wait for it, because it may
    /// not be reachable yet.
    fn make(server: ClientEnd) -> Self;
}

/// One client's handle to a lock that clients on different machines share. The handles share no
/// memory: they communicate only through the keys of the server.
#[diagnostic::on_unimplemented(
    message = "`{Self}` is not a lock that the battery can use: it does not implement `labapi::NamedLock`",
    label = "`labapi::NamedLock` is not implemented for `{Self}`",
    note = "write `impl labapi::NamedLock for {Self}` with make, acquire and release; their docs say what each must do"
)]
pub trait NamedLock: Send + 'static {
    /// Creates a handle to the lock `name`, without acquiring it. Another client may hold it
    /// already. Locks with different names are independent (rule D4).
    ///
    /// Each handle gets a `clerk` of its own. Only locks use its server, so they may use any key.
    fn make(clerk: Box<dyn VersionedStore>, name: &str) -> Self
    where
        Self: Sized;

    /// Waits until this handle holds the lock, and no other does (rules D1, D2, D5). The caller does
    /// not hold it yet.
    fn acquire(&mut self);

    /// Releases the lock, which the caller holds (rule D3). The handle may acquire it again later.
    fn release(&mut self);
}
