//! The process's panic hook. It passes each panic of a lab thread to the engine or to the real
//! clock.

use std::panic;
use std::sync::Once;

use crate::dispatch::{Current, current};

/// Installs the hook once for the process. The hook records the panics of lab threads, because the
/// run's outcome reports them. It passes all others to the previous hook.
pub(crate) fn install() {
    static INSTALLED: Once = Once::new();
    INSTALLED.call_once(|| {
        let before = panic::take_hook();
        panic::set_hook(Box::new(move |info| match current() {
            Current::Virtual(engine) if !engine.is_in_use() && engine.current_uid() != 0 => {
                engine.on_panic(info)
            }
            Current::Real(thread) => thread.on_panic(info, &before),
            _ => before(info),
        }));
    });
}
