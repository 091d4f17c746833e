//! The caller's side of a call, and the transport under it.

use std::fmt;
use std::panic::Location;
use std::sync::Arc;

use crate::error::RpcError;
use crate::message::Message;

/// The line of the program that made a call.
pub type Place = &'static Location<'static>;

/// The full name of a method: its service's name and its own. Prints as `Service.method`.
///
/// [`service!`](crate::service!) creates it. Only code that inspects messages needs it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct MethodName {
    /// The name of the service, which is the name of its trait.
    pub service: &'static str,
    /// The name of the method in the trait.
    pub method: &'static str,
}

impl fmt::Display for MethodName {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}.{}", self.service, self.method)
    }
}

/// Carries requests to a server and replies back. This is the network's side of a [`ClientEnd`].
pub trait Transport: Send + Sync {
    /// Sends a request and waits for the reply. `None` means that no reply came, for any reason.
    /// `place` is the line of the call, for error messages.
    fn call(&self, method: MethodName, args: Vec<u8>, place: Place) -> Option<Vec<u8>>;
}

/// A caller's endpoint in the network, or *end*. It leads to exactly one server, which the end's
/// owner cannot choose.
///
/// The network may delay, lose and reorder the messages of an end, or cut it off completely; the
/// end itself does not show that. A clone is cheap, and is another handle to the same end. Any
/// number of threads may use it at the same time. To call a method, wrap the end in a client that
/// [`service!`](crate::service!) generates.
#[derive(Clone)]
pub struct ClientEnd {
    transport: Arc<dyn Transport>,
}

impl ClientEnd {
    /// An end that uses `transport`. In the lab the network creates the ends. Your own tests can
    /// use their own transport (see the example of the [crate](crate)).
    pub fn new(transport: Arc<dyn Transport>) -> Self {
        Self { transport }
    }

    /// Calls `method` and waits for its reply. The clients that [`service!`](crate::service!)
    /// generates use this. Use those clients, because they check the types.
    ///
    /// Waits, possibly for seconds, so never call it under a lock (rule L4).
    ///
    /// # Errors
    /// [`RpcError::NoReply`] if no reply came. The other two errors are bugs in the message
    /// types.
    #[track_caller]
    pub fn call<A: Message, R: Message>(
        &self,
        method: MethodName,
        args: &A,
    ) -> Result<R, RpcError> {
        let place = Location::caller();
        let args = labgob::to_bytes(args).map_err(|source| RpcError::Encode { method, source })?;
        let reply = self.transport.call(method, args, place).ok_or(RpcError::NoReply)?;
        labgob::from_bytes(&reply).map_err(|source| RpcError::Decode { method, source })
    }
}

/// An end is a transport too: it forwards the bytes unchanged.
impl Transport for ClientEnd {
    fn call(&self, method: MethodName, args: Vec<u8>, place: Place) -> Option<Vec<u8>> {
        self.transport.call(method, args, place)
    }
}

impl fmt::Debug for ClientEnd {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("ClientEnd").finish_non_exhaustive()
    }
}
