//! Waits for several receivers at the same time.

use std::fmt;

use labrt_host::wait::{Timeout, Waiter, choose};
use labrt_host::{Operation, Place, real};

use super::queue::Selectable;
use super::receiver::Receiving;
use super::{Receiver, begin_receive, timeout_after};
use crate::time::Duration;

pub use crossbeam_channel::{ReadyTimeoutError, TryReadyError};

/// How often a `Select` polls its crossbeam channels, if it also waits for a channel of `queue.rs`.
/// No single wait covers both kinds.
const LOOK_EVERY: Duration = Duration::from_millis(1);

/// Waits until one of several receivers is ready, like crossbeam's `Select` with `ready`. The
/// result is an index. Then call `try_recv` on that receiver to take the message. Another thread
/// may have taken it first, so do this in a loop.
///
/// There is no `select!` macro. This type replaces it, for receivers of any message types.
///
/// ```
/// use labrt::channel::{Select, unbounded};
/// let (ticks, tick) = unbounded::<u64>();
/// let (stops, stop) = unbounded::<()>();
/// ticks.send(1).unwrap();
/// let mut select = Select::new();
/// let tick_index = select.recv(&tick);
/// select.recv(&stop);
/// assert_eq!(select.ready(), tick_index);
/// assert_eq!(tick.try_recv(), Ok(1));
/// # drop(stops);
/// ```
#[derive(Default)]
pub struct Select<'a> {
    /// The channels of each kind, with their indices.
    crossbeams: Vec<(usize, &'a dyn Crossbeam)>,
    queues: Vec<(usize, &'a dyn Selectable)>,
}

/// A receiver of crossbeam with any type of message.
trait Crossbeam {
    fn add_to<'a>(&'a self, select: &mut crossbeam_channel::Select<'a>);
}

impl<T> Crossbeam for crossbeam_channel::Receiver<T> {
    fn add_to<'a>(&'a self, select: &mut crossbeam_channel::Select<'a>) {
        select.recv(self);
    }
}

impl<'a> Select<'a> {
    /// A `Select` without receivers.
    pub fn new() -> Self {
        Self::default()
    }

    /// Adds a receiver and returns its index, counted from 0.
    pub fn recv<T>(&mut self, receiver: &'a Receiver<T>) -> usize {
        let index = self.len();
        match &receiver.0 {
            Receiving::Crossbeam(receiver) => self.crossbeams.push((index, receiver.messages())),
            Receiving::Queue(channel) => self.queues.push((index, &**channel)),
        }
        index
    }

    /// Waits until one of the receivers has a message, or has lost all its senders, and returns its
    /// index. If several are ready, it chooses a random one.
    ///
    /// # Panics
    /// If no receiver was added, because that would wait forever.
    #[track_caller]
    pub fn ready(&mut self) -> usize {
        assert!(self.len() != 0, "a Select without receivers would wait forever");
        let place = Place::caller();
        loop {
            if let Some(index) = self.ready_with(Timeout::Never, place) {
                return index;
            }
        }
    }

    /// Like [`Select::ready`], but waits for at most `timeout`.
    ///
    /// # Errors
    /// If the time is over.
    #[track_caller]
    pub fn ready_timeout(&mut self, timeout: Duration) -> Result<usize, ReadyTimeoutError> {
        self.ready_with(timeout_after(timeout), Place::caller()).ok_or(ReadyTimeoutError)
    }

    /// The index of a receiver that is ready now. Never waits.
    ///
    /// # Errors
    /// If no receiver is ready.
    #[track_caller]
    pub fn try_ready(&mut self) -> Result<usize, TryReadyError> {
        self.ready_with(Timeout::Zero, Place::caller()).ok_or(TryReadyError)
    }

    fn ready_with(&self, timeout: Timeout, place: Place) -> Option<usize> {
        if !begin_receive(timeout, place) {
            return None;
        }
        if self.crossbeams.is_empty() {
            return self.ready_queue(timeout, place);
        }
        if self.queues.is_empty() {
            return self.ready_crossbeam(timeout, place);
        }
        loop {
            let ready = self.ready_crossbeam(Timeout::Zero, place);
            let slice = timeout.left().map_or(LOOK_EVERY, |left| left.min(LOOK_EVERY));
            let ready = ready.or_else(|| self.ready_queue(timeout_after(slice), place));
            if ready.is_some() || timeout.is_over() {
                return ready;
            }
        }
    }

    fn len(&self) -> usize {
        self.crossbeams.len() + self.queues.len()
    }

    fn ready_crossbeam(&self, timeout: Timeout, place: Place) -> Option<usize> {
        let mut select = crossbeam_channel::Select::new();
        for (_, receiver) in &self.crossbeams {
            receiver.add_to(&mut select);
        }
        let position = real::channel::ready(select, timeout.left(), place)?;
        Some(self.crossbeams[position].0)
    }

    fn ready_queue(&self, timeout: Timeout, place: Place) -> Option<usize> {
        loop {
            let waiter = Waiter::new();
            let _forget = scopeguard::guard((), |()| {
                self.queues.iter().for_each(|(_, channel)| channel.forget(&waiter));
            });
            let ready = self.queues.iter().filter(|(_, channel)| channel.watch(&waiter));
            let ready: Vec<usize> = ready.map(|(index, _)| *index).collect();
            if !ready.is_empty() {
                return Some(ready[choose(ready.len())]);
            }
            if timeout.is_over() {
                return None;
            }
            waiter.wait(Operation::Receive, place, timeout.deadline(), None);
        }
    }
}

impl fmt::Debug for Select<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "Select of {} receivers", self.len())
    }
}
