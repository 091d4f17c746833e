//! The fields of a failure. Times are microseconds since the run began.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

use super::change::FieldChange;
use super::excerpt::Excerpt;
use super::kind::{FailureKind, FaultKind, Parameter};
use super::minor::Minor;
use crate::Outcome;
use crate::places::function_keyword;

/// Everything that the lab says about a run that did not pass.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct Failure {
    /// The full name of the test.
    pub test: String,
    /// The verdict.
    pub outcome: Outcome,
    /// The way in which it has failed. `None` in the results of releases before 0.9.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub kind: Option<FailureKind>,
    /// The visible effect, without a guess at its cause.
    pub symptom: String,
    /// The name of the symptoms that one bug shows in turn, if this is one of them. No text shows it.
    pub family: Option<String>,
    /// The symptom of the earlier violation from which it has followed.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub origin: Option<String>,
    /// The kind of that violation.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub origin_kind: Option<FailureKind>,
    /// The place of a panic, also outside the submission.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub panicked_at: Option<String>,
    /// The unusual parameters of the run.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub parameters: Vec<Parameter>,
    /// The kinds of faults that have happened in the run.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub faults: Vec<FaultKind>,
    /// Whether it began with a wrong step, and not with a lack of progress.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub is_safety: bool,
    /// The rule that the run proves to be broken.
    pub broken: Option<RuleText>,
    /// The reason why its points are capped. `None` if it costs them in full.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub minor: Option<Minor>,
    /// The facts that contradict each other, one line each.
    pub facts: Vec<Fact>,
    /// The events that led to it, in their order, each with its line of the submission.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub trail: Vec<Fact>,
    /// These lines, as `file:line`. The one that is closest to the bug comes first.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub focus: Vec<String>,
    /// The line at which the real state became wrong, if an invariant shows that. The trail begins there.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub wrong_write: Option<String>,
    /// The source around the most telling of these lines. See [`Failure::quote`].
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub code: Vec<Excerpt>,
    /// Whether the code shows its state, so that the trail has the effect of each step.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub has_state: bool,
    /// The parts of the servers' state that the report lacks, each with the reason.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub state_gaps: Vec<String>,
    /// The violations of the same run that did not fail it.
    pub earlier: Vec<EarlierViolation>,
    /// The number of drawn steps before those in `steps`.
    pub steps_left_out: usize,
    /// The last drawn steps of a randomized test.
    pub steps: Vec<Step>,
    /// The way of the shard that the failure is about.
    pub shard: Vec<String>,
    /// The history of the voters, if they can change.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub voters: Vec<String>,
    /// The command that repeats the run.
    pub replay: String,
    /// The state of each server.
    pub servers: Vec<String>,
    /// The locks that threads held, and the runtime's findings.
    pub locks: Vec<String>,
    /// The notes that belong to every verdict of this run, except for warnings.
    pub remarks: Vec<String>,
    /// Why a missed limit counts under the real clock.
    pub late: Option<String>,
    /// Other rules that may be broken, the likeliest first.
    pub guesses: Vec<RuleText>,
    /// The IDs of all rules whose violation can have this symptom. They tell which failures belong
    /// together, and no text shows them.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub suspects: Vec<String>,
    /// The number of reasons for its first guess. A strong one counts twice.
    pub clarity: u32,
    /// The number of things in the run that may distract from the bug: restarts, snapshots, drawn
    /// faults, and unusual parameters.
    pub circumstance_count: usize,
    /// Advice.
    pub hint: Option<Hint>,
    /// The end of the output of a process that died, below a line that describes it.
    pub output: Vec<String>,
    /// The meaning of the verdict, if it is not a failure of a check.
    pub means: Option<String>,
}

/// A rule of the student guide.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct RuleText {
    /// Its ID, such as `C4`.
    pub id: String,
    /// Its sentence.
    pub text: String,
    /// For a guess: the fact of this run that points to it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub reason: Option<String>,
}

/// One line of evidence.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct Fact {
    /// Its part in the evidence.
    pub kind: FactKind,
    /// The sentence.
    pub words: String,
    /// The server that it is about, as its place among all servers of the run.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub server: Option<usize>,
    /// The client that it is about.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub client: Option<usize>,
    /// The time that the sentence names.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub at_us: Option<u64>,
    /// The line of the submission that it is about, as `file:line`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub source: Option<String>,
    /// For a frame: the function, with its path. In a trail: the function that has `source`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub function: Option<String>,
    /// How that line belongs to the sentence.
    #[serde(skip_serializing_if = "Link::is_direct")]
    pub link: Link,
    /// The fields that this step has changed, the most telling first.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub changes: Vec<FieldChange>,
    /// The number of its further changes.
    #[serde(skip_serializing_if = "is_zero")]
    pub changes_left_out: usize,
    /// For Go: the numbers of the lines that have run in this step, by their files.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub lines_run: BTreeMap<String, Vec<usize>>,
    /// The function in which this step has begun.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub beginning: Option<Beginning>,
}

/// A function in which a step of a trail has begun.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Beginning {
    /// A handler, or a method that the test has called.
    Method(String),
    /// The function with this line, which has waited for a reply or a timer.
    Line(String),
}

fn is_zero(count: &usize) -> bool {
    *count == 0
}

/// How the line of a [`Fact`] belongs to its sentence. The battery sees only calls of the lab's crates,
/// so it often knows only a line near the event.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Link {
    /// The event has happened at that line.
    #[default]
    Direct,
    /// The thread has passed that line, some time between its start and its answer.
    Passed,
    /// The thread has reached that line after the event.
    Next,
}

impl Link {
    fn is_direct(&self) -> bool {
        *self == Self::Direct
    }
}

/// The part of a [`Fact`] in the evidence.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum FactKind {
    /// The behaviour of a correct solution.
    Expected,
    /// The behaviour in this run.
    #[default]
    Seen,
    /// A call on the stack of the thread.
    Frame,
    /// The context, such as the seed, or the size of the cluster.
    Setting,
}

impl Fact {
    /// A fact that names no server, time or line.
    pub fn new(kind: FactKind, text: impl Into<String>) -> Self {
        Self { kind, words: text.into(), ..Self::default() }
    }

    /// A fact about the first line of code that its words name, as in "at raft/src/log.rs:7:9".
    pub fn citing(kind: FactKind, text: &str) -> Self {
        let source = text.split_whitespace().find_map(|word| {
            let mut splits = word.match_indices(':').map(|(at, _)| (&word[..at], &word[at + 1..]));
            let (file, rest) = splits.find(|(file, _)| function_keyword(file).is_some())?;
            let line = rest.split(|symbol: char| !symbol.is_ascii_digit()).next()?;
            // A thread without a name is called `log.rs:7`, which is no path.
            let is_place = !line.is_empty() && file.contains(['/', '\\']);
            is_place.then(|| format!("{}:{line}", file.replace('\\', "/")))
        });
        Self { source, ..Self::new(kind, text) }
    }
}

/// A violation that was only a warning.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct EarlierViolation {
    /// Its kind. `None` in the results of releases before 0.9.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub kind: Option<FailureKind>,
    /// Its visible effect.
    pub symptom: String,
    /// The ID of the rule that it proves to be broken.
    pub rule: Option<String>,
    /// Its evidence.
    pub facts: Vec<Fact>,
}

/// A fault, or another step that the seed has drawn.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Step {
    /// Its beginning.
    pub at_us: u64,
    /// Its action, in words.
    pub words: String,
}

/// Advice for the reader.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Hint {
    /// Names the advice, so that a report for another language can have its own: the ID of a rule, the
    /// name of a violation, or a name that the trail has given it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub id: Option<String>,
    /// The ID of the rule that it belongs to.
    pub rule: Option<String>,
    /// The advice.
    pub words: String,
}

/// The limits of a failure in a record. JSON needs up to six bytes for one byte of text.
const TEXT_BYTES_MAX: usize = 24_000;
const LINE_BYTES_MAX: usize = 2_000;
const FACTS_MAX: usize = 120;
const LIST_MAX: usize = 40;
const EARLIER_MAX: usize = 8;
const LINES_RUN_MAX: usize = 4_000;

impl Failure {
    /// The family of the failures that show missing code. No other bug explains them.
    pub const UNWRITTEN: &str = "a method is not written";

    /// A failure that has only its first line.
    pub fn new(test: impl Into<String>, outcome: Outcome, symptom: impl Into<String>) -> Self {
        Self { test: test.into(), outcome, symptom: symptom.into(), ..Self::default() }
    }

    /// The ID of the rule that the run proves to be broken.
    pub fn rule(&self) -> Option<&str> {
        self.broken.as_ref().map(|rule| rule.id.as_str())
    }

    /// The symptom of the earliest violation that has led to it, or else its own.
    pub fn first_symptom(&self) -> &str {
        self.origin.as_ref().unwrap_or(&self.symptom)
    }

    /// The ID of the likeliest guess.
    pub fn first_guess(&self) -> Option<&str> {
        self.guesses.first().map(|rule| rule.id.as_str())
    }

    /// Calls `change` for each text. The short ones come first.
    pub fn change_texts(&mut self, mut change: impl FnMut(&mut String)) {
        self.change_names(&mut change);
        self.change_sentences(&mut change);
        for FieldChange { name, before, after, source } in
            self.all_facts().flat_map(|fact| &mut fact.changes)
        {
            source.iter_mut().chain([name, before, after]).for_each(&mut change);
        }
        for Excerpt { place, function, lines, .. } in &mut self.code {
            lines.iter_mut().chain([place]).chain(function).for_each(&mut change);
        }
    }

    fn change_names(&mut self, change: &mut impl FnMut(&mut String)) {
        change(&mut self.test);
        change(&mut self.replay);
        let earlier = self.earlier.iter_mut().map(|it| &mut it.kind);
        for kind in earlier.chain([&mut self.kind, &mut self.origin_kind]) {
            if let Some(FailureKind::Violation(name)) = kind {
                change(name);
            }
        }
        let rules = self.broken.iter_mut().chain(&mut self.guesses).map(|it| &mut it.id);
        let names = rules
            .chain(self.minor.iter_mut().flat_map(|it| &mut it.rules))
            .chain(self.hint.iter_mut().flat_map(|it| it.rule.iter_mut().chain(&mut it.id)))
            .chain(self.earlier.iter_mut().flat_map(|it| &mut it.rule))
            .chain(self.parameters.iter_mut().map(|it| &mut it.name))
            .chain(&mut self.suspects)
            .chain(&mut self.family)
            .chain(&mut self.panicked_at)
            .chain(&mut self.wrong_write)
            .chain(&mut self.focus);
        names.for_each(&mut *change);
        for Fact { source, function, .. } in self.all_facts() {
            source.iter_mut().chain(function).for_each(&mut *change);
        }
    }

    /// Calls `change` for each text that only people read. No exit code, cause or score depends on one.
    pub fn change_sentences(&mut self, mut change: impl FnMut(&mut String)) {
        change(&mut self.symptom);
        for rule in self.broken.iter_mut().chain(&mut self.guesses) {
            change(&mut rule.text);
            rule.reason.iter_mut().for_each(&mut change);
        }
        let sentences = (self.minor.iter_mut().map(|it| &mut it.risk))
            .chain(self.hint.iter_mut().map(|it| &mut it.words))
            .chain(&mut self.late)
            .chain(&mut self.means)
            .chain(&mut self.origin)
            .chain(&mut self.servers)
            .chain(&mut self.locks)
            .chain(&mut self.remarks)
            .chain(&mut self.shard)
            .chain(&mut self.voters)
            .chain(&mut self.state_gaps)
            .chain(&mut self.output)
            .chain(self.steps.iter_mut().map(|it| &mut it.words))
            .chain(self.earlier.iter_mut().map(|it| &mut it.symptom));
        sentences.for_each(&mut change);
        self.all_facts().for_each(|fact| change(&mut fact.words));
    }

    fn all_facts(&mut self) -> impl Iterator<Item = &mut Fact> {
        let of_earlier = self.earlier.iter_mut().flat_map(|it| &mut it.facts);
        self.trail.iter_mut().chain(&mut self.facts).chain(of_earlier)
    }

    /// Cuts it down to the size that a record allows.
    pub(crate) fn shorten(&mut self) {
        let whole = self.clone();
        self.facts.truncate(FACTS_MAX);
        self.earlier.truncate(EARLIER_MAX);
        self.earlier.iter_mut().for_each(|breach| breach.facts.truncate(EARLIER_MAX));
        self.steps.truncate(LIST_MAX);
        self.guesses.truncate(LIST_MAX);
        for list in [
            &mut self.shard,
            &mut self.voters,
            &mut self.servers,
            &mut self.locks,
            &mut self.remarks,
            &mut self.state_gaps,
        ] {
            list.truncate(LIST_MAX);
        }
        self.output.truncate(LIST_MAX);
        self.suspects.truncate(LIST_MAX);
        self.trail.truncate(LIST_MAX);
        let mut lines_left = LINES_RUN_MAX;
        for fact in self.all_facts() {
            fact.changes.truncate(EARLIER_MAX);
            let count = fact.lines_run.iter().map(|(file, lines)| file.len() + lines.len()).sum();
            match lines_left.checked_sub(count) {
                Some(left) => lines_left = left,
                None => fact.lines_run.clear(),
            }
        }
        self.focus.truncate(LIST_MAX);
        self.parameters.truncate(LIST_MAX);
        // The reader of a record quotes the sources itself.
        self.code.clear();
        let mut room = TEXT_BYTES_MAX;
        self.change_texts(|text| {
            cut(text, room.min(LINE_BYTES_MAX));
            room -= text.len();
        });
        if *self != whole {
            let message = "(cut here: the text is too long for a record)";
            self.facts.push(Fact::new(FactKind::Setting, message));
        }
    }
}

/// Removes the end of a text that has more than `bytes_max` bytes.
pub(super) fn cut(text: &mut String, bytes_max: usize) {
    let end = (0..=bytes_max.min(text.len())).rev().find(|at| text.is_char_boundary(*at));
    text.truncate(end.unwrap_or(0));
}
