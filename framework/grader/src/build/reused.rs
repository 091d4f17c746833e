//! Builds one mutant after another in the same copies of the framework.
//!
//! Two mutants differ in a few lines, so cargo can reuse the unchanged crates, and the compiler the
//! unchanged functions. Submissions never share a copy, because one build could leave files that
//! affect the next.

use std::path::PathBuf;
use std::{fs, io};

use parking_lot::Mutex;
use tempfile::TempDir;

use super::arguments::{self, Optimisation};
use super::shared::LINE_TABLES;
use super::workspace::{Framework, NotBuilt, target_of};
use crate::run::runner::Runner;
use crate::students::intake::Sources;
use crate::support::files::copy;

/// A pool of copies of the framework. Each build takes an idle copy, or creates a new one.
pub(crate) struct ReusedCopies<'a> {
    framework: &'a Framework,
    optimisation: Optimisation,
    idle: Mutex<Vec<ReusedCopy>>,
}

struct ReusedCopy {
    folder: TempDir,
    /// The sources of the last build in this copy.
    sources: Sources,
}

/// A battery that was moved out of its copy, so that the next build cannot replace it.
pub(crate) struct DetachedBattery {
    pub(crate) path: PathBuf,
    _folder: TempDir,
}

impl<'a> ReusedCopies<'a> {
    pub(crate) fn new(framework: &'a Framework, optimisation: Optimisation) -> Self {
        ReusedCopies { framework, optimisation, idle: Mutex::default() }
    }

    pub(crate) fn build(
        &self,
        sources: &Sources,
        runner: &Runner,
    ) -> Result<DetachedBattery, NotBuilt> {
        let Framework { toolchain, copies, features, .. } = self.framework;
        let reused = self.copy_with(sources)?;
        let folder = reused.folder.path();
        let base = self.framework.base();
        let args =
            arguments::for_mutant(sources, base, features, self.optimisation, &toolchain.host);
        let mut job = toolchain.job(folder, &target_of(folder), args, self.framework.limits())?;
        job.env.retain(|(name, _)| name != "CARGO_INCREMENTAL"); // it would overrule the arguments
        let built = self.framework.compile(&job, runner)?.path;

        // The runner identifies a battery by its path, so each battery needs a new path.
        let home = tempfile::tempdir_in(copies.path())?;
        let path = home.path().join("battery");
        fs::rename(&built, &path)?;
        let line_tables = built.with_extension(LINE_TABLES);
        if line_tables.is_dir() {
            copy(&line_tables, &path.with_extension(LINE_TABLES))?;
        }
        self.idle.lock().push(reused);
        Ok(DetachedBattery { path, _folder: home })
    }

    /// Takes an idle copy with the same file names as `sources`, and writes the files that differ.
    /// Creates a new copy if none fits.
    fn copy_with(&self, sources: &Sources) -> io::Result<ReusedCopy> {
        let fits = |copy: &ReusedCopy| copy.sources.files.keys().eq(sources.files.keys());
        let found = {
            let mut idle = self.idle.lock();
            idle.iter().position(fits).map(|place| idle.swap_remove(place))
        };
        let Some(ReusedCopy { folder, sources: last }) = found else {
            let folder = self.framework.copy(sources)?;
            return Ok(ReusedCopy { folder, sources: sources.clone() });
        };
        for (name, text) in &sources.files {
            if last.files.get(name) != Some(text) {
                fs::write(folder.path().join(name), text)?;
            }
        }
        Ok(ReusedCopy { folder, sources: sources.clone() })
    }
}
