//! The command line.

use std::num::{NonZeroU32, NonZeroUsize};
use std::path::PathBuf;

use clap::Parser;

/// Tests an unchanged Go solution of MIT's lab in deterministic simulation.
///
/// It tests Raft of the editions 2017 to 2026, kvsrv1 with its lock, rsm, kvraft1 and shardkv1, and the older
/// kvraft, shardctrler and shardkv. It needs Go 1.22 to 1.27, and never writes into FOLDER.
/// docs/go.md has the details.
#[derive(Debug, Parser)]
#[command(override_usage = "./grade.sh go [OPTIONS] <FOLDER> [TESTS]...", verbatim_doc_comment, after_help = EXIT_CODES)]
pub(crate) struct Cli {
    /// Your copy of the course, or its folder `src`
    pub(crate) folder: PathBuf,

    /// Packages such as raft, MIT's tests such as TestRejoin3B, or this lab's parts and tests: 1A is kvsrv1, 1B its lock, 2A to 2D Raft, 3S rsm, 3A and 3B kvraft1 or kvraft, 4A shardctrler, 4B and 4C shardkv, and 5A to 5C shardkv1. Each lab also has the parts X and R, such as 2X
    #[arg(value_name = "TESTS")]
    pub(crate) tests: Vec<String>,

    /// The number of seeds for each test
    #[arg(long, value_name = "N", default_value = "1")]
    pub(crate) runs: NonZeroU32,

    /// The first seed [default: a random one]
    #[arg(long, value_name = "N")]
    pub(crate) seed: Option<u64>,

    /// The number of runs at once [default: one for each core]
    #[arg(long, short, value_name = "N")]
    pub(crate) jobs: Option<NonZeroUsize>,

    /// Corrections of the field mapping [default: raftlab-fields.toml next to the folder of Raft]
    #[arg(long, value_name = "FILE")]
    pub(crate) fields: Option<PathBuf>,

    /// Show which of your functions take the time of the slowest run, even if that is fast
    #[arg(long, conflicts_with = "replay")]
    pub(crate) profile: bool,

    /// Repeat one run, show its last events with your prints, and write its picture
    #[arg(long, requires = "seed", conflicts_with = "runs")]
    pub(crate) replay: bool,

    /// In a replay, show all events and messages
    #[arg(long, requires = "replay")]
    pub(crate) all: bool,

    /// In a replay, list only your prints, each with its time and server
    #[arg(long, requires = "replay", conflicts_with = "all")]
    pub(crate) prints: bool,

    /// The event hash that the replay must have
    #[arg(long, value_name = "HASH", requires = "replay", value_parser = |it: &str| u64::from_str_radix(it, 16))]
    pub(crate) expect: Option<u64>,

    #[command(flatten)]
    pub(crate) launcher: Launcher,
}

// The grader sets these options. A doc comment here would replace the command's help text.
#[derive(Debug, clap::Args)]
pub(crate) struct Launcher {
    /// The folder `go` of the lab
    #[arg(long, hide = true, env = "RAFTLAB_GO_SOURCES")]
    pub(crate) sources: PathBuf,

    /// The folder for builds and pictures
    #[arg(long, hide = true, env = "RAFTLAB_GO_CACHE")]
    pub(crate) cache: PathBuf,

    /// The command that the user has typed
    #[arg(long, hide = true, env = "RAFTLAB_GO_COMMAND", default_value = "./grade.sh")]
    command: String,
}

const EXIT_CODES: &str = "\
Exit codes:
  0          no bug and no risk was found; warnings, challenges and requirements of this lab do not count
  1          a bug or a risk was found, or the code for a part or test that you named is not written
  2          neither was found, but a run was inconclusive
  3          usage: a wrong folder, flag, part or mapping file
  4          no selected test applies to this solution
  5          the code does not compile, or a module is missing
  6          a replay had another event hash
  120..124   120 no supported Go; 121 the runner does not build; 122 the machine; 124 the lab itself
  130        interrupted; the summary so far was printed";

impl Cli {
    pub(crate) fn replay_command(&self, test: &str, seed: u64) -> String {
        let quoted = |path: &PathBuf| {
            shlex::try_quote(&path.to_string_lossy()).unwrap_or_default().into_owned()
        };
        let fields =
            self.fields.as_ref().map(|it| format!(" --fields {}", quoted(it))).unwrap_or_default();
        format!(
            "{} go {} {test} --seed {seed} --replay{fields}",
            self.launcher.command,
            quoted(&self.folder)
        )
    }
}

#[cfg(test)]
mod tests {
    use clap::CommandFactory;

    use super::*;

    #[test]
    fn the_help_that_needs_no_build_is_current() {
        let help = Cli::command().render_long_help().to_string();
        assert_eq!(
            help,
            include_str!("../help.txt"),
            "write the output of --help to framework/go/help.txt"
        );
    }
}
