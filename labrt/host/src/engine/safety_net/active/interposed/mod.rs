//! Defines some of libc's functions: the linker prefers the executable's symbols to the library's.
//!
//! std and all other statically linked code call these functions. Outside a virtual run, and inside
//! [`crate::engine::own_work::framework`], they call libc's own. They must not unwind, because
//! their callers are compiled for C functions.

mod calls;
mod clock;
mod random;
mod spawn;
mod system;

pub(super) fn install() {
    system::find();
    // No other code refers to these functions, and a linker drops the parts of an archive that
    // nothing refers to.
    std::hint::black_box([
        clock::clock_gettime as *const (),
        clock::nanosleep as *const (),
        clock::clock_nanosleep as *const (),
        random::getrandom as *const (),
        random::syscall as *const (),
        spawn::pthread_create as *const (),
    ]);
}
