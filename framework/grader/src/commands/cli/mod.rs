//! The command line's flags. Further checks are in `plan` and in the module of each command.
//!
//! Without a command, the grader grades. A command with many flags has its own file here.

mod code;
mod grade;
mod gradescope;
mod mutants;
mod replay;
mod stress;

use std::ffi::OsString;
use std::num::NonZeroUsize;
use std::path::PathBuf;

use clap::{Args, Parser, Subcommand};

use crate::build::compile::CargoProfile;
use crate::build::{self, Subject, extended};
use crate::course::publish::scale::Scaling;
use crate::error::GradeError;
use crate::lab::installed;
use crate::lab::own_scenarios;
use crate::lab::points::Grading;
use crate::lab::version;
use crate::run::selection;
use crate::students::intake::Sources;

pub(crate) use code::Code;
pub(crate) use grade::GradeArgs;
pub(crate) use gradescope::GradescopeArgs;
pub(crate) use mutants::{MutantsArgs, Until};
pub(crate) use replay::ReplayArgs;
pub(crate) use stress::{Profile, StressArgs};

/// Grades the working tree, or a folder of submissions: builds the battery (the test suite), runs each
/// test in its own processes, and prints a score table.
#[derive(Debug, Parser)]
#[command(
    name = "raftlab",
    bin_name = "./grade.sh",
    version,
    after_help = AFTER_HELP,
    args_conflicts_with_subcommands = true,
    disable_help_subcommand = true
)]
pub(crate) struct Cli {
    #[command(subcommand)]
    pub(crate) command: Option<Command>,

    #[command(flatten)]
    pub(crate) grade: GradeArgs,
}

/// The commands other than grading.
#[derive(Debug, Subcommand)]
pub(crate) enum Command {
    Watch(WatchArgs),
    Explain(ExplainArgs),
    Stress(StressArgs),
    Merge(MergeArgs),
    Mutants(MutantsArgs),
    Replay(ReplayArgs),
    Handout(HandoutArgs),
    Gradescope(GradescopeArgs),
    Decide(DecideArgs),
    Undo(UndoArgs),
    History(HistoryArgs),
    Go(GoArgs),
}

/// Tests your code on each save, and shows what to do next.
///
/// It first repeats the tests that failed, with their seeds, and then runs the rest of the part. While
/// everything passes, it keeps trying new seeds. Ctrl-C ends it.
#[derive(Debug, Args)]
pub(crate) struct WatchArgs {
    /// The tests to run: parts (`2A`), tests (`2A::initial_election`) or tests without their part.
    /// Without arguments, all parts up to the first one that does not pass
    #[arg(value_name = "PART|TEST")]
    pub(crate) selection: Vec<String>,

    /// How many runs happen at once [default: one per core]
    #[arg(long, value_name = "N")]
    pub(crate) jobs: Option<NonZeroUsize>,

    #[command(flatten)]
    pub(crate) battery: BatteryArgs,
}

/// Prints a rule, with the bugs that usually violate it.
#[derive(Debug, Args)]
pub(crate) struct ExplainArgs {
    /// The ID of a rule, as a failure names it: `E5`
    #[arg(value_name = "RULE", required = true)]
    pub(crate) rules: Vec<String>,

    #[command(flatten)]
    pub(crate) place: PlaceArgs,
}

/// Tests an unchanged Go solution of MIT's lab in deterministic simulation.
#[derive(Debug, Args)]
#[command(disable_help_flag = true)]
pub(crate) struct GoArgs {
    /// The runner reads these
    #[arg(trailing_var_arg = true, allow_hyphen_values = true)]
    pub(crate) words: Vec<OsString>,

    #[command(flatten)]
    pub(crate) place: PlaceArgs,
}

/// Applies your edits of DIR/decisions.csv, and your choice of a column, to all tables, reports and
/// gradebooks.
///
/// A row names a student, and sets the points, an adjustment, an excuse, the attempt that counts or the days
/// late, drops the student, or has a comment for them. docs/points.md describes the table.
#[derive(Debug, Args)]
pub(crate) struct DecideArgs {
    /// The folder of results
    #[arg(id = "out", value_name = "DIR")]
    pub(crate) results: PathBuf,

    /// The column of the export that gets the points
    #[arg(long, value_name = "TITLE")]
    pub(crate) column: Option<String>,

    #[command(flatten)]
    pub(crate) scaling: ScaleArgs,
}

/// Reverts the last command in a folder of results, with its settings.
///
/// It lists the points that this changes. It is a command itself, so a second `undo` reverts it.
#[derive(Debug, Args)]
pub(crate) struct UndoArgs {
    /// The folder of results
    #[arg(value_name = "DIR")]
    pub(crate) results: PathBuf,

    /// Revert all commands after this one. `history` shows the numbers
    #[arg(long, value_name = "N")]
    pub(crate) to: Option<u32>,
}

/// Lists the commands that have changed a folder of results, and the settings that it remembers.
#[derive(Debug, Args)]
pub(crate) struct HistoryArgs {
    /// The folder of results
    #[arg(value_name = "DIR")]
    pub(crate) results: PathBuf,
}

/// Combines the results of stress runs or of gradings, and prints one table.
///
/// Gradings of different tests are the deadlines of a term, and each student gets one line with all
/// parts. Results of the same tests are shares: each run counts once, and results of another build,
/// platform or clock are refused.
#[derive(Debug, Args)]
pub(crate) struct MergeArgs {
    /// Folders of results
    #[arg(value_name = "DIR", required = true)]
    pub(crate) results: Vec<PathBuf>,

    /// Also write the combined results to this folder, which can be merged again
    #[arg(long, value_name = "DIR")]
    pub(crate) out: Option<PathBuf>,

    /// The learning platform's export that gets the points [default: that of the last grading]
    #[arg(long, value_name = "FILE", requires = "out")]
    pub(crate) roster: Option<PathBuf>,

    /// The column of the export that gets the total [default: a column for each deadline]
    #[arg(long, value_name = "TITLE", requires = "out")]
    pub(crate) column: Option<String>,

    #[command(flatten)]
    pub(crate) scaling: ScaleArgs,

    /// Take back this folder's decisions that were entered on the learning platform. Excused students stay excused
    #[arg(long, requires = "out")]
    pub(crate) overwrite: bool,

    #[command(flatten)]
    pub(crate) place: PlaceArgs,
}

/// The flags that say whether a gradebook has scaled points.
#[derive(Debug, Args)]
pub(crate) struct ScaleArgs {
    /// In the gradebook, fit the points to the maximum of that column: 12 of 15 become 80 of 100
    #[arg(long, requires = "out")]
    scale: bool,

    /// In the gradebook, write the points as they are, even if that column has another maximum
    #[arg(long, requires = "out", conflicts_with = "scale")]
    no_scale: bool,
}

impl ScaleArgs {
    pub(crate) fn choice(&self) -> Option<Scaling> {
        if self.scale {
            Some(Scaling::On)
        } else if self.no_scale {
            Some(Scaling::Off)
        } else {
            None
        }
    }
}

/// Writes the students' version of the lab: the framework, the battery, grade.sh, the student
/// guide, and the students' crates as skeletons.
///
/// With --check, it checks a copy in target/handout: the copy builds, every test fails with "not
/// implemented yet", and every test passes with the reference in place of the skeletons. Correct
/// solutions that are not finished pass the tests of their deadlines.
#[derive(Debug, Args)]
pub(crate) struct HandoutArgs {
    /// The folder to write to. Without --update, it must be empty or not exist. With --check alone, only the copy is
    /// written
    #[arg(value_name = "DIR", required_unless_present = "check")]
    pub(crate) folder: Option<PathBuf>,

    /// The parts that `cargo test` and `./grade.sh` run in it [default: all of labs 1 to 4]
    #[arg(value_name = "PART")]
    pub(crate) parts: Vec<String>,

    /// Give the hand-out in DIR this framework, and add the parts. Edited sources in the students'
    /// crates stay as they are. The grade.sh of a newer hand-out can do this too
    #[arg(long, requires = "folder")]
    pub(crate) update: bool,

    /// Update even if that replaces files of the lab that you have edited. They move to .before-update
    #[arg(long, requires = "update")]
    pub(crate) overwrite: bool,

    /// Build the hand-out and run all its tests, with the skeletons, the reference, and unfinished solutions
    #[arg(long)]
    pub(crate) check: bool,

    #[command(flatten)]
    pub(crate) place: PlaceArgs,
}

/// The flags of every command that runs a battery.
#[derive(Debug, Args)]
pub(crate) struct BatteryArgs {
    /// Points, weights and limits, in place of tests/grading.toml
    #[arg(long, value_name = "FILE")]
    pub(crate) grading: Option<PathBuf>,

    /// A folder with tests of your own, and with their points [default: `hidden` in the points
    /// file]
    #[arg(long, value_name = "DIR", conflicts_with = "battery")]
    pub(crate) hidden: Option<PathBuf>,

    /// Run this battery instead of building one
    #[arg(long, value_name = "FILE")]
    pub(crate) battery: Option<PathBuf>,

    /// In the project, test the reference of lab 5 [default: if a test of lab 5 is selected]
    #[arg(long, conflicts_with = "battery")]
    pub(crate) extended: bool,

    #[command(flatten)]
    pub(crate) place: PlaceArgs,
}

impl BatteryArgs {
    /// Finds the lab whose code the command tests. With `--battery`, the framework is enough.
    fn find_working_tree(&mut self) -> Result<(), GradeError> {
        if self.place.named.is_none() && installed::is_installed() {
            self.place.named = installed::lab_around_here();
            if self.place.named.is_none() && self.battery.is_none() {
                let why = "this folder is not in a lab, so there is no code to test";
                let instead = "raftlab handout DIR        or raftlab SUBMISSIONS --out DIR";
                return Err(GradeError::usage(why, instead));
            }
        }
        self.place.find_framework()
    }

    /// Reads the points file that the flags name, or else the lab's own. Adds the hidden tests, and
    /// the optional parts that the arguments `words` name.
    pub(crate) fn grading(&self, words: &[String]) -> Result<Grading, GradeError> {
        let grading = match &self.grading {
            Some(file) => Grading::read(file, file)?,
            None => Grading::read_in_project(&self.place.workspace)?,
        };
        let grading = grading.with_hidden(self.hidden.as_deref())?;
        selection::with_named_parts(grading, &self.place.workspace, words)
    }

    /// The code on which `tests` run.
    pub(crate) fn subject(&self, tests: &[String]) -> Subject<'_> {
        match &self.battery {
            Some(path) => Subject::Named(path),
            None if self.extended || extended::is_needed(&self.place.workspace, tests) => {
                Subject::ExtendedReference
            }
            None => Subject::WorkingTree,
        }
    }

    pub(crate) fn is_extended(&self, tests: &[String]) -> bool {
        self.subject(tests) == Subject::ExtendedReference
    }

    /// Rejects `--extended`, for a command that tests submissions and not a reference.
    pub(crate) fn refuse_extended(&self) -> Result<(), GradeError> {
        if self.extended {
            let why = "--extended tests a reference, and no submission";
            return Err(GradeError::usage(why, "the same command without --extended"));
        }
        Ok(())
    }

    /// Returns the battery that the flags name, or else builds one from the working tree.
    pub(crate) fn open(
        &self,
        grading: &Grading,
        tests: &[String],
        profile: CargoProfile,
    ) -> Result<PathBuf, GradeError> {
        build::open(&self.place.workspace, self.subject(tests), grading, tests, profile)
    }

    /// The sources of the battery that [`BatteryArgs::open`] builds for `tests`.
    pub(crate) fn sources(&self, tests: &[String]) -> Option<Sources> {
        match self.battery {
            Some(_) => None,
            None => extended::sources(&self.place.workspace, self.is_extended(tests)).ok(),
        }
    }

    /// The tests that the arguments `words` select, among those with points and the user's own
    /// scenarios.
    pub(crate) fn select(
        &self,
        words: &[String],
        grading: &Grading,
    ) -> Result<Vec<String>, GradeError> {
        if !words.iter().any(|word| own_scenarios::may_be_named_by(word, &self.place.workspace)) {
            return selection::select(words, grading);
        }
        let mut own = build::tests(&self.open(grading, &[], CargoProfile::Dev)?)?;
        own.retain(|name| own_scenarios::has(name));
        selection::select_among(words, grading, own)
    }

    /// The hash of the framework's sources. Empty for a battery that the user names, because it may
    /// come from another framework.
    pub(crate) fn framework_hash(&self) -> String {
        match self.battery {
            Some(_) => String::new(),
            None => version::framework_hash(&self.place.workspace),
        }
    }
}

/// The place of the project.
#[derive(Debug, Args)]
pub(crate) struct PlaceArgs {
    /// The folder of the workspace. grade.sh sets it with a variable, so that the command line need
    /// not begin with it
    #[arg(long = "workspace", value_name = "DIR", hide = true, env = "LAB_WORKSPACE")]
    named: Option<PathBuf>,

    /// The folder of the workspace, after [`Cli::find_workspace`].
    #[arg(skip)]
    pub(crate) workspace: PathBuf,

    /// Whether that is the installed program's own copy, where the user would not look for results.
    #[arg(skip)]
    pub(crate) is_cached: bool,
}

impl Cli {
    /// Decides which copy of the lab the command uses.
    pub(crate) fn find_workspace(&mut self) -> Result<(), GradeError> {
        match &mut self.command {
            // Do not use the lab around the current folder. It may be a student's, with changed
            // tests.
            None if self.grade.out.is_some() => self.grade.battery.place.find_framework(),
            None => self.grade.battery.find_working_tree(),
            Some(Command::Stress(args)) if args.code().submission.is_some() => {
                args.battery.place.find_framework()
            }
            Some(Command::Stress(args)) => args.battery.find_working_tree(),
            Some(Command::Replay(args)) if args.code().submission.is_some() => {
                args.battery.place.find_framework()
            }
            Some(Command::Replay(args)) => args.battery.find_working_tree(),
            Some(Command::Watch(args)) => args.battery.find_working_tree(),
            Some(Command::Explain(args)) => args.place.find_framework(),
            Some(Command::Merge(args)) => args.place.find_framework(),
            Some(Command::Mutants(args)) => args.place.find_framework(),
            Some(Command::Handout(args)) => args.place.find_framework(),
            Some(Command::Gradescope(args)) => args.find_project(),
            Some(Command::Go(args)) => args.place.find_framework(),
            Some(Command::Decide(_) | Command::Undo(_) | Command::History(_)) => Ok(()),
        }
    }
}

impl PlaceArgs {
    fn find_framework(&mut self) -> Result<(), GradeError> {
        self.is_cached = self.named.is_none() && installed::is_installed();
        self.workspace = match &self.named {
            Some(folder) => folder.clone(),
            None if self.is_cached => installed::unpacked()?,
            None => PathBuf::from("."),
        };
        Ok(())
    }
}

const AFTER_HELP: &str = "\
Commands of ./grade.sh that run your key/value service for real:
  serve    Runs one server as a process, with TCP, a disk and HTTP
  cluster  Runs several on this machine, with a live page or a check
With --out, these two words name a folder of submissions.

Exit codes:
  0          every run passed
  1          a run failed, or was aborted; a submission was refused
  2          no run failed, but some stayed inconclusive
  3          usage or configuration: an unknown flag, part or test, wrong points
  4          nothing was selected
  5          the code does not compile; of many submissions, none does
  6          a replay did not reproduce the earlier run
  120..124   infrastructure, worth another try: 120 no toolchain, or the grader does not
             build; 121 the battery cannot be built or listed; 122 no process can be
             started; 123 results cannot be written; 124 the framework itself went wrong,
             or an upload cannot be read
  130        interrupted; the table so far was printed";

#[cfg(test)]
mod tests;
