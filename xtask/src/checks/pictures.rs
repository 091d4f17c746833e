//! Tests pictures of failures in a browser.

use std::path::PathBuf;

use anyhow::Result;
use xshell::{Shell, cmd};

use super::mutants;
use crate::setup::{Tool, Toolset};

#[derive(clap::Args, Default)]
pub(crate) struct Args {
    /// Mutants, whose pictures are written first, or HTML files. Paths start at the project's root
    #[arg(required = true, value_name = "MUTANT|PAGE")]
    names: Vec<String>,
    /// Save a screenshot of each picture in this folder
    #[arg(long, value_name = "FOLDER")]
    shots: Option<PathBuf>,
    /// Extend each picture to this many events, and measure how long it takes to open
    #[arg(long, value_name = "COUNT")]
    events: Option<u32>,
}

impl Args {
    pub(crate) fn run(self, sh: &Shell) -> Result<()> {
        Toolset::Ci.require_only(sh, &[Tool::NodeModules])?;
        let (mut pages, mutants): (Vec<_>, Vec<_>) =
            self.names.into_iter().partition(|name| name.ends_with(".html"));
        if !mutants.is_empty() {
            pages.extend(mutants.iter().map(|name| format!("target/failures/{name}.html")));
            cmd!(sh, "./grade.sh mutants {mutants...} --picture --gradings 1 --seeds 10").run()?;
        }
        let mut browser = cmd!(sh, "node xtask/js/pictures.mjs");
        if let Some(folder) = self.shots {
            browser = browser.arg("--shots").arg(folder);
        }
        if let Some(count) = self.events {
            browser = browser.args(["--events", &count.to_string()]);
        }
        Ok(browser.args(pages).run()?)
    }
}

pub(crate) fn samples(sh: &Shell) -> Result<()> {
    let names = ["C1a", "L4b", "K1b"].map(str::to_owned).to_vec();
    Args { names, ..Args::default() }.run(sh)?;
    // A long page must show the failure before it draws the rest.
    let names = vec!["target/failures/C1a.html".to_owned()];
    Args { names, events: Some(40_000), shots: None }.run(sh)
}

pub(crate) fn every_mutant(sh: &Shell) -> Result<()> {
    let mut names = mutants::names(sh, &[])?;
    // G4a has no picture, because its endless loop ends the process.
    names.retain(|name| name != "G4a");
    Args { names, ..Args::default() }.run(sh)
}
