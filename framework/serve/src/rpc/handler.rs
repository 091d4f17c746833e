//! The `Handler` trait, to which the listener passes each request.

use labrpc::{DispatchError, Service};

use super::message::Request;

/// The students' server, as the network sees it.
pub(crate) trait Handler: Send + Sync + 'static {
    /// Starts a thread that may call [`answer`](Self::answer).
    fn spawn(&self, body: impl FnOnce() + Send + 'static);

    /// The reply to a request of server `caller`.
    fn answer(&self, caller: u8, request: &Request<'_>) -> Result<Vec<u8>, Unanswered>;
}

/// Why a request has no reply.
#[derive(Debug, thiserror::Error)]
pub(crate) enum Unanswered {
    #[error("a request names no service of this server")]
    NoService,
    #[error(transparent)]
    Dispatch(#[from] DispatchError),
}

/// Passes a request to the service that it names.
pub(crate) fn dispatch(services: &[Service], request: &Request<'_>) -> Result<Vec<u8>, Unanswered> {
    let service = services.iter().find(|service| service.name() == request.service);
    Ok(service.ok_or(Unanswered::NoService)?.dispatch(request.method, request.args)?)
}
