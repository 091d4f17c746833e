//! Delays of the machine that excuse a failure under the real clock, and delays that don't.
//!
//! The tests stop the battery's process for a while, so that the machine seems overloaded.

use std::process::ExitCode;

use libtest_mimic::Trial;

use crate::broken;

/// Runs the battery with the submission of this name, if this file has it.
pub(crate) fn battery_of(submission_name: &str) -> Option<ExitCode> {
    match submission_name {
        "never elects" => Some(lab_tests::main(broken::submission::<broken::NeverElects>())),
        "all lead" => Some(lab_tests::main(broken::submission::<broken::AllLead>())),
        _ => None,
    }
}

#[cfg(not(unix))]
pub(crate) fn trials() -> Vec<Trial> {
    Vec::new()
}

#[cfg(unix)]
pub(crate) fn trials() -> Vec<Trial> {
    macro_rules! trials {
        ($($name:ident),* $(,)?) => {
            vec![$(Trial::test(stringify!($name), || { stopped::$name(); Ok(()) })),*]
        };
    }
    trials![
        a_missed_limit_is_inconclusive_if_the_machine_took_the_time,
        a_missed_limit_is_a_failure_if_there_was_enough_time,
        two_leaders_are_a_failure_on_any_machine,
    ]
}

#[cfg(unix)]
mod stopped {
    use std::process::{Command, Stdio};
    use std::thread::sleep;
    use std::time::Duration;

    use rustix::process::{Pid, Signal, kill_process};

    use crate::SUBMISSION;

    /// Runs `test` on `submission`, and stops its process for a while. Returns the output and the
    /// exit code.
    fn stopped(submission: &str, test: &str, stop: Duration) -> (String, Option<i32>) {
        let me = std::env::current_exe().expect("the path of this program");
        let mut child = Command::new(me)
            .args(["--in-process", "--exact", test, "--clock", "real"])
            .env(SUBMISSION, submission)
            .stdout(Stdio::piped())
            .spawn()
            .expect("this program can be started");
        let pid = Pid::from_child(&child);
        // The test has surely begun by now. If it has already ended, it found its failure earlier.
        sleep(Duration::from_millis(500));
        if child.try_wait().expect("a child can be asked").is_none() {
            kill_process(pid, Signal::STOP).expect("a child can be stopped");
            sleep(stop);
            kill_process(pid, Signal::CONT).expect("a child can be continued");
        }
        let output = child.wait_with_output().expect("a child can be waited for");
        (String::from_utf8_lossy(&output.stdout).into_owned(), output.status.code())
    }

    pub(super) fn a_missed_limit_is_inconclusive_if_the_machine_took_the_time() {
        let (text, code) =
            stopped("never elects", "2A::initial_election", Duration::from_millis(2500));
        assert!(
            text.contains("2A::initial_election INCONCLUSIVE  the machine was overloaded"),
            "the machine took half of the five seconds: {text}"
        );
        assert!(text.contains("means   the machine took "), "{text}");
        assert_ne!(code, Some(0), "an inconclusive run is no pass: {text}");
    }

    pub(super) fn a_missed_limit_is_a_failure_if_there_was_enough_time() {
        // The machine may really be overloaded for a while, so try again.
        let stop = Duration::from_millis(200);
        let mut tries = (0..3).map(|_| stopped("never elects", "2B::basic_agree", stop).0);
        let is_failed = |text: &String| text.contains("2B::basic_agree FAIL  no agreement");
        assert!(
            tries.any(|text| is_failed(&text)),
            "a delay of 0.2 s in ten seconds excuses nothing"
        );
    }

    pub(super) fn two_leaders_are_a_failure_on_any_machine() {
        let (text, code) = stopped("all lead", "2A::initial_election", Duration::from_millis(2500));
        assert!(
            text.contains("2A::initial_election FAIL  two servers act as the leader of one term"),
            "no delay excuses two leaders: {text}"
        );
        assert_ne!(code, Some(0), "{text}");
    }
}
