//! The bodies of frames. The caller sends a greeting and then requests. Each gets an answer.

use std::io::Write;

use labrpc::MethodName;

use super::frame::{self, FrameError};

/// The number in it is the version of the protocol.
const GREETING: &[u8] = b"raftlab rpc 2\n";
/// The last byte of an answer says whether the rest is a reply, or the reason for a refusal.
const REPLY: u8 = 0;
const REFUSAL: u8 = 1;

/// Says who calls whom. So a server notices a peer whose `--peers` has another order or length.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Greeting {
    pub(super) from: u8,
    pub(super) to: u8,
    pub(super) server_count: u8,
}

impl Greeting {
    pub(super) const BYTES: usize = GREETING.len() + 3;

    pub(super) fn write(self, stream: impl Write) -> Result<(), FrameError> {
        frame::write(stream, &[GREETING, &[self.from, self.to, self.server_count]])
    }

    pub(super) fn decode(body: &[u8]) -> Option<Self> {
        let &[from, to, server_count] = body.strip_prefix(GREETING)? else { return None };
        Some(Self { from, to, server_count })
    }
}

/// `Service.method`, a newline, and the arguments.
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
