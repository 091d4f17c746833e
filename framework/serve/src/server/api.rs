//! The paths that a server has for clients: `/kv/KEY` and `/status`. The page also gets `/inside`.

use std::sync::Arc;

use hyper::{Method, StatusCode};
use percent_encoding::percent_decode_str;
use serde::{Deserialize, Serialize};

use super::saves::Statistics;
use super::service::{Operation, Service, Unanswered};
use crate::http::conditions::{self, Condition};
use crate::http::{self, Refusal, Request, Response};
use crate::limits::{CLERKS_MAX, KEY_BYTES_MAX};
use crate::output::warnings;

/// The answer to `GET /status`.
#[derive(Debug, Serialize, Deserialize)]
pub(crate) struct Status {
    me: u8,
    pub(crate) term: u64,
    pub(crate) role: Role,
    disk: Statistics,
    pub(crate) warnings: Vec<String>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub(crate) enum Role {
    Leader,
    /// A follower or a candidate: `labapi::State` does not distinguish them.
    Follower,
}

pub(super) struct Api {
    pub(super) me: u8,
    pub(super) service: Arc<Service>,
}

impl Api {
    pub(super) async fn handle(self: Arc<Self>, request: Request) -> Result<Response, Refusal> {
        let (head, body) = request.into_parts();
        if head.uri.path() == "/status" {
            return match head.method {
                Method::GET | Method::HEAD => self.status().await,
                _ => Err(Refusal::other_method("GET, HEAD")),
            };
        }
        if let ("/inside", Some(recorder)) = (head.uri.path(), &self.service.surroundings.recorder)
        {
            return Ok(http::json(&recorder.inside()));
        }
        let key = key_of(&head.uri)?;
        let operation = match head.method {
            Method::GET | Method::HEAD => Operation::Get,
            Method::PUT => Operation::Put(http::read_text(&head.headers, body).await?),
            Method::POST => Operation::Append(http::read_text(&head.headers, body).await?),
            _ => return Err(Refusal::other_method("GET, HEAD, PUT, POST")),
        };
        // Reads ignore conditions: caches add them, and the whole value is always a safe answer.
        if !head.method.is_safe() && conditions::for_write(&head.headers)? == Condition::KeyExists {
            return match self.service.write_if_present(key, operation).await {
                Ok(true) => Ok(http::text(StatusCode::NO_CONTENT, "")),
                Ok(false) => Err(conditions::missing_key()),
                Err(unanswered) => Err(self.explain(unanswered)),
            };
        }
        match self.service.operate(key, operation).await {
            Ok(Some(value)) => Ok(http::text(StatusCode::OK, value)),
            Ok(None) => Ok(http::text(StatusCode::NO_CONTENT, "")),
            Err(unanswered) => Err(self.explain(unanswered)),
        }
    }

    async fn status(&self) -> Result<Response, Refusal> {
        let Ok(state) = self.service.state().await else {
            let why = "`KvServer::state` did not return";
            return Err(Refusal::new(StatusCode::SERVICE_UNAVAILABLE, why));
        };
        let role = if state.is_leader { Role::Leader } else { Role::Follower };
        let disk = self.service.surroundings.saves.statistics();
        Ok(http::json(&Status { me: self.me, term: state.term, role, disk, warnings: warnings() }))
    }

    fn explain(&self, unanswered: Unanswered) -> Refusal {
        let seconds = self.service.timeout.as_secs();
        match unanswered {
            Unanswered::NotBegun => Refusal::new(
                StatusCode::SERVICE_UNAVAILABLE,
                format!("no effect: all {CLERKS_MAX} clerks were busy for {seconds} s"),
            ),
            Unanswered::TimedOut => Refusal::new(
                StatusCode::GATEWAY_TIMEOUT,
                format!(
                    "outcome unknown: no server confirmed the operation within {seconds} s. \
                     It may still take effect. Does this server reach a majority?"
                ),
            ),
            Unanswered::Panicked => Refusal::new(
                StatusCode::INTERNAL_SERVER_ERROR,
                "outcome unknown: the service has panicked. The server ends, and prints why",
            ),
        }
    }
}

fn key_of(uri: &hyper::Uri) -> Result<String, Refusal> {
    let Some(encoded) = uri.path().strip_prefix("/kv/") else {
        return Err(Refusal::new(StatusCode::NOT_FOUND, "there are only /kv/KEY and /status"));
    };
    let wrong = |why| Err(Refusal::new(StatusCode::BAD_REQUEST, why));
    if uri.query().is_some() {
        return wrong("a value goes into the body, and a `?` in a key is written as %3F");
    }
    let Ok(key) = percent_decode_str(encoded).decode_utf8() else {
        return wrong("the key is not UTF-8");
    };
    if key.is_empty() {
        return wrong("the key is missing: use /kv/KEY");
    }
    if key.len() > KEY_BYTES_MAX {
        let why = format!("the key has {} bytes, and the limit is {KEY_BYTES_MAX}", key.len());
        return Err(Refusal::new(StatusCode::URI_TOO_LONG, why));
    }
    Ok(key.into_owned())
}
