//! A sampling profiler. The guest keeps the number of its running statement in one word of its memory, and
//! a thread reads that word regularly. The guest cannot notice this, so no run changes.

use std::collections::BTreeMap;
use std::sync::atomic::{AtomicU32, Ordering};
use std::time::Duration;
use std::{ptr, thread};

use parking_lot::Mutex;

const INTERVAL: Duration = Duration::from_millis(5);

/// The number of samples for each value of the word: 1 + the number of a statement, or 0 for the simulator.
pub(crate) type Samples = BTreeMap<u32, u32>;

static WATCHED: Mutex<Option<Word>> = Mutex::new(None);
static SAMPLES: Mutex<Samples> = Mutex::new(Samples::new());

/// The host's address of the word. The memory of an instance never moves.
#[derive(Clone, Copy)]
pub(super) struct Word(usize);

impl Word {
    pub(super) fn of(bytes: &mut [u8]) -> Option<Self> {
        let word = bytes.as_mut_ptr().cast::<u32>();
        (bytes.len() == size_of::<u32>() && word.is_aligned())
            .then(|| Self(word.expose_provenance()))
    }
}

/// Samples `word` from now on.
///
/// # Safety
///
/// The caller must call [`unwatch`] before the instance of `word` is dropped.
pub(super) unsafe fn watch(word: Option<Word>) {
    *WATCHED.lock() = word;
}

pub(super) fn unwatch() {
    *WATCHED.lock() = None;
}

/// Starts a thread that takes samples until the process ends.
pub(crate) fn start() {
    // If the thread cannot start, the run continues without a profile.
    let _ = thread::Builder::new().spawn(|| {
        loop {
            thread::sleep(INTERVAL);
            *SAMPLES.lock().entry(read()).or_default() += 1;
        }
    });
}

fn read() -> u32 {
    let watched = WATCHED.lock();
    let Some(Word(address)) = *watched else { return 0 };
    // SAFETY: the word is aligned, and its instance lives while the lock is held. Only the guest's machine
    // code writes it, in single stores.
    let word = unsafe { AtomicU32::from_ptr(ptr::with_exposed_provenance_mut(address)) };
    u32::from_le(word.load(Ordering::Relaxed))
}

pub(crate) fn samples() -> Samples {
    SAMPLES.lock().clone()
}
