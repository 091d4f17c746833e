//! The report about one run. Its field names are those of the JSON results; `docs/formats.md`
//! explains them.

use std::borrow::Cow;
use std::time::Duration;

use lab_record::{ClockKind, Variables};
use lab_report::{Failure, Minor, Note};
use serde::{Deserialize, Serialize};

use crate::run::old_texts;
use crate::run::plan::{Run, hash_text};
use crate::run::supervise::EndedRun;
use crate::run::verdict::{Judgement, Verdict, clean};

/// A run that passes and prints more gets a warning, because nobody sees that output.
const QUIET_BYTES_MAX: u64 = 1 << 20;

#[derive(Clone, Debug, Serialize, Deserialize)]
pub(crate) struct RunReport {
    /// The full name of the test. It is not serialized, because the JSON has it outside of the run.
    #[serde(skip)]
    pub(crate) test: String,
    pub(crate) clock: ClockKind,
    pub(crate) seed: u64,
    pub(crate) verdict: Verdict,
    pub(crate) attempts: u32,
    pub(crate) rule: Option<String>,
    pub(crate) text: String,
    /// The failure in `text`, as data. The logs of earlier releases have only the text.
    #[serde(default)]
    failure: Option<Failure>,
    notes: Vec<String>,
    /// The `notes` as data. The logs of earlier releases have only their text.
    #[serde(default)]
    typed_notes: Vec<Note>,
    pub(crate) replay: String,
    pub(crate) wall_s: f64,
    memory_bytes_max: u64,
    figures: Option<FiguresReport>,
    pub(crate) event_hash: Option<String>,
    lateness: Option<OverloadReport>,
    /// Whether a thread of the code under test panicked.
    #[serde(skip)]
    pub(crate) has_panicked: bool,
    /// For a minor failure in a scored report: the points that it costs.
    #[serde(skip)]
    pub(crate) minor_cost: f64,
    #[serde(skip)]
    pub(crate) picture: Option<PictureLink>,
    /// The values that a mutant has shown in this run, for an audit.
    #[serde(skip)]
    pub(crate) variables: Option<Variables>,
}

/// The picture of a failure, or the reason why there is none.
#[derive(Clone, Debug)]
pub(crate) enum PictureLink {
    Page {
        /// The path of the page from the folder of the report, if there is such a folder.
        path: String,
        /// The picture as text, with the colours of a terminal. Empty in a report from a log.
        trace: String,
    },
    /// Why there is no picture.
    Missing(String),
}

#[derive(Clone, Debug, Serialize, Deserialize)]
struct FiguresReport {
    time_s: f64,
    peers: u32,
    rpcs: u64,
    bytes: u64,
    commands: u64,
}

#[derive(Clone, Debug, Serialize, Deserialize)]
struct OverloadReport {
    worst_s: f64,
    own_cpu_s: f64,
}

/// The last line of a failure's text, with the framework version and the event hash. A replay is
/// the same run only if both match.
fn version(event_hash: Option<u64>) -> String {
    let hash = event_hash.map(|hash| format!(", event hash {}", hash_text(hash)));
    format!("version framework {}{}", env!("CARGO_PKG_VERSION"), hash.unwrap_or_default())
}

/// `time` in seconds, rounded to the microsecond.
pub(crate) fn seconds(time: Duration) -> f64 {
    (time.as_secs_f64() * 1e6).round() / 1e6
}

/// The total wall time of these runs. It uses `fold`, because `sum` gives -0.0 without runs.
pub(crate) fn wall_s<'a>(runs: impl IntoIterator<Item = &'a RunReport>) -> f64 {
    runs.into_iter().fold(0.0, |sum, run| sum + run.wall_s)
}

impl RunReport {
    pub(crate) fn new(run: &Run, judgement: Judgement, ended: &EndedRun) -> Self {
        let Judgement { verdict, failure, record } = judgement;
        let summary = record.map(|record| record.summary);
        let figures = summary.as_ref().map(|summary| summary.figures);
        let overload = summary.as_ref().and_then(|summary| summary.lateness);
        let event_hash = summary.as_ref().and_then(|summary| summary.event_hash);
        let mut typed_notes = summary.as_ref().map_or(Vec::new(), |summary| summary.notes.clone());
        if verdict == Verdict::Pass && ended.output.byte_count > QUIET_BYTES_MAX {
            let words = "a run prints more than 1 MiB, which slows it; `log::debug!` prints only on request";
            let occasion = format!("{} bytes", ended.output.byte_count);
            typed_notes.push(Note::Runtime { words: words.to_owned(), occasion, rule: None });
        }
        RunReport {
            test: run.test.clone(),
            clock: run.clock,
            seed: run.seed,
            verdict,
            attempts: 1,
            minor_cost: 0.0,
            picture: None,
            variables: None,
            text: failure
                .as_ref()
                .map_or(String::new(), |it| format!("{it}\n{}", version(event_hash))),
            replay: run.replay(event_hash),
            wall_s: seconds(ended.wall),
            memory_bytes_max: ended.used.memory_bytes_max,
            figures: figures.map(|figures| FiguresReport {
                time_s: seconds(figures.time),
                peers: figures.peer_count,
                rpcs: figures.rpc_count,
                bytes: figures.byte_count,
                commands: figures.command_count,
            }),
            event_hash: event_hash.map(hash_text),
            lateness: overload.map(|overload| OverloadReport {
                worst_s: seconds(overload.worst),
                own_cpu_s: seconds(overload.own_cpu),
            }),
            has_panicked: summary.as_ref().is_some_and(|summary| summary.panicked),
            notes: typed_notes.iter().map(ToString::to_string).collect(),
            typed_notes,
            rule: match &failure {
                Some(failure) if verdict == Verdict::Fail => failure.rule().map(str::to_owned),
                _ => None,
            },
            failure,
        }
    }

    /// The report about a run of which only the verdict is known.
    pub(crate) fn from_verdict(run: &Run, verdict: Verdict) -> Self {
        let judgement = Judgement { verdict, failure: None, record: None };
        RunReport::new(run, judgement, &EndedRun::default())
    }

    /// Quotes the source lines that the failure refers to. `read` returns a file of the submission.
    pub(crate) fn quote(&mut self, read: impl Fn(&str) -> Option<String>) {
        let Some(mut failure) = self.failure.clone() else { return };
        failure.quote(|file| read(file).map(|text| clean(&text.replace('\r', ""))));
        self.replace_failure(failure);
    }

    /// Replaces the failure by another account of it, in the text too.
    pub(crate) fn replace_failure(&mut self, failure: Failure) {
        let Some(old) = &self.failure else { return };
        let failure = Failure { replay: old.replay.clone(), ..failure };
        if let Some(version) = self.text.strip_prefix(&old.to_string()) {
            self.text = format!("{failure}{version}");
        }
        self.failure = Some(failure);
    }

    pub(crate) fn add_replay_flag(&mut self, flag: &str) {
        let command = format!("{} {flag}", self.replay);
        self.text = self.text.replace(&self.replay, &command);
        if let Some(failure) = &mut self.failure {
            failure.replay.clone_from(&command);
        }
        self.replay = command;
    }

    /// Why the run did not pass.
    pub(crate) fn failure(&self) -> Cow<'_, Failure> {
        match &self.failure {
            Some(failure) => Cow::Borrowed(failure),
            None => Cow::Owned(Failure {
                replay: self.replay.clone(),
                ..old_texts::failure(&self.test, self.verdict, &self.text, self.rule.as_deref())
            }),
        }
    }

    /// The details of the failure if it is minor, which means that its penalty is capped.
    pub(crate) fn minor(&self) -> Option<&Minor> {
        if !self.verdict.is_failure() {
            return None;
        }
        self.failure.as_ref()?.minor.as_ref()
    }

    /// Whether the run failed, and the cap on minor failures does not apply.
    pub(crate) fn fails_in_full(&self) -> bool {
        self.verdict.is_failure() && self.minor().is_none()
    }

    pub(crate) fn notes(&self) -> Vec<Note> {
        if self.typed_notes.is_empty() {
            return self.notes.iter().map(|text| old_texts::note(text)).collect();
        }
        self.typed_notes.clone()
    }

    pub(crate) fn rpc_count(&self) -> u64 {
        self.figures.as_ref().map_or(0, |figures| figures.rpcs)
    }

    pub(crate) fn run(&self) -> Run {
        Run { test: self.test.clone(), clock: self.clock, seed: self.seed }
    }
}
