//! Test helpers: `file:line` texts, child processes for runs that end theirs, and short limits.

use std::process::{Command, Output};
use std::time::Duration;

use labrt_host::{Limits, RunConfig, RunError};

/// Names the test whose program this process must run.
const CHILD: &str = "LABRT_TEST_CHILD";

pub(crate) const STUCK: Duration = Duration::from_millis(250);

/// `file:line` of the line `below` this one, as the safety net writes it.
macro_rules! place {
    ($below:expr) => {
        format!("{}:{}", file!(), line!() + $below)
    };
}
pub(crate) use place;

/// A configuration under which a stuck run is found soon.
pub(crate) fn config(seed: u64) -> RunConfig {
    RunConfig {
        limits: Limits { stuck: STUCK, ..Limits::default() },
        ..RunConfig::virtual_time(seed)
    }
}

/// Checks that the failure names this thread, and that its message names this place.
pub(crate) fn assert_names(failure: &RunError, thread: &str, place: &str) {
    assert_eq!(failure.thread.as_deref(), Some(thread), "the thread in\n{failure}");
    let is_place = |word: &str| {
        word.trim_end_matches([',', ':', ';']) == place || word.starts_with(&format!("{place}:"))
    };
    assert!(failure.message.split_whitespace().any(is_place), "{place} in\n{failure}");
}

/// Whether [`in_child`] started this process for this test.
pub(crate) fn is_child(test: &str) -> bool {
    std::env::var(CHILD).is_ok_and(|child| child == test)
}

/// A command that runs the test of this name.
pub(crate) fn child(test: &str, environment: &[(&str, &str)]) -> Command {
    let mut command = Command::new(std::env::current_exe().expect("a test knows its own path"));
    command.args(["--exact", test, "--nocapture", "--test-threads=1"]);
    command.env(CHILD, test).envs(environment.iter().copied());
    command
}

/// Runs the test of this name in a process of its own.
pub(crate) fn in_child(test: &str, environment: &[(&str, &str)]) -> Output {
    child(test, environment).output().expect("the test's own program can be started")
}

/// The value that a child printed after `key=`.
pub(crate) fn printed<'a>(output: &'a str, key: &str) -> &'a str {
    let line = output.lines().find_map(|line| line.split_once(key)?.1.strip_prefix('='));
    line.unwrap_or_else(|| panic!("no {key} in\n{output}"))
}

/// Runs this program in a process of its own, which it must end, and returns what the process
/// prints. Use this once in a test.
#[track_caller]
pub(crate) fn last_output<P: FnOnce()>(program: P) -> String {
    last_output_with(program, &[])
}

/// Like [`last_output`], with these environment variables.
#[track_caller]
pub(crate) fn last_output_with<P: FnOnce()>(program: P, environment: &[(&str, &str)]) -> String {
    // The name of the closure's type is the crate's name, the test's name and `{{closure}}`.
    let test = std::any::type_name::<P>().trim_end_matches("::{{closure}}");
    let test = test.split_once("::").map_or(test, |(_, test)| test);
    if is_child(test) {
        program();
        std::process::exit(0);
    }
    let output = in_child(test, environment);
    assert!(!output.status.success(), "the run ends its process: {output:?}");
    String::from_utf8_lossy(&output.stderr).into_owned()
}

/// Checks that the message names the kind of failure, the thread, and one of the `lines` lines from
/// `place` on.
#[track_caller]
pub(crate) fn assert_tells(text: &str, what: &str, thread: &str, place: &str, lines: u32) {
    assert!(text.contains(&format!("{what}, thread '{thread}'")), "{what}, '{thread}' in\n{text}");
    let (file, first) = place.rsplit_once(':').expect("a place is file:line");
    let first: u32 = first.parse().expect("a line is a number");
    let named = (first..first + lines).any(|line| text.contains(&format!("at {file}:{line}")));
    assert!(named, "{place} or the {lines} lines from there in\n{text}");
}
