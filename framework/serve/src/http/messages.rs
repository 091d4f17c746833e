//! Reads the body of a request, and makes responses.

use http_body_util::{BodyExt, Full};
use hyper::body::{Body, Bytes, Incoming};
use hyper::header::{self, HeaderValue};
use hyper::{HeaderMap, StatusCode};
use serde::Serialize;

use crate::limits::{HTTP_READ_TIMEOUT, VALUE_BYTES_MAX};

/// A body that announces more than this is refused without reading it.
const DISCARDED_BYTES_MAX: usize = 16 << 20;

pub(crate) type Request = hyper::Request<Incoming>;
pub(crate) type Response = hyper::Response<Full<Bytes>>;

/// An error response, with an explanation for the user.
#[derive(Debug)]
pub(crate) struct Refusal {
    status: StatusCode,
    why: String,
    /// For status 405: the methods that the path has.
    allow: Option<&'static str>,
}

impl Refusal {
    pub(crate) fn new(status: StatusCode, why: impl Into<String>) -> Self {
        Self { status, why: why.into(), allow: None }
    }

    pub(crate) fn other_method(allow: &'static str) -> Self {
        let why = format!("this path takes only {allow}");
        Self { status: StatusCode::METHOD_NOT_ALLOWED, why, allow: Some(allow) }
    }

    pub(super) fn into_response(self) -> Response {
        let mut response = text(self.status, self.why + "\n");
        if let Some(allow) = self.allow {
            response.headers_mut().insert(header::ALLOW, HeaderValue::from_static(allow));
        }
        response
    }
}

/// Builds a response. Its headers keep a browser from running a stored value as a page, and from
/// showing the page in a frame of another site.
pub(crate) fn response(status: StatusCode, kind: &'static str, body: impl Into<Bytes>) -> Response {
    let mut response = Response::new(Full::new(body.into()));
    *response.status_mut() = status;
    for (name, value) in [
        (header::CONTENT_TYPE, kind),
        (header::CACHE_CONTROL, "no-store"),
        (header::X_CONTENT_TYPE_OPTIONS, "nosniff"),
        (header::CONTENT_SECURITY_POLICY, "default-src 'self'; frame-ancestors 'none'"),
    ] {
        response.headers_mut().insert(name, HeaderValue::from_static(value));
    }
    response
}

pub(crate) fn text(status: StatusCode, text: impl Into<Bytes>) -> Response {
    response(status, "text/plain; charset=utf-8", text)
}

pub(crate) fn json(value: &impl Serialize) -> Response {
    let json = serde_json::to_string(value).expect("numbers, strings and lists are JSON");
    response(StatusCode::OK, "application/json", json + "\n")
}

/// Reads the body of a request, which must be a valid value: UTF-8, and not too long.
pub(crate) async fn read_text(headers: &HeaderMap, mut body: Incoming) -> Result<String, Refusal> {
    // A client that sends `Expect` waits before it sends the body, so it can be refused at once.
    let waits = headers.contains_key(header::EXPECT);
    let bytes_max = if waits { VALUE_BYTES_MAX } else { DISCARDED_BYTES_MAX };
    if (bytes_max as u64) < body.size_hint().lower() {
        return Err(too_long());
    }
    let mut bytes = Vec::new();
    let mut byte_count = 0;
    // Read even an oversized body to its end. Otherwise its sender may get a TCP reset instead of
    // the refusal.
    let read = async {
        while let Some(frame) = body.frame().await {
            let data = frame?.into_data().unwrap_or_default();
            byte_count += data.len();
            if byte_count <= VALUE_BYTES_MAX {
                bytes.extend_from_slice(&data);
            }
        }
        Ok::<(), hyper::Error>(())
    };
    let read = tokio::time::timeout(HTTP_READ_TIMEOUT, read).await;
    let (status, why) = match read {
        _ if byte_count > VALUE_BYTES_MAX => return Err(too_long()),
        Err(_) => (
            StatusCode::REQUEST_TIMEOUT,
            format!("the value did not arrive within {HTTP_READ_TIMEOUT:?}"),
        ),
        Ok(Err(error)) => (StatusCode::BAD_REQUEST, format!("the value cannot be read: {error}")),
        Ok(Ok(())) => match String::from_utf8(bytes) {
            Ok(text) => return Ok(text),
            Err(_) => (StatusCode::BAD_REQUEST, "the value is not UTF-8".to_owned()),
        },
    };
    Err(Refusal::new(status, why))
}

fn too_long() -> Refusal {
    let why = format!("the value is longer than the limit of {VALUE_BYTES_MAX} bytes");
    Refusal::new(StatusCode::PAYLOAD_TOO_LARGE, why)
}
