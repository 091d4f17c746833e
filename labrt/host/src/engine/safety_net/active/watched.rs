//! The safety net's state for the run of the current OS thread.

use std::cell::{Cell, RefCell};
use std::collections::BTreeMap;
use std::rc::Rc;
use std::sync::Arc;

use super::heartbeat::Heartbeat;

pub(super) struct Watched {
    pub(super) heartbeat: Arc<Heartbeat>,
    pub(super) places: RefCell<Places>,
}

/// The places in lab code that called std instead of labrt.
#[derive(Default)]
pub(super) struct Places {
    /// How many backtraces were taken so far.
    pub(super) looks: u32,
    /// For each call and its return addresses, the place in lab code that they lead to, if any.
    pub(super) known: BTreeMap<(&'static str, Vec<usize>), Option<String>>,
}

thread_local! {
    /// The state of this OS thread's run, or null. It has no destructor, so a signal handler may
    /// read it.
    static WATCHED: Cell<*const Watched> = const { Cell::new(std::ptr::null()) };
}

/// The state of the current OS thread's run. `None` if the thread has no run, or if the safety net
/// is off.
pub(super) fn get<'a>() -> Option<&'a Watched> {
    // SAFETY: the guard of `enter` removes the pointer before it frees the value. No caller keeps
    // the reference beyond its own call of libc or its signal.
    unsafe { WATCHED.get().as_ref() }
}

/// Marks the current OS thread as running the run of `heartbeat`, until the returned guard is
/// dropped.
pub(super) fn enter(heartbeat: Arc<Heartbeat>) -> impl Sized {
    let watched = Rc::new(Watched { heartbeat, places: RefCell::default() });
    WATCHED.set(Rc::as_ptr(&watched));
    scopeguard::guard(watched, |_watched| WATCHED.set(std::ptr::null()))
}
