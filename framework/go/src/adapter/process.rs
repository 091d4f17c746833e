//! A simulated Go process: one wasm instance, and the host's state that its goroutines share.

use std::collections::BTreeMap;
use std::sync::{Arc, Weak};

use labapi::Persister;
use labrt_host::engine::Engine;
use labrt_host::engine::deadlock::Receivers;
use labrt_host::engine::lock::LockCell;
use labrt_host::wait::Waiter;
use labrt_host::{Machine, guest, moment, watch};
use parking_lot::Mutex;

use super::handle::Handle;
use super::program::Program;
use super::traceback::Traceback;
use crate::wasm::Instance;
use crate::wasm::protocol::{Goroutine, Request, Step, Values};

const LINE_BYTES_MAX: usize = 1 << 16;

/// The processes by the IDs of their runs and machines.
static PROCESSES: Mutex<BTreeMap<(u64, u32), Weak<Process>>> = Mutex::new(BTreeMap::new());

/// A Go process on a simulated machine. No thread waits while it holds one of these locks.
pub(super) struct Process {
    pub(super) machine: Machine,
    pub(super) persister: Arc<Persister>,
    pub(super) handles: Mutex<Vec<Handle>>,
    /// Lets the engine find a deadlock through the apply channel.
    pub(super) apply_receivers: Receivers,
    pub(super) alarm: Mutex<Alarm>,
    /// `None` after a crash or a panic.
    instance: Mutex<Option<Instance>>,
    /// The goroutines that wait in Go's runtime. The value is `None` until the goroutine's lab
    /// thread waits too.
    parked: Mutex<BTreeMap<Goroutine, Option<Waiter>>>,
    mutexes: Mutex<BTreeMap<usize, Arc<LockCell>>>,
    unfinished_line: Mutex<Vec<u8>>,
}

/// The state of the simulator event that runs Go's timers.
#[derive(Default)]
pub(super) struct Alarm {
    /// The moment for which the event is scheduled.
    pub(super) due: Option<u64>,
    /// The moment at which the timers last ran.
    pub(super) last: u64,
}

pub(super) fn engine() -> &'static Engine {
    labrt_host::dispatch::engine().expect("Go runs only under the virtual clock")
}

impl Process {
    /// Creates a process on the caller's machine. The process lives as long as that machine.
    pub(super) fn new(persister: Arc<Persister>) -> Arc<Self> {
        let process = Arc::new(Self {
            machine: Machine::current().expect("the battery calls a submission on a machine"),
            persister,
            handles: Mutex::default(),
            apply_receivers: Receivers::default(),
            alarm: Mutex::default(),
            instance: Mutex::new(Some(Program::get().start())),
            parked: Mutex::default(),
            mutexes: Mutex::default(),
            unfinished_line: Mutex::default(),
        });
        // The cleanup is a drop guard, because the end of a run drops the crash hook without
        // calling it. A handle may hold a clerk of this process, so dropping the handles breaks a
        // cycle.
        let kept = scopeguard::guard(process.clone(), |process| {
            *process.instance.lock() = None;
            drop(std::mem::take(&mut *process.handles.lock()));
        });
        process.machine.on_crash(move || drop(kept));
        let mut processes = PROCESSES.lock();
        processes.retain(|(run, _), _| *run == engine().id);
        processes.insert((engine().id, process.machine.id()), Arc::downgrade(&process));
        process
    }

    /// The process on the caller's machine, if that has one.
    pub(super) fn for_caller() -> Option<Arc<Self>> {
        PROCESSES.lock().get(&(engine().id, Machine::current()?.id()))?.upgrade()
    }

    /// Adds handles for the guest, and returns the number of the first.
    pub(super) fn add_handles(&self, new: impl IntoIterator<Item = Handle>) -> i64 {
        let mut handles = self.handles.lock();
        let first = handles.len() as i64;
        handles.extend(new);
        first
    }

    /// Runs the guest until its next request. Returns `None` if the process has ended, which means
    /// that its machine has crashed or that the run is over.
    pub(super) fn step(&self, goroutine: Goroutine, input: Values) -> Option<Step> {
        let step = self.instance.lock().as_mut()?.step(goroutine, input, moment());
        if let Some(end) = &step.end {
            *self.instance.lock() = None;
            self.fail(&String::from_utf8_lossy(&step.printed), end);
            return None;
        }
        self.log(&step.printed);
        if let Request::Park { .. } = step.request {
            self.parked.lock().insert(step.goroutine, None);
        }
        Some(step)
    }

    fn fail(&self, printed: &str, end: &wasmtime::Error) {
        let Some(traceback) = Traceback::find(printed, &Program::get().spec.description) else {
            // Go prints a traceback for each error of the solution. Without one, the error is the
            // lab's or the machine's.
            eprintln!("{printed}{end:#}");
            std::process::exit(crate::error::FRAMEWORK_ERROR.into());
        };
        self.log(traceback.earlier.as_bytes());
        guest::panicked(&traceback.message, traceback.place(), traceback.in_lines());
    }

    fn log(&self, printed: &[u8]) {
        if printed.is_empty() || !watch::has_journal() {
            return;
        }
        let mut line = self.unfinished_line.lock();
        for piece in printed.split_inclusive(|byte| *byte == b'\n') {
            line.extend(piece);
            if piece.ends_with(b"\n") || line.len() > LINE_BYTES_MAX {
                watch::log(
                    console::strip_ansi_codes(String::from_utf8_lossy(&line).trim_end())
                        .into_owned(),
                    None,
                );
                line.clear();
            }
        }
    }

    /// Registers a waiter for the calling thread. Returns `None` if Go has already woken
    /// `goroutine`.
    pub(super) fn waiter_for(&self, goroutine: Goroutine) -> Option<Waiter> {
        Some(self.parked.lock().get_mut(&goroutine)?.insert(Waiter::new()).clone())
    }

    pub(super) fn wake(&self, goroutine: Goroutine) {
        if let Some(Some(waiter)) = self.parked.lock().remove(&goroutine) {
            waiter.wake();
        }
    }

    pub(super) fn forget_users_of_mutexes(&self) {
        self.mutexes.lock().values().for_each(|mutex| mutex.forget_user(engine()));
    }

    pub(super) fn mutex(&self, number: usize) -> Arc<LockCell> {
        let new = || Arc::new(LockCell::without_guards(engine()));
        self.mutexes.lock().entry(number).or_insert_with(new).clone()
    }
}
