//! Runs one test in its own process. This captures the output, isolates a crash, and enforces a
//! time limit.

use std::io::{self, BufRead, BufReader, PipeReader, Write};
use std::process::{Child, Command, ExitStatus, Stdio};
use std::sync::OnceLock;
use std::thread;
use std::time::{Duration, Instant};

use clap::ValueEnum;
use lab_record::{ClockKind, RunSummary, STUCK_IN_DEBUG};
use lab_report::{Fact, FactKind, Failure, FailureKind, Verdict, busy_loop_notice};
use parking_lot::Mutex;
use serde::{Deserialize, Serialize};

use crate::args::Detail;
use crate::failure::Replay;
use crate::folders::read_source;
use crate::test::Test;
use crate::test_run::TestRun;
use crate::trial::Settings;

/// A child prints its result on a line that begins with this.
const RESULT_MARK: &str = "\u{1e}result ";

/// The result of a test in a child process.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub(crate) struct TestResult {
    pub(crate) summary: RunSummary,
    /// The last line of a test that passed, with its statistics.
    pub(crate) closing_line: String,
    /// The output of the process. It ends with the text of the failure, if there is one.
    #[serde(skip)]
    pub(crate) printed: String,
}

/// The exit code if all tests passed.
pub(crate) const PASSED: u8 = 0;
/// The exit code if a test did not pass and the process has reported it.
pub(crate) const NOT_PASSED: u8 = 101;

// `lab_record` has a copy of this exit code, because the grader cannot see the runtime's constant.
const _: () = assert!(STUCK_IN_DEBUG == labrt_host::watch::STUCK_IN_DEBUG);

/// A child process is killed after this time. All runs have shorter limits of their own, so this
/// catches only a process that can no longer check its clock.
const PROCESS_LIMIT: Duration = Duration::from_secs(660);

/// Prints the result of a run for the process that started this one.
pub(crate) fn send_to_parent(run: &TestRun, clock: ClockKind) {
    let closing_line = run.text().lines().last().unwrap_or_default().to_owned();
    let result = TestResult { summary: run.summary(clock), closing_line, printed: String::new() };
    let json = serde_json::to_string(&result).expect("strings and numbers are always JSON");
    println!("{RESULT_MARK}{json}");
}

/// One test, to be run in a process of this binary.
#[derive(Clone, Copy)]
pub(crate) struct ChildRun {
    pub(crate) test: Test,
    pub(crate) replay: Replay,
    pub(crate) detail: Detail,
    /// Whether its output is shown while it runs. The result then does not repeat it.
    pub(crate) is_shown: bool,
    /// Whether the test has run before, and has then warned about a busy loop if it has one.
    pub(crate) is_repeat: bool,
}

/// Runs the test, and waits for it.
pub(crate) fn run_in_child(child: ChildRun) -> TestResult {
    attempt(child, Settings::default())
}

fn attempt(child: ChildRun, settings: Settings) -> TestResult {
    let ChildRun { ref test, replay, is_shown, .. } = child;
    let failure = |outcome, kind, symptom: String| Failure {
        kind: Some(kind),
        replay: replay.command(test),
        ..Failure::new(test.name, outcome, symptom)
    };
    let (Output { printed: output, result }, status) = match run(child, settings) {
        Ok(ended) => ended,
        Err(error) => {
            let symptom = format!("the test's process cannot be run: {error}");
            return without_result(
                "",
                failure(Verdict::FrameworkError, FailureKind::LabError, symptom),
            );
        }
    };
    let mut printed = if is_shown { String::new() } else { output.clone() };
    let aborted = |symptom: String| failure(Verdict::Aborted, FailureKind::ProcessEnded, symptom);
    let has_recorded_state = !settings.omits_state && replay.clock == ClockKind::Virtual;
    if has_recorded_state && status.and_then(|it| it.code()) == Some(STUCK_IN_DEBUG) {
        return attempt(child, Settings { omits_state: true, ..settings });
    }
    let Some(status) = status else {
        let symptom = format!("its process did not end within {} s", PROCESS_LIMIT.as_secs());
        return without_result(
            &printed,
            failure(Verdict::Aborted, FailureKind::WallLimit, symptom),
        );
    };
    let code = status.code().and_then(|code| u8::try_from(code).ok());
    match (result, code) {
        (Some(result), Some(PASSED)) => TestResult { printed, ..result },
        (Some(result), _) if result.summary.outcome != Verdict::Pass => {
            if code != Some(NOT_PASSED) {
                printed.push_str("picture none: the process ended while it was made");
            }
            TestResult { printed, ..result }
        }
        (None, Some(PASSED)) => {
            without_result(&printed, aborted("its process exited before the test was over".into()))
        }
        _ => {
            let mut failure = aborted(format!("its process ended early: {status}"));
            if let Some(message) = failure.take_last_output(&output) {
                failure.quote(read_source);
                printed.truncate(message.min(printed.len()));
            } else if is_memory_fault(status) {
                let text = "in safe Rust that is usually a stack overflow: does a function call \
                             itself without end?";
                failure.facts.push(Fact::new(FactKind::Seen, text));
            }
            without_result(&printed, failure)
        }
    }
}

/// The result of a child process that reported no result of its own.
fn without_result(printed: &str, failure: Failure) -> TestResult {
    let printed = format!("{printed}{failure}");
    TestResult { summary: RunSummary::not_passed(failure), closing_line: String::new(), printed }
}

/// Whether the process died of an invalid memory access. Without the runtime's safety net, that is
/// the only sign of a stack overflow.
fn is_memory_fault(status: ExitStatus) -> bool {
    #[cfg(unix)]
    {
        const SIGSEGV: i32 = 11;
        const SIGBUS: i32 = if cfg!(target_os = "linux") { 7 } else { 10 };
        matches!(std::os::unix::process::ExitStatusExt::signal(&status), Some(SIGSEGV | SIGBUS))
    }
    #[cfg(windows)]
    {
        const ACCESS_VIOLATION: u32 = 0xC000_0005;
        const STACK_OVERFLOW: u32 = 0xC000_00FD;
        matches!(status.code().map(i32::cast_unsigned), Some(ACCESS_VIOLATION | STACK_OVERFLOW))
    }
}

/// Starts the process, with one pipe for both of its streams.
fn spawn(child: ChildRun, settings: Settings) -> io::Result<(Child, PipeReader)> {
    let ChildRun { test, replay, detail, .. } = child;
    // macOS sets close-on-exec on a pipe in a second step. A child that another thread spawns in
    // between would keep the pipe open, and this test would seem to last as long as that child.
    static SPAWNING: Mutex<()> = Mutex::new(());
    let _spawning = SPAWNING.lock();
    let (reader, writer) = io::pipe()?;
    // The `Command` owns the pipe's write ends. It is dropped after this statement, so the reader
    // sees the end of the pipe when the child exits.
    let child = Command::new(std::env::current_exe()?)
        .args(["--in-process", "--exact", test.name, "--clock", replay.clock.name()])
        .args(detail.to_possible_value().map(|it| format!("--as-child={}", it.get_name())))
        .args(replay.fails_on.map(|it| format!("--fail-on={}", it.name())))
        .args(["--seed", &replay.seed.to_string()])
        .args(["--trials", &test.trial_count().to_string()])
        .args(settings.omits_state.then_some("--without-state"))
        .stdin(Stdio::null())
        .stdout(writer.try_clone()?)
        .stderr(writer)
        .spawn()?;
    Ok((child, reader))
}

/// Runs the child, and returns the output of both streams and the exit status. The status is `None`
/// if the child was killed at the time limit.
fn run(run: ChildRun, settings: Settings) -> io::Result<(Output, Option<ExitStatus>)> {
    let (mut child, reader) = spawn(run, settings)?;
    let waiting = thread::current();
    let began = Instant::now();
    let printed = OnceLock::new();
    thread::scope(|scope| {
        let reading = thread::Builder::new().spawn_scoped(scope, || {
            printed.get_or_init(|| read(reader, run));
            waiting.unpark();
        });
        if let Err(refusal) = reading {
            child.kill()?;
            child.wait()?;
            return Err(refusal);
        }
        // The end of the output shows that the child is exiting.
        while printed.get().is_none() && began.elapsed() < PROCESS_LIMIT {
            thread::park_timeout(PROCESS_LIMIT.saturating_sub(began.elapsed()));
        }
        let is_in_time = printed.get().is_some();
        if !is_in_time {
            child.kill()?;
        }
        let status = child.wait()?;
        Ok((printed.wait().clone(), is_in_time.then_some(status)))
    })
}

#[derive(Clone)]
struct Output {
    printed: String,
    result: Option<TestResult>,
}

/// Reads all output, until no process can write any more.
fn read(reader: PipeReader, ChildRun { test, is_shown, is_repeat, .. }: ChildRun) -> Output {
    let mut reader = BufReader::new(reader);
    let mut line = Vec::new();
    let mut bytes = Vec::new();
    let mut result = None;
    let mut has_warned = is_repeat;
    while let Ok(1..) = reader.read_until(b'\n', &mut line) {
        if let Some(json) = line.strip_prefix(RESULT_MARK.as_bytes()) {
            result = serde_json::from_slice(json).ok();
            line.clear();
        } else if is_shown {
            // A closed stdout does not change the verdict.
            let _ = io::stdout().write_all(&line);
        } else if !has_warned
            && let Some(notice) = busy_loop_notice(&String::from_utf8_lossy(&line))
        {
            // The test may take minutes, so print the warning now instead of at its end.
            let _ = writeln!(io::stderr(), "warning: {} is slow: {notice}", test.name);
            has_warned = true;
        }
        bytes.append(&mut line);
    }
    Output { printed: String::from_utf8_lossy(&bytes).into_owned(), result }
}
