//! Starts lab threads under the real clock.

use std::borrow::Cow;
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::sync::Arc;
use std::sync::atomic::Ordering::SeqCst;

use super::current::{self, enter};
use super::pool;
use super::run::{RealRun, crash};
use super::thread::RealThread;
use crate::Place;
use crate::domain::Domain;
use crate::run_error::RunErrorKind;

/// Drops `value` on a thread that is being unwound, so that its destructors have no effect through
/// labrt.
pub(crate) fn discard(run: &Arc<RealRun>, value: impl Send + 'static, place: Place) {
    let grave = Arc::new(Domain::for_run());
    let here = grave.clone();
    let bury = move || {
        let _dropped_while_unwinding = value;
        crash(&here);
        if let Some(thread) = current::get() {
            thread.check();
        }
    };
    launch(run, &grave, "discard".into(), place, Box::new(bury), drop);
}

/// Runs `f` as a lab thread on a pooled OS thread. When the thread no longer counts as alive, calls
/// `finish` with its result, or its panic. Never waits; an event may call this. On a crashed
/// machine both are dropped, here or on the other thread.
///
/// If the system refuses a thread, the run stops.
pub(crate) fn launch(
    run: &Arc<RealRun>,
    domain: &Arc<Domain>,
    name: Cow<'static, str>,
    place: Place,
    f: Box<dyn FnOnce() + Send>,
    finish: impl FnOnce(std::thread::Result<()>) + Send + 'static,
) {
    if domain.is_crashed() {
        return;
    }
    let Some(ordinal) = run.announce_thread() else { return };
    let thread = RealThread::new(run.clone(), domain.clone(), name, ordinal, place);
    domain.reports.lock().insert(ordinal, thread.report.clone());
    domain.live.fetch_add(1, SeqCst);
    let job = Box::new(move || {
        live(&thread, f, finish);
        thread.run.forget_panic(ordinal);
        thread.run.retire_thread();
    });
    if let Err(refusal) = pool::submit(run.config.limits.stack_bytes, job) {
        domain.reports.lock().remove(&ordinal);
        domain.live.fetch_sub(1, SeqCst);
        run.retire_thread();
        let message = format!("the system refused another thread: {refusal}");
        run.stop_at_limit(RunErrorKind::TooManyThreads, message);
    }
}

/// Runs a lab thread on the current OS thread, from its start to its end. Never unwinds.
fn live(
    thread: &RealThread,
    f: Box<dyn FnOnce() + Send>,
    finish: impl FnOnce(std::thread::Result<()>),
) {
    // SAFETY: `entered` is dropped at the end of this function, and `thread` is borrowed longer.
    let entered = unsafe { enter(thread) };
    thread.domain.enter();
    // The values that `f` owns are dropped in here too, so that they can use labrt.
    let result = catch_unwind(AssertUnwindSafe(|| {
        thread.check();
        f()
    }));
    if let Err(payload) = &result {
        thread.ended_by(&**payload);
    }
    // Count the thread as ended before anybody gets its result: a thread that has joined it must
    // not find it alive.
    thread.domain.reports.lock().remove(&thread.ordinal);
    thread.domain.live.fetch_sub(1, SeqCst);
    // If nobody wants the result or the payload, it is dropped here, and its destructor may panic.
    if let Err(another) = catch_unwind(AssertUnwindSafe(|| finish(result))) {
        thread.ended_by(&*another);
        std::mem::forget(another); // dropping it may panic again, and so on
    }
    thread.domain.leave();
    drop(entered);
}
