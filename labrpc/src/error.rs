//! Why a call gave no reply, and why a request could not be handled.

use crate::end::MethodName;

/// Why a call gave no reply.
#[derive(Debug, thiserror::Error)]
pub enum RpcError {
    /// No reply came: the request was lost, the reply was lost, or the server is down or cut off.
    /// The caller cannot tell these cases apart. The handler may or may not have run.
    #[error("no reply: the request was lost, the reply was lost, or the server is down")]
    NoReply,
    /// The arguments cannot be encoded, and nothing was sent. The bug is in the argument type,
    /// not in the network.
    #[error("the arguments of {method} cannot be sent: {source}")]
    Encode {
        /// The method of the call.
        method: MethodName,
        /// labgob's reason.
        source: labgob::EncodeError,
    },
    /// A reply came, but labgob could not read it as the reply type, because the type's `Serialize`
    /// and `Deserialize` do not match. The bug is in that type, not in the network.
    #[error("the reply to {method} cannot be read: {source}")]
    Decode {
        /// The method of the call.
        method: MethodName,
        /// labgob's reason.
        source: labgob::DecodeError,
    },
}

/// Why a request could not be handled: the service has no such method, or the bytes are not the
/// method's types. The bug is in the program, not in the network. The network ends the run with
/// this text.
#[derive(Debug, thiserror::Error)]
pub enum DispatchError {
    /// The service has no method of this name.
    #[error("service `{service}` has no method `{method}`; it has `{}`", .known.join("`, `"))]
    UnknownMethod {
        /// The name of the service.
        service: &'static str,
        /// The method of the request.
        method: String,
        /// The methods that the service has.
        known: &'static [&'static str],
    },
    /// The bytes of the request are not the method's argument type.
    #[error("the arguments of {method} cannot be read: {source}")]
    Decode {
        /// The method of the request.
        method: MethodName,
        /// labgob's reason.
        source: labgob::DecodeError,
    },
    /// The handler's reply cannot be encoded.
    #[error("the reply to {method} cannot be sent: {source}")]
    Encode {
        /// The method of the request.
        method: MethodName,
        /// labgob's reason.
        source: labgob::EncodeError,
    },
}
