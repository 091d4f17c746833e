//! Describes a stuck run without stopping its thread. The report names the running lab thread and
//! its last call of labrt. Runs without the safety net use this.

use std::fs::File;
use std::io::{self, Write};
use std::sync::Arc;
use std::time::{Duration, Instant};

use super::examiner::{Examiner, Suspicion, Waits};
use crate::engine::last_step::{LastStep, Running};
use crate::run_error::{RunError, RunErrorKind};

/// If the locks of stdout and stderr take longer than this, some thread was writing.
const FREE_LOCK_MAX: Duration = Duration::from_millis(1);

pub(crate) struct ByLastStep {
    pub(crate) seed: u64,
    pub(crate) last_step: Arc<LastStep>,
}

impl Examiner for ByLastStep {
    fn counted_waits(&self) -> Waits {
        Waits::All
    }

    fn has_overflowed(&self) -> bool {
        false
    }

    fn may_be_printing(&self) -> bool {
        let began = Instant::now();
        drop(io::stdout().lock());
        drop(io::stderr().lock());
        began.elapsed() > FREE_LOCK_MAX
    }

    fn examine(&self, why: Suspicion) {
        let running = self.last_step.running();
        let place = whereabouts(running.as_ref());
        let message = match why {
            Suspicion::Waits(slept) => format!(
                "the run has waited outside labrt for {:.1} s of wall time, and done almost nothing else\n\
                {place}\n\
                no other lab thread can run meanwhile, and virtual time stands still\n\
                is it a lock, channel, sleep or join of std? use labrt's instead",
                slept.as_secs_f64()
            ),
            Suspicion::Computes(computed) => format!(
                "it has reached no scheduling point for {:.1} s of CPU time\n\
                {place}\n\
                does a loop after that place wait for something that only another thread can do?",
                computed.as_secs_f64()
            ),
            Suspicion::Overflowed => return,
        };
        let mut failure = RunError::without_thread(RunErrorKind::Stuck, message);
        failure.at = self.last_step.time();
        if let Some(Running { name, machine, .. }) = running {
            failure.thread = Some(name);
            failure.machine = machine;
        }
        end_process(&format!("seed {} under the Virtual clock: {failure}", self.seed));
    }
}

fn whereabouts(running: Option<&Running>) -> String {
    match running {
        Some(Running { last_call: Some(place), .. }) => {
            format!("this thread's last call of labrt was at {place}")
        }
        Some(Running { spawned_at, .. }) => {
            format!("this thread was started at {spawned_at}, and has not called labrt since")
        }
        None => "no lab thread has the turn: the code runs between two turns".to_owned(),
    }
}

fn end_process(text: &str) -> ! {
    super::stuck_debug::exit_if_describing();
    // Not through std's handle: the stuck thread may hold its lock.
    #[cfg(unix)]
    let stderr = std::os::fd::AsFd::as_fd(&io::stderr()).try_clone_to_owned();
    #[cfg(windows)]
    let stderr = std::os::windows::io::AsHandle::as_handle(&io::stderr()).try_clone_to_owned();
    let _ = stderr.and_then(|stderr| File::from(stderr).write_all(text.as_bytes()));
    if cfg!(windows) {
        // After an abort, Windows would offer a debugger, and keep the process until somebody answers.
        std::process::exit(3);
    }
    std::process::abort()
}
