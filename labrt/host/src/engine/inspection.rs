//! Describes the values that lab code has registered with `show_state`, here called *states*, for
//! the run's inspector. That takes no step, so the run stays the same.

use std::fmt::Debug;
use std::rc::Rc;
use std::sync::Arc;

use super::lock_cell::LockCell;
use super::shown_state::{ShownState, describe_held, extent_of};
use super::state::Engine;
use crate::Place;
use crate::inspection::{Access, Checkpoint, Description, Inspector, Undescribed};
use crate::journal::Position;

impl Engine {
    /// Whether the run has an inspector.
    #[inline]
    pub fn is_inspected(&self) -> bool {
        self.inspector.get().is_some()
    }

    pub(crate) fn inspect(&self, inspector: Box<dyn Inspector>) {
        self.inspector.get_or_init(|| inspector);
    }

    /// Registers a state, and gives the inspector its first checkpoint. `read` must take a lock of
    /// `owner` without waiting, and pass the locked value to its callback.
    pub(crate) fn show_state<S: 'static, T: Debug + 'static>(
        &self,
        owner: &Arc<S>,
        read: impl Fn(&S, &mut dyn FnMut(&T)) + 'static,
        place: Place,
    ) {
        let mut found = None;
        self.undisturbed(|| {
            read(owner, &mut |value| {
                let lock =
                    self.with(|s| Some(s.tasks.get(s.running as usize)?.held.last()?.address));
                found = lock.map(|lock| (lock, extent_of(value)));
            });
            true
        });
        let Some((lock, extent)) = found else { return };
        let weak = Arc::downgrade(owner);
        let state = Rc::new(ShownState {
            number: self.number_state(),
            owner: weak.clone(),
            extent,
            describe: Box::new(move |description| {
                if let Some(owner) = weak.upgrade() {
                    read(&owner, &mut |value| description.add(value));
                }
            }),
            describe_held: describe_held::<T>,
        });
        let _replaced = self.with(|s| s.shown_states.insert(lock, state.clone()));
        self.checkpoint(state.number, Access::Shows, place, &state.describe);
    }

    /// Assigns the next number to a new state.
    pub fn number_state(&self) -> usize {
        self.with(|s| {
            s.state_count += 1;
            s.state_count - 1
        })
    }

    /// Notifies the inspector that the line `place` is about to borrow the `value` of this lock
    /// mutably.
    #[cold]
    pub fn before_write<T: ?Sized>(&self, lock: &LockCell, value: &T, place: Place) {
        let Some(state) = self.state_under(lock) else { return };
        if state.extent != extent_of(value) {
            return;
        }
        let value = std::ptr::from_ref(value).cast();
        // SAFETY: the owner lives, so the shown value is still at this address, and `value` borrows it.
        let describe =
            |description: &mut Description| unsafe { (state.describe_held)(value, description) };
        self.checkpoint(state.number, Access::Writes, place, &describe);
    }

    /// Notifies the inspector that the running thread has released this lock, which it had taken at
    /// `place`.
    #[cold]
    pub(super) fn after_release(&self, lock: &LockCell, place: Place) {
        if let Some(state) = self.state_under(lock) {
            self.checkpoint(state.number, Access::Releases, place, &state.describe);
        }
    }

    fn checkpoint(
        &self,
        state: usize,
        access: Access,
        place: Place,
        describe: &dyn Fn(&mut Description),
    ) {
        if !self.wants_state(state, access, place) {
            return;
        }
        let mut description = Description::default();
        self.undisturbed(|| {
            describe(&mut description);
            true
        });
        self.deliver_state(description.finish());
    }

    /// Tells the inspector that the running thread uses a state. Returns whether the inspector
    /// wants a description; then [`Engine::deliver_state`] must follow.
    pub fn wants_state(&self, state: usize, access: Access, place: Place) -> bool {
        let Some(inspector) = self.inspector.get() else { return false };
        let Some(position) = self.with(|s| s.position()) else { return false };
        inspector.wants(Checkpoint { state, by: Position { place, ..position }, access })
    }

    /// Gives the inspector the state that it wants.
    pub fn deliver_state(&self, description: Result<String, Undescribed>) {
        if let Some(inspector) = self.inspector.get() {
            inspector.sees(description);
        }
    }

    /// Tells the inspector that the running thread has run these lines of a guest.
    pub fn report_lines(&self, lines: &[Place]) {
        if let (Some(inspector), Some(position)) =
            (self.inspector.get(), self.with(|s| s.position()))
        {
            inspector.sees_lines(position.thread, lines);
        }
    }

    fn state_under(&self, lock: &LockCell) -> Option<Rc<ShownState>> {
        self.with(|s| {
            if s.undisturbed || s.ending {
                return None;
            }
            // After the owner was dropped, another lock may have the same address.
            s.shown_states.get(&lock.address()).filter(|it| it.owner.strong_count() > 0).cloned()
        })
    }
}
