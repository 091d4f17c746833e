//! The sending end.

use std::fmt;
use std::sync::Arc;

use crossbeam_channel::{SendError, SendTimeoutError, TrySendError};
use labrt_host::wait::Timeout;
use labrt_host::{Place, point, real};

use super::queue::Channel;
use super::timeout_after;
use crate::time::Duration;

/// The sending end of a channel. Clones are the same end.
pub struct Sender<T>(pub(super) Sending<T>);

pub(super) enum Sending<T> {
    Crossbeam(real::channel::Sender<T>),
    Queue(Arc<Channel<T>>),
}

impl<T> Sender<T> {
    /// Sends a message. On a bounded channel this waits for room, which breaks rule L4 under a
    /// lock.
    ///
    /// # Errors
    /// If all receivers are gone. The error contains the message.
    #[track_caller]
    pub fn send(&self, message: T) -> Result<(), SendError<T>> {
        let sent = self.send_at(message, Timeout::Never, Place::caller());
        sent.map_err(|error| SendError(error.into_inner()))
    }

    /// Like [`Sender::send`], but waits for at most `timeout`.
    ///
    /// # Errors
    /// If all receivers are gone, or if the time is over. The error contains the message.
    #[track_caller]
    pub fn send_timeout(&self, message: T, timeout: Duration) -> Result<(), SendTimeoutError<T>> {
        self.send_at(message, timeout_after(timeout), Place::caller())
    }

    /// Sends a message if there is room. Never waits.
    ///
    /// # Errors
    /// If all receivers are gone, or if there is no room. The error contains the message.
    #[track_caller]
    pub fn try_send(&self, message: T) -> Result<(), TrySendError<T>> {
        let sent = self.send_at(message, Timeout::Zero, Place::caller());
        sent.map_err(|error| match error {
            SendTimeoutError::Disconnected(message) => TrySendError::Disconnected(message),
            SendTimeoutError::Timeout(message) => TrySendError::Full(message),
        })
    }

    /// Sends a message. If the calling thread is being killed, the message is dropped.
    fn send_at(
        &self,
        message: T,
        timeout: Timeout,
        place: Place,
    ) -> Result<(), SendTimeoutError<T>> {
        match &self.0 {
            Sending::Crossbeam(sender) if point(place) => {
                sender.send(message, timeout.left(), place)
            }
            Sending::Crossbeam(_) => Ok(()),
            Sending::Queue(channel) => channel.send(message, timeout, place),
        }
    }

    /// Sends on an unbounded channel. This is not a scheduling point, so a timer event may call it.
    pub(crate) fn push(&self, message: T) {
        match &self.0 {
            Sending::Crossbeam(sender) => drop(sender.send(message, None, Place::caller())),
            Sending::Queue(channel) => channel.push(message),
        }
    }
}

impl<T> Clone for Sender<T> {
    fn clone(&self) -> Self {
        Self(match &self.0 {
            Sending::Crossbeam(sender) => Sending::Crossbeam(sender.clone()),
            Sending::Queue(channel) => {
                channel.queue.lock().senders += 1;
                Sending::Queue(channel.clone())
            }
        })
    }
}

impl<T> Drop for Sender<T> {
    fn drop(&mut self) {
        if let Sending::Queue(channel) = &self.0 {
            channel.drop_sender();
        }
    }
}

impl<T> fmt::Debug for Sender<T> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.pad("Sender { .. }")
    }
}
