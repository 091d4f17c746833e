//! The battery's output about a loop that polls without a sleep.

use std::process::ExitCode;
use std::sync::Arc;

use labapi::{ApplyMsg, Persister};
use labrpc::ClientEnd;
use labrt::channel::Sender;
use labrt::thread;
use libtest_mimic::Trial;

use crate::idle::{Behaviour, submission};
use crate::process::{ProcessOutput, battery};

/// Runs the battery with the submission of this name, if this file has it.
pub(crate) fn battery_of(submission_name: &str) -> Option<ExitCode> {
    match submission_name {
        "polls" => Some(lab_tests::main(submission::<Polls<2_500_000>>())),
        "polls longer" => Some(lab_tests::main(submission::<Polls<3_500_000>>())),
        _ => None,
    }
}

pub(crate) fn trials() -> Vec<Trial> {
    vec![
        Trial::test("only_a_busy_loop_gets_a_warning", || {
            only_a_busy_loop_gets_a_warning();
            Ok(())
        }),
        Trial::test("a_very_long_run_gets_a_picture_only_on_request", || {
            a_very_long_run_gets_a_picture_only_on_request();
            Ok(())
        }),
    ]
}

struct Polls<const COUNT: u32>;

const LINE_OF_LOOP: u32 = line!() + 5;

impl<const COUNT: u32> Behaviour for Polls<COUNT> {
    fn make(_: Vec<ClientEnd>, me: usize, _: Arc<Persister>, _: Sender<ApplyMsg>) -> Self {
        if me == 0 {
            thread::spawn(|| (0..COUNT).for_each(|_| thread::yield_now()));
        }
        Self
    }
}

fn warnings(submission: &str) -> String {
    let mut battery = battery(submission, &["2A::initial_election", "--seed", "1"]);
    ProcessOutput::from(battery.0.output().expect("this binary can be run")).err
}

fn only_a_busy_loop_gets_a_warning() {
    let text = warnings("polls");
    assert_eq!(text.matches("warning: 2A::initial_election is slow: ").count(), 1, "{text}");
    assert!(text.contains(&format!("is at {}:{LINE_OF_LOOP}:", file!())), "{text}");
    assert!(!warnings("reference").contains("is slow"));
}

fn a_very_long_run_gets_a_picture_only_on_request() {
    const PICTURE: &str = "2A-initial_election.html";
    let arguments = ["2A::initial_election", "--seed", "1", "--in-process"];
    battery("polls", &arguments[..3]).run().says(PICTURE);
    battery("polls longer", &arguments[..3])
        .run()
        .says("to draw it, replay it with `--in-process`")
        .is_silent_about(PICTURE);
    battery("polls longer", &arguments).run().says(PICTURE);
}
