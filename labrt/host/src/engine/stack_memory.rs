//! Memory for the stacks of coroutines, on Linux.
//!
//! A run needs about a hundred new stacks. A mapping for each would take a quarter of the CPU time of
//! a short test, so many stacks share one.

use std::io;
use std::sync::Arc;

use corosensei::stack::{MIN_STACK_SIZE, Stack, StackPointer};
use parking_lot::Mutex;
use rustix::mm::{self, Advice, MapFlags, MprotectFlags, ProtFlags};
use rustix::param::page_size;

const STACKS_A_MAPPING: usize = 64;

/// Makes pages inaccessible, and leaves the mapping in one piece. This is several times cheaper than
/// `mprotect`, but needs Linux 6.13. The number is from the kernel's `mman-common.h`; rustix
/// does not have it.
const MADV_GUARD_INSTALL: libc::c_int = 102;
const UNKNOWN_ADVICE: libc::c_int = -1;

/// Stacks of runs that are over, for the next runs of the process.
static IDLE: Mutex<Vec<StackMemory>> = Mutex::new(Vec::new());
const IDLE_MAX: usize = 1_024;

/// Keeps an unused stack for a later run, unless `IDLE_MAX` stacks are kept already.
pub(crate) fn keep(stack: StackMemory) {
    let mut idle = IDLE.lock();
    if idle.len() < IDLE_MAX {
        idle.push(stack);
    }
}

/// Gives out stacks of one size.
pub(crate) struct StackSource {
    stack_bytes: usize,
    /// The latest mapping, and how many of its stacks are free.
    latest: Option<(Arc<Mapping>, usize)>,
}

/// A stack, with a guard page at its lower end.
pub(crate) struct StackMemory {
    start: usize,
    bytes: usize,
    _mapping: Arc<Mapping>,
}

/// Private memory of the process.
struct Mapping {
    start: usize,
    bytes: usize,
    /// Whether the system refuses unknown advice. The emulator qemu accepts everything, and does
    /// nothing.
    checks_advice: bool,
}

impl StackSource {
    /// Each stack has at least `usable_bytes`.
    pub(crate) fn new(usable_bytes: usize) -> Self {
        let usable_bytes = usable_bytes.max(MIN_STACK_SIZE).next_multiple_of(page_size());
        Self { stack_bytes: usable_bytes + page_size(), latest: None }
    }

    /// Returns a stack that nobody uses. An error means that the system refuses the memory.
    pub(crate) fn take(&mut self) -> io::Result<StackMemory> {
        let bytes = self.stack_bytes;
        let mut idle = IDLE.lock();
        if let Some(place) = idle.iter().rposition(|stack| stack.bytes == bytes) {
            return Ok(idle.swap_remove(place));
        }
        drop(idle);
        let (mapping, free) = match self.latest.take().filter(|(_, free)| *free > 0) {
            Some(latest) => latest,
            None => (Arc::new(Mapping::new(bytes * STACKS_A_MAPPING)?), STACKS_A_MAPPING),
        };
        let start = mapping.start + (free - 1) * bytes;
        mapping.guard(start)?;
        self.latest = Some((mapping.clone(), free - 1));
        Ok(StackMemory { start, bytes, _mapping: mapping })
    }
}

// SAFETY: `StackSource` has put a guard page at the lower end, and there is at least the minimum size
// above it. The mapping lives as long as the stack, and no other stack has this part of it.
unsafe impl Stack for StackMemory {
    fn base(&self) -> StackPointer {
        StackPointer::new(self.start + self.bytes).expect("a mapping is not at address 0")
    }

    fn limit(&self) -> StackPointer {
        StackPointer::new(self.start).expect("a mapping is not at address 0")
    }
}

impl Mapping {
    fn new(bytes: usize) -> io::Result<Self> {
        let access = ProtFlags::READ | ProtFlags::WRITE;
        let flags = MapFlags::PRIVATE | MapFlags::STACK | MapFlags::NORESERVE;
        // SAFETY: a new mapping at a place of the system's choice takes nobody's memory.
        let start = unsafe { mm::mmap_anonymous(std::ptr::null_mut(), bytes, access, flags) }?;
        // Turn huge pages off: one of them would cost more than a hundred stacks. A system without
        // huge pages refuses this advice.
        // SAFETY: neither call changes contents.
        let checks_advice = unsafe {
            let _ = mm::madvise(start, bytes, Advice::LinuxNoHugepage);
            libc::madvise(start, bytes, UNKNOWN_ADVICE) != 0
        };
        Ok(Self { start: start as usize, bytes, checks_advice })
    }

    /// Makes the page at `start` inaccessible.
    fn guard(&self, start: usize) -> io::Result<()> {
        let page = start as *mut libc::c_void;
        let bytes = page_size();
        // SAFETY: the page is the lowest one of a new stack, and nothing is stored in it.
        unsafe {
            if !self.checks_advice || libc::madvise(page, bytes, MADV_GUARD_INSTALL) != 0 {
                mm::mprotect(page, bytes, MprotectFlags::empty())?;
            }
        }
        Ok(())
    }
}

impl Drop for Mapping {
    fn drop(&mut self) {
        // SAFETY: no stack is left in it.
        let _ = unsafe { mm::munmap(self.start as *mut _, self.bytes) };
    }
}

#[cfg(test)]
mod tests {
    use std::os::fd::AsRawFd;

    use super::*;

    /// Asks the kernel to read the address: a system call fails where the program itself would die.
    fn is_readable(address: usize) -> bool {
        let (_reader, writer) = io::pipe().expect("the system has a pipe");
        // SAFETY: the kernel checks the address.
        1 == unsafe { libc::write(writer.as_raw_fd(), address as *const _, 1) }
    }

    /// Without a guard page, an overflow would silently change the stack below.
    #[test]
    fn each_stack_has_a_guard_page() {
        let mut source = StackSource::new(64 << 10);
        let stacks: Vec<_> = (0..STACKS_A_MAPPING + 2).map(|_| source.take()).collect();
        for stack in stacks {
            let stack = stack.expect("the system has memory");
            let limit = stack.limit().get();
            let base = stack.base().get();
            let guard = [limit, limit + page_size() - 1].map(is_readable);
            assert_eq!(guard, [false, false], "the lowest page at {limit:#x}");
            let usable = [limit + page_size(), base - 1].map(is_readable);
            assert_eq!(usable, [true, true], "the stack up to {base:#x}");
        }
    }
}
