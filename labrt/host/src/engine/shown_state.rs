//! The record of a value that lab code has registered with `show_state`. [`super::inspection`] has
//! the operations.

use std::any::Any;
use std::fmt::Debug;
use std::sync::Weak;

use crate::inspection::Description;

/// A value under a lock.
pub(crate) struct ShownState {
    pub(super) number: usize,
    /// The object that contains the lock. A strong reference would delay its destructor, and so
    /// change the run.
    pub(super) owner: Weak<dyn Any>,
    /// The address and the size of the value.
    pub(super) extent: (usize, usize),
    /// Takes the lock, which must be free, and describes the value.
    pub(super) describe: Box<dyn Fn(&mut Description)>,
    /// Describes the value while the running thread holds the lock.
    pub(super) describe_held: unsafe fn(*const (), &mut Description),
}

/// # Safety
/// `value` must point to a `T` that the caller has borrowed.
pub(super) unsafe fn describe_held<T: Debug>(value: *const (), description: &mut Description) {
    // SAFETY: the caller keeps the promise above.
    description.add(unsafe { &*value.cast::<T>() });
}

pub(super) fn extent_of<T: ?Sized>(value: &T) -> (usize, usize) {
    (std::ptr::from_ref(value).addr(), size_of_val(value))
}
