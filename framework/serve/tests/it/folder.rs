//! A server's data folder survives kills and a full disk, and a server refuses a wrong folder.

use std::fs;
use std::path::PathBuf;
use std::process::{Command, Stdio};

use crate::common::{PROGRAM, Running, Single, free_port, run, serve};

fn data_file(single: &Single) -> PathBuf {
    single.folder.path().join("raftlab.data")
}

#[test]
fn writes_survive_kills_with_and_without_a_snapshot() {
    let single = Single::new();
    // A limit of 0 means no snapshots, and 1 forces them. Dropping `server` kills it.
    for (snapshot_above, value) in [("0", "a"), ("1", "b")] {
        let server = Running::start(single.command().args(["--snapshot-above", snapshot_above]));
        assert_eq!(server.ask("POST /kv/k", value).0, 204);
    }
    // If a new clerk had the ID of an old one, its first write would count as a duplicate.
    assert_eq!(single.start().ask("GET /kv/k", "").1, "ab");
}

#[test]
fn a_wrong_folder_is_refused_and_stays_as_it_is() {
    let single = Single::new();
    let refuses = |mut command: Command, reason: &str| {
        let before = fs::read(data_file(&single)).expect("the file");
        let (code, output) = run(&mut command);
        assert!(code == Some(3) && output.contains(reason), "{reason}: {code:?} {output}");
        assert!(fs::read(data_file(&single)).expect("the file") == before, "{reason}");
    };
    let folder = single.folder.path();
    let other_port = free_port().to_string();

    let server = single.start();
    assert_eq!(server.ask("PUT /kv/k", "v").0, 204);
    refuses(single.command(), "another process is using the folder");
    drop(server);

    let two = format!("{other_port},{}", single.peer_port);
    let reason = "belongs to server 0 of a cluster of 1, and this is server 1 of a cluster of 2";
    refuses(serve(1, &two, folder), reason);
    refuses(serve(0, &other_port, folder), "may belong to another cluster");

    let whole = fs::read(data_file(&single)).expect("the file");
    let mut changed = whole.clone();
    changed[1030] ^= 1; // in the third block of 512 bytes; the first is the header
    for (damaged, reason) in [
        (&changed[..], "the block at byte 1024 has a wrong checksum"),
        (&whole[..2048], "it has 2048 bytes"),
        (&[], "does not begin with a header"),
    ] {
        fs::write(data_file(&single), damaged).expect("the file");
        refuses(single.command(), reason);
    }

    fs::write(data_file(&single), whole).expect("the file");
    let moved = Running::start(serve(0, &other_port, folder).args(["--moved", "--timeout", "60"]));
    assert_eq!(moved.ask("GET /kv/k", "").1, "v");
}

/// A limit on the file size simulates the full disk. The first data file, of about 1 MiB, fits into
/// its 1,100 KiB. The larger file that replaces it when it is full does not.
#[test]
fn a_full_disk_stops_the_server_and_loses_no_acknowledged_write() {
    let single = Single::new();
    let mut limited = Command::new("bash");
    limited.args(["-c", "trap '' XFSZ && ulimit -f 1100 && exec \"$@\"", "bash", PROGRAM]);
    limited.args(single.command().get_args()).stderr(Stdio::piped());
    let mut server = Running::start(&mut limited);
    let value = "v".repeat(60_000);
    let written = (0..100).take_while(|_| server.ask("POST /kv/k", &value).0 == 204).count();
    assert!((1..100).contains(&written), "{written} writes were acknowledged");

    let output =
        std::io::read_to_string(server.child.stderr.take().expect("a pipe")).expect("text");
    assert!(output.contains("error[disk]: cannot save to"), "{output}");
    assert_eq!(server.child.wait().expect("its end").code(), Some(123));
    let bytes = single.start().ask("GET /kv/k", "").1.len();
    assert!(written * value.len() <= bytes, "{bytes} bytes after {written} writes");
}
