//! The channel of the virtual clock: its messages, and the threads that wait at either end.
//!
//! Each send adds an *offer* to the queue. If there is no room for it, the sender waits, and
//! withdraws the offer if the send fails. A thread is *dead* while a crash or the end of the run
//! unwinds it.

use std::collections::VecDeque;
use std::sync::atomic::Ordering::SeqCst;

use crossbeam_channel::{RecvTimeoutError, SendTimeoutError};
use labrt_host::engine::deadlock::Receivers;
use labrt_host::wait::{Timeout, WaitQueue, Waiter, may_wait, stall};
use labrt_host::{Operation, Place, point};
use parking_lot::Mutex;
use scopeguard::{ScopeGuard, guard};

/// A channel. All its senders and receivers share it.
pub(super) struct Channel<T> {
    /// The size of the buffer: the senders of the first `capacity` offers need not wait. With 0, a
    /// send waits for a receiver.
    capacity: usize,
    pub(super) receivers: Receivers,
    pub(super) queue: Mutex<Queue<T>>,
}

pub(super) struct Queue<T> {
    pub(super) senders: usize,
    /// First the messages in the buffer, then the messages that wait for room.
    offers: VecDeque<Offer<T>>,
    /// How many offers were made so far. It gives each offer its number.
    offered: u64,
    receiving: WaitQueue,
    /// Threads in a `Select`. They only check for messages, so a send wakes all of them, and none
    /// counts as a receiver.
    selecting: WaitQueue,
}

struct Offer<T> {
    number: u64,
    /// The sender that waits until there is room for this message.
    sender: Option<Waiter>,
    value: T,
}

impl<T> Channel<T> {
    /// A channel with one sender and one receiver. `usize::MAX` means unlimited room.
    pub(super) fn new(capacity: usize) -> Self {
        Self {
            capacity,
            receivers: Receivers::default(),
            queue: Mutex::new(Queue {
                senders: 1,
                offers: VecDeque::new(),
                offered: 0,
                receiving: WaitQueue::default(),
                selecting: WaitQueue::default(),
            }),
        }
    }

    /// Sends a message. If the sender is dead, the message is dropped.
    pub(super) fn send(
        &self,
        value: T,
        timeout: Timeout,
        place: Place,
    ) -> Result<(), SendTimeoutError<T>> {
        let is_alive = if self.capacity == usize::MAX || timeout == Timeout::Zero {
            point(place)
        } else {
            may_wait(Operation::Send, place)
        };
        if !is_alive {
            return Ok(());
        }
        stall(place);
        let mut queue = self.queue.lock();
        if self.receivers.count.load(SeqCst) == 0 {
            return Err(SendTimeoutError::Disconnected(value));
        }
        let has_room = match self.capacity {
            // The thread that is woken takes the offer without waiting again.
            0 => queue.receiving.wake_one(),
            capacity => queue.offers.len() < capacity,
        };
        if !has_room && timeout.is_over() {
            return Err(SendTimeoutError::Timeout(value));
        }
        if self.capacity != 0 {
            queue.receiving.wake_one();
        }
        queue.selecting.wake_all();
        queue.offered += 1;
        let number = queue.offered;
        let sender = (!has_room).then(Waiter::new);
        queue.offers.push_back(Offer { number, sender: sender.clone(), value });
        drop(queue);
        let Some(sender) = sender else { return Ok(()) };

        // If this thread is killed in the wait, its offer must not stay in the queue.
        let withdraw = guard((), |()| {
            let withdrawn = self.queue.lock().withdraw(number);
            drop(withdrawn);
        });
        // The wait ends when there is room, when the last receiver is gone, or at the deadline.
        sender.wait(Operation::Send, place, timeout.deadline(), Some(&self.receivers));
        ScopeGuard::into_inner(withdraw);

        let mut queue = self.queue.lock();
        let is_disconnected = self.receivers.count.load(SeqCst) == 0;
        match queue.withdraw(number) {
            Some(value) if is_disconnected => Err(SendTimeoutError::Disconnected(value)),
            Some(value) => Err(SendTimeoutError::Timeout(value)),
            None => Ok(()),
        }
    }

    /// Receives a message, after the caller's scheduling point.
    pub(super) fn receive(&self, timeout: Timeout, place: Place) -> Result<T, RecvTimeoutError> {
        loop {
            let mut queue = self.queue.lock();
            self.receivers.record_caller();
            if let Some(value) = queue.take(self.capacity) {
                return Ok(value);
            }
            if queue.senders == 0 {
                return Err(RecvTimeoutError::Disconnected);
            }
            if timeout.is_over() {
                return Err(RecvTimeoutError::Timeout);
            }
            let waiter = queue.receiving.enter();
            drop(queue);
            // If this thread is woken for a message and then killed, it wakes the next receiver.
            let pass_on = guard((), |()| {
                let mut queue = self.queue.lock();
                if !queue.offers.is_empty() {
                    queue.receiving.wake_one();
                }
            });
            let is_woken = waiter.wait(Operation::Receive, place, timeout.deadline(), None);
            ScopeGuard::into_inner(pass_on);
            if !is_woken {
                self.queue.lock().receiving.leave(&waiter);
            }
        }
    }

    /// Adds a message to an unbounded channel. This is not a scheduling point, so a timer event may
    /// call it.
    pub(super) fn push(&self, value: T) {
        let mut queue = self.queue.lock();
        queue.offered += 1;
        let number = queue.offered;
        queue.offers.push_back(Offer { number, sender: None, value });
        queue.receiving.wake_one();
        queue.selecting.wake_all();
    }

    /// Takes a message, if there is one. This is not a scheduling point.
    pub(super) fn pop(&self) -> Option<T> {
        self.queue.lock().take(self.capacity)
    }

    /// The number of messages in the buffer. Messages that wait for room don't count.
    pub(super) fn len(&self) -> usize {
        self.queue.lock().offers.len().min(self.capacity)
    }

    /// Removes a sender. When the last one is gone, receivers get the remaining messages, and then
    /// an error.
    pub(super) fn drop_sender(&self) {
        let mut queue = self.queue.lock();
        queue.senders -= 1;
        if queue.senders == 0 {
            queue.receiving.wake_all();
            queue.selecting.wake_all();
        }
    }

    /// Removes a receiver. When the last one is gone, the remaining messages are dropped, and sends
    /// fail.
    pub(super) fn drop_receiver(&self) {
        let mut queue = self.queue.lock();
        if self.receivers.count.fetch_sub(1, SeqCst) != 1 {
            return;
        }
        for sender in queue.offers.iter().filter_map(|offer| offer.sender.as_ref()) {
            sender.wake();
        }
        // Messages that wait for room stay, so that their senders can take them back.
        let offers = std::mem::take(&mut queue.offers).into_iter();
        let (waiting, left): (VecDeque<_>, VecDeque<_>) =
            offers.partition(|offer| offer.sender.is_some());
        queue.offers = waiting;
        drop(queue);
        drop(left);
    }
}

impl<T> Queue<T> {
    /// Takes the first message. This makes room for the next offer, or, with capacity 0, completes
    /// this one.
    fn take(&mut self, capacity: usize) -> Option<T> {
        let mut taken = self.offers.pop_front()?;
        let admitted = match capacity {
            0 => Some(&mut taken),
            capacity => self.offers.get_mut(capacity - 1),
        };
        if let Some(sender) = admitted.and_then(|offer| offer.sender.take()) {
            sender.wake();
        }
        Some(taken.value)
    }

    /// Takes back the offer with this number, if it still waits for room.
    fn withdraw(&mut self, number: u64) -> Option<T> {
        let waits = |offer: &Offer<T>| offer.number == number && offer.sender.is_some();
        let position = self.offers.iter().position(waits)?;
        self.offers.remove(position).map(|offer| offer.value)
    }
}

/// The operations that a select needs from a channel with any type of message.
pub(super) trait Selectable {
    /// Wakes `waiter` when something changes. Returns whether a receive would return at once, with
    /// a message or with the error that all senders are gone.
    fn watch(&self, waiter: &Waiter) -> bool;
    /// Stops waking `waiter`.
    fn forget(&self, waiter: &Waiter);
}

impl<T> Selectable for Channel<T> {
    fn watch(&self, waiter: &Waiter) -> bool {
        let mut queue = self.queue.lock();
        queue.selecting.add(waiter);
        !queue.offers.is_empty() || queue.senders == 0
    }

    fn forget(&self, waiter: &Waiter) {
        self.queue.lock().selecting.leave(waiter);
    }
}
