//! Catches Ctrl-C and SIGTERM. They end only the workers, so that the command can print its
//! summary.

use std::collections::BTreeSet;
use std::io;
use std::os::unix::process::ExitStatusExt;
use std::process::{Child, Output};
use std::sync::atomic::AtomicUsize;
use std::sync::atomic::Ordering::SeqCst;
use std::sync::{Arc, LazyLock};

use parking_lot::Mutex;
use rustix::process::{Pid, Signal, kill_process};
use signal_hook::consts::{SIGINT, SIGTERM};
use signal_hook::flag;

/// The signal that was received, or 0.
static SIGNAL: LazyLock<Arc<AtomicUsize>> = LazyLock::new(Arc::default);
static WORKERS: Mutex<BTreeSet<i32>> = Mutex::new(BTreeSet::new());

pub(crate) fn catch() -> io::Result<()> {
    for signal in [SIGINT, SIGTERM] {
        flag::register_usize(signal, SIGNAL.clone(), signal as usize)?;
    }
    Ok(())
}

pub(crate) fn was_received() -> bool {
    SIGNAL.load(SeqCst) != 0
}

/// Kills the workers if a signal was received. A terminal sends its signal to the workers too, but
/// `kill` does not.
pub(crate) fn kill_workers_if_received() {
    if was_received() {
        for worker in WORKERS.lock().iter().copied().filter_map(Pid::from_raw) {
            let _ = kill_process(worker, Signal::KILL); // it may just have ended
        }
    }
}

pub(super) fn wait_for(worker: Child) -> io::Result<Output> {
    let id = worker.id().cast_signed();
    WORKERS.lock().insert(id);
    let output = worker.wait_with_output();
    WORKERS.lock().remove(&id);
    // The worker may get the signal before this process does.
    if let Ok(Some(signal @ (SIGINT | SIGTERM))) = output.as_ref().map(|it| it.status.signal()) {
        SIGNAL.store(signal as usize, SeqCst);
    }
    output
}

/// Ends this process with the signal that it received, if any. A shell then also stops a loop
/// around the command.
pub(crate) fn finish() {
    if was_received() {
        let signal = SIGNAL.load(SeqCst) as i32;
        let _ = signal_hook::low_level::emulate_default_handler(signal); // it knows both signals
    }
}
