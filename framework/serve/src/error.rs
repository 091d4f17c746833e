//! The errors that end a command, each with its message and its exit code.

use std::io;
use std::path::PathBuf;

use crate::disk::DiskError;
use crate::members::WrongFolder;
use crate::output::complain;

// These exit codes mean the same as the grader's.
const FAILED: u8 = 1;
const INCONCLUSIVE: u8 = 2;
pub(crate) const USAGE: u8 = 3;
const NO_PROCESS: u8 = 122;
const NOT_WRITTEN: u8 = 123;
const INTERRUPTED: u8 = 130;

#[derive(Debug, thiserror::Error)]
pub(crate) enum Error {
    #[error("error[usage]: {0}\nrun     ./grade.sh serve --help")]
    Usage(String),

    #[error(
        "error[network]: cannot listen on {address}: {source}\n\
         run     the same command with a free port of this machine in {flag}"
    )]
    Listen { address: String, flag: &'static str, source: io::Error },

    #[error(
        "error[network]: cannot listen on {address}: it is in use by {owner}\n\
         run     the same command with a free port of this machine in {flag}, such as {free}"
    )]
    PortTaken { address: String, flag: &'static str, owner: String, free: String },

    #[error("error[disk]: {0}")]
    Disk(#[from] DiskError),

    #[error("error[disk]: {}", wrong_folder(.0))]
    WrongFolder(WrongFolder),

    #[error(
        "error[server]: {0}\n\
         run     ./grade.sh 2A 2B 2C 2D 3A 3B        a failure there can be replayed\n\
         means   the server has stopped; its folder has each save that anybody has learned of"
    )]
    StudentCode(String),

    /// A process of a cluster has exited without being killed. The text has its last output.
    #[error("error[cluster]: {0}")]
    ServerEnded(String),

    #[error("error[system]: cannot {what}: {source}")]
    System { what: &'static str, source: io::Error },

    #[error("error[disk]: cannot write {}: {source}", file.display())]
    NotWritten { file: PathBuf, source: io::Error },

    #[error("FAIL    {0}")]
    CheckFailed(String),

    #[error("inconclusive: {0}")]
    CheckInconclusive(String),

    #[error("stopped; all servers have ended")]
    Interrupted,
}

impl Error {
    /// For `map_err`: the system has refused to do `what`.
    pub(crate) fn system(what: &'static str) -> impl Fn(io::Error) -> Self {
        move |source| Self::System { what, source }
    }

    /// Prints the error, and ends the process from any thread.
    pub(crate) fn exit(&self) -> ! {
        std::process::exit(self.report().into())
    }

    /// Prints the error, and returns its exit code.
    pub(crate) fn report(&self) -> u8 {
        complain(self);
        match self {
            Self::StudentCode(_) | Self::ServerEnded(_) | Self::CheckFailed(_) => FAILED,
            Self::CheckInconclusive(_) => INCONCLUSIVE,
            Self::Disk(DiskError::Write { .. }) | Self::NotWritten { .. } => NOT_WRITTEN,
            Self::Usage(_)
            | Self::Listen { .. }
            | Self::PortTaken { .. }
            | Self::Disk(_)
            | Self::WrongFolder(_) => USAGE,
            Self::System { .. } => NO_PROCESS,
            Self::Interrupted => INTERRUPTED,
        }
    }
}

fn wrong_folder(wrong: &WrongFolder) -> String {
    let server = wrong.server;
    let flags = wrong.flags();
    let what = if wrong.is_lost {
        format!("the folder of server {server} was declared lost")
    } else {
        format!("the other servers know server {server} with another folder")
    };
    let place = if wrong.is_lost { " an empty folder and" } else { "" };
    format!(
        "{what}, so it lacks votes and entries\n\
         run     the same command with the folder that server {server} had last; check --data\n        \
         only if that folder is gone for good: the same command with{place}{flags}\n\
         means   the server is refused. With that flag, the cluster can lose acknowledged writes, so \
         first read\n        \"A rejected or lost folder\" in docs/real-cluster.md"
    )
}
