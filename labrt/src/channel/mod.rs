//! Channels with the methods and error types of crossbeam-channel. Under the real clock they are
//! crossbeam's; the virtual clock has a queue that behaves the same.
//!
//! [`unbounded`] never makes a sender wait. With [`bounded`], a sender waits while the channel is
//! full. If the capacity is 0, it waits until a receiver takes the message. All clones of a sender
//! are the same end of the channel, and so are all clones of a receiver. When one end is gone,
//! operations on the other end return an error.
//!
//! ```
//! use labrt::channel::unbounded;
//! let (sender, receiver) = unbounded();
//! labrt::thread::spawn(move || sender.send(7));
//! assert_eq!(receiver.iter().sum::<i32>(), 7);
//! ```

mod queue;
mod receiver;
mod select;
mod sender;

use std::sync::Arc;

use labrt_host::wait::{Timeout, may_wait, pause};
use labrt_host::{Clock, Operation, Place, point, real};

use self::queue::Channel;
use self::receiver::Receiving;
use self::sender::Sending;
use crate::time::Duration;

pub use crossbeam_channel::{
    RecvError, RecvTimeoutError, SendError, SendTimeoutError, TryRecvError, TrySendError,
};
pub use receiver::{IntoIter, Iter, Receiver, TryIter};
pub use select::{ReadyTimeoutError, Select, TryReadyError};
pub use sender::Sender;

/// crossbeam allocates the whole buffer at once. A larger channel uses the queue, which grows.
const ALLOCATED_CAPACITY_MAX: usize = 1 << 16;

/// A channel that holds any number of messages.
pub fn unbounded<T>() -> (Sender<T>, Receiver<T>) {
    bounded(usize::MAX)
}

/// A channel that holds at most `capacity` messages. With 0, a send waits for a receiver.
pub fn bounded<T>(capacity: usize) -> (Sender<T>, Receiver<T>) {
    let limit = (capacity != usize::MAX).then_some(capacity);
    if labrt_host::clock() == Some(Clock::Real)
        && limit.is_none_or(|limit| limit <= ALLOCATED_CAPACITY_MAX)
    {
        let (sender, receiver) = real::channel::new(limit);
        return (Sender(Sending::Crossbeam(sender)), Receiver(Receiving::Crossbeam(receiver)));
    }
    // A channel from outside a run may later be used under either clock, and the queue can do both.
    let channel = Arc::new(Channel::new(capacity));
    (Sender(Sending::Queue(channel.clone())), Receiver(Receiving::Queue(channel)))
}

/// Turns a duration from now into a `Timeout`. If it is too long for a `u64`, there is no deadline.
fn timeout_after(timeout: Duration) -> Timeout {
    labrt_host::moment_after(timeout).map_or(Timeout::Never, Timeout::Until)
}

/// The scheduling point before a receive or a select. Returns `false` if the calling thread is
/// dead, that is, being unwound after a crash or at the end of the run. A dead thread that would
/// have waited calls `pause` first.
fn begin_receive(timeout: Timeout, place: Place) -> bool {
    if timeout == Timeout::Zero {
        return point(place);
    }
    let is_alive = may_wait(Operation::Receive, place);
    if !is_alive {
        pause(timeout.deadline());
    }
    is_alive
}
