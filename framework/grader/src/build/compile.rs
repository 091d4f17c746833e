//! Builds the battery, and turns cargo's messages into text that a student can read.

use std::collections::{BTreeMap, BTreeSet};
use std::io::{BufRead, BufReader, IsTerminal, Read, Seek};
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};
use std::time::{Duration, Instant};

use cargo_metadata::diagnostic::{DiagnosticLevel, DiagnosticSpan};
use cargo_metadata::{Artifact, CompilerMessage, Message};
use clap::ValueEnum;
use regex_lite::Regex;

use crate::error::{GradeError, Indented};
use crate::lab::student_crates;
use crate::run::supervise::{EndedRun, Limit, RunEnd};
use crate::run::verdict::clean;
use crate::support::print::remark;
use crate::support::text::quoted;

/// How often the grader reports the progress of a long build, if cargo does not show it.
const PROGRESS_EVERY: Duration = Duration::from_secs(15);
/// The grader reports the duration of a build that took longer than this.
const REPORTED_TIME_MIN: Duration = Duration::from_secs(3);
const PLACES_MAX: usize = 12;

/// A profile of the root manifest, with which cargo builds the battery of the working tree.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub(crate) enum CargoProfile {
    /// The build of `cargo test`, which starts at once
    Dev,
    /// Runs twice as fast, with all your assertions. The first build takes a minute or two
    Stress,
    /// Faster still, but without `debug_assert!` and overflow checks. Each build takes minutes
    Release,
}

/// The user's cargo, with the user's settings.
pub(crate) fn cargo() -> Command {
    Command::new(std::env::var_os("CARGO").unwrap_or_else(|| "cargo".into()))
}

/// Builds the battery of this workspace, in its usual target folder or in another one. Returns the
/// path of the binary. The `flags` are for cargo.
pub(crate) fn build(
    workspace: &Path,
    flags: &[&str],
    profile: CargoProfile,
    target: Option<&Path>,
) -> Result<PathBuf, GradeError> {
    build_and_report(workspace, flags, profile, target).map(|(binary, _)| binary)
}

/// Does the same as [`build`], and also returns cargo's report.
pub(super) fn build_and_report(
    workspace: &Path,
    flags: &[&str],
    profile: CargoProfile,
    target: Option<&Path>,
) -> Result<(PathBuf, CargoReport), GradeError> {
    let mut cargo = cargo();
    // The command names no package, like a plain `cargo test`. So cargo chooses the same features
    // for all dependencies, and the two commands share their build.
    cargo.args(["test", "--no-run", "--test", "battery", "--message-format=json"]);
    cargo.args(flags).current_dir(workspace).stdin(Stdio::null());
    cargo.args(match profile {
        CargoProfile::Dev => None,
        CargoProfile::Stress => Some("--profile=stress"),
        CargoProfile::Release => Some("--release"),
    });
    if let Some(target) = target {
        cargo.env("CARGO_TARGET_DIR", target).env("CARGO_BUILD_BUILD_DIR", target);
    }
    run(cargo, "the battery")
}

/// Runs cargo, which must build the battery and report in JSON. Returns the path of the binary,
/// and cargo's report. `what` names the things that cargo builds.
pub(crate) fn run(mut cargo: Command, what: &str) -> Result<(PathBuf, CargoReport), GradeError> {
    cargo.stdout(Stdio::piped());
    // On a terminal, cargo shows its own progress.
    let shows_progress = std::io::stderr().is_terminal();
    let no_toolchain = |source| GradeError::NoToolchain { source };
    let mut output = tempfile::tempfile().map_err(no_toolchain)?;
    if !shows_progress {
        cargo.stderr(output.try_clone().map_err(no_toolchain)?);
    }
    let mut child = cargo.spawn().map_err(no_toolchain)?;
    remark!("build   {what}");
    let began = Instant::now();
    let mut last_progress = Instant::now();
    let mut built = CargoReport::default();
    for line in child.stdout.take().into_iter().flat_map(|out| BufReader::new(out).lines()) {
        built.add_line(&line.map_err(no_toolchain)?);
        if !shows_progress && last_progress.elapsed() > PROGRESS_EVERY {
            last_progress = Instant::now();
            remark!(
                "        {} crates compiled, {} s",
                built.crate_count,
                began.elapsed().as_secs()
            );
        }
    }
    let status = child.wait().map_err(no_toolchain)?;
    if !shows_progress && began.elapsed() > REPORTED_TIME_MIN {
        remark!("        it took {} s", began.elapsed().as_secs());
    }
    let mut text = String::new();
    let _ = output.rewind().and_then(|()| output.read_to_string(&mut text)); // for a message only

    match built.binary.take() {
        Some(binary) if status.success() => Ok((binary, built)),
        _ if !built.errors.is_empty() => Err(GradeError::WorkingTree {
            summary: not_compiled(&built.errors, &repeating(&cargo)),
            first_error: clean(&built.errors[0].rendered),
        }),
        _ => Err(GradeError::CargoFailed { output: Indented(last_lines(&text, status)) }),
    }
}

/// Runs a cargo command that builds no student code. Its output is shown only if it fails.
pub(super) fn run_quietly(mut cargo: Command) -> Result<(), GradeError> {
    let ended = cargo.output().map_err(|source| GradeError::NoToolchain { source })?;
    if !ended.status.success() {
        let output = last_lines(&String::from_utf8_lossy(&ended.stderr), ended.status);
        return Err(GradeError::CargoFailed { output: Indented(output) });
    }
    Ok(())
}

fn last_lines(output: &str, status: std::process::ExitStatus) -> String {
    let lines: Vec<&str> = output.lines().collect();
    match lines.as_slice() {
        [] => format!("cargo ended with {}", crate::sandbox::how_it_ended(status)),
        lines => lines[lines.len().saturating_sub(12)..].join("\n"),
    }
}

#[derive(Debug)]
pub(crate) struct CodeError {
    package: String,
    /// File, line and column. Some errors have no place.
    place: Option<String>,
    text: String,
    /// The compiler's complete message.
    rendered: String,
}

/// The same command for a person. A shorter one, such as `cargo check`, would need another build, and
/// might not compile the file with the error.
fn repeating(cargo: &Command) -> String {
    let words = cargo.get_args().map(|word| quoted(&word.to_string_lossy()));
    let words: Vec<String> = words.filter(|word| !word.contains("--message-format")).collect();
    let elsewhere = cargo
        .get_current_dir()
        .filter(|folder| folder.canonicalize().ok() != std::env::current_dir().ok());
    let change = elsewhere.map(|folder| format!("cd {} && ", quoted(&folder.to_string_lossy())));
    format!("{}cargo {}", change.unwrap_or_default(), words.join(" "))
}

/// The error message for a working tree that does not compile. `command` shows the errors in full.
fn not_compiled(errors: &[CodeError], command: &str) -> String {
    let mut packages = BTreeMap::<&str, usize>::new();
    for error in errors {
        *packages.entry(&error.package).or_default() += 1;
    }
    let counts =
        packages.iter().map(|(package, count)| format!("{} in {package}", counted(*count)));
    format!(
        "error[build]: the working tree does not compile: {}{}\nrun     {command}\n\
         means   no test was run; exit code 5",
        counts.collect::<Vec<_>>().join(", "),
        places(errors),
    )
}

fn counted(errors: usize) -> String {
    format!("{errors} {}", if errors == 1 { "error" } else { "errors" })
}

/// Explains the first error about an unknown crate, or returns an empty string. Such code may
/// compile for a student who has added a dependency.
fn foreign_crate(errors: &[CodeError]) -> String {
    let pattern = r"(?:unlinked crate|undeclared crate or module|find crate for|external crate|missing crate) `(\w+)`|`(\w+)` in the list of imported crates";
    let pattern = Regex::new(pattern).expect("a valid pattern");
    let found = errors.iter().find_map(|error| pattern.captures(&error.rendered));
    let Some(name) = found.and_then(|found| found.get(1).or(found.get(2))) else {
        return String::new();
    };
    format!(
        "; `{}` is neither a module of the submission nor a crate of the lab, and a submission \
         cannot add dependencies",
        name.as_str()
    )
}

/// Lists the first `PLACES_MAX` errors, one per line.
fn places(errors: &[CodeError]) -> String {
    let shown = &errors[..errors.len().min(PLACES_MAX)];
    let place = |error: &CodeError| error.place.clone().unwrap_or_else(|| "-".to_owned());
    let width = shown.iter().map(|error| place(error).len()).max().unwrap_or(0);
    let mut text: String =
        shown.iter().map(|error| format!("\n  {:width$}  {}", place(error), error.text)).collect();
    if shown.len() < errors.len() {
        text.push_str(&format!("\n  and {} more", errors.len() - shown.len()));
    }
    text
}

/// The reason why a submission does not compile, for its author.
#[derive(Clone, Debug)]
pub(crate) struct Diagnosis {
    /// A summary of a few lines, with the location and the message of each error.
    pub(crate) short: String,
    pub(crate) full: String,
    pub(crate) crates: BTreeSet<String>,
    /// Whether the compiler was stopped at its limit of CPU time.
    pub(super) is_out_of_time: bool,
}

const FULL_BYTES_MAX: usize = 64 * 1024;

impl Diagnosis {
    /// Creates a diagnosis from cargo's errors and from the way in which its process ended.
    pub(crate) fn new(built: CargoReport, ended: &EndedRun) -> Self {
        let (output, _) = ended.output.last_lines(12);
        let rendered: String = built.errors.iter().map(|error| error.rendered.as_str()).collect();
        let full = if rendered.is_empty() { output.join("\n") } else { rendered };
        let mut full = clean(&full);
        if full.len() > FULL_BYTES_MAX {
            full.truncate(full.floor_char_boundary(FULL_BYTES_MAX));
            full.push_str("\n(cut here; the rest is similar)\n");
        }
        let crates = built.errors.iter().map(|error| error.package.clone()).collect();
        let short = if let RunEnd::AtLimit(limit) = &ended.end {
            format!("the compiler was stopped at its limit of {}", limit.name())
        } else if built.errors.is_empty() {
            format!("the compiler ended without naming an error\n{}", Indented(output.join("\n")))
        } else {
            counted(built.errors.len()) + &foreign_crate(&built.errors) + &places(&built.errors)
        };
        let is_out_of_time = matches!(ended.end, RunEnd::AtLimit(Limit::Cpu { .. }));
        Diagnosis { short: clean(&short), full, crates, is_out_of_time }
    }

    /// The same diagnosis, with `why` in place of the compiler's messages.
    pub(crate) fn hidden(&self, why: String) -> Self {
        Diagnosis { short: why.clone(), full: why, ..self.clone() }
    }

    /// The diagnosis for sources that cannot be built, although the compiler reports no error in
    /// them.
    pub(crate) fn from_crash(why: String) -> Self {
        let first = why.lines().next().unwrap_or_default();
        let cause = "the reference was built right before, so these sources are the cause";
        let short = format!("{first}\n{cause}");
        Diagnosis { short, full: why, crates: BTreeSet::new(), is_out_of_time: false }
    }
}

#[derive(Debug)]
pub(crate) struct Library {
    pub(crate) krate: String,
    pub(crate) path: PathBuf,
}

/// Everything that cargo has reported so far.
#[derive(Debug, Default)]
pub(crate) struct CargoReport {
    pub(crate) binary: Option<PathBuf>,
    /// The compiled libraries of the students' crates.
    pub(crate) libraries: Vec<Library>,
    /// All compiled files of these crates and of the battery.
    pub(crate) with_student_code: Vec<PathBuf>,
    /// The compiled files of all other crates, and the folders of their build scripts.
    pub(crate) framework_files: Vec<PathBuf>,
    pub(crate) errors: Vec<CodeError>,
    /// The number of crates that are built, including those that were up to date.
    crate_count: usize,
}

impl CargoReport {
    pub(crate) fn has_error_in_code(&self) -> bool {
        self.errors.iter().any(|error| error.place.is_some())
    }

    /// Parses one line of cargo's JSON output. The Cargo Book describes the format under "External
    /// Tools".
    pub(crate) fn add_line(&mut self, line: &str) {
        match serde_json::from_str(line) {
            Ok(Message::CompilerArtifact(artifact)) => self.add_artifact(artifact),
            Ok(Message::CompilerMessage(message)) => {
                self.errors.extend(CodeError::from_message(message))
            }
            Ok(Message::BuildScriptExecuted(run)) => self.framework_files.push(run.out_dir.into()),
            _ => {} // progress
        }
    }

    fn add_artifact(&mut self, Artifact { target, filenames, executable, .. }: Artifact) {
        self.crate_count += 1;
        if target.name == "battery" {
            self.binary = executable.map(PathBuf::from);
        } else if student_crates::has(&target.name) {
            let path = filenames.iter().find(|file| file.extension() == Some("rlib"));
            self.libraries
                .extend(path.map(|path| Library { krate: target.name, path: path.into() }));
        } else {
            return self.framework_files.extend(filenames.into_iter().map(PathBuf::from));
        }
        self.with_student_code.extend(filenames.into_iter().map(PathBuf::from));
    }
}

impl CodeError {
    /// Converts a compiler message. Returns `None` for a warning, and for the last message, which
    /// only counts the errors.
    fn from_message(CompilerMessage { package_id, message, .. }: CompilerMessage) -> Option<Self> {
        let headline = message.message.as_str();
        let span = message.spans.iter().find(|span| span.is_primary);
        let is_error = matches!(message.level, DiagnosticLevel::Error | DiagnosticLevel::Ice);
        if !is_error || span.is_none() && headline.starts_with("aborting due to") {
            return None;
        }
        // This headline only says that types differ. The label says which types.
        let label = match span {
            Some(span) if headline == "mismatched types" => span.label.as_deref(),
            _ => None,
        };
        let place =
            |it: &DiagnosticSpan| format!("{}:{}:{}", it.file_name, it.line_start, it.column_start);
        Some(CodeError {
            package: package_name(&package_id.repr).to_owned(),
            place: span.map(place),
            text: label.unwrap_or(headline).lines().next().unwrap_or_default().to_owned(),
            rendered: message.rendered.unwrap_or_default(),
        })
    }
}

/// Returns `raft` for `path+file:///lab/raft#0.1.0` and for `path+file:///lab/other#raft@0.1.0`.
fn package_name(id: &str) -> &str {
    let (path, fragment) = id.rsplit_once('#').unwrap_or((id, ""));
    match fragment.split_once('@') {
        Some((name, _)) => name,
        None => path.rsplit('/').next().unwrap_or(path),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_package_is_named_in_both_forms_of_its_id() {
        assert_eq!(package_name("path+file:///lab/raft#0.1.0"), "raft");
        assert_eq!(package_name("path+file:///lab/tests#lab-tests@0.1.0"), "lab-tests");
    }

    #[test]
    fn only_artifacts_count_as_compiled_crates() {
        let artifact = serde_json::json!({
            "reason": "compiler-artifact",
            "package_id": "path+file:///lab/labgob#0.1.0",
            "target": { "name": "labgob", "kind": ["lib"], "src_path": "/lab/labgob/src/lib.rs" },
            "profile": { "opt_level": "0", "debug_assertions": true, "overflow_checks": true, "test": false },
            "features": [],
            "filenames": ["/lab/target/liblabgob.rlib"],
            "executable": null,
            "fresh": false,
        });
        let mut report = CargoReport::default();
        report.add_line(&artifact.to_string());
        report.add_line(r#"{"reason":"build-finished","success":true}"#);
        assert_eq!(report.crate_count, 1, "cargo's other messages are no crates");
    }
}
