//! A *domain* is a group of threads that a crash ends together: the threads of one simulated
//! machine, or the threads of a run that belong to no machine.

use std::collections::BTreeMap;
use std::convert::Infallible;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicU32, AtomicU64, AtomicUsize, Ordering::SeqCst};
use std::thread::Thread;

use crossbeam_channel::{Receiver, Sender};
use parking_lot::{Mutex, ReentrantMutex};

use crate::thread_report::ThreadReport;

type Hook = Box<dyn FnOnce() + Send>;

/// The threads of one machine, or the threads of a run that belong to no machine.
#[derive(Default)]
pub(crate) struct Domain {
    /// The machine's number in its run, in order of creation.
    pub(crate) id: u32,
    /// The machine's name; `None` for the threads that belong to no machine.
    pub(crate) machine: Option<String>,
    is_crashed: AtomicBool,
    /// Under the real clock, whether the threads must unwind. This becomes true after the hooks
    /// have run.
    is_dead: AtomicBool,
    kill_channel: KillChannel,
    /// The number of threads that have not ended, including those that have not begun.
    pub(crate) live: AtomicUsize,
    hooks: Mutex<Vec<Hook>>,
    /// Locked while the hooks run, so that a second caller of `crash` returns only when they are
    /// done.
    crashing: ReentrantMutex<()>,
    /// Under the real clock, the OS threads that now run a thread of this domain.
    carriers: Mutex<Vec<Thread>>,
    /// Under the real clock, its live threads by number. Each keeps its own report up to date.
    pub(crate) reports: Mutex<BTreeMap<u64, Arc<Mutex<ThreadReport>>>>,
    /// Under the virtual clock, how many scheduling points its threads have passed.
    pub(crate) steps: AtomicU64,
    /// At which of these points the machine crashes; 0 for none.
    pub(crate) crash_at: AtomicU64,
    /// See [`crate::Stalls`]. 0 if its threads do not stall.
    pub(crate) stalls_one_in: AtomicU32,
    pub(crate) stalls_longest_nanos: AtomicU64,
}

/// A channel without messages. Each wait on a crossbeam channel also selects on this one, so
/// closing it wakes all such threads of the domain.
struct KillChannel {
    sender: Mutex<Option<Sender<Infallible>>>,
    receiver: Receiver<Infallible>,
}

impl Default for KillChannel {
    fn default() -> Self {
        let (sender, receiver) = crossbeam_channel::bounded(0);
        Self { sender: Mutex::new(Some(sender)), receiver }
    }
}

impl Domain {
    /// The domain of the threads that belong to no machine.
    pub(crate) fn for_run() -> Self {
        Self { id: u32::MAX, ..Self::default() }
    }

    pub(crate) fn for_machine(id: u32, name: String) -> Self {
        Self { id, machine: Some(name), ..Self::default() }
    }

    /// Whether the machine has crashed. Then nothing starts on it any more, and panics of its
    /// threads are not reported.
    pub(crate) fn is_crashed(&self) -> bool {
        self.is_crashed.load(SeqCst)
    }

    /// Begins the crash. Returns `false` if it had begun before.
    pub(crate) fn begin_crash(&self) -> bool {
        !self.is_crashed.swap(true, SeqCst)
    }

    /// Whether its threads must die at their next operation. Only the real clock uses this.
    #[inline(always)]
    pub(crate) fn is_dead(&self) -> bool {
        self.is_dead.load(SeqCst)
    }

    /// Makes the crash run `hook`, before any thread of the machine unwinds. If the machine has
    /// already crashed, `hook` runs now, on the calling thread.
    pub(crate) fn on_crash(&self, hook: Hook) {
        let mut hooks = self.hooks.lock();
        if self.is_crashed() {
            drop(hooks);
            hook();
        } else {
            hooks.push(hook);
        }
    }

    /// Runs the remaining hooks in order. Returns `false`, and does nothing, if the caller is
    /// itself one of the hooks.
    pub(crate) fn run_hooks(&self) -> bool {
        if self.crashing.is_owned_by_current_thread() {
            return false;
        }
        let _crashing = self.crashing.lock();
        self.take_hooks().into_iter().for_each(|hook| hook());
        true
    }

    /// Removes the hooks. A run that ends without a crash must do this too, because a hook may hold
    /// a handle to its own machine.
    pub(crate) fn take_hooks(&self) -> Vec<Hook> {
        std::mem::take(&mut self.hooks.lock())
    }

    /// Ends its threads under the real clock: each unwinds at its next operation, or in its current
    /// wait. A thread that is about to wait notices too, because its OS thread is already unparked.
    pub(crate) fn kill(&self) {
        self.is_dead.store(true, SeqCst);
        *self.kill_channel.sender.lock() = None;
        self.carriers.lock().iter().for_each(Thread::unpark);
    }

    /// The channel that [`Domain::kill`] closes.
    pub(crate) fn killed(&self) -> &Receiver<Infallible> {
        &self.kill_channel.receiver
    }

    /// Registers the calling OS thread as running a thread of this domain, so that `kill` unparks
    /// it.
    pub(crate) fn enter(&self) {
        self.carriers.lock().push(std::thread::current());
    }

    /// Undoes `enter`.
    pub(crate) fn leave(&self) {
        let this = std::thread::current().id();
        self.carriers.lock().retain(|carrier| carrier.id() != this);
    }
}
