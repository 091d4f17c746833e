//! The errors that stop a command. A failure of a single run is a verdict, never an error.
//!
//! Each message says, in this order: what broke, the facts, the command to run, and what it means.

use std::fmt;
use std::io;
use std::path::PathBuf;

use lab_mutants::CatalogueError;

/// Why the command cannot start or go on.
#[derive(Debug, thiserror::Error)]
pub(crate) enum GradeError {
    /// The points file is wrong, or does not match the battery.
    #[error(
        "error[config]: {what}\n{facts}\n\
         run     {remedy}, then the same command again\n\
         means   nothing was graded and no result was changed; exit code 3"
    )]
    Config { what: String, facts: Indented, remedy: String },

    #[error(
        "error[usage]: {why}\n\
         run     {instead}\n\
         means   nothing was run, and no result was changed; exit code 3"
    )]
    Usage { why: String, instead: String },
    #[error(
        "error[selection]: nothing to grade: {why}\n\
         run     {instead}\n\
         means   nothing was graded; exit code 4"
    )]
    Nothing { why: String, instead: &'static str },
    #[error(
        "error[selection]: {id} has no mutant: {reason}\nmeans   nothing was built; exit code 4"
    )]
    NoMutant { id: String, reason: String },

    #[error("error[catalogue]: {0}\nmeans   nothing was built; exit code 3")]
    Catalogue(#[from] CatalogueError),
    #[error(
        "error[catalogue]: the change {name} does not fit the reference\n  {source}\n\
         run     cargo test -p lab-selftest catalogue        to see all that do not\n\
         means   nothing was built; exit code 3"
    )]
    DoesNotFit { name: String, source: CatalogueError },

    /// The working tree does not compile. `first_error` is the compiler's own text.
    #[error("{summary}")]
    WorkingTree { summary: String, first_error: String },
    /// A submission does not compile. The text is the complete message, with a summary of the errors.
    #[error("{0}")]
    Compile(String),
    #[error(
        "error[toolchain]: cargo cannot be started: {source}\n\
         run     curl https://sh.rustup.rs -sSf | sh        or see https://rustup.rs\n\
         means   no test was run; exit code 120"
    )]
    NoToolchain { source: io::Error },
    #[error(
        "error[toolchain]: `go` cannot be started: {source}\n\
         run     the same command with Go 1.22 to 1.27 on the PATH; see https://go.dev/dl\n\
         means   no test was run; exit code 120"
    )]
    NoGo { source: io::Error },
    #[error(
        "error[battery]: the runner for Go does not build; see cargo's messages above\n\
         run     the same command with a network and a C compiler: the first build needs both\n\
         means   no test was run, and this says nothing about your code; exit code 121"
    )]
    NoGoRunner,
    #[error(
        "error[battery]: cargo could not build the battery, and names no error in the code\n\
         {output}\n\
         run     cargo test --no-run -p lab-tests --test battery\n\
         means   no test was run; exit code 121"
    )]
    CargoFailed { output: Indented },
    #[error(
        "error[battery]: `{}` does not list its tests: {why}\n\
         run     {} --list\n\
         means   no test was run; exit code 121",
        path.display(), path.display()
    )]
    NoListing { path: PathBuf, why: String },
    #[error(
        "error[framework]: submissions cannot be graded with this framework: {what}\n{output}\n\
         run     cargo test --test battery        and correct the errors that it shows\n\
         means   this says nothing about any submission; exit code 121"
    )]
    Framework { what: &'static str, output: Indented },
    #[error(
        "error[machine]: no process can be started here: {0}\n\
         run     the same command with a smaller --jobs and --real-jobs\n\
         means   the grading is not complete; exit code 122"
    )]
    NoProcess(io::Error),
    #[error(
        "error[machine]: the framework cannot be unpacked to `{}`: {source}\n\
         run     the same command with XDG_CACHE_HOME=FOLDER, a folder that can be written to\n\
         means   no test was run; exit code 121",
        folder.display()
    )]
    NoCache { folder: PathBuf, source: io::Error },
    #[error(
        "error[sandbox]: the grader can only watch runs here, and not isolate them\n  {why}\n\
         run     the same command on a Linux machine with Landlock, or with --sandbox only-watched \
         if the code may read and change all your files\n\
         means   no test was run; exit code 122"
    )]
    Sandbox { why: String },

    #[error(
        "error[results]: `{}` and `{}` do not belong together\n{differences}\n\
         run     {instead}\n\
         means   nothing was counted and no result was changed; exit code 3",
        one.display(), other.display()
    )]
    Mixed { one: PathBuf, other: PathBuf, differences: Indented, instead: &'static str },
    #[error(
        "error[conflict]: {what}\n{values}\n\
         run     {remedy}\n\
         means   no result was changed; exit code 3"
    )]
    Conflict { what: &'static str, values: Indented, remedy: &'static str },

    #[error(
        "error[results]: `{}` cannot be read: {why}\n\
         run     the same command with another file or folder\n\
         means   nothing was run and no result was changed; exit code 3",
        path.display()
    )]
    NotRead { path: PathBuf, why: String },
    #[error(
        "error[results]: `{}` cannot be written: {source}\n\
         run     the same command with a file or folder that can be written to\n\
         means   earlier files and the printed table are complete; exit code 123",
        path.display()
    )]
    NotWritten { path: PathBuf, source: io::Error },
    /// Like `NotWritten`, but for a results folder, which a command changes completely or not at
    /// all.
    #[error(
        "error[results]: `{}` cannot be written: {source}\n\
         run     the same command again, when the folder has room and can be written to\n\
         means   {means}; exit code 123",
        path.display()
    )]
    NotCommitted { path: PathBuf, source: io::Error, means: &'static str },
}

impl GradeError {
    pub(crate) fn usage(why: impl Into<String>, instead: &str) -> Self {
        GradeError::Usage { why: why.into(), instead: instead.to_owned() }
    }

    /// Returns an error if `values` lists any conflict between two sources. Each item shows both
    /// sides.
    pub(crate) fn if_conflicts(
        what: &'static str,
        values: &[String],
        remedy: &'static str,
    ) -> Result<(), Self> {
        if values.is_empty() {
            return Ok(());
        }
        Err(GradeError::Conflict { what, values: Indented(values.join("\n")), remedy })
    }

    /// Returns a function for `map_err` that reports that `path` cannot be written.
    pub(crate) fn not_written(path: impl Into<PathBuf>) -> impl FnOnce(io::Error) -> Self {
        let path = path.into();
        |source| GradeError::NotWritten { path, source }
    }
}

/// Shows the text with each line indented by two columns.
#[derive(Debug)]
pub(crate) struct Indented(pub(crate) String);

impl fmt::Display for Indented {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let lines: Vec<String> = self.0.lines().map(|line| format!("  {line}")).collect();
        f.write_str(&lines.join("\n"))
    }
}
