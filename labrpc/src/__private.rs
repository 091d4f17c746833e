//! Functions for the code that `service!` generates. They are not part of the interface.

use crate::end::MethodName;
use crate::error::DispatchError;
use crate::message::Message;

/// Decodes the arguments, calls the handler, and encodes the reply.
pub fn answer<A: Message, R: Message>(
    method: MethodName,
    args: &[u8],
    handler: impl FnOnce(A) -> R,
) -> Result<Vec<u8>, DispatchError> {
    let args =
        labgob::from_bytes(args).map_err(|source| DispatchError::Decode { method, source })?;
    labgob::to_bytes(&handler(args)).map_err(|source| DispatchError::Encode { method, source })
}

/// The error for a method that does not exist.
pub fn unknown(
    service: &'static str,
    method: &str,
    known: &'static [&'static str],
) -> Result<Vec<u8>, DispatchError> {
    Err(DispatchError::UnknownMethod { service, method: method.to_owned(), known })
}
