//! The system calls of a battery process that std does not offer.
//!
//! They use libc directly: rustix would add seven seconds to a student's first build.

use std::fs::File;
use std::io;
use std::os::fd::{AsFd, AsRawFd};
use std::time::Duration;

/// Makes the descriptor of `stream` lead to `file`.
///
/// # Errors
/// If the system refuses it.
pub fn redirect(stream: impl AsFd, file: impl AsFd) -> io::Result<()> {
    // SAFETY: both descriptors are open, and stay open.
    retry(|| unsafe { libc::dup2(file.as_fd().as_raw_fd(), stream.as_fd().as_raw_fd()) }).map(drop)
}

/// A file without a name. On Linux it is in memory, because a sandbox has no place to write to.
///
/// # Errors
/// If the system refuses it.
pub fn nameless_file() -> io::Result<File> {
    #[cfg(target_os = "linux")]
    // SAFETY: the name is a C string, and nothing else owns the new descriptor.
    unsafe {
        let descriptor = retry(|| libc::memfd_create(c"prints".as_ptr(), libc::MFD_CLOEXEC))?;
        Ok(std::os::fd::FromRawFd::from_raw_fd(descriptor))
    }
    #[cfg(not(target_os = "linux"))]
    {
        let path = std::env::temp_dir().join(format!("lab-prints-{}", std::process::id()));
        let file = File::options().read(true).write(true).create_new(true).open(&path)?;
        std::fs::remove_file(path).map(|()| file)
    }
}

/// The CPU time of this process.
pub fn cpu_time() -> Duration {
    let mut time = libc::timespec { tv_sec: 0, tv_nsec: 0 };
    // SAFETY: the call only fills `time`.
    unsafe { libc::clock_gettime(libc::CLOCK_PROCESS_CPUTIME_ID, &mut time) };
    Duration::new(time.tv_sec as u64, time.tv_nsec as u32)
}

/// Makes a call that returns -1 for an error, again if a signal interrupts it.
pub(crate) fn retry(mut call: impl FnMut() -> libc::c_int) -> io::Result<libc::c_int> {
    loop {
        match (call(), io::Error::last_os_error()) {
            (-1, error) if error.kind() == io::ErrorKind::Interrupted => {}
            (-1, error) => return Err(error),
            (result, _) => return Ok(result),
        }
    }
}
