//! Refuses the headers that change the meaning of a body, and that this program does not support.
//! Ignoring such a header would write a wrong value. RFC 9110, §14.4, §14.5, §15.5.16.

use hyper::header::{CONTENT_ENCODING, CONTENT_RANGE, HeaderName, HeaderValue};
use hyper::{HeaderMap, Method, StatusCode};

use super::messages::Refusal;

pub(super) fn check(method: &Method, headers: &HeaderMap) -> Result<(), Refusal> {
    // HTTP defines a range only for the body of a PUT. Other methods must ignore it.
    if method == Method::PUT && headers.contains_key(CONTENT_RANGE) {
        return Err(refusal(StatusCode::BAD_REQUEST, &CONTENT_RANGE));
    }
    let is_write = method == Method::PUT || method == Method::POST;
    if is_write && !headers.get_all(CONTENT_ENCODING).iter().all(is_identity) {
        return Err(refusal(StatusCode::UNSUPPORTED_MEDIA_TYPE, &CONTENT_ENCODING));
    }
    Ok(())
}

fn is_identity(codings: &HeaderValue) -> bool {
    let mut codings = codings.as_bytes().split(|byte| *byte == b',').map(<[u8]>::trim_ascii);
    codings.all(|coding| coding.is_empty() || coding.eq_ignore_ascii_case(b"identity"))
}

fn refusal(status: StatusCode, name: &HeaderName) -> Refusal {
    Refusal::new(status, format!("no effect: the header `{name}` is not supported"))
}
