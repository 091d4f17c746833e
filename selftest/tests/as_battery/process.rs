//! Starts this binary again as a battery, and checks what it prints.

use std::process::{Command, Output};

use crate::SUBMISSION;

pub(crate) struct Battery(pub(crate) Command);

pub(crate) fn battery(submission: &str, args: &[&str]) -> Battery {
    let mut command = Command::new(std::env::current_exe().expect("this binary has a path"));
    command.env(SUBMISSION, submission).args(args);
    for variable in ["LAB_CLOCK", "LAB_SEED", "RUST_TEST_THREADS", "RUST_TEST_NOCAPTURE"] {
        command.env_remove(variable);
    }
    Battery(command)
}

pub(crate) struct ProcessOutput {
    pub(crate) code: Option<i32>,
    pub(crate) out: String,
    pub(crate) err: String,
}

impl Battery {
    pub(crate) fn with(mut self, variable: &str, value: &str) -> Self {
        self.0.env(variable, value);
        self
    }

    pub(crate) fn run(mut self) -> ProcessOutput {
        self.0.output().expect("this binary can be run").into()
    }
}

impl From<Output> for ProcessOutput {
    fn from(Output { status, stdout, stderr }: Output) -> Self {
        let text = |bytes| String::from_utf8(bytes).expect("it prints text");
        Self { code: status.code(), out: text(stdout), err: text(stderr) }
    }
}

impl ProcessOutput {
    #[track_caller]
    pub(crate) fn says(&self, what: &str) -> &Self {
        assert!(self.out.contains(what), "it says `{what}`:\n{}\n{}", self.out, self.err);
        self
    }

    #[track_caller]
    pub(crate) fn is_silent_about(&self, what: &str) -> &Self {
        assert!(!self.out.contains(what), "it does not say `{what}`:\n{}", self.out);
        self
    }

    #[track_caller]
    pub(crate) fn refuses(&self, why: &str) {
        assert_eq!(self.code, Some(2), "a mistake in the arguments:\n{}{}", self.out, self.err);
        assert!(self.err.contains(why), "it says `{why}`:\n{}", self.err);
        assert!(self.out.is_empty(), "nothing was run:\n{}", self.out);
    }

    #[track_caller]
    pub(crate) fn ends_with(&self, code: i32) -> &Self {
        assert_eq!(self.code, Some(code), "its exit code:\n{}\n{}", self.out, self.err);
        self
    }
}
