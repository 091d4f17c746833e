//! The grader's side of a sandbox: starts a job, watches it, and ends it with all its descendants.

use std::io::{self, Read, Write};
use std::net::Shutdown;
use std::os::fd::OwnedFd;
use std::os::unix::net::UnixStream;
use std::os::unix::process::{CommandExt, ExitStatusExt};
use std::process::{Child, ChildStderr, ChildStdout, Command, ExitStatus, Stdio};
use std::sync::atomic::{AtomicU32, Ordering};
use std::time::{Duration, Instant};

use parking_lot::Mutex;
use rustix::process::{
    Pid, Signal, WaitId, WaitIdOptions, kill_process_group, setpriority_process, waitid,
};

use super::cgroup::{Cgroups, JobGroup};
use super::job::Job;
use super::level::{Level, Sandbox};
use super::walls::User;
use super::{Fate, LAUNCHER, NAMESPACES};

/// The nice value of a job that gives way to others (`man 7 sched`).
const NICENESS: i32 = 10;
/// If the machine is busy, a job gets as much CPU time as this many busy threads. A job that gives
/// way gets as much as one.
const CPU_THREADS: u64 = 8;
const NOBODY: u32 = 65_534;

/// A running job.
#[derive(Debug)]
pub(crate) struct JobProcess {
    /// The job itself, or the launcher above it. It leads a process group of its own.
    leader: Child,
    /// The connection to the launcher and the init process. When it closes, they end everything.
    control: Option<UnixStream>,
    pub(crate) cgroup: Option<JobGroup>,
    /// How the leader ended. Once this is set, its PID may belong to another process.
    status: Option<ExitStatus>,
}

/// The grader's ends of the pipes: stdout carries the record, and stderr everything that is
/// printed.
pub(crate) struct Pipes {
    /// For more input. `None` if the job takes no more.
    pub(crate) input: Option<Box<dyn Write + Send>>,
    pub(crate) record: ChildStdout,
    pub(crate) output: ChildStderr,
}

impl JobProcess {
    /// Starts `job`.
    pub(crate) fn start(job: &Job, sandbox: Sandbox) -> io::Result<(Self, Pipes)> {
        let none = || io::Error::other("the system gave no pipe, or there is no program");
        let (mut command, control, cgroup) = match sandbox.level {
            Level::OnlyWatched => (job.command().ok_or_else(none)?, None, None),
            Level::Contained => below_launcher(job, sandbox)?,
        };
        command.stdout(Stdio::piped()).stderr(Stdio::piped()).process_group(0);
        // Systems other than Linux set close-on-exec on a new pipe in a second step. A job that is
        // spawned in between would keep the pipe open, and the grader would wait for that job too.
        static SPAWNING: Mutex<()> = Mutex::new(());
        let spawning = (!cfg!(target_os = "linux")).then(|| SPAWNING.lock());
        let mut leader = command.spawn()?;
        drop(spawning);
        if job.gives_way {
            // If the system refuses this, the job only disturbs the others a little more.
            let _ = setpriority_process(Some(Pid::from_child(&leader)), NICENESS);
        }
        let mut input = leader.stdin.take();
        if let Some(input) = &mut input {
            // If the process is already dead, its record will be missing.
            let _ = input.write_all(job.input.as_bytes());
        }
        let input: Option<Box<dyn Write + Send>> = match (&control, input) {
            _ if !job.takes_more => None,
            // The init process forwards the control socket to the job's stdin.
            (Some(control), _) => Some(Box::new(control.try_clone()?)),
            (None, input) => input.map(|input| Box::new(input) as _),
        };
        let record = leader.stdout.take().ok_or_else(none)?;
        let output = leader.stderr.take().ok_or_else(none)?;
        Ok((JobProcess { leader, control, cgroup, status: None }, Pipes { input, record, output }))
    }

    /// The PID of the leader, which is also the ID of its process group.
    pub(crate) fn id(&self) -> u32 {
        self.leader.id()
    }

    /// The number of processes in the sandbox if the job starts no others.
    pub(crate) fn processes(&self) -> u64 {
        if self.control.is_some() { 3 } else { 1 } // with the launcher and the init process
    }

    /// Whether the leader has ended. This does not reap it, so the system cannot reuse its PID,
    /// which is also the ID of the group, before [`JobProcess::end`] signals that group.
    pub(crate) fn has_ended(&self) -> io::Result<bool> {
        let options = WaitIdOptions::EXITED | WaitIdOptions::NOHANG | WaitIdOptions::NOWAIT;
        Ok(waitid(WaitId::Pid(Pid::from_child(&self.leader)), options)?.is_some())
    }

    /// Ends all processes that still run, and returns how the job ended. An error means that the
    /// job never began. Without a sandbox, a process that has left the group (`setsid`) goes on.
    pub(crate) fn end(&mut self) -> io::Result<ExitStatus> {
        let Some(control) = self.control.take() else { return self.end_group() };
        let fate = if self.has_ended()? { Some(fate(&control)) } else { None };
        // `Pipes::input` may be a duplicate of this socket, so closing it would not be enough.
        let _ = control.shutdown(Shutdown::Both);
        // The launcher ends its descendants and then itself. If there are thousands of busy
        // processes, it would hardly get a core, so the grader ends the cgroup itself.
        if fate.is_none()
            && let Some(cgroup) = &self.cgroup
        {
            cgroup.end();
        }
        let by = Instant::now() + Duration::from_secs(10);
        while !self.has_ended()? && Instant::now() < by {
            std::thread::sleep(Duration::from_millis(1));
        }
        let status = self.end_group()?;
        match fate {
            Some(Some(fate)) => fate.map(ExitStatus::from_raw).map_err(io::Error::other),
            Some(None) => {
                let how = how_it_ended(status);
                Err(io::Error::other(format!("the sandbox ended without a report, with {how}")))
            }
            None => Ok(status), // the grader stopped it, so the exit code does not matter
        }
    }

    fn end_group(&mut self) -> io::Result<ExitStatus> {
        if let Some(status) = self.status {
            return Ok(status);
        }
        // This fails only if all of them have already ended.
        let _ = kill_process_group(Pid::from_child(&self.leader), Signal::KILL);
        Ok(*self.status.insert(self.leader.wait()?))
    }
}

impl Drop for JobProcess {
    fn drop(&mut self) {
        let _ = self.end(); // the exit status is not needed any more
    }
}

/// The command that starts the launcher, which gets `job` on its stdin.
fn below_launcher(
    job: &Job,
    sandbox: Sandbox,
) -> io::Result<(Command, Option<UnixStream>, Option<JobGroup>)> {
    let (mut control, theirs) = UnixStream::pair()?;
    control.write_all((serde_json::to_string(&(job, sandbox.walls))? + "\n").as_bytes())?;
    let limits = &job.limits;
    let cpu_threads = if job.gives_way { 1 } else { CPU_THREADS };
    let group = |cgroups: &Cgroups| cgroups.group(limits.memory_bytes, limits.tasks, cpu_threads);
    let cgroup = sandbox.cgroups.map(group);
    let cgroup = cgroup.transpose()?;
    let user = match sandbox.walls.user {
        User::Own if job.is_run => unused_user().to_string(),
        User::Nobody if job.is_run => NOBODY.to_string(),
        _ => "-".to_owned(),
    };
    let mut command = Command::new("/proc/self/exe");
    command.arg0("grader").env_clear().stdin(OwnedFd::from(theirs));
    command.args([LAUNCHER, if sandbox.walls.has_namespaces { NAMESPACES } else { "-" }, &user]);
    command.args(cgroup.iter().flat_map(JobGroup::procs_files));
    Ok((command, Some(control), cgroup))
}

/// A UID that no other process has, as far as the grader can know. It combines the grader's PID
/// with a counter, so that graders on the same machine do not share one.
fn unused_user() -> u32 {
    static NEXT: AtomicU32 = AtomicU32::new(0);
    let number = NEXT.fetch_add(1, Ordering::Relaxed) % 1000;
    1_000_000_000 + std::process::id() % 1_000_000 * 1000 + number
}

/// Reads how the job ended, from the first line that the init process or the launcher has sent.
fn fate(control: &UnixStream) -> Option<Fate> {
    // All processes that can write here have ended, so the whole text is there.
    control.set_nonblocking(true).ok()?;
    let mut text = String::new();
    let _ = control.take(64 * 1024).read_to_string(&mut text); // it fails at the end of the text
    serde_json::from_str(text.lines().next()?).ok()
}

/// How a process ended, as text: `exit code 3`, `signal 6 (SIGABRT)`.
pub(crate) fn how_it_ended(status: ExitStatus) -> String {
    let text = status.to_string().replace(" (core dumped)", "");
    text.replace("exit status: ", "exit code ").replace("signal: ", "signal ")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_end_of_a_process_is_told_in_words() {
        let describe = |raw| how_it_ended(ExitStatus::from_raw(raw));
        assert_eq!(describe(3 << 8), "exit code 3");
        assert_eq!(describe(6), "signal 6 (SIGABRT)");
        assert_eq!(describe(6 | 0x80), "signal 6 (SIGABRT)", "with a core file");
    }
}
