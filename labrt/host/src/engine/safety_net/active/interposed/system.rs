//! Finds libc's own functions, which the definitions in the neighbouring files hide.

use std::ffi::{CStr, c_int, c_long, c_uint, c_void};
use std::sync::atomic::{AtomicUsize, Ordering};

use libc::{clockid_t, pthread_attr_t, pthread_t, timespec};

/// The type of a thread's first function.
pub(super) type Start = extern "C" fn(*mut c_void) -> *mut c_void;

/// For each name, defines a function that returns libc's own function. It looks the name up once.
macro_rules! libcs_own {
    ($(fn $name:ident($($argument:ty),*) -> $result:ty;)*) => {
        $(pub(super) fn $name() -> unsafe extern "C" fn($($argument),*) -> $result {
            type Function = unsafe extern "C" fn($($argument),*) -> $result;
            static ADDRESS: AtomicUsize = AtomicUsize::new(0);
            let address = match ADDRESS.load(Ordering::Relaxed) {
                0 => next(&ADDRESS, concat!(stringify!($name), "\0")),
                address => address,
            };
            // SAFETY: libc's function of this name has this type.
            unsafe { std::mem::transmute::<usize, Function>(address) }
        })*

        /// Looks the symbols up early, because `dlsym` does more than is safe inside a clock call.
        pub(super) fn find() {
            $($name();)*
        }
    };
}

libcs_own! {
    fn clock_gettime(clockid_t, *mut timespec) -> c_int;
    fn nanosleep(*const timespec, *mut timespec) -> c_int;
    fn clock_nanosleep(clockid_t, c_int, *const timespec, *mut timespec) -> c_int;
    fn getrandom(*mut c_void, usize, c_uint) -> isize;
    fn syscall(c_long, usize, usize, usize, usize, usize, usize) -> c_long;
    fn pthread_create(*mut pthread_t, *const pthread_attr_t, Start, *mut c_void) -> c_int;
}

#[cold]
fn next(address: &AtomicUsize, name: &'static str) -> usize {
    let name = CStr::from_bytes_with_nul(name.as_bytes()).unwrap_or_default();
    // SAFETY: the name ends in a zero.
    let found = unsafe { libc::dlsym(libc::RTLD_NEXT, name.as_ptr()) } as usize;
    if found == 0 {
        // SAFETY: does not return. std does not run on a C library without these functions.
        unsafe { libc::abort() }
    }
    address.store(found, Ordering::Relaxed);
    found
}
