//! Accepts HTTP connections, within the limits.

use std::convert::Infallible;
use std::io;
use std::sync::Arc;
use std::time::Duration;

use hyper::StatusCode;
use hyper::server::conn::http1;
use hyper::service::service_fn;
use hyper_util::rt::{TokioIo, TokioTimer};
use tokio::net::{TcpListener, TcpStream};
use tokio::runtime::Runtime;
use tokio::sync::Semaphore;

use super::guard::Guard;
use super::messages::{Refusal, Request, Response};
use super::unsupported;
use crate::error::Error;
use crate::limits::{HEAD_BYTES_MAX, HEADERS_MAX, HTTP_CONNECTIONS_MAX, HTTP_READ_TIMEOUT};
use crate::output::warn;

/// How many connections above the limit can be sent a refusal at the same time. Further ones are
/// just closed.
const REFUSALS_MAX: usize = 64;

/// A runtime that uses only the calling thread.
pub(crate) fn runtime() -> Result<Runtime, Error> {
    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build();
    runtime.map_err(Error::system("start the runtime for HTTP"))
}

/// Answers requests forever. `names` are the names of this machine that the user gave.
pub(crate) async fn answer_requests<F>(
    listener: std::net::TcpListener,
    names: Vec<String>,
    handle: impl Fn(Request) -> F + Clone + Send + 'static,
) -> io::Result<Infallible>
where
    F: Future<Output = Result<Response, Refusal>> + Send + 'static,
{
    let guard = Arc::new(Guard::new(listener.local_addr()?.ip(), names));
    listener.set_nonblocking(true)?;
    let listener = TcpListener::from_std(listener)?;
    let connections = Arc::new(Semaphore::new(HTTP_CONNECTIONS_MAX));
    let refusals = Arc::new(Semaphore::new(REFUSALS_MAX));
    loop {
        let stream = accept(&listener).await;
        if let Ok(permit) = Arc::clone(&connections).try_acquire_owned() {
            let guard = Arc::clone(&guard);
            let handle = handle.clone();
            let service = service_fn(move |request: Request| {
                let method = request.method();
                let headers = request.headers();
                let checked =
                    guard.check(headers).and_then(|()| unsupported::check(method, headers));
                let handled = checked.map(|()| handle(request));
                async {
                    let result = async { handled?.await }.await;
                    Ok::<_, Infallible>(result.unwrap_or_else(Refusal::into_response))
                }
            });
            let connection = settings().serve_connection(TokioIo::new(stream), service);
            // If the bytes are not HTTP, hyper refuses them. That ends only this connection.
            tokio::spawn(async move { drop((connection.await, permit)) });
        } else if let Ok(permit) = Arc::clone(&refusals).try_acquire_owned() {
            let service = service_fn(|_| async { Ok::<_, Infallible>(too_many_connections()) });
            let connection =
                settings().keep_alive(false).serve_connection(TokioIo::new(stream), service);
            tokio::spawn(async move { drop((connection.await, permit)) });
        }
    }
}

async fn accept(listener: &TcpListener) -> TcpStream {
    loop {
        match listener.accept().await {
            Ok((stream, _)) => {
                let _ = stream.set_nodelay(true);
                return stream;
            }
            Err(error) => {
                warn(format_args!("cannot accept a connection of a client: {error}"));
                tokio::time::sleep(Duration::from_millis(50)).await;
            }
        }
    }
}

fn settings() -> http1::Builder {
    let mut settings = http1::Builder::new();
    settings.timer(TokioTimer::new()).header_read_timeout(HTTP_READ_TIMEOUT);
    settings.max_buf_size(HEAD_BYTES_MAX).max_headers(HEADERS_MAX).half_close(true);
    settings
}

fn too_many_connections() -> Response {
    let why = format!(
        "this server has {HTTP_CONNECTIONS_MAX} connections, and that is the limit; \
         the request had no effect"
    );
    Refusal::new(StatusCode::SERVICE_UNAVAILABLE, why).into_response()
}
