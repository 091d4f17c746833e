//! A connection to a server of the cluster on this machine.

use std::io;
use std::net::Ipv4Addr;

use http_body_util::{BodyExt, Full};
use hyper::body::Bytes;
use hyper::client::conn::http1::{self, SendRequest};
use hyper::{HeaderMap, Method, StatusCode, header};
use hyper_util::rt::TokioIo;
use tokio::net::TcpStream;

#[derive(Debug)]
pub(crate) struct Client(SendRequest<Full<Bytes>>);

impl Client {
    pub(crate) async fn connect(port: u16) -> io::Result<Self> {
        let stream = TcpStream::connect((Ipv4Addr::LOCALHOST, port)).await?;
        stream.set_nodelay(true)?;
        let handshake = http1::handshake(TokioIo::new(stream)).await;
        let (sender, connection) = handshake.map_err(io::Error::other)?;
        tokio::spawn(connection);
        Ok(Self(sender))
    }

    /// Waits until the connection can take a request. `false` if it is closed.
    pub(crate) async fn is_ready(&mut self) -> bool {
        self.0.ready().await.is_ok()
    }

    /// Sends a request, and waits for the whole answer. After an error, its outcome is unknown.
    pub(crate) async fn send(
        &mut self,
        method: Method,
        path: &str,
        body: String,
    ) -> io::Result<(StatusCode, String)> {
        self.send_with_conditions(method, path, &HeaderMap::new(), body).await
    }

    /// Like `send`, but also copies the preconditions from the `headers` of another request.
    pub(crate) async fn send_with_conditions(
        &mut self,
        method: Method,
        path: &str,
        headers: &HeaderMap,
        body: String,
    ) -> io::Result<(StatusCode, String)> {
        let mut request = hyper::Request::builder().method(method).uri(path);
        for name in [header::IF_MATCH, header::IF_NONE_MATCH] {
            for value in headers.get_all(&name) {
                request = request.header(&name, value);
            }
        }
        let request = request.header(header::HOST, "localhost").body(Full::from(body));
        let response = self.0.send_request(request.map_err(io::Error::other)?).await;
        let (head, body) = response.map_err(io::Error::other)?.into_parts();
        let body = body.collect().await.map_err(io::Error::other)?.to_bytes();
        Ok((head.status, String::from_utf8_lossy(&body).into_owned()))
    }
}
