//! The bodies of frames. The caller sends a greeting and then requests. Each gets an answer.

use std::io::Write;

use labrpc::MethodName;
use serde::{Deserialize, Serialize};

use super::frame::{self, FrameError};
use crate::members::Members;

/// The prefixes of a connection's first frame. The number in them is the version of the protocol.
const GREETING: &[u8] = b"raftlab rpc 3\n";
const FOLDER_ID_REQUEST: &[u8] = b"raftlab rpc 3?";
const ANY_VERSION: &[u8] = b"raftlab rpc ";
/// The last byte of an answer says whether the rest is a reply, or the reason for a refusal.
const REPLY: u8 = 0;
const REFUSAL: u8 = 1;

/// The first frame of a connection.
#[derive(Debug, PartialEq, Eq)]
pub(super) enum Opening {
    /// Starts a connection for requests. The reply has the members that the server knows.
    Greeting(Greeting),
    /// Asks only for the ID of the server's data folder. A server that is greeted by an unknown
    /// folder sends this to the caller's address in `--peers`, to confirm the caller.
    FolderIdRequest,
    /// The opening of another version of the protocol. Only tests write this variant.
    OtherVersion,
}

/// Names the caller and the called server, so that a server notices a peer whose `--peers` has
/// another order or length.
#[derive(Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct Greeting {
    pub(super) from: u8,
    pub(super) to: u8,
    pub(super) members: Members,
}

impl Opening {
    pub(super) const BYTES_MAX: usize = 1 << 20;

    pub(super) fn write(&self, stream: impl Write) -> Result<(), FrameError> {
        match self {
            Self::Greeting(greeting) => frame::write(stream, &[GREETING, &to_json(greeting)]),
            Self::FolderIdRequest => frame::write(stream, &[FOLDER_ID_REQUEST]),
            Self::OtherVersion => frame::write(stream, &[ANY_VERSION]),
        }
    }

    pub(super) fn decode(body: &[u8]) -> Option<Self> {
        if let Some(json) = body.strip_prefix(GREETING) {
            let greeting: Greeting = serde_json::from_slice(json).ok()?;
            // The caller must list its own folder under its own number, so `from` is also in range.
            let is_sound = greeting.members.knows(greeting.from.into(), greeting.members.own);
            return is_sound.then_some(Self::Greeting(greeting));
        }
        match body {
            FOLDER_ID_REQUEST => Some(Self::FolderIdRequest),
            _ => body.starts_with(ANY_VERSION).then_some(Self::OtherVersion),
        }
    }
}

pub(super) fn to_json(value: &impl Serialize) -> Vec<u8> {
    serde_json::to_vec(value).expect("numbers and lists are JSON")
}

/// A request. It is encoded as `Service.method`, a newline, and the arguments.
#[derive(Debug, PartialEq, Eq)]
pub(crate) struct Request<'a> {
    pub(crate) service: &'a str,
    pub(crate) method: &'a str,
    pub(crate) args: &'a [u8],
}

impl<'a> Request<'a> {
    pub(super) fn write(
        stream: impl Write,
        method: MethodName,
        args: &[u8],
    ) -> Result<(), FrameError> {
        frame::write(stream, &[format!("{method}\n").as_bytes(), args])
    }

    pub(super) fn decode(body: &'a [u8]) -> Option<Self> {
        const NAME_BYTES_MAX: usize = 256;
        let end = body.iter().take(NAME_BYTES_MAX).position(|byte| *byte == b'\n')?;
        let (service, method) = str::from_utf8(&body[..end]).ok()?.split_once('.')?;
        Some(Self { service, method, args: &body[end + 1..] })
    }
}

pub(super) fn write_reply(stream: impl Write, reply: &[u8]) -> Result<(), FrameError> {
    frame::write(stream, &[reply, &[REPLY]])
}

pub(super) fn write_refusal(stream: impl Write, why: &str) -> Result<(), FrameError> {
    frame::write(stream, &[why.as_bytes(), &[REFUSAL]])
}

/// The reply, or the reason for the refusal.
pub(super) fn decode_answer(mut body: Vec<u8>) -> Result<Vec<u8>, String> {
    match body.pop() {
        Some(REPLY) => Ok(body),
        _ => Err(String::from_utf8_lossy(&body).into_owned()),
    }
}
