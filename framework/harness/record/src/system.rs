//! The system calls of a battery process that std does not offer.

use std::fs::File;
use std::io;
use std::os::fd::{AsFd, AsRawFd};
use std::time::Duration;

use rustix::io::{Errno, retry_on_intr};
use rustix::stdio::{dup2_stderr, dup2_stdin, dup2_stdout};
use rustix::time::{ClockId, clock_gettime};

/// Redirects `stream`, which is stdin, stdout or stderr, to `file`.
///
/// # Errors
/// If the system refuses it, or if `stream` is none of the three.
pub fn redirect(stream: impl AsFd, file: impl AsFd) -> io::Result<()> {
    let redirected = retry_on_intr(|| match stream.as_fd().as_raw_fd() {
        0 => dup2_stdin(&file),
        1 => dup2_stdout(&file),
        2 => dup2_stderr(&file),
        _ => Err(Errno::BADF),
    });
    Ok(redirected?)
}

/// Creates an anonymous file. On Linux it is in memory, because a sandbox has no writable folder.
///
/// # Errors
/// If the system refuses it.
pub fn nameless_file() -> io::Result<File> {
    #[cfg(target_os = "linux")]
    {
        Ok(rustix::fs::memfd_create("prints", rustix::fs::MemfdFlags::CLOEXEC)?.into())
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
    Duration::try_from(clock_gettime(ClockId::ProcessCPUTime)).unwrap_or_default()
}
