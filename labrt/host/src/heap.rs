//! The heap: how much memory a piece of a run keeps, and when the process returns it.
//!
//! The battery's binary makes [`CountingAllocator`] its global allocator. A library must not do that,
//! because a program that uses it may have an allocator of its own.

use std::alloc::{GlobalAlloc, Layout, System};
use std::cell::Cell;
use std::hint::black_box;
use std::sync::atomic::Ordering::Relaxed;
use std::sync::atomic::{AtomicIsize, AtomicUsize};

/// The number of [`HeapMeter`]s. Without one, the allocator counts nothing.
static METER_COUNT: AtomicUsize = AtomicUsize::new(0);
static BYTES_OF_PROCESS: AtomicIsize = AtomicIsize::new(0);

thread_local! {
    // It has no destructor and needs no allocation, so the allocator can always use it.
    static BYTES_OF_THREAD: Cell<isize> = const { Cell::new(0) };
}

/// The system's allocator, with a count of the bytes in use.
#[derive(Clone, Copy, Debug)]
pub struct CountingAllocator;

#[inline]
fn count(bytes: isize) {
    if METER_COUNT.load(Relaxed) != 0 {
        BYTES_OF_PROCESS.fetch_add(bytes, Relaxed);
        BYTES_OF_THREAD.set(BYTES_OF_THREAD.get().wrapping_add(bytes));
    }
}

// SAFETY: each method passes its arguments to `System`, and `count` neither allocates nor panics.
unsafe impl GlobalAlloc for CountingAllocator {
    unsafe fn alloc(&self, layout: Layout) -> *mut u8 {
        count(layout.size() as isize);
        // SAFETY: the caller keeps the contract of this method.
        unsafe { System.alloc(layout) }
    }

    unsafe fn alloc_zeroed(&self, layout: Layout) -> *mut u8 {
        count(layout.size() as isize);
        // SAFETY: the caller keeps the contract of this method.
        unsafe { System.alloc_zeroed(layout) }
    }

    unsafe fn realloc(&self, block: *mut u8, layout: Layout, new_size: usize) -> *mut u8 {
        count(new_size as isize - layout.size() as isize);
        // SAFETY: the caller keeps the contract of this method, and `System` has made the block.
        unsafe { System.realloc(block, layout, new_size) }
    }

    unsafe fn dealloc(&self, block: *mut u8, layout: Layout) {
        count(-(layout.size() as isize));
        // SAFETY: the caller keeps the contract of this method, and `System` has made the block.
        unsafe { System.dealloc(block, layout) }
    }
}

/// Makes the system's allocator give up large blocks as soon as they are freed. Otherwise glibc keeps
/// blocks of up to 32 MiB for each thread that has ever had one.
pub fn release_large_blocks() {
    #[cfg(all(target_os = "linux", target_env = "gnu"))]
    {
        const LARGE_BYTES: libc::c_int = 4 << 20;
        // SAFETY: these settings only change where later blocks come from.
        unsafe {
            libc::mallopt(libc::M_MMAP_THRESHOLD, LARGE_BYTES);
            libc::mallopt(libc::M_TRIM_THRESHOLD, 2 * LARGE_BYTES);
        }
    }
}

/// The threads whose allocations a [`HeapMeter`] counts.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Threads {
    /// Only the calling OS thread. A run under the virtual clock has no other, so the rest of the
    /// process cannot change its result.
    Own,
    /// All threads of the process.
    All,
}

/// Counts the bytes that are allocated and not freed, from its start on.
#[derive(Debug)]
pub struct HeapMeter {
    threads: Threads,
    at_start: isize,
}

impl HeapMeter {
    /// Starts to count. `None` if [`CountingAllocator`] is not the global allocator.
    pub fn start(threads: Threads) -> Option<Self> {
        METER_COUNT.fetch_add(1, Relaxed);
        let meter = Self { threads, at_start: threads.bytes() };
        let before = BYTES_OF_THREAD.get();
        let probe = black_box(Box::new(0_u8));
        let is_counted = BYTES_OF_THREAD.get() != before;
        drop(black_box(probe));
        is_counted.then_some(meter)
    }

    /// How many more bytes are in use than at the start. 0 if there are fewer.
    pub fn growth_bytes(&self) -> usize {
        usize::try_from(self.threads.bytes().wrapping_sub(self.at_start)).unwrap_or(0)
    }

    /// How many fewer bytes are in use than at the start. 0 if there are more.
    pub fn freed_bytes(&self) -> usize {
        usize::try_from(self.at_start.wrapping_sub(self.threads.bytes())).unwrap_or(0)
    }
}

impl Threads {
    fn bytes(self) -> isize {
        match self {
            Self::Own => BYTES_OF_THREAD.get(),
            Self::All => BYTES_OF_PROCESS.load(Relaxed),
        }
    }
}

impl Drop for HeapMeter {
    fn drop(&mut self) {
        METER_COUNT.fetch_sub(1, Relaxed);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[global_allocator]
    static ALLOCATOR: CountingAllocator = CountingAllocator;

    #[test]
    fn only_memory_that_stays_is_counted() {
        let meter = HeapMeter::start(Threads::Own).expect("the allocator counts");
        drop(black_box(vec![0_u8; 5000]));
        let mut kept = black_box(Vec::<u8>::with_capacity(100));
        kept.reserve_exact(700);
        assert_eq!(meter.growth_bytes(), black_box(&kept).capacity());
        drop(kept);
        assert_eq!(meter.growth_bytes(), 0);
    }

    #[test]
    fn another_thread_counts_only_for_the_whole_process() {
        const MUCH: usize = 1 << 26;
        let meters = [Threads::Own, Threads::All].map(|it| HeapMeter::start(it).expect("a meter"));
        let kept = std::thread::spawn(|| black_box(vec![0_u8; MUCH])).join();
        assert_eq!(meters.map(|meter| MUCH / 2 < meter.growth_bytes()), [false, true]);
        drop(kept);
    }
}
