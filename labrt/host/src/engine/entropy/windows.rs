//! Redirects the function from which std takes random numbers on Windows.
//!
//! A program calls a DLL through its import address table, which the loader has filled. This changes
//! the entries for `ProcessPrng` in the program's own table. A second definition of the symbol would be
//! simpler, but some linkers refuse it. If a step fails here, the table stays as it is.

use std::sync::atomic::{AtomicUsize, Ordering};
use std::sync::{Once, OnceLock};
use std::{ptr, slice};

use windows_sys::Win32::System::LibraryLoader::{GetModuleHandleA, GetProcAddress};
use windows_sys::Win32::System::Memory::{PAGE_EXECUTE_READWRITE, VirtualProtect};

use super::source;

type ProcessPrng = unsafe extern "system" fn(*mut u8, usize) -> i32;

/// The original `ProcessPrng`, for calls from outside a run.
static SYSTEMS_OWN: OnceLock<ProcessPrng> = OnceLock::new();

/// The offsets in a 64-bit program, from Microsoft's "PE Format".
const SIGNATURE_OFFSET_AT: usize = 0x3c;
const DIRECTORIES_AFTER_SIGNATURE: usize = 4 + 20 + 112;
const IMPORT_ADDRESS_DIRECTORY: usize = 12;

pub(super) fn install() {
    static ONCE: Once = Once::new();
    ONCE.call_once(|| {
        if !cfg!(target_pointer_width = "64") {
            return;
        }
        let Some(own) = systems_own() else { return };
        SYSTEMS_OWN.get_or_init(|| own);
        let entries = import_addresses().iter();
        entries.filter(|entry| entry.load(Ordering::Relaxed) == own as usize).for_each(redirect);
    });
}

fn systems_own() -> Option<ProcessPrng> {
    // SAFETY: both names end in a zero, and the function has this type.
    unsafe {
        let library = GetModuleHandleA(c"bcryptprimitives.dll".as_ptr().cast());
        if library.is_null() {
            return None;
        }
        let function = GetProcAddress(library, c"ProcessPrng".as_ptr().cast())?;
        Some(std::mem::transmute::<unsafe extern "system" fn() -> isize, ProcessPrng>(function))
    }
}

fn import_addresses() -> &'static [AtomicUsize] {
    // SAFETY: the handle of the program is the address of its image, which the loader has checked. The
    // image stays in memory, and its table is an aligned array of addresses.
    unsafe {
        let image = GetModuleHandleA(ptr::null()).cast::<u8>();
        let number = |at: usize| image.add(at).cast::<u32>().read_unaligned() as usize;
        let directories = number(SIGNATURE_OFFSET_AT) + DIRECTORIES_AFTER_SIGNATURE;
        let directory = directories + 8 * IMPORT_ADDRESS_DIRECTORY;
        let start = number(directory);
        let byte_count = number(directory + 4);
        let table = image.add(start).cast::<AtomicUsize>();
        if !table.is_aligned() {
            return &[];
        }
        slice::from_raw_parts(table, byte_count / size_of::<usize>())
    }
}

fn redirect(entry: &AtomicUsize) {
    let address = entry.as_ptr().cast();
    let size = size_of::<usize>();
    let mut before = 0;
    // SAFETY: the page only gains rights for a moment. Other threads call the old function or the new
    // one, and both have the same type.
    unsafe {
        if VirtualProtect(address, size, PAGE_EXECUTE_READWRITE, &mut before) != 0 {
            entry.store(process_prng as ProcessPrng as usize, Ordering::Release);
            VirtualProtect(address, size, before, &mut before);
        }
    }
}

/// # Safety
/// The buffer must have this length.
unsafe extern "system" fn process_prng(buffer: *mut u8, length: usize) -> i32 {
    // SAFETY: the caller promises the length.
    unsafe { if source::fill(buffer, length) { 1 } else { SYSTEMS_OWN.wait()(buffer, length) } }
}
