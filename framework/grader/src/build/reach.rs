//! Checks that a build in the sandbox can use the lab's folder.
//!
//! The grader chooses the sandbox by a test in the system's temporary folder. But Landlock's rules
//! do not work on every file system: below WSL's `/mnt/c`, Landlock denies files that it should
//! allow.

use std::{fs, io};

use super::workspace::{Framework, no_files, target_of};
use crate::error::GradeError;
use crate::run::runner::Runner;
use crate::sandbox::is_switched_off;

impl Framework {
    /// Fails if the sandbox denies the compiler access to the lab's folder. Other problems are left
    /// to the real builds, which report more details.
    pub(super) fn check_reach(&self, runner: &Runner) -> Result<(), GradeError> {
        if !self.is_folder_refused(runner).map_err(no_files)? {
            return Ok(());
        }
        let why = format!(
            "the compiler may not use `{}` in the sandbox, although the sandbox allows it\n  \
             Landlock's rules do not hold on some file systems, such as WSL's `/mnt/c`",
            self.root.display()
        );
        let instead = "the same command after you have moved the lab below `~`; for your own code, \
                       `--sandbox only-watched` works too";
        Err(GradeError::usage(why, instead))
    }

    fn is_folder_refused(&self, runner: &Runner) -> io::Result<bool> {
        let folder = tempfile::tempdir_in(self.copies.path())?;
        let folder = folder.path();
        fs::write(folder.join("empty.rs"), "")?;
        let args = ["empty.rs", "--crate-type=lib", "--emit=metadata", "--out-dir=target"];
        let args = args.map(str::to_owned).to_vec();
        let mut job = self.toolchain.job(folder, &target_of(folder), args, self.limits())?;
        job.program = Some(self.toolchain.rustc.clone());
        if is_switched_off("folder-rules") {
            job.reach.write.clear();
        }
        let Ok(ended) = runner.supervise(&job, None) else { return Ok(false) };
        let refusal = format!("(os error {})", libc::EACCES);
        Ok(String::from_utf8_lossy(&ended.output.shortened()).contains(&refusal))
    }
}
