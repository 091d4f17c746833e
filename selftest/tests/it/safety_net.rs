//! Reports of the safety net (Linux with glibc), which ends endless loops and stack overflows.

use std::hint::black_box;
use std::sync::Arc;

use labapi::{ApplyMsg, Persister};
use labrpc::ClientEnd;
use labrt::channel::Sender;
use labrt::thread;
use labrt::time::Duration;
use labrt_host::{Limits, RunConfig};

use crate::broken::{Behaviour, submission};

/// Its ticker loops forever, without a call to labrt.
struct LoopsForEver;

impl Behaviour for LoopsForEver {
    fn make(_: Vec<ClientEnd>, me: usize, _: Arc<Persister>, _: Sender<ApplyMsg>) -> Self {
        thread::spawn(move || {
            thread::sleep(Duration::from_millis(100));
            let mut leader = me;
            while black_box(leader) == me {
                leader = black_box(me);
            }
        });
        Self
    }
}

/// After a failed election, the candidate retries, in a recursive call.
struct StandsAgainForEver;

#[allow(unconditional_recursion)]
fn start_election(term: u64) -> u64 {
    black_box(start_election(black_box(term + 1))) + 1
}

impl Behaviour for StandsAgainForEver {
    fn make(_: Vec<ClientEnd>, _: usize, _: Arc<Persister>, _: Sender<ApplyMsg>) -> Self {
        thread::spawn(|| {
            thread::sleep(Duration::from_millis(100));
            start_election(1)
        });
        Self
    }
}

fn run<B: Behaviour>() {
    let limits = Limits { stuck: std::time::Duration::from_millis(250), ..Limits::default() };
    let test = lab_tests::TESTS.iter().find(|test| test.name == "2A::initial_election");
    let config = RunConfig { limits, ..RunConfig::virtual_time(7) };
    crate::common::run_test(test.expect("a test"), submission::<B>(), &config);
}

/// Calls `run` in a child process, which the run must end, and returns that process's output. A
/// test can call this only once.
fn last_output<P: FnOnce()>(run: P) -> String {
    const CHILD: &str = "LAB_TESTS_CHILD";
    // The name of the closure's type is the crate's name, the test's name and `{{closure}}`.
    let test = std::any::type_name::<P>().trim_end_matches("::{{closure}}");
    let test = test.split_once("::").map_or(test, |(_, test)| test);
    if std::env::var_os(CHILD).is_some() {
        run();
        std::process::exit(0);
    }
    let program = std::env::current_exe().expect("a test knows its own path");
    let child =
        std::process::Command::new(program).args(["--exact", test]).env(CHILD, test).output();
    let child = child.expect("the test's own program can be started");
    assert!(!child.status.success(), "the run ends its process: {child:?}");
    String::from_utf8_lossy(&child.stderr).into_owned()
}

/// Checks that the text names the problem, the machine, and a line in `function`.
#[track_caller]
fn assert_stopped(text: &str, what: &str, function: &str) {
    assert!(text.contains(&format!("{what}, thread 'safety_net.rs:")), "{text}");
    assert!(text.contains(" of machine 'server 0"), "the text names the machine: {text}");
    assert!(
        text.contains(" at selftest/tests/it/safety_net.rs:"),
        "the text names the line: {text}"
    );
    assert!(text.contains(function), "the text names the function: {text}");
}

#[test]
fn a_loop_that_never_ends_is_named() {
    let text = last_output(|| {
        run::<LoopsForEver>();
    });
    assert_stopped(&text, "a lab thread reaches no scheduling point", "LoopsForEver");
}

#[test]
fn a_stack_overflow_is_named() {
    let text = last_output(|| {
        run::<StandsAgainForEver>();
    });
    assert_stopped(&text, "stack overflow", "start_election");
}
