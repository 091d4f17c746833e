//! Supervises one process and all its descendants. Enforces its limits, and reads its output and
//! its *private pipe*, on which the harness sends the record with the result of the run.

use std::io::{self, BufRead, BufReader, Read, Write};
use std::process::ExitStatus;
use std::sync::Arc;
use std::time::{Duration, Instant};

use crossbeam_channel::{Receiver, RecvTimeoutError, Sender, bounded};
use lab_record::{MissedLimit, RECORD_BYTES_MAX};
use parking_lot::Mutex;

use crate::run::resources::{Usage, Watch, waited_for_a_core};
use crate::sandbox::{Job, JobGroup, JobProcess, Limits, Pipes, Sandbox};
use crate::support::interrupt::interrupted;

/// The time between two checks of the limits.
const LOOK: Duration = Duration::from_millis(20);
/// How long a process may continue after its record, and how long its pipes may stay open after its
/// end.
const GRACE: Duration = Duration::from_secs(1);
/// How long the grader's own threads may take to read the rest after a process has ended. On a
/// machine with thousands of busy threads, a new one may wait half a minute for a core, and the
/// record of a run that passed would be missing.
const READ_TIMEOUT: Duration = Duration::from_secs(300);
/// How long the grader retries if the system refuses to start a process or a thread. If hundreds of
/// runs are active, some of them end soon.
const START_TIMEOUT: Duration = Duration::from_secs(60);
/// The grader keeps this much of the beginning of the output, and as much of its end.
const KEPT_BYTES: usize = 32 * 1024;
/// The grader keeps this much of the private pipe: more than a record with a picture has, or the
/// messages of a build.
const RECEIVED_BYTES_MAX: usize = 16 << 20;
/// How many lines from the private pipe can be queued before the reading thread blocks.
const LINES_MAX: usize = 8;

#[derive(Debug, Default)]
pub(crate) struct EndedRun {
    pub(crate) end: RunEnd,
    /// All bytes from the private pipe.
    pub(crate) record: Vec<u8>,
    pub(crate) output: Output,
    pub(crate) wall: Duration,
    pub(crate) used: Usage,
}

#[derive(Debug, Default)]
pub(crate) enum RunEnd {
    ByItself(ExitStatus),
    /// The record came, but the process did not end.
    AfterItsRecord,
    AtLimit(Limit),
    #[default]
    Interrupted,
}

/// The limit at which a run was stopped.
#[derive(Debug)]
pub(crate) enum Limit {
    Wall(MissedLimit),
    Cpu { limit: Duration },
    Memory { limit_bytes: u64, bytes: u64 },
    Output { limit_bytes: u64 },
}

impl Limit {
    pub(crate) fn name(&self) -> String {
        match self {
            Limit::Wall(missed) => format!("{} s", missed.limit.as_secs()),
            Limit::Cpu { limit } => format!("{} s of CPU time", limit.as_secs()),
            Limit::Memory { limit_bytes, .. } => format!("{} MiB of memory", limit_bytes >> 20),
            Limit::Output { limit_bytes } => format!("{} MiB of output", limit_bytes >> 20),
        }
    }
}

/// The output of a process: its beginning and its end.
#[derive(Clone, Debug, Default)]
pub(crate) struct Output {
    head: Vec<u8>,
    tail: Vec<u8>,
    pub(crate) byte_count: u64,
}

impl Output {
    fn push(&mut self, bytes: &[u8]) {
        self.byte_count += bytes.len() as u64;
        let (head, rest) = bytes.split_at(bytes.len().min(KEPT_BYTES - self.head.len()));
        self.head.extend_from_slice(head);
        self.tail.extend_from_slice(rest);
        if self.tail.len() > 2 * KEPT_BYTES {
            self.tail.drain(..self.tail.len() - KEPT_BYTES);
        }
    }

    /// The whole output, or its beginning and its end.
    pub(crate) fn shortened(&self) -> Vec<u8> {
        let is_whole = self.byte_count == (self.head.len() + self.tail.len()) as u64;
        let gap: &[u8] = if is_whole { b"" } else { b"\n[... the middle is left out ...]\n" };
        [self.head.as_slice(), gap, &self.tail].concat()
    }

    /// The last lines, and the number of lines before them if it is known.
    pub(crate) fn last_lines(&self, count_max: usize) -> (Vec<String>, Option<usize>) {
        let is_whole = self.byte_count == (self.head.len() + self.tail.len()) as u64;
        let bytes = [self.head.as_slice(), self.tail.as_slice()].concat();
        let text = String::from_utf8_lossy(if is_whole { &bytes } else { &self.tail });
        let lines: Vec<&str> = text.lines().collect();
        let from = lines.len().saturating_sub(count_max);
        (lines[from..].iter().map(ToString::to_string).collect(), is_whole.then_some(from))
    }
}

/// Calls `start` again as long as the system refuses a process or a thread, and returns the last
/// result.
pub(crate) fn again_while_refused<T>(mut start: impl FnMut() -> io::Result<T>) -> io::Result<T> {
    let began = Instant::now();
    loop {
        let result = start();
        let is_refused =
            result.as_ref().is_err_and(|error| error.kind() == io::ErrorKind::WouldBlock);
        if !is_refused || began.elapsed() > START_TIMEOUT || interrupted() {
            return result;
        }
        std::thread::sleep(LOOK);
    }
}

/// A running job, with its pipes and its measurements.
pub(super) struct Process {
    pub(super) child: JobProcess,
    /// The pipe for further orders. `None` if the job takes only one.
    pub(super) input: Option<Box<dyn Write + Send>>,
    /// The lines of the private pipe. One that is longer than a record comes in pieces.
    pub(super) lines: Receiver<Vec<u8>>,
    output: Arc<Mutex<Output>>,
    used: Arc<Mutex<Usage>>,
}

/// The time and the process's counters at the start of a run. Limits are measured from here.
pub(super) struct RunStart {
    pub(super) at: Instant,
    pub(super) cpu: Duration,
    pub(super) printed: u64,
}

impl Process {
    /// Starts `job`. An error means that this machine cannot start it.
    pub(super) fn start(job: &Job, sandbox: Sandbox, watch: &Watch) -> io::Result<Self> {
        let (child, Pipes { input, record, output: mut printed }) =
            JobProcess::start(job, sandbox)?;
        let used = watch.watch(child.id());
        let (tell, lines) = bounded(LINES_MAX);
        let output = Arc::new(Mutex::<Output>::default());
        let to = output.clone();
        let is_open = tell.clone();
        std::thread::Builder::new().spawn(move || read_lines(record, &tell))?;
        std::thread::Builder::new().spawn(move || {
            let mut buffer = [0; 16 * 1024];
            while let Ok(byte_count @ 1..) = printed.read(&mut buffer) {
                to.lock().push(&buffer[..byte_count]);
            }
            drop(is_open); // `lines` ends when both pipes have ended
        })?;
        Ok(Process { child, input, lines, output, used })
    }

    pub(super) fn now(&self) -> RunStart {
        RunStart { at: Instant::now(), cpu: self.cpu(), printed: self.output.lock().byte_count }
    }

    pub(super) fn cpu(&self) -> Duration {
        let counted = self.child.cgroup.as_ref().and_then(JobGroup::cpu);
        counted.unwrap_or_else(|| self.used.lock().cpu)
    }

    pub(super) fn memory_bytes(&self) -> u64 {
        self.used.lock().memory_bytes
    }

    /// The limit that the run has reached, if there is one.
    fn limit_reached(&self, limits: &Limits, since: &RunStart) -> Option<Limit> {
        let cpu = self.cpu().saturating_sub(since.cpu);
        if limits.cpu < cpu {
            return Some(Limit::Cpu { limit: limits.cpu });
        }
        let bytes = self.memory_bytes();
        let limit_bytes = limits.memory_bytes;
        // The sum from `/proc` counts a shared page once for each process, so it is too high. If a
        // cgroup limits the memory, leave the limit to the kernel.
        if self.child.cgroup.is_none() && bytes > limit_bytes {
            return Some(Limit::Memory { limit_bytes, bytes });
        }
        let limit_bytes = limits.output_bytes;
        if self.output.lock().byte_count - since.printed > limit_bytes {
            return Some(Limit::Output { limit_bytes });
        }
        (limits.wall < since.at.elapsed()).then(|| {
            let lost = waited_for_a_core(self.child.id()).unwrap_or_default();
            Limit::Wall(MissedLimit { limit: limits.wall, lost, own_cpu: cpu })
        })
    }

    /// Collects the private pipe into `record`. Returns `None` when the process ends, or when the
    /// current run of a series does. Otherwise returns the reason why the process must be stopped.
    pub(super) fn follow(
        &self,
        job: &Job,
        since: &RunStart,
        record: &mut Vec<u8>,
    ) -> io::Result<Option<RunEnd>> {
        let mut look = LOOK;
        let mut ends_by = None;
        loop {
            match self.lines.recv_timeout(look) {
                // An empty line marks the end of a run in a series.
                Ok(line) if job.takes_more && line == b"\n" => return Ok(None),
                Ok(line) => {
                    keep(record, &line);
                    if job.is_run && line.ends_with(b"\n") {
                        ends_by.get_or_insert_with(|| Instant::now() + GRACE);
                    }
                    look = Duration::from_millis(1); // it may end soon
                }
                Err(error) => {
                    if error == RecvTimeoutError::Disconnected {
                        std::thread::sleep(look); // it has closed its pipes
                    }
                    look = (2 * look).min(LOOK);
                }
            }
            if self.child.has_ended()? {
                return Ok(None);
            }
            let end = if interrupted() {
                Some(RunEnd::Interrupted)
            } else if ends_by.is_some_and(|by| by < Instant::now()) {
                Some(RunEnd::AfterItsRecord)
            } else {
                self.limit_reached(&job.limits, since).map(RunEnd::AtLimit)
            };
            if end.is_some() {
                return Ok(end);
            }
        }
    }
}

/// Runs `job` until it ends or reaches one of its limits; then ends all its remaining processes.
///
/// # Errors
///
/// If the job could not be started.
pub(crate) fn supervise(job: &Job, sandbox: Sandbox, watch: &Watch) -> io::Result<EndedRun> {
    let since = RunStart { at: Instant::now(), cpu: Duration::ZERO, printed: 0 };
    let process = Process::start(job, sandbox, watch)?;
    let mut record = Vec::new();
    let followed = process.follow(job, &since, &mut record);

    let Process { mut child, lines, output, used, .. } = process;
    let mut used = *used.lock();
    // Count only the processes that the job has started itself.
    used.processes_max = used.processes_max.saturating_sub(child.processes());
    let status = child.end();
    let has_no_memory_left = child.cgroup.as_ref().is_some_and(JobGroup::ran_out_of_memory);
    if let Some(cgroup) = &child.cgroup {
        used.cpu = cgroup.cpu().unwrap_or(used.cpu);
        used.memory_bytes_max = cgroup.memory_bytes_max().unwrap_or(used.memory_bytes_max);
    }
    drop(child);
    let wall = since.at.elapsed();
    let ended = Instant::now();

    // The pipes close when all processes of the group have ended; only a process that left the
    // group can keep them open.
    while record.len() <= RECEIVED_BYTES_MAX {
        let is_whole = job.is_run && record.contains(&b'\n');
        let patience = if is_whole { GRACE } else { READ_TIMEOUT };
        match lines.recv_timeout(patience.saturating_sub(ended.elapsed())) {
            Ok(line) => keep(&mut record, &line),
            Err(_) => break,
        }
    }
    let end = match followed? {
        Some(end) => end,
        // The kernel's OOM killer ended one of the job's processes, so report the memory limit.
        None if has_no_memory_left => {
            let limit_bytes = job.limits.memory_bytes;
            RunEnd::AtLimit(Limit::Memory { limit_bytes, bytes: limit_bytes })
        }
        None => RunEnd::ByItself(status?),
    };
    let output = std::mem::take(&mut *output.lock());
    Ok(EndedRun { end, record, output, wall, used })
}

/// Appends `line` to `record`, up to one byte beyond the limit, so that a reader notices the
/// overflow.
fn keep(record: &mut Vec<u8>, line: &[u8]) {
    let room = RECEIVED_BYTES_MAX + 1 - record.len();
    record.extend_from_slice(&line[..line.len().min(room)]);
}

fn read_lines(pipe: impl Read, tell: &Sender<Vec<u8>>) {
    let mut pipe = BufReader::new(pipe);
    loop {
        let mut line = Vec::new();
        match (&mut pipe).take(RECORD_BYTES_MAX as u64 + 1).read_until(b'\n', &mut line) {
            Ok(1..) if tell.send(line).is_ok() => {}
            _ => return,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_process_that_the_system_refuses_is_asked_for_again() {
        let mut refusals = 3;
        let started = again_while_refused(|| {
            refusals -= 1;
            if refusals > 0 { Err(io::ErrorKind::WouldBlock.into()) } else { Ok("started") }
        });
        assert_eq!(started.ok(), Some("started"), "the third attempt succeeds");
        let missing = again_while_refused(|| Err::<(), _>(io::ErrorKind::NotFound.into()));
        assert!(missing.is_err(), "other errors are returned at once");
    }
}
