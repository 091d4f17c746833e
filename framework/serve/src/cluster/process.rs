//! The process of one server, through its kills and restarts.

use std::fs::File;
use std::io::{self, Read, Seek, SeekFrom, Write};
use std::path::PathBuf;
use std::process::{Child, Command, Stdio};

use crate::inside::Inside;
use crate::server::{APART, CUT_OFF, RECONNECT};

/// How much of the end of a server's output is searched for the reason why it exited.
const TAIL_BYTES: u64 = 16 << 10;
/// How many lines are shown if it printed no reason.
const TAIL_LINES: usize = 10;

#[derive(Debug)]
pub(super) struct Process {
    program: PathBuf,
    args: Vec<std::ffi::OsString>,
    /// The file that gets the server's stdout and stderr, and the offset at which its latest start
    /// began.
    log: PathBuf,
    log_offset: u64,
    child: Option<Child>,
    /// Whether the server is cut off. A cut lasts through restarts, like an unplugged cable.
    pub(super) is_cut_off: bool,
    /// The servers on the other sides of a partition. A partition also lasts through restarts.
    apart: Vec<usize>,
    /// Whether a page shows this server, and the server's latest answer to `GET /inside`.
    pub(super) is_shown: bool,
    pub(super) inside: Option<Inside>,
    /// Why the process exited, if it did so by itself.
    pub(super) exit_reason: Option<String>,
}

impl Process {
    pub(super) fn new(program: PathBuf, args: Vec<std::ffi::OsString>, log: PathBuf) -> Self {
        Self {
            program,
            args,
            log,
            log_offset: 0,
            child: None,
            is_cut_off: false,
            apart: Vec::new(),
            is_shown: false,
            inside: None,
            exit_reason: None,
        }
    }

    /// The process ID, if the server is running.
    pub(super) fn id(&self) -> Option<u32> {
        self.child.as_ref().map(Child::id)
    }

    /// Starts the process, unless it is running.
    pub(super) fn start(&mut self) -> io::Result<()> {
        if self.child.is_some() {
            return Ok(());
        }
        let log = File::options().create(true).append(true).open(&self.log)?;
        self.log_offset = log.metadata()?.len();
        let mut command = Command::new(&self.program);
        command.args(&self.args).args(self.is_cut_off.then_some("--cut-off"));
        command.args(self.apart.iter().map(|server| format!("--apart={server}")));
        if self.is_shown {
            // The log stays here too, because the new process may be killed before it reports one.
            self.inside.iter_mut().for_each(Inside::keep_only_log);
            let log = self.inside.as_ref().map(|inside| inside.log.clone()).unwrap_or_default();
            command.arg("--shown").arg(serde_json::to_string(&log)?);
        }
        command.stdin(Stdio::piped()).stdout(log.try_clone()?).stderr(log);
        // Ctrl-C must reach only `cluster`, which would otherwise see its servers die.
        #[cfg(unix)]
        std::os::unix::process::CommandExt::process_group(&mut command, 0);
        self.child = Some(command.spawn()?);
        self.exit_reason = None;
        Ok(())
    }

    /// Sends SIGKILL, and waits for the process to exit. Returns whether it was running.
    pub(super) fn kill(&mut self) -> bool {
        self.notice_end();
        let Some(mut child) = self.child.take() else { return false };
        let _ = child.kill();
        let _ = child.wait();
        // After a panic, a server waits a moment for its threads. The kill must not hide that panic.
        self.exit_reason = reason(&self.output()).map(|why| format!("was already ending\n{why}"));
        true
    }

    pub(super) fn cut_off(&mut self) {
        self.is_cut_off = true;
        self.order(CUT_OFF);
    }

    pub(super) fn reconnect(&mut self) {
        self.is_cut_off = false;
        self.order(RECONNECT);
    }

    pub(super) fn apart(&self) -> &[usize] {
        &self.apart
    }

    pub(super) fn keep_apart(&mut self, servers: Vec<usize>) {
        let numbers: String = servers.iter().map(|server| format!(" {server}")).collect();
        self.order(&format!("{APART}{numbers}"));
        self.apart = servers;
    }

    fn order(&mut self, order: &str) {
        if let Some(stdin) = self.child.as_mut().and_then(|child| child.stdin.as_mut()) {
            let _ = writeln!(stdin, "{order}"); // It fails only if the process has ended.
        }
    }

    /// Sets `exit_reason`, if the process has ended.
    pub(super) fn notice_end(&mut self) {
        let Some(Ok(Some(status))) = self.child.as_mut().map(Child::try_wait) else { return };
        self.child = None;
        self.inside.iter_mut().for_each(|inside| inside.log.keep_only_committed());
        let output = self.output();
        let lines: Vec<&str> = output.lines().collect();
        let tail = lines[lines.len().saturating_sub(TAIL_LINES)..].join("\n");
        let text = reason(&output).unwrap_or(&tail);
        self.exit_reason = Some(format!("has ended by itself, with {status}\n{text}"));
    }

    /// The end of the server's output since its latest start.
    fn output(&self) -> String {
        let read = || {
            let mut file = File::open(&self.log)?;
            let from = file.metadata()?.len().saturating_sub(TAIL_BYTES).max(self.log_offset);
            file.seek(SeekFrom::Start(from))?;
            let mut bytes = Vec::new();
            file.read_to_end(&mut bytes)?;
            io::Result::Ok(String::from_utf8_lossy(&bytes).into_owned())
        };
        read().unwrap_or_else(|error| format!("its output cannot be read: {error}"))
    }
}

impl Drop for Process {
    fn drop(&mut self) {
        self.kill();
    }
}

/// The error with which `serve` has ended, if its output has one.
fn reason(output: &str) -> Option<&str> {
    let kinds = ["error[server]: ", "error[disk]: ", "error[network]: ", "error[system]: "];
    let at = kinds.iter().filter_map(|kind| output.rfind(kind)).max()?;
    Some(output[at..].trim_end())
}
