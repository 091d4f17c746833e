//! Calls the command that the command line names, and turns its errors into exit codes.

use std::ffi::OsString;
use std::path::PathBuf;

use clap::error::ErrorKind;
use clap::{CommandFactory, FromArgMatches};
use lab_report::places::is_project;

use crate::commands::cli::{Cli, Command};
use crate::commands::decide;
use crate::commands::explain;
use crate::commands::go;
use crate::commands::grade;
use crate::commands::gradescope;
use crate::commands::handout;
use crate::commands::history;
use crate::commands::merge;
use crate::commands::mutants;
use crate::commands::replay;
use crate::commands::stress;
use crate::commands::watch;
use crate::course::undo;
use crate::error::GradeError;
use crate::exit_code;
use crate::lab::installed;
use crate::lab::version;
use crate::support::interrupt;
use crate::support::print::{self, remark, say};

/// With this flag and a folder, `grade.sh` asks an installed program whether it can skip its own build.
const HAS_SOURCES_OF: &str = "--has-sources-of";

/// The text of `-h` in a hand-out.
const STUDENT_HELP: &str = include_str!("../../help/student.txt");

pub(crate) fn run() -> u8 {
    if let [_, flag, workspace] = &words()[..]
        && flag == HAS_SOURCES_OF
    {
        say!("{}", if installed::has_sources_of(workspace.as_ref()) { "yes" } else { "no" });
        return exit_code::ALL_PASSED;
    }
    if let [_, flag] = &words()[..]
        && flag == "-h"
        && installed::lab_around_here().is_some_and(|lab| !is_project(&lab))
    {
        print::out(STUDENT_HELP.replace("./grade.sh", installed::command()));
        return exit_code::ALL_PASSED;
    }
    let matches = Cli::command().bin_name(installed::command()).try_get_matches_from(words());
    let done = match matches.and_then(|matches| Cli::from_arg_matches(&matches)) {
        Ok(cli) => call(cli),
        Err(answer) if answer.kind() == ErrorKind::DisplayVersion => print_version(),
        Err(answer) => {
            let is_error = answer.use_stderr();
            let _ = answer.print(); // if this fails, nobody reads the output
            return if is_error { exit_code::USAGE } else { exit_code::ALL_PASSED };
        }
    };
    match done {
        Ok(code) => code,
        Err(_) if interrupt::interrupted() => {
            remark!("interrupted before any test was run");
            exit_code::INTERRUPTED
        }
        Err(error) => {
            let command = format!("run     {}", installed::command());
            remark!("{}", error.to_string().replace("run     ./grade.sh", &command));
            exit_code::from_error(&error)
        }
    }
}

/// The command-line arguments. With `--out`, a command that has no such flag names a folder of
/// submissions, so it gets the prefix `./` to keep clap from reading it as a command.
fn words() -> Vec<OsString> {
    let mut words: Vec<OsString> = std::env::args_os().collect();
    let has_out = words.iter().any(|word| word.as_encoded_bytes().starts_with(b"--out"));
    let without_out = ["decide", "explain", "go", "gradescope", "watch"];
    if has_out && words.get(1).is_some_and(|word| without_out.iter().any(|it| word == it)) {
        words[1] = PathBuf::from(".").join(&words[1]).into();
    }
    words
}

fn call(mut cli: Cli) -> Result<u8, GradeError> {
    interrupt::watch();
    cli.find_workspace()?;
    match cli.command {
        None => grade::grade(&cli.grade),
        Some(Command::Watch(args)) => watch::watch(&args),
        Some(Command::Explain(args)) => explain::explain(&args),
        Some(Command::Stress(args)) => stress::stress(&args),
        Some(Command::Merge(args)) => merge::merge(&args),
        Some(Command::Mutants(args)) => mutants::run(&args),
        Some(Command::Handout(args)) => handout::handout(&args),
        Some(Command::Gradescope(args)) => gradescope::gradescope(&args),
        Some(Command::Decide(args)) => decide::decide(&args),
        Some(Command::Undo(args)) => undo::undo(&args.results, args.to),
        Some(Command::History(args)) => history::history(&args),
        Some(Command::Go(args)) => go::run(&args.place.workspace, &args.words),
        Some(Command::Replay(args)) => replay::replay(&args),
    }
}

fn print_version() -> Result<u8, GradeError> {
    let workspace = if installed::is_installed() {
        installed::unpacked()?
    } else {
        std::env::var_os("LAB_WORKSPACE").map_or(".".into(), PathBuf::from)
    };
    let hash = version::framework_hash(&workspace);
    say!("raftlab {}", version::text(version::VERSION, &hash));
    Ok(exit_code::ALL_PASSED)
}
