//! The receiving end.

use std::fmt;
use std::sync::Arc;
use std::sync::atomic::Ordering::SeqCst;

use crossbeam_channel::{RecvError, RecvTimeoutError, TryRecvError};
use labrt_host::wait::Timeout;
use labrt_host::{Place, real};

use super::queue::Channel;
use super::{begin_receive, timeout_after};
use crate::time::{Duration, Instant};

/// The receiving end of a channel. Clones are the same end: each message goes to one of them.
pub struct Receiver<T>(pub(super) Receiving<T>);

pub(super) enum Receiving<T> {
    Crossbeam(Arc<real::channel::Receiver<T>>),
    Queue(Arc<Channel<T>>),
}

impl<T> Receiver<T> {
    /// Waits for a message. Under a lock this breaks rule L4.
    ///
    /// # Errors
    /// If all senders are gone and no message is left.
    #[track_caller]
    pub fn recv(&self) -> Result<T, RecvError> {
        self.receive(Timeout::Never, Place::caller()).map_err(|_| RecvError)
    }

    /// Like [`Receiver::recv`], but waits for at most `timeout`.
    ///
    /// # Errors
    /// If all senders are gone and no message is left, or if the time is over.
    #[track_caller]
    pub fn recv_timeout(&self, timeout: Duration) -> Result<T, RecvTimeoutError> {
        self.receive(timeout_after(timeout), Place::caller())
    }

    /// Like [`Receiver::recv`], but waits until `deadline` at the latest.
    ///
    /// # Errors
    /// If all senders are gone and no message is left, or if the time is over.
    #[track_caller]
    pub fn recv_deadline(&self, deadline: Instant) -> Result<T, RecvTimeoutError> {
        self.receive(Timeout::Until(deadline.nanos), Place::caller())
    }

    /// Takes a message, if there is one. Never waits.
    ///
    /// # Errors
    /// If there is no message. The error says whether one can still come.
    #[track_caller]
    pub fn try_recv(&self) -> Result<T, TryRecvError> {
        self.receive(Timeout::Zero, Place::caller()).map_err(|error| match error {
            RecvTimeoutError::Disconnected => TryRecvError::Disconnected,
            RecvTimeoutError::Timeout => TryRecvError::Empty,
        })
    }

    /// Waits for each message in turn, until all senders are gone.
    pub fn iter(&self) -> Iter<'_, T> {
        Iter { receiver: self, timeout: Timeout::Never }
    }

    /// Takes the messages that are in the channel now. Never waits.
    pub fn try_iter(&self) -> TryIter<'_, T> {
        Iter { receiver: self, timeout: Timeout::Zero }
    }

    /// How many messages are in the channel.
    pub fn len(&self) -> usize {
        match &self.0 {
            Receiving::Crossbeam(receiver) => receiver.messages().len(),
            Receiving::Queue(channel) => channel.len(),
        }
    }

    /// Whether there is no message in the channel.
    pub fn is_empty(&self) -> bool {
        self.len() == 0
    }

    /// Receives a message. A thread that is being killed receives nothing.
    fn receive(&self, timeout: Timeout, place: Place) -> Result<T, RecvTimeoutError> {
        if !begin_receive(timeout, place) {
            return Err(match timeout {
                Timeout::Zero => RecvTimeoutError::Timeout,
                _ => RecvTimeoutError::Disconnected,
            });
        }
        match &self.0 {
            Receiving::Crossbeam(receiver) => receiver.receive(timeout.left(), place),
            Receiving::Queue(channel) => channel.receive(timeout, place),
        }
    }

    /// Takes a message, if there is one. This is not a scheduling point.
    pub(crate) fn pop(&self) -> Option<T> {
        match &self.0 {
            Receiving::Crossbeam(receiver) => receiver.messages().try_recv().ok(),
            Receiving::Queue(channel) => channel.pop(),
        }
    }
}

impl<T> Clone for Receiver<T> {
    fn clone(&self) -> Self {
        Self(match &self.0 {
            Receiving::Crossbeam(receiver) => Receiving::Crossbeam(receiver.clone()),
            Receiving::Queue(channel) => {
                channel.receivers.count.fetch_add(1, SeqCst);
                Receiving::Queue(channel.clone())
            }
        })
    }
}

impl<T> Drop for Receiver<T> {
    fn drop(&mut self) {
        if let Receiving::Queue(channel) = &self.0 {
            channel.drop_receiver();
        }
    }
}

impl<T> fmt::Debug for Receiver<T> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.pad("Receiver { .. }")
    }
}

/// See [`Receiver::iter`].
#[derive(Debug)]
pub struct Iter<'a, T> {
    receiver: &'a Receiver<T>,
    timeout: Timeout,
}

/// See [`Receiver::try_iter`].
pub type TryIter<'a, T> = Iter<'a, T>;

impl<T> Iterator for Iter<'_, T> {
    type Item = T;
    #[track_caller]
    fn next(&mut self) -> Option<T> {
        self.receiver.receive(self.timeout, Place::caller()).ok()
    }
}

impl<'a, T> IntoIterator for &'a Receiver<T> {
    type Item = T;
    type IntoIter = Iter<'a, T>;
    fn into_iter(self) -> Iter<'a, T> {
        self.iter()
    }
}

/// Receives until the channel is empty and has no sender.
///
/// ```
/// let (sender, receiver) = labrt::channel::unbounded();
/// sender.send(7).expect("the receiver exists");
/// drop(sender);
/// assert_eq!(receiver.into_iter().collect::<Vec<_>>(), [7]);
/// ```
#[derive(Debug)]
pub struct IntoIter<T>(Receiver<T>);

impl<T> Iterator for IntoIter<T> {
    type Item = T;
    #[track_caller]
    fn next(&mut self) -> Option<T> {
        self.0.recv().ok()
    }
}

impl<T> IntoIterator for Receiver<T> {
    type Item = T;
    type IntoIter = IntoIter<T>;
    fn into_iter(self) -> IntoIter<T> {
        IntoIter(self)
    }
}
