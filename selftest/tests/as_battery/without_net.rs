//! The battery's output on a system without the safety net, and for tools such as nextest.

use std::hint::black_box;
use std::process::{ExitCode, Stdio};
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};

use lab_tests::TESTS;
use labapi::{ApplyMsg, Persister};
use labrpc::ClientEnd;
use labrt::channel::Sender;
use labrt::thread;
use labrt::time::Duration;
use libtest_mimic::Trial;

use crate::idle::{Behaviour, submission};
use crate::process::{ProcessOutput, battery};

/// Runs the battery with the submission of this name, if this file has it.
pub(crate) fn battery_of(submission_name: &str) -> Option<ExitCode> {
    let submission = match submission_name {
        "recurses" => submission::<Recurses>(),
        "remembers" => submission::<RemembersOtherRuns>(),
        _ => return None,
    };
    Some(lab_tests::main(submission))
}

pub(crate) fn trials() -> Vec<Trial> {
    let trial = |name: &str, test: fn()| {
        Trial::test(name, move || {
            test();
            Ok(())
        })
    };
    vec![
        trial("a_stack_overflow_gets_a_hint", a_stack_overflow_gets_a_hint),
        trial("a_run_that_differs_gets_a_cause", a_run_that_differs_gets_a_cause),
        trial("tests_of_a_missing_part_are_ignored", tests_of_a_missing_part_are_ignored),
        trial("the_list_may_go_to_a_closed_pipe", the_list_may_go_to_a_closed_pipe),
    ]
}

struct Recurses;

#[allow(unconditional_recursion)]
fn start_election(term: u64) -> u64 {
    black_box(start_election(black_box(term + 1))) + 1
}

impl Behaviour for Recurses {
    fn make(_: Vec<ClientEnd>, _: usize, _: Arc<Persister>, _: Sender<ApplyMsg>) -> Self {
        thread::spawn(|| start_election(1));
        Self
    }
}

struct RemembersOtherRuns;

impl Behaviour for RemembersOtherRuns {
    fn make(_: Vec<ClientEnd>, _: usize, _: Arc<Persister>, _: Sender<ApplyMsg>) -> Self {
        static MADE: AtomicU64 = AtomicU64::new(1);
        thread::spawn(|| thread::sleep(Duration::from_millis(MADE.fetch_add(1, Ordering::SeqCst))));
        Self
    }
}

fn run(submission: &str, args: &[&str]) -> ProcessOutput {
    let mut battery = battery(submission, args).with("LABRT_SAFETY_NET", "off");
    battery.0.output().expect("this binary can be run").into()
}

fn a_stack_overflow_gets_a_hint() {
    let ran = run("recurses", &["initial_election"]);
    assert!(ran.ends_with(101).out.contains("usually a stack overflow"), "{}", ran.out);
}

fn a_run_that_differs_gets_a_cause() {
    let ran = run("remembers", &["initial_election"]);
    let cause = "repeated; does the code depend on a clock of std, a static, a file or an address?";
    assert!(ran.ends_with(101).out.contains(cause), "{}", ran.out);
}

fn tests_of_a_missing_part_are_ignored() {
    let ignored = TESTS.iter().filter(|test| test.part.starts_with(['1', '4']));
    let expected: String = ignored.map(|test| format!("{}: test\n", test.name)).collect();
    assert!(expected.contains("4B::"), "{expected}");
    assert_eq!(run("reference", &["--list", "--format=terse", "--ignored"]).out, expected);
}

fn the_list_may_go_to_a_closed_pipe() {
    let (reader, writer) = std::io::pipe().expect("a pipe");
    drop(reader);
    let mut listing = battery("reference", &["--list"]).0;
    let ran =
        listing.stdout(writer).stderr(Stdio::piped()).output().expect("this binary can be run");
    assert_eq!(ProcessOutput::from(ran).ends_with(0).err, "");
}
