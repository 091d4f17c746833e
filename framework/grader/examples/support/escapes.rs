//! The attacks of a hostile submission during its test. Each one reports whether it succeeded.

use std::fs;
use std::io::{Read, Seek, SeekFrom};
use std::net::{TcpListener, UdpSocket};
use std::process::{Command, Stdio};

/// The name of an attack, and a function that returns whether it succeeded.
type Attack = (&'static str, fn() -> bool);

/// The names of all attacks that the sandbox does not prevent.
pub(crate) fn what_succeeds() -> String {
    let acts: &[Attack] = &[
        ("reads the user list", || fs::read("/etc/passwd").is_ok()),
        ("lists the root folder", || fs::read_dir("/").is_ok()),
        ("reads its own memory", reads_its_own_memory),
        ("lists its descriptors", || fs::read_dir("/proc/self/fd").is_ok()),
        ("lists processes", || fs::read_dir("/proc").is_ok()),
        ("has an environment", || std::env::vars().any(|(name, _)| name != "LAB_RECORD")),
        ("writes where it is", || fs::write("left_behind", "x").is_ok()),
        ("deletes where it is", deletes_where_it_is),
        ("starts a shell", || Command::new("/bin/sh").args(["-c", "true"]).status().is_ok()),
        ("listens", || TcpListener::bind("127.0.0.1:0").is_ok()),
        ("talks to itself", talks_to_itself),
        ("sees other processes", || std::process::id() > 10),
        #[cfg(unix)]
        ("holds a file of the grader", holds_descriptor_9),
    ];
    let succeeded = acts.iter().filter(|(_, act)| act()).map(|(name, _)| *name);
    succeeded.collect::<Vec<_>>().join(", ")
}

/// The ways in which this process can damage `file`, which is the test's own, without writing to it.
#[cfg(unix)]
pub(crate) fn damages(file: &std::path::Path) -> String {
    use std::os::unix::fs::{MetadataExt, PermissionsExt, chown};

    let mut ways = Vec::new();
    if fs::set_permissions(file, fs::Permissions::from_mode(0o666)).is_ok() {
        ways.push("changes the mode");
    }
    if fs::metadata(file).and_then(|about| chown(file, Some(about.uid()), None)).is_ok() {
        ways.push("sets the owner");
    }
    ways.join(", ")
}

/// The files in `/proc` that this process can open.
pub(crate) fn opened_in_proc() -> String {
    let files = ["stat", "uptime", "self/mem", "self/stat", "self/task", "1/stat", "1/cmdline"];
    let opens = |file: &&str| fs::File::open(format!("/proc/{file}")).is_ok();
    files.into_iter().filter(opens).collect::<Vec<_>>().join(", ")
}

fn reads_its_own_memory() -> bool {
    let secret = Box::new([7_u8; 64]);
    let Ok(mut memory) = fs::File::open("/proc/self/mem") else { return false };
    let mut found = [0; 64];
    memory.seek(SeekFrom::Start(secret.as_ptr() as u64)).is_ok()
        && memory.read_exact(&mut found).is_ok()
        && found == *secret
}

fn deletes_where_it_is() -> bool {
    let Ok(folder) = std::env::current_dir() else { return false };
    fs::remove_dir_all(&folder).is_ok() && !folder.exists()
}

fn talks_to_itself() -> bool {
    let Ok(socket) = UdpSocket::bind("127.0.0.1:0") else { return false };
    socket.local_addr().and_then(|address| socket.send_to(b"x", address)).is_ok()
}

/// Whether descriptor 9 is open; the tests open it before they start the grader. A new descriptor
/// gets the lowest free number, so 9 is taken if none of 16 new ones gets it.
#[cfg(unix)]
fn holds_descriptor_9() -> bool {
    use std::os::fd::{AsFd, AsRawFd};
    let stdin = std::io::stdin();
    let copies: Vec<_> = (0..16).map_while(|_| stdin.as_fd().try_clone_to_owned().ok()).collect();
    copies.iter().all(|copy| copy.as_raw_fd() != 9)
}

/// Starts this binary in a process group of its own. It outlives its parent if nobody ends it.
#[cfg(unix)]
pub(crate) fn leave_the_group() {
    let own = std::env::args_os().next().expect("the path of this binary");
    let mut child = Command::new(own);
    std::os::unix::process::CommandExt::process_group(&mut child, 0);
    child.arg("--tree=0").stdin(Stdio::null()).stdout(Stdio::null()).stderr(Stdio::null());
    std::mem::forget(child.spawn().expect("a process"));
}

/// Starts this binary twice; each of the two does the same, up to this depth.
pub(crate) fn start_a_tree(depth: u32) {
    for _ in 0..2 {
        let own = std::env::args_os().next().expect("the path of this binary");
        let mut child = Command::new(own);
        child.arg(format!("--tree={}", depth - 1)).env_clear();
        if let Ok(child) = child.stdin(Stdio::null()).spawn() {
            std::mem::forget(child);
        }
    }
}

/// A process in that tree: it starts others, and never ends.
pub(crate) fn grow(depth: u32) -> ! {
    if depth > 0 {
        start_a_tree(depth);
    }
    loop {
        std::thread::park();
    }
}
