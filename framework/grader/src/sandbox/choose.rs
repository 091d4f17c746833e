//! Finds out whether this machine can isolate a process, or only watch it.

use std::io;
use std::sync::OnceLock;
use std::time::{Duration, Instant};

use super::cgroup::Cgroups;
use super::job::Job;
use super::level::{Level, Required, Sandbox};
use super::process::JobProcess;
use super::walls::{User, Walls};
use crate::error::GradeError;
use crate::support::files::set_mode;
use crate::support::print::remark;
use crate::support::scratch::Scratch;

impl Sandbox {
    /// Chooses the sandbox for other people's code, and prints it. The arguments are the flags.
    /// Such code runs without isolation only if a flag allows that.
    pub(crate) fn for_submissions(
        level: Option<Level>,
        required: Option<Required>,
    ) -> Result<Self, GradeError> {
        let level = level.unwrap_or(Level::Contained);
        let implied = match level {
            Level::Contained => Required::Contained,
            Level::OnlyWatched => Required::OnlyWatched,
        };
        let (sandbox, description) = Sandbox::choose(level, required.or(Some(implied)))?;
        remark!("sandbox: {description}");
        Ok(sandbox)
    }

    /// Returns the strongest sandbox that works on this machine and is not stronger than `at_most`,
    /// and a description of its limitations.
    ///
    /// # Errors
    ///
    /// If that sandbox is weaker than `at_least`.
    pub(crate) fn choose(
        at_most: Level,
        at_least: Option<Required>,
    ) -> Result<(Self, String), GradeError> {
        let contained = match at_most {
            Level::Contained => Sandbox::contained(),
            Level::OnlyWatched => Err("--sandbox says so".to_owned()),
        };
        let at_least = at_least.unwrap_or(Required::OnlyWatched);
        match contained {
            Ok((found, description))
                if at_least == Required::Namespaces && !found.walls.has_namespaces =>
            {
                Err(GradeError::Sandbox { why: format!("there are no namespaces; {description}") })
            }
            Ok(found) => Ok(found),
            Err(why) if at_least != Required::OnlyWatched => Err(GradeError::Sandbox { why }),
            Err(why) => Ok((Sandbox::PLAIN, format!("{}: {why}", Level::OnlyWatched))),
        }
    }

    /// Tries the sandbox that isolates runs. An error says why it does not work.
    fn contained() -> Result<(Self, String), String> {
        static CGROUPS: OnceLock<Result<Cgroups, String>> = OnceLock::new();
        let is_root = rustix::process::geteuid().is_root();
        let mut sandbox = Sandbox::with_most_walls(is_root)?;
        let mut description = vec![Level::Contained.to_string()];
        description.extend(sandbox.walls.gaps(is_root).into_iter().map(str::to_owned));
        match CGROUPS.get_or_init(|| Cgroups::find().map_err(|error| error.to_string())) {
            Ok(found) => sandbox.cgroups = Some(found),
            Err(why) => description.push(format!("memory is only watched: no cgroups, {why}")),
        }
        Ok((sandbox, description.join("; ")))
    }

    /// Starts with landlock alone, and adds each further protection that works here.
    fn with_most_walls(is_root: bool) -> Result<Self, String> {
        let with = |walls| Sandbox { level: Level::Contained, walls, cgroups: None };
        let works = |name, walls| !is_switched_off(name) && with(walls).try_out().is_ok();
        let mut walls = Walls { landlock_version: landlock_version()?, ..Walls::NONE };
        with(walls).try_out().map_err(|error| error.to_string())?;
        if is_root {
            let mut users = [User::Own, User::Nobody].into_iter();
            let other = users.find(|user| works("users", Walls { user: *user, ..walls }));
            walls.user = other.unwrap_or(User::Same);
        }
        walls.has_filter = works("seccomp", Walls { has_filter: true, ..walls });
        walls.has_namespaces = works("namespaces", Walls { has_namespaces: true, ..walls });
        Ok(with(walls))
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

/// Whether `LAB_SANDBOX_WITHOUT` names this protection. With it, a test imitates an older machine.
pub(crate) fn is_switched_off(name: &str) -> bool {
    std::env::var("LAB_SANDBOX_WITHOUT").is_ok_and(|names| names.split(',').any(|it| it == name))
}

/// The kernel's landlock version, or a lower one from `LAB_LANDLOCK_VERSION`, with which a test
/// imitates an older machine.
#[cfg(target_os = "linux")]
fn landlock_version() -> Result<u8, String> {
    match std::env::var("LAB_LANDLOCK_VERSION").ok().and_then(|text| text.parse::<u8>().ok()) {
        Some(0) => Err("LAB_LANDLOCK_VERSION says that there is no landlock".to_owned()),
        Some(version) => Ok(version.min(super::rules::version())),
        None => Ok(super::rules::version()),
    }
}

#[cfg(not(target_os = "linux"))]
fn landlock_version() -> Result<u8, String> {
    Err("this is not Linux".to_owned())
}

/// A folder for the folders of jobs. Every user can open paths below it, and only the grader can
/// list it.
pub(crate) fn scratch() -> io::Result<Scratch> {
    let folder = Scratch::new_in(&std::env::temp_dir())?;
    set_mode(folder.path(), 0o711)?;
    Ok(folder)
}
