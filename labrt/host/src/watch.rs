//! Lets the host watch the threads of a run.

use crate::dispatch;

pub use crate::thread_report::{ThreadReport, WaitReport};

/// From now on, calls `hook` after each turn of a lab thread, with the name of the thread's
/// machine. Only works under the virtual clock. Without a hook a turn costs no more than before.
///
/// The hook must not call into the run. When it runs, the turn is over, and nothing else has
/// happened since.
pub fn after_turns(hook: impl FnMut(Option<&str>) + 'static) {
    if let Some(engine) = dispatch::engine() {
        engine.with(|s| s.after_turns = Some(Box::new(hook)));
    }
}
