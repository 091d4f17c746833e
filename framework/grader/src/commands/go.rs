//! Builds the runner for Go solutions, and hands the command line to it.
//!
//! The runner is the workspace `framework/go/`. It needs wasmtime, so only this command builds it, and
//! hand-outs lack it. A release archive contains a prebuilt runner.

use std::ffi::OsString;
use std::io::{BufRead, BufReader};
use std::os::unix::process::CommandExt;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};
use std::{env, fs, path, thread};

use cargo_metadata::Message;

use crate::error::GradeError;
use crate::exit_code;
use crate::lab::installed;
use crate::lab::version::VERSION;
use crate::support::print::{self, remark};

pub(crate) fn run(workspace: &Path, words: &[OsString]) -> Result<u8, GradeError> {
    let workspace = path::absolute(workspace).map_err(GradeError::NoProcess)?;
    let sources = workspace.join("framework/go");
    let Ok(help) = fs::read_to_string(sources.join("help.txt")) else {
        let instead = "the same command in the lab's repository, or `raftlab go`";
        return Err(GradeError::usage("a hand-out cannot run Go solutions", instead));
    };
    // The first build takes minutes, so handle `--help` and usage errors before it.
    if words.iter().any(|word| word == "--help" || word == "-h") {
        print::out(help.replace("./grade.sh", installed::command()));
        return Ok(exit_code::ALL_PASSED);
    }
    if !words.iter().any(|word| Path::new(word).is_dir()) {
        let why = match words.first().filter(|it| !it.as_encoded_bytes().starts_with(b"-")) {
            Some(word) => format!("`{}` is not a folder", word.display()),
            None => "the command names no folder of a solution".to_owned(),
        };
        return Err(GradeError::usage(
            why,
            "./grade.sh go FOLDER        with your copy of the course",
        ));
    }
    let go = Command::new("go").arg("version").env("GOTOOLCHAIN", "local").output();
    go.map_err(|source| GradeError::NoGo { source })?;

    let program = match prebuilt() {
        Some(program) => program,
        None => build(&sources)?,
    };
    let mut runner = Command::new(program);
    runner.args(words).env("RAFTLAB_GO_COMMAND", installed::command());
    runner.env("RAFTLAB_GO_SOURCES", sources).env("RAFTLAB_GO_CACHE", workspace.join("target/go"));
    Err(GradeError::NoProcess(runner.exec()))
}

/// The prebuilt runner next to the installed program, if there is one. Its name contains the
/// version, because it must match the Go sources that this program embeds.
fn prebuilt() -> Option<PathBuf> {
    let own = env::current_exe().and_then(fs::canonicalize).ok()?;
    let runner = own.with_file_name(format!("raftlab-go-{VERSION}"));
    (installed::is_installed() && runner.is_file()).then_some(runner)
}

fn build(sources: &Path) -> Result<PathBuf, GradeError> {
    // Build in the user's cache, so that the build of wasmtime survives `cargo clean` and lab
    // updates.
    let target = installed::cache_folder()?.join("go");
    let mut cargo = Command::new(env::var_os("CARGO").unwrap_or("cargo".into()))
        .args(["build", "--release", "--locked", "--message-format=json-render-diagnostics"])
        .env("CARGO_TARGET_DIR", &target)
        .current_dir(sources)
        .stdin(Stdio::null())
        .stdout(Stdio::piped())
        .stderr(Stdio::piped())
        .spawn()
        .map_err(|source| {
            if installed::is_installed() {
                remark!("note    Go solutions need no Rust if raftlab-go-{VERSION} from the release archive is next to raftlab");
            }
            GradeError::NoToolchain { source }
        })?;
    let progress = BufReader::new(cargo.stderr.take().expect("it is piped"));
    let shown = thread::Builder::new().spawn(move || show_progress(progress, &target));
    let output = cargo.wait_with_output().map_err(GradeError::NoProcess)?;
    let _ = shown.map_err(GradeError::NoProcess)?.join(); // it only prints
    let program = Message::parse_stream(&output.stdout[..]).find_map(|message| match message {
        Ok(Message::CompilerArtifact(artifact)) => artifact.executable,
        _ => None,
    });
    program.map(PathBuf::from).ok_or(GradeError::NoGoRunner)
}

/// Forwards cargo's progress messages. Prints nothing if cargo has nothing to do.
fn show_progress(cargo: impl BufRead, target: &Path) {
    let mut is_announced = false;
    for line in cargo.lines().map_while(Result::ok).filter(|it| !it.contains("Finished")) {
        if !is_announced && line.contains("Compiling") {
            is_announced = true;
            remark!("build   the runner for Go in {}, once: several minutes", target.display());
        }
        remark!("{line}");
    }
}
