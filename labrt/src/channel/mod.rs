//! Channels with the methods and error types of crossbeam-channel.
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

use labrt_host::wait::Patience;

use self::queue::Channel;
use crate::time::Duration;

pub use crossbeam_channel::{
    RecvError, RecvTimeoutError, SendError, SendTimeoutError, TryRecvError, TrySendError,
};
pub use receiver::{Iter, Receiver, TryIter};
pub use select::{ReadyTimeoutError, Select, TryReadyError};
pub use sender::Sender;

/// A channel that holds any number of messages.
pub fn unbounded<T>() -> (Sender<T>, Receiver<T>) {
    bounded(usize::MAX)
}

/// A channel that holds at most `capacity` messages. With 0, a send waits for a receiver.
pub fn bounded<T>(capacity: usize) -> (Sender<T>, Receiver<T>) {
    let channel = Arc::new(Channel::new(capacity));
    (Sender(channel.clone()), Receiver(channel))
}

/// This timeout as a `Patience`. If it is too long for a `u64`, there is no deadline.
fn patience_for(timeout: Duration) -> Patience {
    labrt_host::moment_after(timeout).map_or(Patience::Endless, Patience::Until)
}
