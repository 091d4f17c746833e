//! Defines the function from which std takes random numbers on macOS. std is linked statically, so the
//! linker gives it this definition. The system's own libraries keep theirs.

use std::ffi::c_void;

use super::source;

const SUCCESS: i32 = 0;

pub(super) fn install() {
    // No other code refers to the function, and a linker drops the parts of an archive that nothing
    // refers to.
    std::hint::black_box(CCRandomGenerateBytes as *const ());
}

/// # Safety
/// The buffer must have this length.
#[unsafe(no_mangle)]
unsafe extern "C" fn CCRandomGenerateBytes(buffer: *mut c_void, length: usize) -> i32 {
    // SAFETY: the caller promises the length. `arc4random_buf` is the system's secure generator too.
    unsafe {
        if !source::fill(buffer.cast(), length) {
            libc::arc4random_buf(buffer, length);
        }
    }
    SUCCESS
}
