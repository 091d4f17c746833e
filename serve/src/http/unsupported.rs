//! Refuses the headers that change the meaning of a write, and that this program does not obey.
//! To ignore one would write what its sender has ruled out. RFC 9110, §13.1, §14.5, §15.5.16.

use hyper::header::{
    CONTENT_ENCODING, CONTENT_RANGE, HeaderName, IF_MATCH, IF_NONE_MATCH, IF_UNMODIFIED_SINCE,
};
use hyper::{HeaderMap, Method, StatusCode};

use super::messages::Refusal;

const UNSUPPORTED: [(HeaderName, StatusCode); 5] = [
    (IF_MATCH, StatusCode::PRECONDITION_FAILED),
    (IF_NONE_MATCH, StatusCode::PRECONDITION_FAILED),
    (IF_UNMODIFIED_SINCE, StatusCode::PRECONDITION_FAILED),
    (CONTENT_RANGE, StatusCode::BAD_REQUEST),
    (CONTENT_ENCODING, StatusCode::UNSUPPORTED_MEDIA_TYPE),
];

pub(super) fn check(method: &Method, headers: &HeaderMap) -> Result<(), Refusal> {
    // Caches add conditions to their reads, and the whole value is a harmless answer.
    if method.is_safe() {
        return Ok(());
    }
    let is_used = |name: &HeaderName| headers.get_all(name).iter().any(|it| it != "identity");
    match UNSUPPORTED.into_iter().find(|(name, _)| is_used(name)) {
        Some((name, status)) => {
            Err(Refusal::new(status, format!("no effect: the header `{name}` is not supported")))
        }
        None => Ok(()),
    }
}
