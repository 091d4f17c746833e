//! The engine that runs on the current OS thread.

use std::cell::Cell;

use super::state::Engine;

thread_local! {
    /// [`enter`] sets this. The reference is not really `'static`: the guard removes it before the
    /// engine is dropped.
    static CURRENT: Cell<Option<&'static Engine>> = const { Cell::new(None) };
}

/// The engine of the current OS thread, if it has one.
#[inline(always)]
pub(crate) fn get<'a>() -> Option<&'a Engine> {
    CURRENT.get()
}

/// Makes this the engine of the current OS thread, until the returned guard is dropped.
///
/// # Safety
/// `current` must outlive the guard.
pub(super) unsafe fn enter(current: &Engine) -> impl Sized + use<> {
    // SAFETY: only the lifetime changes, and the caller keeps the promise above.
    let current = unsafe { &*std::ptr::from_ref(current) };
    scopeguard::guard(CURRENT.replace(Some(current)), |before| CURRENT.set(before))
}
