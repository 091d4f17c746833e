//! The fields of a failure. Times are microseconds since the run began.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

use crate::Verdict;
use crate::change::FieldChange;
use crate::excerpt::Excerpt;
use crate::kind::{FailureKind, FaultKind, Parameter};
use crate::minor::Minor;
use crate::places::function_keyword;

/// Everything that the lab reports about a run that did not pass.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct Failure {
    /// The full name of the test.
    pub test: String,
    /// The verdict.
    pub outcome: Verdict,
    /// The way in which the run failed. `None` in the results of releases before 0.9.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub kind: Option<FailureKind>,
    /// The visible effect, without a guess at its cause.
    pub symptom: String,
    /// The family of the symptom, if it has one. A family is a set of symptoms that one bug can
    /// show, and a report groups them as one cause. The name is never printed.
    pub family: Option<String>,
    /// The symptom of the earlier violation that caused this failure.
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
    /// Whether the failure began with a safety violation, and not with a lack of progress.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub is_safety: bool,
    /// The rule that the run proves to be broken.
    pub broken: Option<RuleText>,
    /// Why the failure is minor, which caps its penalty. `None` if it costs the full points.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub minor: Option<Minor>,
    /// The facts that contradict each other, one line each.
    pub facts: Vec<Fact>,
    /// The events that led to the failure, in order, each with its line of the submission.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub trail: Vec<Fact>,
    /// The lines of the trail, as `file:line`. The one that is closest to the bug comes first.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub focus: Vec<String>,
    /// The line at which the real state became wrong, if an invariant shows that. The trail begins there.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub wrong_write: Option<String>,
    /// The source around the most relevant of these lines. See [`Failure::quote`].
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub code: Vec<Excerpt>,
    /// Whether the submission shows its state to the harness, so that the trail has the effect of
    /// each step.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub has_state: bool,
    /// The parts of the servers' state that the report lacks, each with the reason.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub state_gaps: Vec<String>,
    /// The violations of the same run that did not fail it.
    pub earlier: Vec<EarlierViolation>,
    /// The number of random steps that came before those in `steps`.
    pub steps_left_out: usize,
    /// The last random steps, such as faults, of a randomized test.
    pub steps: Vec<Step>,
    /// The history of the shard that the failure is about, as lines of text.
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
    /// Why a missed limit counts as a failure although the run used the real clock.
    pub late: Option<String>,
    /// Other rules that may be broken, the likeliest first.
    pub guesses: Vec<RuleText>,
    /// The IDs of all rules whose violation can have this symptom. They are used to group failures,
    /// and are never printed.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub suspects: Vec<String>,
    /// How well the first guess is supported: the number of sources (trail, symptom, test) that
    /// point to it, plus one for a strong reason.
    pub clarity: u32,
    /// How many of four distractions from the bug the run has: restarts, snapshots, random faults,
    /// and unusual parameters.
    pub circumstance_count: usize,
    /// The number of scheduler steps of the failed trial. 0 if it is not known.
    pub step_count: u64,
    /// Whether the run has ended with its verdict, so that a replay would add a trail.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub is_brief: bool,
    /// Advice.
    pub hint: Option<Hint>,
    /// The end of the output of a process that died, below a line that describes it.
    pub output: Vec<String>,
    /// An explanation of the verdict, unless the verdict comes from a failed check.
    pub means: Option<String>,
}

/// A rule of the student guide.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct RuleText {
    /// Its ID, such as `C4`.
    pub id: String,
    /// The text of the rule.
    pub text: String,
    /// For a guess: the fact of this run that points to it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub reason: Option<String>,
}

/// Identifies an event of a run: it is the number of the events before it.
pub type EventId = usize;
/// Identifies a critical section of a run: it is the number of the sections before it.
pub type SectionId = usize;

/// One line of evidence.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct Fact {
    /// The role of this fact in the evidence.
    pub kind: FactKind,
    /// The sentence.
    pub words: String,
    /// The server that the fact is about, as an index among all servers of the run.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub server: Option<usize>,
    /// The client that it is about.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub client: Option<usize>,
    /// The event that the sentence describes.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub event: Option<EventId>,
    /// The critical section that has made `changes`, or in which this step has happened.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub section: Option<SectionId>,
    /// The time that the sentence names.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub at_us: Option<u64>,
    /// The line of the submission that it is about, as `file:line`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub source: Option<String>,
    /// For a stack frame: the function, with its path. In a trail: the function that contains
    /// `source`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub function: Option<String>,
    /// How `source` relates to the event that the sentence describes.
    #[serde(skip_serializing_if = "Link::is_direct")]
    pub link: Link,
    /// The fields that this step has changed, the most relevant first.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub changes: Vec<FieldChange>,
    /// The number of changes that are left out of `changes`.
    #[serde(skip_serializing_if = "is_zero")]
    pub changes_left_out: usize,
    /// For Go: the numbers of the lines that ran in this step, by file.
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
    /// The function that contains this line, where it waited for a reply or a timer.
    Line(String),
}

fn is_zero(count: &usize) -> bool {
    *count == 0
}

/// How the source line of a [`Fact`] relates to its event. The battery sees only calls into the
/// lab's crates, so it often knows only a line near the event.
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

/// The role of a [`Fact`] in the evidence.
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

    /// Makes a fact whose `source` is the first line of code that `text` names, as in "at
    /// raft/src/log.rs:7:9".
    pub fn citing(kind: FactKind, text: &str) -> Self {
        let source = text.split_whitespace().find_map(|word| {
            let mut splits = word.match_indices(':').map(|(at, _)| (&word[..at], &word[at + 1..]));
            let (file, rest) = splits.find(|(file, _)| function_keyword(file).is_some())?;
            let line = rest.split(|symbol: char| !symbol.is_ascii_digit()).next()?;
            // An unnamed thread has a name such as `log.rs:7`, so a real place must have a folder.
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

/// A fault, or another step that was chosen at random from the seed.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Step {
    /// The time at which the step began.
    pub at_us: u64,
    /// A description of the step.
    pub words: String,
}

/// Advice for the reader.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Hint {
    /// Identifies the advice, so that a report for another language can replace it. This is the ID
    /// of a rule, the name of a violation, or a name that the trail has chosen.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub id: Option<String>,
    /// The ID of the rule that it belongs to.
    pub rule: Option<String>,
    /// The advice.
    pub words: String,
}

/// The size limits of a failure in a record. JSON needs up to six bytes for one byte of text.
const TEXT_BYTES_MAX: usize = 24_000;
const LINE_BYTES_MAX: usize = 2_000;
const FACTS_MAX: usize = 120;
const LIST_MAX: usize = 40;
const EARLIER_MAX: usize = 8;
const LINES_RUN_MAX: usize = 4_000;

impl Failure {
    /// The family of the failures that show missing code. No other bug explains them.
    pub const UNWRITTEN: &str = "a method is not written";

    /// Makes a failure with only the fields of its headline.
    pub fn new(test: impl Into<String>, outcome: Verdict, symptom: impl Into<String>) -> Self {
        Self { test: test.into(), outcome, symptom: symptom.into(), ..Self::default() }
    }

    /// The ID of the rule that the run proves to be broken.
    pub fn rule(&self) -> Option<&str> {
        self.broken.as_ref().map(|rule| rule.id.as_str())
    }

    /// The symptom of the earlier violation that caused this failure, or else the failure's own.
    pub fn first_symptom(&self) -> &str {
        self.origin.as_ref().unwrap_or(&self.symptom)
    }

    /// The ID of the likeliest guess.
    pub fn first_guess(&self) -> Option<&str> {
        self.guesses.first().map(|rule| rule.id.as_str())
    }

    /// Calls `change` for each string. Names and other short strings come first, so that `shorten`
    /// cuts them last.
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
        let earlier_facts = self.earlier.iter_mut().flat_map(|it| &mut it.facts);
        self.trail.iter_mut().chain(&mut self.facts).chain(earlier_facts)
    }

    /// Cuts the failure down to the size that a record allows.
    pub fn shorten(&mut self) {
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
pub(crate) fn cut(text: &mut String, bytes_max: usize) {
    text.truncate(text.floor_char_boundary(bytes_max));
}
