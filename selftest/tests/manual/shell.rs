//! A user's terminal in a folder, and the checks of what a command prints.

use std::collections::BTreeSet;
use std::fmt;
use std::fs;
use std::io::{BufRead, BufReader};
use std::os::unix::process::CommandExt;
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Stdio};
use std::time::Instant;

use rustix::process::{Pid, Signal, kill_process_group};

/// The timeout for a command, in seconds. Only a broken command takes this long.
const PATIENCE_S: &str = "1200";
/// The prefixes of the variables that commands inherit, because they configure where crates come
/// from. Cargo's other variables were set for this test, and are removed.
const USER_VARIABLES: [&str; 4] = ["CARGO_HOME", "CARGO_HTTP_", "CARGO_NET_", "CARGO_REGISTR"];

pub(crate) struct Shell {
    pub(crate) folder: PathBuf,
}

impl Shell {
    pub(crate) fn at(folder: impl AsRef<Path>) -> Self {
        Shell { folder: folder.as_ref().to_owned() }
    }

    fn command(&self, script: &str) -> Command {
        let mut command = Command::new("timeout");
        let script = format!("exec 2>&1\n{script}");
        command.args([PATIENCE_S, "bash", "-e", "-o", "pipefail", "-c", &script]);
        for (name, _) in std::env::vars_os() {
            let text = name.to_string_lossy();
            let is_setting = ["CARGO", "LAB_", "RUST_"].iter().any(|it| text.starts_with(it));
            if is_setting && !USER_VARIABLES.iter().any(|it| text.starts_with(it)) {
                command.env_remove(name);
            }
        }
        // Fix the seed, so that a failure of this test can be repeated.
        command.env("LAB_SEED", "1").env("NO_COLOR", "1");
        command.current_dir(&self.folder).stdin(Stdio::null());
        command
    }

    pub(crate) fn run(&self, script: impl AsRef<str>) -> Output {
        let script = script.as_ref();
        let began = Instant::now();
        let output = self.command(script).output().expect("bash runs");
        println!("{:6.1} s  {script}", began.elapsed().as_secs_f64());
        Output {
            command: format!("{}$ {script}", self.folder.display()),
            code: output.status.code(),
            text: String::from_utf8_lossy(&output.stdout).into_owned(),
        }
    }

    /// Starts a command that does not end by itself, and waits until it prints a line with
    /// `message`.
    #[track_caller]
    pub(crate) fn start(&self, script: &str, message: &str) -> Running {
        let mut command = self.command(script);
        let child = command.process_group(0).stdout(Stdio::piped()).spawn();
        let mut running = Running(child.expect("bash runs"));
        let stdout = running.0.stdout.as_mut().expect("a pipe");
        let mut text = String::new();
        for line in BufReader::new(stdout).lines().map_while(Result::ok) {
            if line.contains(message) {
                return running;
            }
            text.push_str(&format!("{line}\n"));
        }
        panic!("`{script}` has ended without `{message}`\n{text}");
    }

    #[track_caller]
    pub(crate) fn read(&self, file: &str) -> String {
        fs::read_to_string(self.folder.join(file)).expect(file)
    }

    pub(crate) fn write(&self, file: &str, text: &str) {
        let path = self.folder.join(file);
        fs::create_dir_all(path.parent().expect("a folder")).expect("a folder");
        fs::write(path, text).expect("a file");
    }

    #[track_caller]
    pub(crate) fn edit(&self, file: &str, old: &str, new: &str) {
        let text = self.read(file);
        assert!(text.contains(old), "{file} no longer has `{old}`");
        self.write(file, &text.replacen(old, new, 1));
    }

    #[track_caller]
    pub(crate) fn has(&self, file: &str) {
        assert!(self.folder.join(file).exists(), "{} has no {file}", self.folder.display());
    }
}

/// A command that gets Ctrl-C when this is dropped.
pub(crate) struct Running(Child);

impl Drop for Running {
    fn drop(&mut self) {
        // The command may have exited already.
        let _ = kill_process_group(Pid::from_child(&self.0), Signal::INT);
        let _ = self.0.wait();
    }
}

/// The result of a command. Its text has stdout and stderr, as a terminal shows them.
pub(crate) struct Output {
    command: String,
    code: Option<i32>,
    pub(crate) text: String,
}

impl fmt::Display for Output {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(out, "{}\n{}[exit code {:?}]", self.command, self.text, self.code)
    }
}

impl Output {
    #[track_caller]
    pub(crate) fn exits_with(self, code: i32) -> Self {
        assert_eq!(self.code, Some(code), "the exit code of\n{self}");
        self
    }

    #[track_caller]
    pub(crate) fn succeeds(self) -> Self {
        self.exits_with(0)
    }

    /// Checks that the command succeeded, without a warning or a note from the lab or the compiler.
    #[track_caller]
    pub(crate) fn succeeds_cleanly(self) -> Self {
        let is_remark =
            |line: &str| ["warning", "note", "error"].iter().any(|it| line.starts_with(it));
        assert!(!self.text.lines().any(is_remark), "correct use gets a remark\n{self}");
        self.succeeds()
    }

    #[track_caller]
    pub(crate) fn says(self, text: &str) -> Self {
        assert!(self.text.contains(text), "`{text}` is not in\n{self}");
        self
    }

    #[track_caller]
    pub(crate) fn does_not_say(self, text: &str) -> Self {
        assert!(!self.text.contains(text), "`{text}` is in\n{self}");
        self
    }

    /// The rest of the line after the first occurrence of `text`.
    #[track_caller]
    pub(crate) fn after(&self, text: &str) -> &str {
        let rest = self.text.split_once(text).and_then(|(_, rest)| rest.lines().next());
        rest.unwrap_or_else(|| panic!("`{text}` is not in\n{self}"))
    }

    /// The tests of the battery that `cargo test` has run.
    pub(crate) fn tests(&self) -> BTreeSet<String> {
        let lines = self.text.lines().filter(|line| !line.ends_with("ignored"));
        let names = lines.filter_map(|line| line.strip_prefix("test ")?.split(' ').next());
        // A solution may have unit tests too, whose names begin with a module.
        let is_part = |it: &str| it == "my" || it.starts_with(|first: char| first.is_ascii_digit());
        let is_battery_file =
            |name: &&str| name.split_once("::").is_some_and(|(it, _)| is_part(it));
        names.filter(is_battery_file).map(str::to_owned).collect()
    }

    #[track_caller]
    pub(crate) fn has_run(self, tests: impl IntoIterator<Item = impl Into<String>>) -> Self {
        let expected: BTreeSet<_> = tests.into_iter().map(Into::into).collect();
        assert_eq!(self.tests(), expected, "the tests of\n{self}");
        self
    }

    /// Checks that the output reports a full score of `points`.
    #[track_caller]
    pub(crate) fn gives(self, points: i64) -> Self {
        self.says(&format!("total {points} of {points} points"))
    }
}
