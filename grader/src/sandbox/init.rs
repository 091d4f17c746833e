//! The second stage: the first process of the new namespaces. It applies the limits and the rules
//! to itself, starts the job below them, and reports how the job ended.

use std::io::{self, BufRead, BufReader, Read, Write};
use std::process::ExitCode;

use rustix::process::{
    Pid, Resource, Rlimit, Signal, WaitOptions, getrlimit, set_parent_process_death_signal,
    setrlimit, wait,
};

use super::launcher::{control, say};
use super::{Job, Limits, NAMESPACES, rules};

/// Runs the stage. Its argument says whether there are namespaces.
pub(super) fn main() -> ExitCode {
    say(&keep().map_err(|error| error.to_string()));
    ExitCode::SUCCESS
}

fn keep() -> io::Result<i32> {
    // If the launcher ends, this process ends too. It is the first one of its namespaces, so all
    // others in them end with it.
    set_parent_process_death_signal(Some(Signal::KILL))?;
    let has_namespaces = std::env::args().nth(2).is_some_and(|argument| argument == NAMESPACES);
    let mut control = BufReader::new(control()?);
    let mut line = String::new();
    (&mut control).take(1 << 20).read_line(&mut line)?;
    let job: Job = serde_json::from_str(&line)?;
    let command = job.command();
    if command.is_some() {
        set_limits(&job.limits)?;
    }
    let mut reach = job.reach.clone();
    reach.read.extend(rules::libraries());
    reach.read.push(job.folder.clone());
    reach.execute.extend(rules::loaders());
    reach.execute.extend(job.program.clone());
    rules::restrict(&reach)?;
    look_around(has_namespaces)?;
    let Some(mut command) = command else { return Ok(0) };
    let mut child = command.spawn().map_err(|error| {
        let program = job.program.unwrap_or_default();
        io::Error::new(error.kind(), format!("{} cannot be started: {error}", program.display()))
    })?;
    if let Some(mut input) = child.stdin.take() {
        let _ = input.write_all(job.input.as_bytes()); // if it is dead, its record will be missing
        if job.takes_more {
            // Between two files, the kernel would copy. It would then lock the pipe while it waits for
            // more, and the job could not end.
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

fn set_limits(limits: &Limits) -> io::Result<()> {
    let wanted = [
        (Resource::Core, 0),
        // A last resort: it is higher than the limit that the grader watches.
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
fn look_around(has_namespaces: bool) -> io::Result<()> {
    let stands = |stands: bool, wall: &str| match stands {
        true => Ok(()),
        false => Err(io::Error::other(format!("{wall}, although the sandbox should prevent it"))),
    };
    stands(std::fs::File::open("/proc/self/mem").is_err(), "/proc can be read")?;
    stands(std::fs::read_dir("/").is_err(), "the root folder can be read")?;
    let file = std::env::temp_dir().join(format!("lab-{}", std::process::id()));
    stands(std::fs::File::create(file).is_err(), "files can be made")?;
    if has_namespaces {
        stands(std::process::id() == 1, "other processes can be seen")?;
        let socket = std::net::UdpSocket::bind("0.0.0.0:0")?;
        stands(socket.connect("192.0.2.1:9").is_err(), "the network can be reached")?;
    }
    Ok(())
}
