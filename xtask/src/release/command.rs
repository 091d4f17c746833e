//! The command line of `cargo xtask release`, which runs the steps and then publishes the figures.

use anyhow::Result;
use xshell::Shell;

use super::progress::Progress;
use super::table::STEPS;
use crate::figures::Published;
use crate::{steps, validate};

/// The folder for the partial results of steps. Its name has the version, so that results never
/// carry over to another version.
pub(crate) const FOLDER: &str = concat!("target/release-", env!("CARGO_PKG_VERSION"));

#[derive(clap::Args)]
#[command(after_help = steps::help(STEPS))]
pub(crate) struct Args {
    /// Groups (`install`) or single steps to run, even if they have passed. This changes their records,
    /// and no page. Without names, it runs the steps that have not passed yet, and then writes
    /// the figures
    steps: Vec<String>,
    /// Forget all earlier results first
    #[arg(long, conflicts_with = "steps")]
    fresh: bool,
    /// Count the steps that passed before your latest changes. Run those that a change affects first
    #[arg(long, conflicts_with_all = ["steps", "fresh"])]
    keep_older: bool,
    /// Print which steps have passed, at which commit, and how long they took
    #[arg(long, conflicts_with_all = ["steps", "fresh", "keep_older"])]
    status: bool,
    /// Only render the pages from docs/figures.json, after a change of their template
    #[arg(long, exclusive = true)]
    render: bool,
}

impl Args {
    pub(crate) fn run(&self, sh: &Shell) -> Result<()> {
        let progress = Progress::new(sh);
        if self.render {
            return Published::read(sh)?.write(sh);
        }
        if self.status {
            return progress.print(STEPS);
        }
        if self.fresh {
            progress.forget()?;
            sh.remove_path(FOLDER)?;
            sh.remove_path("target/reports")?;
            sh.remove_path("target/bench")?;
            validate::Args::discard_results(sh)?;
        }
        if self.steps.is_empty() && !self.keep_older {
            progress.ensure_none_is_older(STEPS)?;
        }
        progress.run(STEPS, &self.steps)?;
        if self.steps.is_empty() {
            progress.print(STEPS)?;
            progress.figures(STEPS)?.write(sh)?;
        }
        Ok(())
    }
}
