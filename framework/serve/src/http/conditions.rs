//! The preconditions of a write. RFC 9110, §13.1.
//!
//! Nothing here has an entity tag or a modification date. So no tag matches, and the headers with a
//! date are ignored. Only `*` depends on the target: it asks whether the target exists.

use hyper::header::{HeaderValue, IF_MATCH, IF_NONE_MATCH};
use hyper::{HeaderMap, StatusCode};

use super::messages::Refusal;

/// The condition on a key under which a write may happen.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Condition {
    Always,
    /// `If-Match: *`
    KeyExists,
}

/// The condition of a PUT or POST to a key. Refuses one that is false or cannot be guaranteed.
pub(crate) fn for_write(headers: &HeaderMap) -> Result<Condition, Refusal> {
    if headers.get_all(IF_MATCH).iter().any(|value| value != "*") {
        return Err(failed("`If-Match` with an entity tag is not supported: values have no tags"));
    }
    if headers.get_all(IF_NONE_MATCH).iter().any(has_wildcard) {
        return Err(failed(
            "`If-None-Match: *` is not supported: the service cannot test and write in one step",
        ));
    }
    Ok(if headers.contains_key(IF_MATCH) { Condition::KeyExists } else { Condition::Always })
}

/// Checks the preconditions of a request from one of the page's buttons. Its path has no
/// representation, so even `If-Match: *` does not match.
pub(crate) fn check_action(headers: &HeaderMap) -> Result<(), Refusal> {
    if headers.contains_key(IF_MATCH) {
        return Err(failed("this path has no value that `If-Match` could match"));
    }
    Ok(())
}

/// The answer if [`Condition::KeyExists`] does not hold.
pub(crate) fn missing_key() -> Refusal {
    failed("`If-Match: *` needs a key with a value, and this one is missing or empty")
}

/// Whether the header has a `*` outside quotes. A proxy may have joined `*` and other lines into
/// one list. Inside quotes, `*` is part of a tag.
fn has_wildcard(value: &HeaderValue) -> bool {
    value.as_bytes().split(|byte| *byte == b'"').step_by(2).any(|unquoted| unquoted.contains(&b'*'))
}

fn failed(why: &str) -> Refusal {
    Refusal::new(StatusCode::PRECONDITION_FAILED, format!("no effect: {why}"))
}
