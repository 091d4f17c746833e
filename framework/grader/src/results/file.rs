//! The log of runs, `runs.jsonl`. Each line is a JSON object, and the grader only appends. So a
//! killed command loses only the results of its last seconds.

use std::collections::BTreeMap;
use std::fs::{File, OpenOptions};
use std::io::{BufRead, BufReader, ErrorKind, Write};
use std::path::{Path, PathBuf};
use std::time::{Duration, Instant};

use lab_record::ClockKind;
use serde::{Deserialize, Serialize};

use super::format_1::{self, NotPassed};
use super::report::Report;
use super::seed_set::{SeedSet, Span};
use crate::error::{GradeError, Indented};
use crate::lab::version;
use crate::run::plan::Run;
use crate::run::report::RunReport;
use crate::run::shard::Shard;
use crate::run::verdict::Verdict;
use crate::support::print::remark;

/// The version of the file. Raise it whenever the meaning of a line changes.
const FORMAT: u32 = 2;
pub(crate) const FILE: &str = "runs.jsonl";
/// How long a stress run may buffer passed runs before it writes them to the log.
const WRITE_EVERY: Duration = Duration::from_secs(2);

#[derive(Serialize, Deserialize)]
#[serde(tag = "line", rename_all = "snake_case")]
enum Line {
    /// The first line, and any later one that replaces it.
    Head(Box<Head>),
    Run(Box<LoggedRun>),
    /// The passed runs of a stress run: for each test, ranges of seeds.
    Passed {
        seeds: BTreeMap<String, Vec<Span>>,
    },
    /// Only in format 1.
    NotPassed(Box<NotPassed>),
}

/// The header of a log: the facts that are the same for all its runs.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub(crate) struct Head {
    pub(crate) format: u32,
    pub(crate) framework_version: String,
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub(crate) framework_hash: String,
    /// Identifies the code that ran: a hash of the battery. For a submission, the hash covers
    /// everything that its results depend on, except its own sources.
    pub(crate) build: String,
    /// For a submission: a hash of each input of `build`, so that a message can name the input that
    /// has changed.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub(crate) settings: BTreeMap<String, String>,
    pub(crate) platform: String,
    /// The clock of a stress run.
    pub(crate) clock: Option<ClockKind>,
    /// Whether a stress run built its battery with optimisation. `None` if it built no battery.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) is_optimised: Option<bool>,
    /// Whether that optimised battery has the debug assertions of the code under test.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub(crate) keeps_assertions: bool,
    /// The `--trials` of a stress run.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) trials_max: Option<u32>,
    /// The share of the runs, or of the submissions: `3/8`. Merged results have none.
    pub(crate) shard: Option<String>,
    /// For a submission: a hash of its sources.
    pub(crate) sources: Option<String>,
    /// For a submission: a hash of the points file.
    #[serde(default)]
    pub(crate) points: Option<String>,
    /// For a submission: its report before its first run, and the runs that the grading needs. The
    /// log may have further runs.
    pub(crate) report: Option<Report>,
    #[serde(default)]
    pub(crate) planned: Vec<Run>,
    /// The versions of earlier releases that did some of the runs of a stress run.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub(crate) earlier: Vec<String>,
    /// Release 0.1.0 had several editions of the tests.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) edition: Option<String>,
    /// Whether `report` already has its runs and its points, as with format 1.
    #[serde(skip)]
    pub(crate) is_scored: bool,
}

/// A run as the log stores it. `kept` is the folder with the run's other files, relative to the
/// folder of the log.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub(crate) struct LoggedRun {
    pub(crate) test: String,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) kept: Option<String>,
    #[serde(flatten)]
    pub(crate) run: RunReport,
}

impl Head {
    /// The name of the secret among the `settings`.
    pub(crate) const SECRET: &str = "the secret";

    /// The head for stress runs of the battery at this path.
    pub(crate) fn from_battery(
        battery: &Path,
        clock: ClockKind,
        framework_hash: String,
    ) -> Result<Self, GradeError> {
        // The hash only has to tell builds apart, so it need not be cryptographic.
        let mut hasher = flate2::CrcWriter::new(std::io::sink());
        let length = File::open(battery).and_then(|mut file| std::io::copy(&mut file, &mut hasher));
        let length = length.map_err(|source| GradeError::NotRead {
            path: battery.to_owned(),
            why: source.to_string(),
        })?;
        let build = format!("{:08x}{length:08x}", hasher.crc().sum());
        Ok(Head { clock: Some(clock), framework_hash, ..Head::new(build) })
    }

    /// The head for results of this build.
    pub(crate) fn new(build: String) -> Self {
        Head {
            format: FORMAT,
            framework_version: version::VERSION.to_owned(),
            build,
            platform: format!("{}-{}", std::env::consts::ARCH, std::env::consts::OS),
            ..Head::default()
        }
    }

    /// The head for a report of format 1, which does not record its build.
    fn from_scored(report: Report) -> Self {
        Head {
            format: FORMAT,
            framework_version: report.framework_version.clone(),
            build: format!("unknown, {} seeds, {}", report.seeds, report.sandbox),
            platform: "unknown".to_owned(),
            report: Some(report),
            is_scored: true,
            ..Head::default()
        }
    }

    /// The same head, for one share of the runs.
    pub(crate) fn for_share(self, shard: Option<Shard>) -> Self {
        Head { shard: shard.map(|shard| shard.to_string()), ..self }
    }

    /// The version of the code that ran, as text.
    pub(crate) fn version(&self) -> String {
        let framework = version::text(&self.framework_version, &self.framework_hash);
        let mut text = format!("framework {framework}, build {}, {}", self.build, self.platform);
        for earlier in &self.earlier {
            text.push_str(&format!("; with runs of {earlier}"));
        }
        text
    }

    /// Whether runs logged under this head are valid under `other` too. The points files may
    /// differ.
    pub(crate) fn has_same_runs(&self, other: &Head) -> bool {
        let scored_again = Head { points: other.points.clone(), ..self.clone() };
        scored_again.check(Path::new(""), other, Path::new("")).is_ok()
    }

    /// Returns an error if two sets of results cannot be combined: those at `one`, which have this
    /// head, and those at `other`, which have `head`.
    pub(crate) fn check(&self, one: &Path, head: &Head, other: &Path) -> Result<(), GradeError> {
        let name = |head: &Head| head.report.as_ref().map(|report| report.submission.clone());
        let is_same_submission = name(self) == name(head);
        let (build, instead) = match self.report {
            None => (
                "build of the battery",
                "the runs again under one clock, with one --battery FILE for all",
            ),
            Some(_) => (
                "hash of the framework, secret, sandbox and limits",
                "one of the two gradings again, as the other was made; then the same command",
            ),
        };
        let sources = |head: &Head| match &head.sources {
            Some(sources) if is_same_submission => sources.clone(),
            _ => String::new(),
        };
        let facts = |head: &Head| {
            [
                ("framework version", head.framework_version.clone()),
                (build, head.build.clone()),
                ("platform", head.platform.clone()),
                ("clock", head.clock.map_or("both".to_owned(), |clock| clock.to_string())),
                ("--trials", head.trials_max.map_or("not given".to_owned(), |it| it.to_string())),
                ("edition", head.edition.clone().unwrap_or_default()),
                ("sources of the submission", sources(head)),
                ("points file", head.points.clone().unwrap_or_default()),
            ]
        };
        let pairs = facts(self).into_iter().zip(facts(head)).filter(|(one, other)| one != other);
        let changed =
            self.settings.iter().filter(|(what, value)| head.settings.get(*what) != Some(value));
        let changed = changed.map(|(what, _)| what.as_str()).collect::<Vec<_>>().join(", ");
        let describe = |((what, one), (_, other)): ((&str, String), (&str, String))| {
            if what == build && !changed.is_empty() {
                format!("they differ in {changed}")
            } else {
                format!("{what} {one:.24}, and {other:.24}")
            }
        };
        let differences: Vec<String> = pairs.map(describe).collect();
        if differences.is_empty() {
            return Ok(());
        }
        let differences = Indented(differences.join("; "));
        Err(GradeError::Mixed {
            one: one.to_owned(),
            other: other.to_owned(),
            differences,
            instead,
        })
    }
}

#[derive(Debug)]
pub(crate) struct Log {
    pub(crate) folder: PathBuf,
    /// The passed seeds of each test that are not written yet.
    waiting: BTreeMap<String, SeedSet>,
    written: Instant,
}

impl Log {
    /// Whether `folder` has a log. A file without a whole head, as a full disk leaves it, is none.
    pub(crate) fn exists_in(folder: &Path) -> bool {
        let path = folder.join(FILE);
        let mut line = Vec::new();
        let read = File::open(&path).and_then(|it| BufReader::new(it).read_until(b'\n', &mut line));
        if read.is_err() {
            return path.exists();
        }
        line.ends_with(b"\n") || !serde_json::from_slice::<Line>(&line).is_err_and(|it| it.is_eof())
    }

    /// Begins the log in a folder that has none.
    pub(crate) fn begin(folder: &Path, head: Head) -> Result<Self, GradeError> {
        let path = folder.join(FILE);
        std::fs::create_dir_all(folder).map_err(GradeError::not_written(&path))?;
        if !Log::exists_in(folder) {
            let _ = std::fs::remove_file(&path); // if it stays, the next step reports it
        }
        let created = File::create_new(&path);
        if created.as_ref().is_err_and(|error| error.kind() == ErrorKind::AlreadyExists) {
            let why = format!("there are results in `{}` already", folder.display());
            let instead = "the same command with --resume, to continue them, or with another --out";
            return Err(GradeError::usage(why, instead));
        }
        created.map_err(GradeError::not_written(path))?;
        let mut log = Log::open_for_append(folder)?;
        log.head(head)?;
        Ok(log)
    }

    /// Begins the log in a folder, in place of an earlier one.
    pub(crate) fn replace(folder: &Path, head: Head) -> Result<Self, GradeError> {
        let _ = std::fs::remove_file(folder.join(FILE)); // if this fails, `begin` reports it
        Log::begin(folder, head)
    }

    /// Opens the existing log in `folder` for appending. If its last line was cut off, this adds
    /// the missing newline.
    pub(crate) fn open_for_append(folder: &Path) -> Result<Self, GradeError> {
        let path = folder.join(FILE);
        let whole = std::fs::read(&path).map_err(GradeError::not_written(&path))?;
        let folder = folder.to_owned();
        let waiting = BTreeMap::new();
        let mut log = Log { folder, waiting, written: Instant::now() };
        if whole.last().is_some_and(|last| *last != b'\n') {
            log.append("\n")?;
        }
        Ok(log)
    }

    /// Writes a head that replaces the earlier one.
    pub(crate) fn head(&mut self, head: Head) -> Result<(), GradeError> {
        self.line(&Line::Head(Box::new(head)))
    }

    /// Writes a single run at once; seeds that passed are written a little later, many in one line.
    pub(crate) fn add(&mut self, entry: Entry) -> Result<(), GradeError> {
        match entry {
            Entry::Run(run) => self.line(&Line::Run(run)),
            Entry::Passed(test, seeds) => {
                self.waiting.entry(test).or_default().join(&seeds);
                if self.written.elapsed() > WRITE_EVERY { self.flush() } else { Ok(()) }
            }
        }
    }

    /// Writes the buffered seeds of passed runs.
    pub(crate) fn flush(&mut self) -> Result<(), GradeError> {
        self.written = Instant::now();
        let waiting = std::mem::take(&mut self.waiting);
        if waiting.is_empty() {
            return Ok(());
        }
        let seeds = waiting.into_iter().map(|(test, seeds)| (test, seeds.spans())).collect();
        self.line(&Line::Passed { seeds })
    }

    fn line(&mut self, line: &Line) -> Result<(), GradeError> {
        let text = serde_json::to_string(line).expect("strings and numbers are always JSON");
        self.append(&(text + "\n"))
    }

    /// Writes each line by one call, so that no other line can come between its parts. The file does
    /// not stay open, because a class can have more logs than a process may open.
    fn append(&mut self, text: &str) -> Result<(), GradeError> {
        let path = self.folder.join(FILE);
        let file = OpenOptions::new().append(true).open(&path);
        file.and_then(|mut it| it.write_all(text.as_bytes())).map_err(GradeError::not_written(path))
    }
}

/// An entry of the log: one run, or several seeds of a test that passed.
pub(crate) enum Entry {
    Run(Box<LoggedRun>),
    Passed(String, SeedSet),
}

impl Entry {
    /// The entry for one run of a test. If the run passed, it has only the seed.
    pub(crate) fn from_run(run: RunReport, kept: Option<String>) -> Self {
        match run.verdict {
            Verdict::Pass => Entry::Passed(run.test, SeedSet::from_seed(run.seed)),
            _ => Entry::Run(Box::new(LoggedRun { test: run.test.clone(), kept, run })),
        }
    }
}

/// The folder for the log of a command that has no `--out`.
pub(crate) fn latest(workspace: &Path, name: &str) -> PathBuf {
    workspace.join("target").join("results").join(name)
}

/// Writes a whole log. On an error it only prints a note, so the command still shows its results.
pub(crate) fn write(folder: &Path, head: Head, runs: &[RunReport]) {
    let written = Log::replace(folder, head).and_then(|mut log| {
        runs.iter().try_for_each(|run| log.add(Entry::from_run(run.clone(), None)))?;
        log.flush()
    });
    if written.is_err() {
        remark!("note    no log can be written to `{}`", folder.display());
    }
}

/// Reads the log in a folder, or the file itself, and calls `hear` with each entry in order.
///
/// A line may be cut off because the machine stopped. This function skips it, and the grader
/// repeats the run. Any other line that is not part of a log is an error.
pub(crate) fn read(path: &Path, hear: impl FnMut(Entry)) -> Result<Head, GradeError> {
    let (file, bytes) = load(path)?;
    parse(&file, &bytes, hear)
}

/// The path and the content of the log in a folder, or of the file itself.
pub(super) fn load(path: &Path) -> Result<(PathBuf, Vec<u8>), GradeError> {
    let file = if path.is_dir() { path.join(FILE) } else { path.to_owned() };
    match std::fs::read(&file) {
        Ok(bytes) => Ok((file, bytes)),
        Err(error) => Err(GradeError::NotRead { path: file, why: error.to_string() }),
    }
}

/// Like [`read`], for the content of `file`.
pub(super) fn parse(
    file: &Path,
    bytes: &[u8],
    mut hear: impl FnMut(Entry),
) -> Result<Head, GradeError> {
    let wrong = |why: String| GradeError::NotRead { path: file.to_owned(), why };
    let text = String::from_utf8_lossy(bytes); // the last line may be cut within a character
    if text.lines().next().is_some_and(format_1::begins_submission) {
        let report = format_1::report(file).map_err(wrong)?;
        for run in report.runs() {
            let logged = LoggedRun { test: run.test.clone(), kept: None, run: run.clone() };
            hear(Entry::Run(Box::new(logged)));
        }
        return Ok(Head::from_scored(report));
    }
    let mut known: Option<Box<Head>> = None;
    for (number, line) in text.lines().enumerate() {
        let at = |why: String| wrong(format!("line {}: {why}", number + 1));
        match serde_json::from_str(line) {
            Ok(Line::Head(head)) if (1..=FORMAT).contains(&head.format) => {
                known = Some(Box::new(Head { format: FORMAT, ..*head }));
            }
            Ok(Line::Head(head)) => {
                let format = head.format;
                let release = head.framework_version;
                return Err(wrong(format!(
                    "release {release} wrote it in format {format}, and this one reads 1 to {FORMAT}"
                )));
            }
            _ if known.is_none() => break,
            Ok(Line::Run(mut run)) => {
                run.run.test.clone_from(&run.test);
                hear(Entry::Run(run));
            }
            Ok(Line::NotPassed(run)) => {
                let clock = known.as_ref().and_then(|head| head.clock).unwrap_or_default();
                hear(Entry::from_run(run.report(clock), run.kept));
            }
            Ok(Line::Passed { seeds }) => {
                for (test, spans) in seeds {
                    let mut set = SeedSet::default();
                    spans.into_iter().try_for_each(|span| set.insert_span(span)).map_err(at)?;
                    hear(Entry::Passed(test, set));
                }
            }
            Err(error) if error.is_eof() || line.is_empty() => {} // the line was cut off
            Err(error) => return Err(at(error.to_string())),
        }
    }
    known
        .map(|head| *head)
        .ok_or_else(|| wrong("its first line is not that of a file of results".to_owned()))
}
