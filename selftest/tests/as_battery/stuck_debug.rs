//! A submission's `Debug` that blocks or recurses forever in a replay does not change the verdict.

use std::fmt::{self, Debug};
use std::hint::black_box;
use std::process::ExitCode;

use libtest_mimic::Trial;

use crate::broken::{Extra, Shows, submission};
use crate::process::{ProcessOutput, battery};

/// Runs the battery with the submission of this name, if this file has it.
pub(crate) fn battery_of(submission_name: &str) -> Option<ExitCode> {
    let submission = match submission_name {
        "debug-recurses" => submission::<Shows<Recurses>>(),
        "debug-blocks" => submission::<Shows<Blocks>>(),
        _ => return None,
    };
    Some(lab_tests::main(submission))
}

pub(crate) fn trials() -> Vec<Trial> {
    let trial = |submission: &'static str| {
        Trial::test(format!("the_verdict_stays_if_{submission}"), move || {
            the_verdict_stays(submission);
            Ok(())
        })
    };
    let mut trials = vec![trial("debug-blocks")];
    // Only labrt's safety net can catch a stack overflow and report where it happened.
    if cfg!(all(target_os = "linux", target_env = "gnu")) {
        trials.push(trial("debug-recurses"));
    }
    trials
}

#[derive(Default)]
struct Recurses;
impl Extra for Recurses {}
impl Debug for Recurses {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let again: &dyn Debug = black_box(self);
        black_box(again.fmt(f))
    }
}

#[derive(Default)]
struct Blocks;
impl Extra for Blocks {}
impl Debug for Blocks {
    fn fmt(&self, _: &mut fmt::Formatter<'_>) -> fmt::Result {
        loop {
            std::thread::park();
        }
    }
}

fn the_verdict_stays(submission: &str) {
    let output = battery(submission, &["2B::basic_agree", "--seed", "7"]).0.output();
    let ran = ProcessOutput::from(output.expect("this binary can be run"));
    let out = &ran.ends_with(101).out;
    assert!(out.contains("2B::basic_agree FAIL  ") && out.contains("\ntrail "), "{out}");
    assert!(out.contains("is your `Debug` slow or endless?"), "{out}");
}
