//! The help, the log, and wrong command lines.

use std::net::TcpListener;
use std::path::Path;
use std::process::{Command, Stdio};

use crate::common::{PROGRAM, Running, Single, run, serve};

#[test]
fn grade_sh_prints_the_same_help() {
    let script = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../grade.sh");
    for command in ["serve", "cluster"] {
        assert!(
            run(Command::new(PROGRAM).args([command, "--help"]))
                == run(Command::new(&script).args([command, "--help"])),
            "write the help again with\n  \
             cargo run -q -p lab-serve -- {command} --help > framework/grader/help/{command}.txt"
        );
    }
}

#[test]
fn a_wrong_command_line_is_explained_and_writes_no_data() {
    let folder = tempfile::tempdir().expect("a folder");
    let taken = TcpListener::bind("127.0.0.1:0").expect("a port");
    let taken = taken.local_addr().expect("an address").to_string();
    for (me, peers, reason) in [
        (1, &taken[..], "--me is 1, but --peers has only the servers 0 to 0"),
        (0, &format!("{taken},{taken}"), "twice"),
        (0, "0", "nobody can call port 0"),
        (0, "localhost", "write HOST:PORT"),
        (0, &taken, "a free port of this machine in --peers"),
    ] {
        let (code, output) = run(&mut serve(me, peers, folder.path()));
        assert!(code == Some(3) && output.contains(reason), "{reason}: {code:?} {output}");
    }
    assert!(!folder.path().join("raftlab.data").exists());
}

#[test]
fn rust_log_selects_the_lines_of_the_log() {
    let single = Single::new();
    for (level, is_printed) in [("info", true), ("warn", false)] {
        let mut server =
            Running::start(single.command().env("RUST_LOG", level).stderr(Stdio::piped()));
        let stderr = server.child.stderr.take().expect("a pipe");
        drop(server);
        let output = std::io::read_to_string(stderr).expect("text");
        assert_eq!(output.contains("bytes of Raft state"), is_printed, "{level}: {output}");
    }
}
