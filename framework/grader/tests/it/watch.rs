//! `watch` follows each save: with plain lines in a pipe, and with one screen in a terminal.

use std::fs;
use std::io::{Read, Write};
use std::num::NonZeroU16;
use std::process::{Child, Command, Stdio};
use std::thread;
use std::time::{Duration, Instant};

use crossbeam_channel::{Receiver, unbounded};
use rustix::process::{Pid, Signal, kill_process};

use crate::common::{Fixture, GRADER};

/// Only a broken command takes this long.
const TIMEOUT: Duration = Duration::from_secs(60);

/// A running `watch`, and everything that it has printed.
struct Watch {
    child: Child,
    chunks: Receiver<Vec<u8>>,
    printed: Vec<u8>,
}

impl Watch {
    fn start(mut command: Command) -> Self {
        command.stdin(Stdio::piped()).stdout(Stdio::piped()).stderr(Stdio::null());
        let mut child = command.spawn().expect("it starts");
        let mut stdout = child.stdout.take().expect("a pipe");
        let (sender, chunks) = unbounded();
        thread::spawn(move || {
            let mut buffer = [0; 4096];
            while let Ok(count @ 1..) = stdout.read(&mut buffer) {
                let _ = sender.send(buffer[..count].to_vec());
            }
        });
        Self { child, chunks, printed: Vec::new() }
    }

    /// Reads until `view` of the output has `expected`, and returns that view.
    #[track_caller]
    fn wait(&mut self, expected: &str, view: impl Fn(&[u8]) -> String) -> String {
        let deadline = Instant::now() + TIMEOUT;
        while !view(&self.printed).contains(expected) {
            match self.chunks.recv_deadline(deadline) {
                Ok(chunk) => self.printed.extend(chunk),
                Err(_) => panic!("`{expected}` is not in\n{}", view(&self.printed)),
            }
        }
        view(&self.printed)
    }

    /// The plain lines since the last call, up to `expected`.
    #[track_caller]
    fn lines_until(&mut self, expected: &str) -> String {
        let text = self.wait(expected, |bytes| String::from_utf8_lossy(bytes).into_owned());
        let end = text.find(expected).unwrap_or(0) + expected.len();
        self.printed.drain(..end);
        text[..end].to_owned()
    }
}

impl Drop for Watch {
    fn drop(&mut self) {
        if let Ok(None) = self.child.try_wait() {
            let _ = kill_process(Pid::from_child(&self.child), Signal::TERM);
            let _ = self.child.wait();
        }
    }
}

fn with_source(tests: &[&str]) -> Fixture {
    let fixture = Fixture::new(tests);
    fs::create_dir_all(fixture.path("raft/src")).expect("a folder");
    save(&fixture);
    fixture
}

/// Saves as many editors do: by renaming a new file.
fn save(fixture: &Fixture) {
    fs::write(fixture.path("raft/src/.lib.rs.new"), "").expect("a file");
    fs::rename(fixture.path("raft/src/.lib.rs.new"), fixture.path("raft/src/lib.rs"))
        .expect("a file");
}

#[test]
fn it_finds_a_rare_bug_and_repeats_that_seed_first_after_a_save() {
    let fixture = with_source(&["passes", "has_a_rare_bug"]);
    fixture.set_bug(true);
    let mut watch = Watch::start(fixture.subcommand("watch", &[]));
    let text = watch.lines_until("wait    for the next save\n");
    for expected in [
        "passes  2A: 1 seed; failure rate at most 95 %",
        "--seed 40",
        "step 30",
        "FAILS   2A: 1 of 2",
    ] {
        assert!(text.contains(expected), "`{expected}` is not in\n{text}");
    }
    assert!(!text.contains('\x1b'), "a pipe gets plain lines:\n{text}");

    fixture.set_bug(false);
    save(&fixture);
    assert!(
        watch
            .lines_until("95 %")
            .starts_with("2A::has_a_rare_bug passed  (seed 40)\npasses  2A: 1 seed")
    );
    watch.lines_until(" seeds; failure rate at most");
    assert!(!fixture.path("target/failures/2A-has_a_rare_bug.html").exists());

    kill_process(Pid::from_child(&watch.child), Signal::INT).expect("it is running");
    assert_eq!(watch.child.wait().expect("its end").code(), Some(130));
}

#[test]
fn a_save_interrupts_a_run_that_hangs() {
    let fixture = with_source(&["has_a_bug", "hangs_until_fixed"])
        .changed("virtual_wall_s = 1", "virtual_wall_s = 600");
    fixture.set_bug(true);
    let mut watch = Watch::start(fixture.subcommand("watch", &["--jobs", "2"]));
    watch.lines_until("2A::has_a_bug FAIL");
    fixture.set_bug(false);
    save(&fixture);
    let text = watch.lines_until("passes  2A");
    assert!(!text.contains("ABORTED"), "the cancelled run has no verdict:\n{text}");
}

#[test]
fn a_log_file_and_an_editors_own_files_are_no_save() {
    let fixture = with_source(&["has_a_bug"]);
    fixture.set_bug(true);
    let mut watch = Watch::start(fixture.subcommand("watch", &[]));
    watch.lines_until("wait    for the next save\n");
    for name in ["raft/raft.log", "raft/src/.#lib.rs", "raft/src/lib.rs~"] {
        fs::write(fixture.path(name), "").expect("a file");
    }
    // This is longer than the time between two looks at the files.
    assert!(
        watch.chunks.recv_timeout(Duration::from_millis(1500)).is_err(),
        "a new round has begun"
    );
    save(&fixture);
    watch.lines_until("2A::has_a_bug FAIL");
}

#[test]
fn an_unknown_part_ends_it() {
    let fixture = with_source(&["passes"]);
    assert_eq!(crate::common::run(fixture.subcommand("watch", &["2Z"])).code, 3);
}

/// `script` gives the command a terminal, and `vt100` shows what that terminal would.
#[cfg(target_os = "linux")]
#[test]
fn a_terminal_gets_one_screen_that_keeps_the_commands_of_a_long_failure() {
    const ROWS: NonZeroU16 = NonZeroU16::new(20).expect("not zero");
    const COLUMNS: NonZeroU16 = NonZeroU16::new(80).expect("not zero");
    let screen = |bytes: &[u8]| {
        let mut terminal = vt100::Parser::new(ROWS, COLUMNS, 0);
        terminal.process(bytes);
        terminal.screen().contents()
    };
    let fixture = with_source(&["passes", "has_a_bug"]);
    fixture.set_bug(true);
    let line = format!(
        "stty rows {ROWS} cols {COLUMNS}; exec \"$GRADER\" watch --battery ./battery --grading points.toml"
    );
    let mut script = Command::new("script");
    script
        .args(["--quiet", "--return", "--flush", "--command", &line, "/dev/null"])
        .current_dir(&fixture.folder);
    script.envs([
        ("GRADER", GRADER),
        ("LAB_WORKSPACE", "."),
        ("TERM", "xterm"),
        ("SHELL", "/bin/sh"),
    ]);
    let mut watch = Watch::start(script);

    watch.wait("waiting for your next save", screen);
    let text = watch.wait("replay  ./grade.sh replay 2A::has_a_bug --seed 1", screen);
    assert!(text.starts_with("watch (Ctrl-C ends it)"), "nothing has scrolled:\n{text}");
    for expected in
        ["FAILS   2A: 1 of 2 tests", "expected index 4", "step 30 of", "cut  ", "2A-has_a_bug.html"]
    {
        assert!(text.contains(expected), "`{expected}` is not in\n{text}");
    }

    fixture.set_bug(false);
    save(&fixture);
    watch.wait(" seeds; failure rate at most", screen);
    let text = watch.wait("when that rate is excluded", screen);
    assert!(!text.contains("FAIL") && !text.contains("replay"), "the failure is gone:\n{text}");

    watch.child.stdin.as_mut().expect("a pipe").write_all(b"\x03").expect("Ctrl-C");
    assert_eq!(watch.child.wait().expect("its end").code(), Some(130));
}
