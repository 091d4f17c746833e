//! The lab thread that runs on the current OS thread.

use std::cell::Cell;

use super::thread::RealThread;

thread_local! {
    /// [`enter`] sets this. The reference is not really `'static`: the guard removes it before the
    /// `RealThread` is dropped.
    static CURRENT: Cell<Option<&'static RealThread>> = const { Cell::new(None) };
}

/// The lab thread of the current OS thread, if it has one.
#[inline(always)]
pub(crate) fn get<'a>() -> Option<&'a RealThread> {
    CURRENT.get()
}

/// Makes this the lab thread of the current OS thread, until the returned guard is dropped.
///
/// # Safety
/// `current` must outlive the guard.
pub(super) unsafe fn enter(current: &RealThread) -> impl Sized + use<> {
    // SAFETY: only the lifetime changes, and the caller keeps the promise above.
    let current = unsafe { &*std::ptr::from_ref(current) };
    scopeguard::guard(CURRENT.replace(Some(current)), |before| CURRENT.set(before))
}
