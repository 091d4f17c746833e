//! The random numbers that replace the system's on the OS thread of a run.

use std::cell::Cell;
use std::sync::atomic::{AtomicBool, Ordering::Relaxed};

use rand::Rng;
use rand::rngs::ChaCha8Rng;

use crate::seeds::seeded;

thread_local! {
    /// The generator of this OS thread's run. It is a leaked reference, so the variable has no
    /// destructor, and code may still ask for random numbers while its thread ends.
    static NUMBERS: Cell<Option<&'static mut ChaCha8Rng>> = const { Cell::new(None) };
}

static SEEDS_HASH_MAPS: AtomicBool = AtomicBool::new(false);

/// Makes the seed decide the system's random numbers on the calling OS thread, until the returned
/// guard is dropped. The thread must be new, because std draws the keys of its `HashMap`s once per
/// OS thread.
pub(crate) fn begin(seed: u64) -> impl Sized {
    NUMBERS.set(Some(Box::leak(Box::new(seeded(seed, "foreign")))));
    // Draw the keys now, so that they don't depend on what the run does first.
    std::hint::black_box(std::hash::RandomState::new());
    SEEDS_HASH_MAPS
        .store(with_numbers(|numbers| numbers.get_word_pos() != 0) == Some(true), Relaxed);
    scopeguard::guard((), |()| {
        // SAFETY: it comes from the `Box` above, and this was the only reference to it.
        drop(NUMBERS.take().map(|numbers| unsafe { Box::from_raw(numbers) }));
    })
}

/// Whether std took the keys of its `HashMap`s from the seed, in the last run of this process.
pub(crate) fn seeds_hash_maps() -> bool {
    SEEDS_HASH_MAPS.load(Relaxed)
}

fn with_numbers<R>(f: impl FnOnce(&mut ChaCha8Rng) -> R) -> Option<R> {
    let numbers = NUMBERS.take()?;
    let result = f(numbers);
    NUMBERS.set(Some(numbers));
    Some(result)
}

/// Fills the buffer from the run's random numbers. Returns `false` outside a run.
///
/// # Safety
/// The buffer must have this length. Length zero only asks whether random numbers are available, and
/// then the buffer may be anything.
#[allow(dead_code, reason = "some systems cannot replace their random numbers")]
pub(crate) unsafe fn fill(buffer: *mut u8, length: usize) -> bool {
    let filled = with_numbers(|numbers| {
        if length != 0 {
            // SAFETY: the caller promises the length; the bytes are written before they are read.
            numbers.fill_bytes(unsafe {
                buffer.write_bytes(0, length);
                std::slice::from_raw_parts_mut(buffer, length)
            });
        }
    });
    filled.is_some()
}
