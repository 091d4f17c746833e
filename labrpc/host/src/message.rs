//! A message in the network. Tests read its content by field name.

use std::ops::Deref;
use std::sync::Arc;

use labgob::Value;
use labrpc::{MethodName, Place};

use crate::registry::{EndId, MachineId, Names, PartyId};

/// The number of a call in its network, from 1, in the order in which the calls were made. A
/// request, its duplicate and its reply have the same number.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct CallId(pub u64);

/// The direction of a message.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Direction {
    /// From the caller to the server, with the arguments.
    Request,
    /// From the server to the caller.
    Reply,
}

/// A call with its sender, receiver and request. It also has the reply, when there is one. It travels
/// in a box, because each stage moves it.
#[derive(Clone)]
pub(crate) struct Packet {
    pub(crate) id: CallId,
    pub(crate) end: EndId,
    pub(crate) method: MethodName,
    pub(crate) place: Place,
    pub(crate) source: PartyId,
    pub(crate) destination: PartyId,
    /// The machine that the end belongs to.
    pub(crate) machine: Option<MachineId>,
    /// The machine of the server that the request has reached.
    pub(crate) reached: Option<MachineId>,
    pub(crate) names: Arc<Names>,
    pub(crate) request: Vec<u8>,
    pub(crate) reply: Option<Vec<u8>>,
}

impl Packet {
    pub(crate) fn message(&self) -> Message<'_> {
        Message(PacketRef::Borrowed(self))
    }

    /// A copy that outlives the call.
    pub(crate) fn to_message(&self) -> Message<'static> {
        Message(PacketRef::Owned(Box::new(self.clone())))
    }
}

/// Like a `Cow`, but only as large as two pointers.
#[derive(Clone)]
enum PacketRef<'a> {
    Borrowed(&'a Packet),
    Owned(Box<Packet>),
}

impl Deref for PacketRef<'_> {
    type Target = Packet;

    fn deref(&self) -> &Packet {
        match self {
            Self::Borrowed(packet) => packet,
            Self::Owned(packet) => packet,
        }
    }
}

/// A travelling message, with its sender and receiver.
///
/// You can read its content by field names, without the program's types.
#[derive(Clone)]
pub struct Message<'a>(PacketRef<'a>);

impl Message<'_> {
    /// The call that the message belongs to. [`Hold::release`](crate::Hold::release) needs it.
    pub fn call(&self) -> CallId {
        self.0.id
    }

    /// The number of the machine that the caller's end belongs to, if any. It differs between two
    /// incarnations of a server.
    pub fn caller_machine(&self) -> Option<u32> {
        self.0.machine
    }

    /// The number of the machine that handles the request. `None` before the request is dispatched.
    pub fn called_machine(&self) -> Option<u32> {
        self.0.reached
    }

    /// Whether the message is a request or a reply.
    pub fn direction(&self) -> Direction {
        match self.0.reply {
            None => Direction::Request,
            Some(_) => Direction::Reply,
        }
    }

    /// The method that the caller called.
    pub fn method(&self) -> MethodName {
        self.0.method
    }

    /// The line at which the call was made.
    pub fn place(&self) -> Place {
        self.0.place
    }

    /// The caller's name: that of its end, or of the machine that the end belongs to.
    pub fn caller(&self) -> &str {
        &self.0.names.caller
    }

    /// The name of the server that was called.
    pub fn called(&self) -> &str {
        &self.0.names.called
    }

    /// The message's bytes, as labgob wrote them.
    pub fn bytes(&self) -> &[u8] {
        self.0.reply.as_ref().unwrap_or(&self.0.request)
    }

    /// The message's content.
    pub fn value(&self) -> Value<'_> {
        Value::new(self.bytes())
    }

    /// One field of the content, by its name in the message's struct. `None` if there is no such
    /// field.
    pub fn field(&self, name: &str) -> Option<Value<'_>> {
        self.value().field(name)
    }

    /// The content of the request. If this message is a reply, that is the request that it answers.
    /// For example, the term of a granted vote is in the request.
    pub fn request_value(&self) -> Value<'_> {
        Value::new(&self.0.request)
    }
}
