//! The second stage: the first process of the new namespaces. It applies the limits and the rules
//! to itself, starts the job below them, and reports how the job ended.

use std::io::{self, BufRead, BufReader, Read, Write};
use std::net::{Ipv4Addr, UdpSocket};
use std::process::ExitCode;

use rustix::process::{
    Pid, Resource, Rlimit, Signal, WaitOptions, getrlimit, set_parent_process_death_signal,
    setrlimit, wait,
};
use rustix::thread::{CapabilitySet, CapabilitySets, set_capabilities};

use super::launcher::{control, say};
use super::walls::Walls;
use super::{Job, Limits, filter, rules};

/// Runs the stage.
pub(super) fn main() -> ExitCode {
    say(&run().map_err(|error| error.to_string()));
    ExitCode::SUCCESS
}

fn run() -> io::Result<i32> {
    // If the launcher ends, this process ends too. It is the first one of its namespaces, so all
    // others in them end with it.
    set_parent_process_death_signal(Some(Signal::KILL))?;
    let mut control = BufReader::new(control()?);
    let mut line = String::new();
    (&mut control).take(1 << 20).read_line(&mut line)?;
    let (job, walls): (Job, Walls) = serde_json::from_str(&line)?;
    let command = job.command();
    if command.is_some() {
        set_limits(&job.limits)?;
    }
    if job.is_run || walls.confines_builds() {
        confine(&job, walls)?;
        check_isolation(&job, walls)?;
    }
    let Some(mut command) = command else { return Ok(0) };
    let mut child = command.spawn().map_err(|error| {
        let program = job.program.unwrap_or_default();
        io::Error::new(error.kind(), format!("{} cannot be started: {error}", program.display()))
    })?;
    if let Some(mut input) = child.stdin.take() {
        let _ = input.write_all(job.input.as_bytes()); // if it is dead, its record will be missing
        if job.takes_more {
            // The box stops `io::copy` from splicing in the kernel. A splice would lock the pipe
            // while it waits for more input, and the job could not exit.
            let mut input: Box<dyn Write + Send> = Box::new(input);
            std::thread::Builder::new().spawn(move || io::copy(&mut control, &mut input))?;
        }
    }
    let child = Pid::from_child(&child);
    loop {
        // This process also waits for others: all orphans become its children.
        match wait(WaitOptions::empty()) {
            Ok(Some((process, status))) if process == child => return Ok(status.as_raw()),
            Ok(_) | Err(rustix::io::Errno::INTR) => {}
            Err(error) => return Err(error.into()),
        }
    }
}

fn confine(job: &Job, walls: Walls) -> io::Result<()> {
    let mut reach = job.reach.clone();
    reach.read.extend(rules::libraries());
    reach.read.push(job.folder.clone());
    reach.execute.extend(rules::loaders());
    reach.execute.extend(job.program.clone());
    rules::restrict(&reach, walls.landlock_version)?;
    if job.is_run {
        // Drop all capabilities. Landlock has set `no_new_privs`, so not even root regains them on
        // exec.
        let none = CapabilitySet::empty();
        set_capabilities(
            None,
            CapabilitySets { effective: none, permitted: none, inheritable: none },
        )?;
        if walls.has_filter {
            filter::restrict()?;
        }
    }
    Ok(())
}

fn set_limits(limits: &Limits) -> io::Result<()> {
    let wanted = [
        (Resource::Core, 0),
        // The CPU limit is a last resort, so it is higher than the one that the grader enforces.
        (Resource::Cpu, 2 * limits.cpu.as_secs() + 10),
        (Resource::Fsize, limits.file_bytes),
        (Resource::Nofile, limits.open_files),
        (Resource::Nproc, limits.tasks),
    ];
    for (resource, limit) in wanted {
        let highest = getrlimit(resource).maximum.unwrap_or(u64::MAX);
        let limit = Some(limit.min(highest));
        setrlimit(resource, Rlimit { current: limit, maximum: limit })?;
    }
    Ok(())
}

/// Tests that the sandbox really works, instead of assuming it.
fn check_isolation(job: &Job, walls: Walls) -> io::Result<()> {
    // The run's user may be unable to enter the parents of its working folder.
    std::fs::metadata(&job.folder)?;
    must_not(std::fs::File::open("/proc/self/mem").is_ok(), "/proc can be read")?;
    must_not(std::fs::read_dir("/").is_ok(), "the root folder can be read")?;
    let file = std::env::temp_dir().join(format!("lab-{}", std::process::id()));
    must_not(std::fs::File::create(file).is_ok(), "files can be made")?;
    if walls.has_namespaces {
        must_not(std::process::id() != 1, "other processes can be seen")?;
    }
    if walls.has_namespaces || (job.is_run && walls.has_filter) {
        must_not(send_to_self().is_ok(), "the network can be used")?;
    }
    Ok(())
}

/// Sends a datagram over loopback. A new network namespace has no interface that is up, so even
/// this fails there.
fn send_to_self() -> io::Result<usize> {
    let socket = UdpSocket::bind((Ipv4Addr::LOCALHOST, 0))?;
    socket.send_to(b"x", socket.local_addr()?)
}

fn must_not(is_possible: bool, what: &str) -> io::Result<()> {
    if is_possible {
        return Err(io::Error::other(format!("{what}, although the sandbox should prevent it")));
    }
    Ok(())
}
