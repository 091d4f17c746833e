//! One thread of the process watches all runs under the virtual clock. If the OS thread of a run loops
//! or waits outside labrt, the watchdog prints what it knows, and ends the process.
//!
//! It needs no signals, so it works on Linux, macOS and Windows. [`inactivity`] decides when a run is
//! stuck, and an [`examiner`] describes it. [`by_last_step`] names the lab thread and its last call of
//! labrt. Where there is a safety net, the net's examiner names the exact line.
//!
//! **The engine cannot end a thread that reaches no scheduling point.** It can neither unwind the
//! thread nor abandon its stack, and the thread may hold locks that others need. So the process ends.
//! A program that executes many runs in one process must repeat the runs that it lost.

pub(crate) mod by_last_step;
pub(crate) mod examiner;
mod inactivity;
#[cfg_attr(target_os = "linux", path = "os_thread/linux.rs")]
#[cfg_attr(target_os = "macos", path = "os_thread/macos.rs")]
#[cfg_attr(windows, path = "os_thread/windows.rs")]
#[cfg_attr(
    not(any(target_os = "linux", target_os = "macos", windows)),
    path = "os_thread/other.rs"
)]
mod os_thread;
pub(crate) mod rounds;
pub(crate) mod stuck_debug;
