//! Channels under the real clock: crossbeam-channel, with waits that a crash ends.
//!
//! Each wait is a `Select` that also receives from the machine's kill channel.

use std::convert::Infallible;
use std::sync::Arc;
use std::time::Duration;

use crossbeam_channel::{
    self as crossbeam, RecvTimeoutError, Select, SelectedOperation, SendTimeoutError, TryRecvError,
    TrySendError,
};

use super::current;
use crate::Place;
use crate::operation::Operation;

/// The sending end.
pub struct Sender<T> {
    messages: crossbeam::Sender<T>,
    /// Closed when the last receiver is gone.
    receivers: crossbeam::Receiver<Infallible>,
    /// Only for a bounded buffer: the sender uses this to drop a message that it has sent just as
    /// the last receiver was dropped.
    late: Option<crossbeam::Receiver<T>>,
}

/// The receiving end. Clones of labrt's receiver share one.
pub struct Receiver<T> {
    messages: crossbeam::Receiver<T>,
    /// Never sends. Dropping it closes `Sender::receivers`.
    is_present: Option<crossbeam::Sender<Infallible>>,
}

/// A channel that holds at most `capacity` messages, or any number.
pub fn new<T>(capacity: Option<usize>) -> (Sender<T>, Arc<Receiver<T>>) {
    let (sender, receiver) = capacity.map_or_else(crossbeam::unbounded, crossbeam::bounded);
    let (is_present, receivers) = crossbeam::bounded(0);
    let late = has_bounded_buffer(&receiver).then(|| receiver.clone());
    let receiver = Receiver { messages: receiver, is_present: Some(is_present) };
    (Sender { messages: sender, receivers, late }, Arc::new(receiver))
}

/// Whether the channel is bounded, with a capacity above 0. crossbeam keeps the messages of such a
/// channel until the senders are gone too, so this module drops them earlier. A message may hold
/// the sender for a reply, and a thread would wait for that reply forever.
fn has_bounded_buffer<T>(receiver: &crossbeam::Receiver<T>) -> bool {
    receiver.capacity().is_some_and(|capacity| capacity != 0)
}

impl<T> Sender<T> {
    /// Sends a message, and waits for room for at most `timeout`, or forever.
    ///
    /// # Errors
    /// If all receivers are gone, or if the time is over.
    pub fn send(
        &self,
        message: T,
        timeout: Option<Duration>,
        place: Place,
    ) -> Result<(), SendTimeoutError<T>> {
        if self.is_disconnected() {
            return Err(SendTimeoutError::Disconnected(message));
        }
        match self.messages.try_send(message) {
            Ok(()) => {}
            Err(TrySendError::Disconnected(back)) => {
                return Err(SendTimeoutError::Disconnected(back));
            }
            Err(TrySendError::Full(back)) => self.send_later(back, timeout, place)?,
        }
        if let Some(late) = &self.late
            && self.is_disconnected()
        {
            late.try_iter().for_each(drop);
        }
        Ok(())
    }

    fn send_later(
        &self,
        message: T,
        timeout: Option<Duration>,
        place: Place,
    ) -> Result<(), SendTimeoutError<T>> {
        let mut select = select_with_kill();
        let disconnected = select.recv(&self.receivers);
        select.send(&self.messages);
        match wait(&mut select, timeout, Operation::Send, place) {
            None => Err(SendTimeoutError::Timeout(message)),
            Some(chosen) if chosen.index() == disconnected => {
                let _closed = chosen.recv(&self.receivers);
                Err(SendTimeoutError::Disconnected(message))
            }
            Some(chosen) => Ok(chosen.send(&self.messages, message)?),
        }
    }

    fn is_disconnected(&self) -> bool {
        self.receivers.try_recv() == Err(TryRecvError::Disconnected)
    }
}

impl<T> Clone for Sender<T> {
    fn clone(&self) -> Self {
        Self {
            messages: self.messages.clone(),
            receivers: self.receivers.clone(),
            late: self.late.clone(),
        }
    }
}

impl<T> Receiver<T> {
    /// Waits for a message for at most `timeout`, or forever.
    ///
    /// # Errors
    /// If all senders are gone and no message is left, or if the time is over.
    pub fn receive(&self, timeout: Option<Duration>, place: Place) -> Result<T, RecvTimeoutError> {
        match self.messages.try_recv() {
            Ok(message) => return Ok(message),
            Err(TryRecvError::Disconnected) => return Err(RecvTimeoutError::Disconnected),
            Err(TryRecvError::Empty) => {}
        }
        let mut select = select_with_kill();
        select.recv(&self.messages);
        match wait(&mut select, timeout, Operation::Receive, place) {
            None => Err(RecvTimeoutError::Timeout),
            Some(chosen) => Ok(chosen.recv(&self.messages)?),
        }
    }

    /// crossbeam's receiver, for operations that do not wait, and for [`ready`].
    pub fn messages(&self) -> &crossbeam::Receiver<T> {
        &self.messages
    }
}

impl<T> Drop for Receiver<T> {
    fn drop(&mut self) {
        self.is_present = None; // first, so that no waiting sender uses the room
        if has_bounded_buffer(&self.messages) {
            self.messages.try_iter().for_each(drop);
        }
    }
}

/// Waits until an operation of `select` is ready, for at most `timeout`, and returns its index.
pub fn ready(mut select: Select<'_>, timeout: Option<Duration>, place: Place) -> Option<usize> {
    let thread = current::get();
    let killed = thread.map(|thread| select.recv(thread.domain.killed()));
    let _waiting = thread.map(|thread| thread.begin_wait(Operation::Receive, place));
    let index = match timeout {
        Some(timeout) => select.ready_timeout(timeout).ok()?,
        None => select.ready(),
    };
    if let Some(thread) = thread {
        thread.check();
    }
    (Some(index) != killed).then_some(index)
}

/// A `Select` that prefers the kill channel, so that a dead thread takes no message from the living.
fn select_with_kill<'a>() -> Select<'a> {
    let mut select = Select::new_biased();
    if let Some(thread) = current::get() {
        select.recv(thread.domain.killed());
    }
    select
}

/// Waits for an operation of a [`select_with_kill`]. A crash unwinds the thread here. If the thread
/// is already unwinding, the wait times out instead.
fn wait<'a>(
    select: &mut Select<'a>,
    timeout: Option<Duration>,
    operation: Operation,
    place: Place,
) -> Option<SelectedOperation<'a>> {
    if timeout == Some(Duration::ZERO) {
        return None;
    }
    let thread = current::get();
    let _waiting = thread.map(|thread| thread.begin_wait(operation, place));
    let chosen = match timeout {
        Some(timeout) => select.select_timeout(timeout).ok()?,
        None => select.select(),
    };
    match thread {
        Some(thread) if chosen.index() == 0 => {
            let _closed = chosen.recv(thread.domain.killed());
            thread.check();
            None
        }
        _ => Some(chosen),
    }
}
