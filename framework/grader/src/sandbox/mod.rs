//! Sandboxes. They limit a process with all its descendants, and isolate it from the rest of the
//! machine.
//!
//! `process` is the grader's side. On Linux it starts the first stage, `launcher`, which starts the
//! second one, `init`, which starts the job. Each stage is this same binary, started again under
//! a hidden name. So the stages only use system calls that have a safe interface, and no code at
//! all runs between a fork and an exec. They get the settings, and report how the job ended, on a
//! socket that the job never has. So no exit code of the job can look like a broken sandbox.
//!
//! On other systems there is only the process group, and the limits that the grader watches.

mod cgroup;
mod choose;
mod descendants;
#[cfg(target_os = "linux")]
mod filter;
#[cfg(target_os = "linux")]
mod init;
mod job;
#[cfg(target_os = "linux")]
mod launcher;
mod level;
mod process;
#[cfg(target_os = "linux")]
mod rules;
mod walls;

pub(crate) use cgroup::JobGroup;
pub(crate) use choose::{is_switched_off, scratch};
pub(crate) use descendants::{Stat, YoungerProcesses, families, processes};
pub(crate) use job::{AllowedPaths, Job, Limits};
pub(crate) use level::{Level, Required, Sandbox};
pub(crate) use process::{JobProcess, Pipes, how_it_ended};

/// How a job ended: the status as the system encodes it, or the reason why it was never started.
type Fate = Result<i32, String>;

/// The hidden names under which this binary becomes a stage of the sandbox.
const LAUNCHER: &str = "__launcher";
#[cfg(target_os = "linux")]
const INIT: &str = "__init";
/// The launcher's first argument, if it should make namespaces.
const NAMESPACES: &str = "namespaces";

/// Runs the stage that the arguments name; returns `None` if they name none.
pub(crate) fn stage() -> Option<std::process::ExitCode> {
    let mut args = std::env::args().skip(1);
    match args.next()?.as_str() {
        #[cfg(target_os = "linux")]
        LAUNCHER => Some(launcher::main(&args.collect::<Vec<_>>())),
        #[cfg(target_os = "linux")]
        INIT => Some(init::main()),
        _ => None,
    }
}
