//! Panics of lab threads under the real clock.

use std::any::Any;
use std::panic::PanicHookInfo;

use super::thread::RealThread;
use crate::kill::Killed;
use crate::panics;
use crate::run_error::{RunError, RunErrorKind};

impl RealThread {
    /// Handles a panic of this thread; `before` is the previous panic hook.
    pub(crate) fn on_panic(&self, info: &PanicHookInfo<'_>, before: &dyn Fn(&PanicHookInfo<'_>)) {
        if self.is_undisturbed.get() {
            return;
        }
        if self.domain.is_crashed() {
            // The crash took away things that this thread shared with others, and the thread was
            // about to die, so the panic does not count. But a panic in a destructor may end the
            // process, so print it now.
            if self.dying.get() {
                before(info);
            }
            return;
        }
        let at = self.run.now();
        // Note the failure before the backtrace, which may take longer than the run still lasts.
        let message = format!("{}\nthe thread has not ended since", panics::message(info));
        let failure = RunError { at, ..self.failure(RunErrorKind::Panic, message) };
        self.run.panicked.lock().push((self.ordinal, failure));
        let record = panics::record(at, info);
        // A second panic, while the first may be unwinding, may end the process before the run has
        // an outcome. So print it now.
        if !self.panics.borrow().is_empty() {
            before(info);
        }
        self.panics.borrow_mut().push(record);
    }

    /// Fails the run because this thread has unwound with `payload`, unless the thread was killed.
    /// A panic from before the kill counts, even if its unwinding took longer.
    pub(super) fn ended_by(&self, payload: &(dyn Any + Send)) {
        let record = panics::find(self.panics.take(), payload);
        if payload.is::<Killed>() || record.is_none() && self.domain.is_crashed() {
            return;
        }
        self.run.stop_by_panic(match record {
            Some(record) => RunError {
                at: record.at,
                backtrace: Some(record.backtrace),
                ..self.failure(RunErrorKind::Panic, record.message)
            },
            None => self.failure(RunErrorKind::Panic, panics::message_without_record(payload)),
        });
    }
}
