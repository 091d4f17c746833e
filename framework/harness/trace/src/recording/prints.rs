//! The output of the submission during a recorded run.

use std::fs::File;
use std::io::{self, Read, Seek, SeekFrom, Write};

#[cfg(unix)]
use std::sync::atomic::{AtomicBool, Ordering};

#[cfg(unix)]
use lab_record::system::{nameless_file, redirect};

const LINE_CHARS_MAX: usize = 400;

/// Redirects stdout and stderr of this process to an anonymous file, until it is dropped.
pub struct Prints {
    file: File,
    read_bytes: u64,
    /// The beginning of a line that has no end yet.
    unfinished: Vec<u8>,
    /// The original stdout and stderr.
    #[cfg(unix)]
    original: [std::os::fd::OwnedFd; 2],
    #[cfg(unix)]
    _turn: Turn,
}

/// The exclusive right to redirect the streams. Without it, a second run in the same process would
/// mistake the first run's file for the original stream, and would later restore that file.
#[cfg(unix)]
struct Turn;

#[cfg(unix)]
static IS_TAKEN: AtomicBool = AtomicBool::new(false);

#[cfg(unix)]
impl Turn {
    fn take() -> io::Result<Self> {
        if IS_TAKEN.swap(true, Ordering::Acquire) {
            return Err(io::ErrorKind::ResourceBusy.into());
        }
        Ok(Self)
    }
}

#[cfg(unix)]
impl Drop for Turn {
    fn drop(&mut self) {
        IS_TAKEN.store(false, Ordering::Release);
    }
}

impl Prints {
    /// Starts capturing. Fails if another run in this process is already capturing the output.
    #[cfg(unix)]
    pub fn catch() -> io::Result<Self> {
        use std::os::fd::AsFd;

        let turn = Turn::take()?;
        io::stdout().flush()?;
        let file = nameless_file()?;
        let original = [
            io::stdout().as_fd().try_clone_to_owned()?,
            io::stderr().as_fd().try_clone_to_owned()?,
        ];
        redirect(io::stdout(), &file)?;
        redirect(io::stderr(), &file)?;
        Ok(Self { file, read_bytes: 0, unfinished: Vec::new(), original, _turn: turn })
    }

    /// Always fails, because the streams can only be redirected on Unix.
    #[cfg(not(unix))]
    pub fn catch() -> io::Result<Self> {
        Err(io::ErrorKind::Unsupported.into())
    }

    /// The lines that were completed since the last call.
    pub(super) fn new_lines(&mut self) -> Vec<String> {
        // The streams share the file's position, so the read must leave it at the end.
        if self.file.stream_position().is_ok_and(|end| self.read_bytes < end)
            && self.file.seek(SeekFrom::Start(self.read_bytes)).is_ok()
        {
            self.read_bytes += self.file.read_to_end(&mut self.unfinished).unwrap_or(0) as u64;
        }
        let Some(end) = self.unfinished.iter().rposition(|byte| *byte == b'\n') else {
            return Vec::new();
        };
        let complete: Vec<u8> = self.unfinished.drain(..=end).collect();
        let lines = String::from_utf8_lossy(&complete);
        lines.lines().map(|line| line.chars().take(LINE_CHARS_MAX).collect()).collect()
    }
}

impl Drop for Prints {
    fn drop(&mut self) {
        // The text in the buffer of the standard library is output of the run, too.
        let _ = io::stdout().flush();
        #[cfg(unix)]
        {
            let [stdout, stderr] = &self.original;
            let _ = redirect(io::stdout(), stdout);
            let _ = redirect(io::stderr(), stderr);
        }
    }
}
