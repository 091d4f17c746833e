//! A run under the real clock, from its main function to the end of its last thread.

use std::panic::{AssertUnwindSafe, catch_unwind};
use std::sync::Arc;

use super::current::enter;
use super::launch::launch;
use super::run::RealRun;
use super::thread::RealThread;
use crate::Place;
use crate::config::RunConfig;
use crate::outcome::Outcome;
use crate::run_error::RunErrorKind;

impl RealRun {
    /// Runs `main` on a lab thread of its own. Meanwhile the calling OS thread runs the actions of
    /// [`after`](Self::after). Then ends all machines and threads of the run. Only main's result
    /// counts. The other threads no longer matter, except for a panic that had already begun: this
    /// waits for it.
    pub(crate) fn start(
        config: &RunConfig,
        main: Box<dyn FnOnce() + Send>,
        place: Place,
    ) -> Outcome<()> {
        let run = Arc::new(Self::new(config));
        let host = RealThread::new(run.clone(), Arc::default(), "host".into(), u64::MAX, place);
        // SAFETY: `_entered` is dropped at the end of this function, before `host`.
        let _entered = unsafe { enter(&host) };
        let late = run.clone();
        run.after(config.limits.wall, move || {
            let message = format!("the run took {:?} of wall time", late.config.limits.wall);
            late.stop_at_limit(RunErrorKind::WallLimit, message);
        });
        let run_of_main = run.clone();
        launch(&run, &run.domain, "main".into(), place, main, move |_| run_of_main.finish());
        while let Some(action) = run.next_action() {
            if let Err(payload) = catch_unwind(AssertUnwindSafe(action)) {
                host.ended_by(&*payload);
            }
        }
        let elapsed = run.now();
        run.end();
        for (_, panic) in run.panicked.lock().drain(..) {
            run.stop_by_panic(panic);
        }

        run.outcome(elapsed)
    }
}
