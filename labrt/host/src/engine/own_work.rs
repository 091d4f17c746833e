//! Marks the framework's own work on a lab thread, so that the safety net ignores it.

use std::cell::Cell;

thread_local! {
    static FRAMEWORK: Cell<u32> = const { Cell::new(0) };
}

/// Runs `f` as the framework's own work, which the safety net ignores.
pub(crate) fn framework<R>(f: impl FnOnce() -> R) -> R {
    FRAMEWORK.set(FRAMEWORK.get() + 1);
    let _guard = scopeguard::guard((), |()| FRAMEWORK.set(FRAMEWORK.get() - 1));
    f()
}

#[cfg_attr(not(target_os = "linux"), allow(dead_code))] // for the safety net
pub(crate) fn in_framework() -> bool {
    FRAMEWORK.try_with(|depth| depth.get() != 0).unwrap_or(true)
}
