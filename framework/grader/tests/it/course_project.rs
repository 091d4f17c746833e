//! A copy of the project that a test can edit, as an instructor does.

use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

use tempfile::TempDir;

use crate::common::{GraderOutput, grader, run};
use crate::handout::project;

/// A folder with the copy in `project`. Commands run in this folder.
pub(crate) struct Course(TempDir);

impl Course {
    pub(crate) fn new() -> Self {
        let course = Course(tempfile::tempdir().expect("a folder"));
        let script = "mkdir project && tar c --exclude target --exclude .git --exclude node_modules \
                      --exclude releases -C \"$0\" . | tar x -C project";
        let mut shell = Command::new("sh");
        shell.args(["-c", script]).arg(project()).current_dir(&course.0);
        assert_eq!(run(shell).code, 0, "the project is copied");
        course
    }

    pub(crate) fn path(&self, name: &str) -> PathBuf {
        self.0.path().join(name)
    }

    pub(crate) fn read(&self, name: &str) -> String {
        fs::read_to_string(self.path(name)).expect(name)
    }

    pub(crate) fn write(&self, name: &str, text: &str) {
        let path = self.path(name);
        fs::create_dir_all(path.parent().unwrap_or(Path::new(""))).expect("a folder");
        fs::write(path, text).expect(name);
    }

    pub(crate) fn append(&self, name: &str, text: &str) {
        self.write(name, &(self.read(name) + text));
    }

    /// Runs the `grade.sh` of the project or hand-out `lab`.
    pub(crate) fn run(&self, lab: &str, words: &str) -> GraderOutput {
        let mut command = grader();
        command.env("LAB_WORKSPACE", self.path(lab)).args(words.split(' ')).current_dir(&self.0);
        run(command)
    }

    /// Like `run`, for a command that must succeed. Returns its remarks.
    #[track_caller]
    pub(crate) fn succeed(&self, lab: &str, words: &str) -> String {
        let output = self.run(lab, words);
        assert_eq!(output.code, 0, "{words}\n{}", output.err);
        output.err
    }
}
