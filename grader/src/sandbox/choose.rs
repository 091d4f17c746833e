//! Finds out whether this machine can isolate a process, or only watch it.

use std::io;
use std::sync::OnceLock;
use std::time::{Duration, Instant};

use super::cgroup::Cgroups;
use super::job::Job;
use super::level::{Level, Sandbox};
use super::process::JobProcess;
use crate::error::GradeError;
use crate::files::set_mode;
use crate::scratch::Scratch;

impl Sandbox {
    /// Tries the sandboxes, and returns the strongest one that works here and is not stronger than
    /// `at_most`; with a text about its limitations.
    ///
    /// # Errors
    ///
    /// If it is weaker than `at_least`.
    pub(crate) fn choose(
        at_most: Level,
        at_least: Option<Level>,
    ) -> Result<(Self, String), GradeError> {
        let contained = match at_most {
            Level::Contained => Sandbox::contained(),
            Level::OnlyWatched => Err("--sandbox says so".to_owned()),
        };
        match contained {
            Ok(found) => Ok(found),
            Err(why) if at_least == Some(Level::Contained) => Err(GradeError::Sandbox { why }),
            Err(why) => Ok((Sandbox::PLAIN, format!("{}: {why}", Level::OnlyWatched))),
        }
    }

    /// Tries the sandbox that isolates runs. An error says why it does not work.
    fn contained() -> Result<(Self, String), String> {
        static CGROUPS: OnceLock<Result<Cgroups, String>> = OnceLock::new();
        if !cfg!(target_os = "linux") {
            return Err("this is not Linux".to_owned());
        }
        let mut sandbox =
            Sandbox { level: Level::Contained, has_namespaces: true, ..Sandbox::PLAIN };
        let mut words = Level::Contained.to_string();
        if let Err(why) = sandbox.try_out() {
            sandbox.has_namespaces = false;
            sandbox.try_out().map_err(|error| error.to_string())?;
            words.push_str(&format!("; runs can use UDP and see the list of processes: {why}"));
        }
        match CGROUPS.get_or_init(|| Cgroups::find().map_err(|error| error.to_string())) {
            Ok(found) => sandbox.cgroups = Some(found),
            Err(why) => words.push_str(&format!("; memory is only watched: no cgroups, {why}")),
        }
        Ok((sandbox, words))
    }

    /// Starts a job without a program, which tests the sandbox.
    fn try_out(self) -> io::Result<()> {
        let scratch = scratch()?;
        let job = Job { folder: scratch.path().to_owned(), is_run: true, ..Job::default() };
        let (mut child, pipes) = JobProcess::start(&job, self)?;
        drop(pipes);
        let by = Instant::now() + Duration::from_secs(20);
        while !child.has_ended()? && Instant::now() < by {
            std::thread::sleep(Duration::from_millis(1));
        }
        child.end().map(drop)
    }
}

/// A folder for the folders of jobs. Every user can open paths below it, and only the grader can
/// list it.
pub(crate) fn scratch() -> io::Result<Scratch> {
    let folder = Scratch::new_in(&std::env::temp_dir())?;
    set_mode(folder.path(), 0o711)?;
    Ok(folder)
}
