//! Passes one value to one waiting lab thread, from a lab thread or an event.

use std::sync::Arc;

use parking_lot::Mutex;

use crate::Place;
use crate::dispatch::engine;
use crate::operation::Operation;
use crate::wait::{Waiter, is_alive, may_wait, pause};

/// The sending half of a oneshot. If it is dropped without a value, the waiter gets `None`.
pub struct Completer<T>(Arc<Mutex<Slot<T>>>);

/// The receiving half of a oneshot.
pub struct Completion<T>(Arc<Mutex<Slot<T>>>);

struct Slot<T> {
    value: Option<T>,
    is_over: bool,
    waiter: Option<Waiter>,
}

/// A completer and its completion.
pub fn oneshot<T>() -> (Completer<T>, Completion<T>) {
    let slot = Arc::new(Mutex::new(Slot { value: None, is_over: false, waiter: None }));
    (Completer(slot.clone()), Completion(slot))
}

impl<T> Completer<T> {
    /// Gives the value and wakes the waiter. Never waits; events and destructors may call this. In
    /// a destructor of a killed thread it gives nothing, and the waiter gets `None`.
    pub fn complete(self, value: T) {
        if is_alive() {
            self.0.lock().value = Some(value);
        }
    }
}

impl<T> Drop for Completer<T> {
    fn drop(&mut self) {
        let mut slot = self.0.lock();
        slot.is_over = true;
        let waiter = slot.waiter.take();
        drop(slot);
        if let Some(waiter) = waiter {
            waiter.wake();
        }
    }
}

impl<T> Completion<T> {
    /// Waits for the value; `None` if the completer was dropped without giving one.
    ///
    /// The lock watch and deadlock reports show this wait as `operation` at `place`. If the
    /// caller's machine crashes during the wait, the caller unwinds here under the real clock.
    /// Under the virtual clock it gets `None`, and runs until its next operation unwinds it.
    /// Anything that it prints until then is still visible.
    #[inline(always)] // see `kill::die`
    pub fn wait(self, operation: Operation, place: Place) -> Option<T> {
        let is_alive = may_wait(operation, place);
        loop {
            let waiter = {
                let mut slot = self.0.lock();
                if slot.is_over {
                    return slot.value.take();
                }
                slot.waiter = is_alive.then(Waiter::new);
                slot.waiter.clone()
            };
            let Some(waiter) = waiter else {
                // A killed thread will not get the value.
                pause(None);
                return None;
            };
            let is_woken = match engine() {
                Some(engine) => engine.block_or_give_up(operation, place).is_some(),
                None => waiter.wait(operation, place, None, None),
            };
            if !is_woken {
                return None;
            }
        }
    }

    /// Whether there is a value, or there will never be one.
    pub fn is_over(&self) -> bool {
        self.0.lock().is_over
    }
}
