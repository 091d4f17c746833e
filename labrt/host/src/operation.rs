//! The operations in which a lab thread can wait.

use crate::Place;

/// The operation in which a lab thread waited.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Operation {
    /// `Mutex::lock`.
    Lock,
    /// `RwLock::read`.
    Read,
    /// `RwLock::write`.
    Write,
    /// `Condvar::wait` and similar calls.
    ConditionWait,
    /// `Receiver::recv` and similar calls, and `Select`.
    Receive,
    /// A send on a bounded channel.
    Send,
    /// `thread::sleep`.
    Sleep,
    /// `JoinHandle::join`.
    Join,
    /// A remote procedure call.
    Rpc,
    /// A wait of the host, such as `Machine::call`.
    Host,
    /// The engine stalls the thread ([`crate::Machine::stall`]).
    Stall,
    /// A loop polls without a wait ([`crate::guest::spin`]).
    Spin,
    /// The thread has ended while it held a lock without a guard.
    Ended,
}

impl Operation {
    /// The operation as a verb, with the names of the language at `place`. The only guest is Go.
    pub fn verb_at(self, place: Place) -> &'static str {
        match (place, self) {
            (Place::Guest(_), Self::Read) => "waits to read the RWMutex",
            (Place::Guest(_), Self::Write) => "waits to write the RWMutex",
            (Place::Guest(_), Self::ConditionWait) => "waits on the Cond",
            (Place::Guest(_), Self::Send) => "sends on a channel",
            (Place::Guest(_), Self::Join) => "waits for other goroutines",
            _ => self.verb(),
        }
    }

    /// The operation as a verb: "waits for the Mutex".
    pub fn verb(self) -> &'static str {
        match self {
            Self::Lock => "waits for the Mutex",
            Self::Read => "waits to read the RwLock",
            Self::Write => "waits to write the RwLock",
            Self::ConditionWait => "waits on the Condvar",
            Self::Receive => "receives",
            Self::Send => "sends on a bounded channel",
            Self::Sleep => "sleeps",
            Self::Join => "joins a thread",
            Self::Rpc => "waits for an RPC reply",
            Self::Host => "waits for the host",
            Self::Stall => "is stalled",
            Self::Spin => "is in a busy loop",
            Self::Ended => "has ended without an unlock",
        }
    }
}
