//! The battery's side: takes the order before anything else runs, and returns the record at the
//! end.

use std::fs::File;
use std::io::{self, BufRead, BufReader, Read, Write};
use std::panic::resume_unwind;

use crate::{Order, Record, RunSummary};

/// The environment variable that tells a battery process to expect orders. With `stdio`, one order
/// comes on stdin, and its record goes to stdout. With `series`, many orders come, one after
/// another, and each run has a process of its own. With `worker`, this process does all runs itself,
/// which is only for code that the user trusts.
pub const VARIABLE: &str = "LAB_RECORD";
/// The longest order, in bytes.
const ORDER_BYTES_MAX: u64 = 64 * 1024;
/// The stack size of a main thread on Linux.
const STACK_BYTES: usize = 8 << 20;

/// An accepted order. Its nonce is still in the pipe, unless this process is a worker.
#[derive(Debug)]
pub struct Ordered {
    order: Order,
    way_in: BufReader<File>,
    way_back: File,
    is_worker: bool,
}

/// Takes the order from stdin, if [`VARIABLE`] announces one.
///
/// Call it first in `main`, while there is only one thread. After it, stdin is empty, stdout leads
/// to stderr, and the variable is gone. `None` means that there is no order, and that nothing has
/// changed.
///
/// In a series, it returns once for each order, each time in a new process.
///
/// # Errors
/// If an order was announced and cannot be read. The process should then end with a message. The
/// grader notices that it gets no record.
pub fn accept() -> io::Result<Option<Ordered>> {
    let Ok(way) = std::env::var(VARIABLE) else { return Ok(None) };
    if !matches!(way.as_str(), "stdio" | "series" | "worker") {
        let known = "`stdio`, `series` and `worker`";
        let why = format!("{VARIABLE} is `{way}`, but this battery only knows {known}");
        return Err(io::Error::other(why));
    }
    // SAFETY: this is the only thread, so no other thread reads the environment at the same time.
    unsafe { std::env::remove_var(VARIABLE) };
    let (way_in, way_back) = take_pipes()?;
    close_own_memory();
    if way == "series" {
        #[cfg(unix)]
        super::series::start_process_for_each_order(&way_in, &way_back)?;
    }
    let is_worker = way == "worker";
    // A buffer of one byte never reads ahead, so the nonce stays in the pipe.
    let mut way_in =
        if is_worker { BufReader::new(way_in) } else { BufReader::with_capacity(1, way_in) };
    let order = Order::parse(&read_line(&mut way_in)?)?;
    Ok(Some(Ordered { order, way_in, way_back, is_worker }))
}

fn read_line(way_in: &mut BufReader<File>) -> io::Result<String> {
    let line = way_in.take(ORDER_BYTES_MAX).lines().next();
    Ok(line.transpose()?.unwrap_or_default())
}

/// Makes the process non-dumpable, so that the files in `/proc` that expose its memory and its
/// descriptors belong to root. Safe code then cannot reach the nonce or the record's pipe, even if
/// no sandbox hides `/proc`. This has no effect for root, and none outside Linux.
fn close_own_memory() {
    #[cfg(target_os = "linux")]
    {
        use rustix::process::{DumpableBehavior, set_dumpable_behavior};
        // If the system refuses, the sandbox is the only protection.
        let _ = set_dumpable_behavior(DumpableBehavior::NotDumpable);
    }
}

impl Ordered {
    /// The run that the order asks for.
    pub fn order(&self) -> &Order {
        &self.order
    }

    /// Calls `run` on a thread that can reach neither the nonce nor the record's pipe, and waits
    /// for it.
    ///
    /// The same holds for every thread and process that `run` starts. On Linux, threads can have
    /// separate descriptor tables, and the two pipes are closed in the tables of these threads.
    /// Even code that reads and writes any memory finds no descriptor to which it could write a
    /// record.
    ///
    /// # Errors
    /// If the system refuses a thread.
    ///
    /// # Panics
    /// If `run` panics.
    pub fn apart<T: Send>(&self, run: impl FnOnce(&Order) -> T + Send) -> io::Result<T> {
        if self.is_worker {
            return Ok(run(&self.order)); // the code is the user's own
        }
        let run = || {
            close_here(self.way_in.get_ref());
            close_here(&self.way_back);
            run(&self.order)
        };
        std::thread::scope(|scope| {
            let thread = std::thread::Builder::new().name("run".to_owned());
            let running = thread.stack_size(STACK_BYTES).spawn_scoped(scope, run)?;
            Ok(running.join().unwrap_or_else(|panic| resume_unwind(panic)))
        })
    }

    /// Sends the harness's summary to the grader as a record. This ends the run: nothing that the
    /// process does later has any effect. A worker then waits for its next order, and returns it.
    ///
    /// # Errors
    /// If nobody reads the record.
    pub fn complete(mut self, summary: RunSummary) -> io::Result<Option<Self>> {
        self.order.nonce = read_line(&mut self.way_in)?;
        let record = Record::answer(&self.order, summary).to_line();
        if !self.is_worker {
            self.way_back.write_all(record.as_bytes())?;
            return Ok(None);
        }
        // As in a series, an empty line marks the end of the run.
        self.way_back.write_all((record + "\n").as_bytes())?;
        let line = read_line(&mut self.way_in)?;
        if line.is_empty() {
            return Ok(None);
        }
        Ok(Some(Self { order: Order::parse(&line)?, ..self }))
    }
}

/// Closes `file` for the calling thread and the threads that it starts, but for no other.
///
/// A kernel before Linux 5.9 cannot do this, and the file stays open. Then the nonce protects the
/// record, because it is still in its pipe.
fn close_here(file: &File) {
    #[cfg(target_os = "linux")]
    {
        use std::os::fd::AsRawFd;
        let descriptor = file.as_raw_fd();
        // SAFETY: the call first gives this thread a table of its own, and closes the descriptor
        // there. The thread that owns `file` keeps its table.
        unsafe {
            libc::syscall(libc::SYS_close_range, descriptor, descriptor, libc::CLOSE_RANGE_UNSHARE)
        };
    }
    #[cfg(not(target_os = "linux"))]
    let _ = file;
}

/// Returns the pipes that were stdin and stdout.
#[cfg(unix)]
fn take_pipes() -> io::Result<(File, File)> {
    use std::os::fd::AsFd;

    let way_in = io::stdin().as_fd().try_clone_to_owned()?;
    let way_back = io::stdout().as_fd().try_clone_to_owned()?;
    crate::system::redirect(io::stdin(), File::open("/dev/null")?)?;
    crate::system::redirect(io::stdout(), io::stderr())?;
    Ok((way_in.into(), way_back.into()))
}

#[cfg(not(unix))]
fn take_pipes() -> io::Result<(File, File)> {
    Err(io::Error::other("grading needs a Unix: this platform cannot hand back a record"))
}
