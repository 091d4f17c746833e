//! The first stage: changes its user, makes new namespaces, and starts the init process in them. It ends
//! every descendant when the init process has ended or the grader has gone.

use std::fs;
use std::io::{self, Write};
use std::os::fd::{AsFd, BorrowedFd, OwnedFd};
use std::os::unix::net::UnixStream;
use std::os::unix::process::CommandExt;
use std::process::{Child, Command, ExitCode};
use std::time::{Duration, Instant};

use rustix::event::{PollFd, PollFlags, poll};
use rustix::fs::{Gid, Uid};
use rustix::io::{FdFlags, fcntl_setfd, retry_on_intr};
use rustix::process::{
    DumpableBehavior, Pid, PidfdFlags, Signal, WaitOptions, getpid, kill_process, pidfd_open,
    set_child_subreaper, set_dumpable_behavior, wait,
};
use rustix::thread::{
    UnshareFlags, set_thread_groups, set_thread_res_gid, set_thread_res_uid, unshare_unsafe,
};

use super::descendants::{families, processes};
use super::{Fate, INIT, NAMESPACES};

/// Runs the stage. Its arguments are: whether to make namespaces; the number of its new user, or
/// `-`; and the files through which a process enters the job's cgroups.
pub(super) fn main(args: &[String]) -> ExitCode {
    match run(args) {
        Ok(()) => ExitCode::SUCCESS,
        Err(error) => {
            say(&Err(format!("the sandbox cannot be made: {error}")));
            ExitCode::FAILURE
        }
    }
}

fn run(args: &[String]) -> io::Result<()> {
    let has_namespaces = args.first().is_some_and(|level| level == NAMESPACES);
    let user = args.get(1).and_then(|user| user.parse().ok());
    // Join the cgroups before changing the user, who must not be able to leave them.
    for procs_file in args.iter().skip(2) {
        fs::write(procs_file, "0")?;
    }

    // When a process ends, its children become children of this process, even after `setsid`.
    set_child_subreaper(Some(getpid()))?;
    // If the machine has no memory left, the kernel should end this process first.
    let _ = fs::write("/proc/self/oom_score_adj", "1000");
    if let Some(user) = user {
        become_user(user)?;
    }
    if has_namespaces {
        take_namespaces()?;
    }
    close_inherited_files_on_exec()?;
    let mut init = Command::new("/proc/self/exe");
    init.arg0("grader").arg(INIT).env_clear();
    let mut init = init.spawn()?;
    let waited = wait_for(&init);
    end_all(&mut init)?;
    waited
}

fn become_user(user: u32) -> io::Result<()> {
    let uid = Uid::from_raw(user);
    let gid = Gid::from_raw(user);
    set_thread_groups(&[])?;
    set_thread_res_gid(gid, gid, gid)?;
    set_thread_res_uid(uid, uid, uid)?;
    // A change of user makes root the owner of this process's files in /proc. This call gives them
    // back, which `take_namespaces` needs in order to write `uid_map` and `gid_map`.
    Ok(set_dumpable_behavior(DumpableBehavior::Dumpable)?)
}

fn take_namespaces() -> io::Result<()> {
    let uid = rustix::process::geteuid();
    let gid = rustix::process::getegid();
    let namespaces = UnshareFlags::NEWUSER
        | UnshareFlags::NEWPID
        | UnshareFlags::NEWNET
        | UnshareFlags::NEWIPC
        | UnshareFlags::NEWUTS;
    // SAFETY: without `CLONE_FILES` no descriptor changes its meaning; this process has one
    // thread, and holds nothing else that belongs to the namespaces it leaves.
    unsafe { unshare_unsafe(namespaces)? };
    fs::write("/proc/self/setgroups", "deny")?;
    fs::write("/proc/self/uid_map", format!("1000 {} 1", uid.as_raw()))?;
    fs::write("/proc/self/gid_map", format!("1000 {} 1", gid.as_raw()))
}

/// Marks all inherited descriptors above 2 as close-on-exec, such as a lock file of the
/// instructor's shell. So the job gets only the three standard streams.
fn close_inherited_files_on_exec() -> io::Result<()> {
    for entry in fs::read_dir("/proc/self/fd")?.flatten() {
        let number = entry.file_name().to_str().and_then(|name| name.parse().ok());
        let Some(number) = number.filter(|number| *number > 2) else { continue };
        // SAFETY: the descriptor is open: it was listed just now, and this process has one thread.
        let file = unsafe { BorrowedFd::borrow_raw(number) };
        fcntl_setfd(file, FdFlags::CLOEXEC)?;
    }
    Ok(())
}

/// Waits until the init process has ended, or the grader has closed its end of stdin.
fn wait_for(init: &Child) -> io::Result<()> {
    let process = pidfd_open(Pid::from_child(init), PidfdFlags::empty())?;
    let stdin = io::stdin();
    let mut ways = [
        PollFd::new(&process, PollFlags::IN),
        PollFd::new(&stdin, PollFlags::RDHUP | PollFlags::HUP),
    ];
    retry_on_intr(|| poll(&mut ways, None))?;
    Ok(())
}

/// Ends all descendants, and waits until there are none.
fn end_all(init: &mut Child) -> io::Result<()> {
    let _ = init.kill(); // it fails if the init process has already ended
    let me = getpid().as_raw_nonzero().get().unsigned_abs();
    let by = Instant::now() + Duration::from_secs(8);
    loop {
        // Reap the children that have ended. Their orphans become children of this process, so the
        // loop repeats until there are none.
        while let Ok(Some(_)) = wait(WaitOptions::NOHANG) {}
        if matches!(wait(WaitOptions::NOHANG), Err(rustix::io::Errno::CHILD)) {
            return Ok(());
        }
        if by < Instant::now() {
            return Err(io::Error::other("some of its processes do not end"));
        }
        let all = processes();
        for process in families(&all, [me].into_iter()).remove(&me).unwrap_or_default() {
            let pid = i32::try_from(process).ok().and_then(Pid::from_raw);
            if process != me
                && let Some(pid) = pid
            {
                let _ = kill_process(pid, Signal::KILL); // it may have ended already
            }
        }
        std::thread::sleep(Duration::from_millis(1));
    }
}

/// Sends the result to the grader, on the socket that is this process's stdin.
pub(super) fn say(fate: &Fate) {
    let reported = control().and_then(|mut control| {
        control.write_all((serde_json::to_string(fate)? + "\n").as_bytes())
    });
    // There is nobody else to inform; the grader notices that the message is missing.
    drop(reported);
}

/// A duplicate of the control socket, which is this process's stdin. The job does not inherit it.
pub(super) fn control() -> io::Result<UnixStream> {
    let copy: OwnedFd = io::stdin().as_fd().try_clone_to_owned()?;
    Ok(UnixStream::from(copy))
}
