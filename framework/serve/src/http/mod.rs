//! HTTP for the servers, the page and the check, on hyper.
//!
//! * `listener` accepts connections, and `guard` refuses requests from other web sites
//! * `conditions` reads headers such as `If-Match`, and `unsupported` refuses partial or encoded bodies
//! * `messages` reads bodies and makes responses
//! * `client` calls a server of the cluster

mod client;
pub(crate) mod conditions;
mod guard;
mod listener;
mod messages;
mod unsupported;

pub(crate) use client::Client;
pub(crate) use listener::{answer_requests, runtime};
pub(crate) use messages::{Refusal, Request, Response, json, read_text, response, text};
