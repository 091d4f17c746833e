//! The services that a server registers with the network: named methods with bytes as arguments and
//! replies.

use std::fmt;
use std::sync::Arc;

use crate::error::DispatchError;

type Dispatch = dyn Fn(&str, &[u8]) -> Result<Vec<u8>, DispatchError> + Send + Sync;

/// A named group of a server's RPC methods. Their arguments and replies are encoded bytes.
///
/// A trait from [`service!`](crate::service!) has `into_service`, which creates this from an `Arc`
/// of your server and keeps the server alive. A clone is cheap, and is another handle to the same
/// server.
#[derive(Clone)]
pub struct Service {
    name: &'static str,
    methods: &'static [&'static str],
    dispatch: Arc<Dispatch>,
}

impl Service {
    /// For [`service!`](crate::service!).
    #[doc(hidden)]
    pub fn __new(
        name: &'static str,
        methods: &'static [&'static str],
        dispatch: impl Fn(&str, &[u8]) -> Result<Vec<u8>, DispatchError> + Send + Sync + 'static,
    ) -> Self {
        Self { name, methods, dispatch: Arc::new(dispatch) }
    }

    /// The name of the service, which is the name of its trait.
    pub fn name(&self) -> &'static str {
        self.name
    }

    /// The names of its methods, in the order of the trait.
    pub fn methods(&self) -> &'static [&'static str] {
        self.methods
    }

    /// Runs the handler of `method` with encoded arguments, and returns its encoded reply. Waits
    /// for the handler. Several threads may call this at the same time; their handlers then run at
    /// the same time, each with its own arguments.
    ///
    /// # Errors
    /// If there is no such method, or if the bytes are not its arguments. Both are bugs in the
    /// program, because the client and the service come from the same list of methods.
    pub fn dispatch(&self, method: &str, args: &[u8]) -> Result<Vec<u8>, DispatchError> {
        (self.dispatch)(method, args)
    }
}

impl fmt::Debug for Service {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Service")
            .field("name", &self.name)
            .field("methods", &self.methods)
            .finish_non_exhaustive()
    }
}
