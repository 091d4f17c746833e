//! Prints a failure and ends the process, for a run that cannot be ended in any other way.

use std::io::Write as _;
use std::time::Duration;

use super::heartbeat::Heartbeat;
use crate::backtraces::{self, LabFrame};
use crate::engine::state::Engine;
use crate::engine::task_id::NOBODY;
use crate::run_error::{RunError, RunErrorKind};

/// Prints the failure of the stopped thread, with `frames` as its backtrace, and ends the process.
/// The message names the thread if `engine` is given, and the thread was not stopped inside it.
pub(super) fn end_process(
    heartbeat: &Heartbeat,
    engine: Option<&Engine>,
    kind: RunErrorKind,
    message: String,
    frames: &[LabFrame],
) -> ! {
    let mut failure = RunError::without_thread(kind, message);
    failure.backtrace = (!frames.is_empty()).then(|| backtraces::in_lines(frames));
    if let Some(engine) = engine
        && !engine.is_in_use()
    {
        engine.with(|s| {
            let (thread, machine) = s.names_of(s.running);
            failure.thread = (s.running != NOBODY).then_some(thread);
            failure.machine = machine;
            failure.at = Duration::from_nanos(s.now);
        });
    }
    let text = format!("seed {} under the Virtual clock: {failure}", heartbeat.seed);
    abort_with(text.as_bytes())
}

/// Like `end_process`, but without a name or a line. The stopped thread calls this itself if the
/// watchdog waits for a lock that the thread holds. Runs in a signal handler, so it allocates
/// nothing.
pub(super) fn end_process_unnamed(heartbeat: &Heartbeat, has_overflowed: bool) -> ! {
    let (kind, fact) = if has_overflowed {
        (RunErrorKind::StackOverflow, "a lab thread's stack is used up")
    } else {
        (RunErrorKind::Stuck, "a lab thread loops or waits forever")
    };
    let mut text = [0; 512];
    let mut rest = &mut text[..];
    let _ = write!(
        rest,
        "seed {} under the Virtual clock: {}
  {fact}
  it holds a lock, malloc's as a rule, without which no line can be named
",
        heartbeat.seed,
        kind.title(),
    );
    let unused = rest.len();
    abort_with(&text[..text.len() - unused])
}

fn abort_with(text: &[u8]) -> ! {
    crate::engine::watchdog::stuck_debug::exit_if_describing();
    // Not through std: the thread may hold its lock on stderr.
    let _ = rustix::io::write(rustix::stdio::stderr(), text);
    std::process::abort()
}
