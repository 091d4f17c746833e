//! Panics of lab threads under the virtual clock. There, std cannot always tell whether the OS
//! thread is unwinding.

use std::any::Any;
use std::cell::Cell;
use std::panic::PanicHookInfo;
use std::time::Duration;

use super::state::Engine;
use crate::panics;
use crate::run_error::RunErrorKind;

thread_local! {
    /// Whether a task of this OS thread was frozen while it unwound. std then counts its panic
    /// forever, so `std::thread::panicking` is always true.
    static NEVER_ENDS: Cell<bool> = const { Cell::new(false) };
}

/// Whether the OS thread is unwinding; `None` if that is no longer known.
pub(crate) fn is_unwinding() -> Option<bool> {
    if NEVER_ENDS.get() { None } else { Some(std::thread::panicking()) }
}

/// Notes that the running task is about to be frozen, possibly in the middle of a panic.
pub(crate) fn record_freeze() {
    if std::thread::panicking() {
        NEVER_ENDS.set(true);
    }
}

impl Engine {
    /// Handles a panic of the running task.
    pub(crate) fn on_panic(&self, info: &PanicHookInfo<'_>) {
        if self.with(|s| s.undisturbed) {
            // The engine catches this panic. A record would change the task's next step.
            return;
        }
        let (ending, another) =
            self.with(|s| (s.ending || s.running_is_killed(), s.running_panics()));
        if ending || another {
            // Clean-up code may have panicked. A second panic while the thread unwinds ends the
            // process, so print the message now.
            let message = panics::message(info);
            eprintln!("a lab thread panicked while it was being ended: {message}");
        }
        if ending {
            // If std can no longer tell whether this thread unwinds, the engine must remember it.
            if is_unwinding().is_none() {
                self.with(|s| s.mark_running_as_unwinding());
            }
            return;
        }
        let now = Duration::from_nanos(self.now_nanos());
        let record = self.pulse.excuse(|| panics::record(now, info));
        self.with(|s| {
            s.tasks[s.running as usize].panics.push(record);
            s.attention = true;
        });
    }

    /// Fails the run, because a panic with this payload has ended the running task. A task that was
    /// being killed anyway does not count.
    pub(crate) fn ended_by_panic(&self, payload: &(dyn Any + Send)) {
        let thrown = self.with(|s| std::mem::take(&mut s.tasks[s.running as usize].panics));
        if self.with(|s| s.is_inert()) {
            return;
        }
        let (message, backtrace) = match panics::find(thrown, payload) {
            Some(record) => (record.message, Some(record.backtrace)),
            None => (panics::message_without_record(payload), None),
        };
        self.with(|s| s.fail(RunErrorKind::Panic, message, backtrace));
    }

    /// Fails the run with the running task's latest panic, if there is one. The task would have to
    /// wait while that panic unwinds it, so it never reaches `ended_by_panic`.
    pub(crate) fn stopped_in_panic(&self) {
        let record =
            self.with(|s| s.tasks.get_mut(s.running as usize).and_then(|task| task.panics.pop()));
        if let Some(record) = record {
            self.with(|s| s.fail(RunErrorKind::Panic, record.message, Some(record.backtrace)));
        }
    }
}
