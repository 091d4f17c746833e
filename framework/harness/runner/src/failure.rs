//! Builds the report of a failed trial, a [`lab_report::Failure`].

use lab_cluster::{Findings, ServerStatus};
use lab_diagnosis::{Diagnosis, RuleId};
use lab_picture::{Standing, micros};
use lab_record::{ClockKind, LastFailures, MissedLimit, Overload};
use lab_report::places::is_submission_file;
use lab_report::{EarlierViolation, Fact, FactKind, RuleText, Step, Verdict};
use lab_rules::{Breach, Severity, Violation, VoterHistory, rule, seconds};
use lab_trace::Trace;
use labrt_host::{RunError, RunErrorKind, RuntimeWarning};

use crate::notes;
use crate::own_panics::place_of_panic;
use crate::test::Test;

const OWN_PANIC: &str =
    "this is a bug of the lab, and tells you nothing about your code; please report it";
/// Go's runtime reports running out of memory as a panic with this message.
const GO_OUT_OF_MEMORY: &str = "fatal error: out of memory";
const WARNINGS_MAX: usize = 8;
/// A failure lists only the last steps of a randomized test.
const STEPS_MAX: usize = 20;

#[derive(Clone, Copy, Debug)]
pub(crate) struct Replay {
    pub(crate) clock: ClockKind,
    pub(crate) seed: u64,
    pub(crate) fails_on: Option<Breach>,
}

impl Replay {
    /// The command that repeats the run. Under the virtual clock, it takes the same steps.
    pub(crate) fn command(self, test: &Test) -> String {
        // A build with other optimisations uses the same random numbers, but only the same binary
        // is guaranteed to take the same steps.
        let release = if env!("LAB_PROFILE") == "release" { "--release " } else { "" };
        let feature = test.feature.map(|it| format!("--features {it} ")).unwrap_or_default();
        let fail_on =
            self.fails_on.map(|it| format!(" --fail-on {}", it.name())).unwrap_or_default();
        format!(
            "cargo test {release}{feature}--test battery -- --exact {} --clock {} --seed {}{fail_on}",
            test.name, self.clock, self.seed
        )
    }

    /// Records the verdict of this run for `--failed`, unless a warning could fail it.
    pub(crate) fn remember(self, test: &Test, verdict: Verdict, last: &LastFailures) {
        if self.fails_on.is_none() {
            last.add(test.name, self.clock, self.seed, verdict);
        }
    }
}

pub(crate) struct Report<'a> {
    pub(crate) diagnosis: Diagnosis,
    pub(crate) test: &'a Test,
    pub(crate) is_control: bool,
    pub(crate) verdict: Verdict,
    pub(crate) replay: Replay,
    pub(crate) step_count: u64,
    pub(crate) failure: &'a RunError,
    pub(crate) runtime_warnings: &'a [RuntimeWarning],
    pub(crate) findings: &'a Findings,
    pub(crate) overload: Option<Overload>,
    pub(crate) trace: Option<&'a Trace>,
}

impl Report<'_> {
    pub(crate) fn failure(&self) -> lab_report::Failure {
        let Self { test, failure, findings, .. } = self;
        let mut facts = facts(failure, findings, self.trace);
        facts.extend(findings.setup.description.iter().map(|it| Fact::new(FactKind::Setting, it)));
        facts.extend(
            findings.dimensions.describe().iter().map(|it| Fact::new(FactKind::Setting, it)),
        );
        let steps_left_out = findings.steps.taken.len().saturating_sub(STEPS_MAX);
        let steps = findings.steps.taken[steps_left_out..].iter();
        let path = findings.shards().and_then(|shards| shards.path);
        let mut locks = locks(failure, self.replay.clock);
        let warnings = self.runtime_warnings.iter().take(WARNINGS_MAX);
        locks.extend(warnings.map(|it| notes::from_runtime(it).to_string()));
        let described = lab_report::Failure {
            kind: Some(self.kind()),
            origin_kind: self.diagnosis.origin.map(Breach::kind),
            panicked_at: place_of_panic(failure),
            parameters: findings.dimensions.unusual(),
            faults: findings.faults.iter().copied().collect(),
            family: self.breach().and_then(|it| it.family).map(|family| family.0.to_owned()),
            origin: self.diagnosis.origin.map(|it| it.symptom.to_owned()),
            is_safety: self.is_safety(),
            circumstance_count: circumstance_count(findings),
            step_count: self.step_count,
            facts,
            trail: self.diagnosis.trail.clone(),
            focus: self.diagnosis.focus.clone(),
            wrong_write: self.diagnosis.wrong_write.clone(),
            has_state: self.diagnosis.has_state,
            state_gaps: self.diagnosis.state_gaps.clone(),
            earlier: findings
                .warnings
                .iter()
                .map(|it| earlier_violation(it, self.diagnosis.origin))
                .collect(),
            steps_left_out,
            steps: steps.map(|it| Step { at_us: micros(it.at), words: it.text.clone() }).collect(),
            shard: path.map_or(Vec::new(), |path| path.lines()),
            voters: findings.voters.values().flat_map(VoterHistory::lines).collect(),
            replay: self.replay.command(test),
            servers: servers(findings),
            locks,
            remarks: findings.remarks.iter().map(ToString::to_string).collect(),
            ..lab_report::Failure::new(test.name, self.verdict, self.symptom())
        };
        match self.verdict {
            Verdict::Inconclusive => lab_report::Failure { means: self.excuse(), ..described },
            Verdict::FrameworkError => {
                lab_report::Failure { means: Some(OWN_PANIC.to_owned()), ..described }
            }
            _ if described.is_unwritten() => {
                // The state of the servers would only distract from the missing code.
                let servers = Vec::new();
                let locks = Vec::new();
                self.with_advice(lab_report::Failure { servers, locks, ..described })
            }
            _ => self.with_advice(described),
        }
    }

    fn kind(&self) -> lab_report::FailureKind {
        let is_undecided = matches!(self.breach(), Some(Breach::NOT_DECIDED | Breach::NOT_REACHED));
        match (self.verdict, self.breach()) {
            (Verdict::FrameworkError, _) => lab_report::FailureKind::LabError,
            (Verdict::Inconclusive, Some(_)) if !is_undecided => {
                lab_report::FailureKind::Overloaded
            }
            (_, Some(breach)) => breach.kind(),
            (_, None) => kind_of_runtime(self.failure),
        }
    }

    fn symptom(&self) -> &'static str {
        match self.kind() {
            lab_report::FailureKind::LabError => "the battery itself has panicked",
            lab_report::FailureKind::Overloaded => {
                "the machine was overloaded, so this run tells you nothing about your code"
            }
            lab_report::FailureKind::WaitUnderLock => "a thread waits while it holds a lock",
            lab_report::FailureKind::UnwrittenCode => lab_report::Failure::UNWRITTEN_CODE,
            _ => self.breach().map_or(self.failure.kind.title(), |it| it.symptom),
        }
    }

    fn breach(&self) -> Option<Breach> {
        match (self.failure.kind, &self.findings.violation) {
            (RunErrorKind::Host, Some(violation)) => Some(violation.breach),
            _ => None,
        }
    }

    fn is_safety(&self) -> bool {
        if self.failure.kind == RunErrorKind::Panic {
            return !lab_report::Failure::is_placeholder(&self.failure.message);
        }
        let first = self.diagnosis.origin.or(self.breach());
        first.is_some_and(|it| it.is_safety() && !it.is_own_limit && !it.rules.is_empty())
    }

    /// The explanation of an inconclusive verdict.
    fn excuse(&self) -> Option<String> {
        match self.breach() {
            Some(Breach::NOT_DECIDED | Breach::NOT_REACHED) => {
                Some("this is neither a pass nor a failure; another seed may be decided".to_owned())
            }
            _ => self.overload.map(excuse_of),
        }
    }

    /// Adds the rules to look at, and a hint for the likeliest one.
    fn with_advice(&self, failure: lab_report::Failure) -> lab_report::Failure {
        let Diagnosis { proven, guesses, suspects, hint, .. } = &self.diagnosis;
        // Include the text of each rule, because a reader compares it with the facts.
        let hint_for = |id: RuleId, reason: Option<String>| {
            let id = id.as_str();
            Some(RuleText { id: id.to_owned(), text: rule(id)?.text.to_owned(), reason })
        };

        lab_report::Failure {
            minor: if self.is_control {
                None
            } else {
                self.test.minor(self.failure.kind, self.findings)
            },
            late: self.overload.filter(|overload| overload.missed.is_some()).map(excuse_of),
            broken: proven.and_then(|id| hint_for(id, None)),
            guesses: guesses
                .iter()
                .filter_map(|it| hint_for(it.rule, Some(it.reason.clone())))
                .collect(),
            suspects: suspects.iter().map(|id| id.as_str().to_owned()).collect(),
            clarity: guesses.first().map_or(0, |guess| guess.clarity()),
            hint: hint.clone(),
            ..failure
        }
    }
}

/// The kind of a failure that the runtime has found.
fn kind_of_runtime(failure: &RunError) -> lab_report::FailureKind {
    use lab_report::FailureKind as Kind;
    match failure.kind {
        RunErrorKind::Panic if lab_report::Failure::is_placeholder(&failure.message) => {
            Kind::UnwrittenCode
        }
        RunErrorKind::Panic if failure.message.lines().any(|it| it == GO_OUT_OF_MEMORY) => {
            Kind::MemoryLimit
        }
        RunErrorKind::Panic => Kind::Panic,
        RunErrorKind::DeadlockCycle => Kind::DeadlockCycle,
        RunErrorKind::NobodyCanRun => Kind::NobodyCanRun,
        RunErrorKind::WaitUnderLock => Kind::WaitUnderLock,
        RunErrorKind::StackOverflow => Kind::StackOverflow,
        RunErrorKind::Stuck => Kind::Stuck,
        RunErrorKind::StepLimit => Kind::StepLimit,
        RunErrorKind::VirtualTimeLimit => Kind::VirtualTimeLimit,
        RunErrorKind::WallLimit => Kind::WallLimit,
        RunErrorKind::TooManyThreads => Kind::ThreadLimit,
        RunErrorKind::ForeignThread => Kind::ForeignThread,
        RunErrorKind::Host => Kind::Stopped,
    }
}

fn circumstance_count(findings: &Findings) -> usize {
    let has_faults = !findings.steps.taken.is_empty();
    let is_unusual = findings.dimensions.used.iter().any(|(_, level)| *level > 0);
    let kinds = [findings.has_restarts(), findings.has_snapshots, has_faults, is_unusual];
    kinds.into_iter().filter(|is_there| *is_there).count()
}

fn earlier_violation(warning: &Violation, origin: Option<Breach>) -> EarlierViolation {
    // The facts of a harmless deviation would only distract.
    let is_unrelated =
        warning.breach.severity == Severity::Deviation && Some(warning.breach) != origin;
    EarlierViolation {
        kind: Some(warning.breach.kind()),
        symptom: warning.breach.symptom.to_owned(),
        rule: warning.proven_rule().map(str::to_owned),
        facts: if is_unrelated { Vec::new() } else { warning.facts() },
    }
}

fn excuse_of(overload: Overload) -> String {
    let Overload { worst, own_cpu, elapsed, missed } = overload;
    let late = format!("a timer of the harness woke {} late", seconds(worst));
    match missed {
        Some(MissedLimit { limit, lost, own_cpu }) => format!(
            "the machine took {} of these {}, and the run itself used {} of CPU in that time; {late}",
            seconds(lost),
            seconds(limit),
            seconds(own_cpu),
        ),
        None => format!(
            "{late}; the run itself used {} of CPU in {}",
            seconds(own_cpu),
            seconds(elapsed)
        ),
    }
}

fn facts(failure: &RunError, findings: &Findings, trace: Option<&Trace>) -> Vec<Fact> {
    let trace = trace.filter(|trace| trace.is_whole());
    let found = trace.map(Trace::failure_event);
    if let (RunErrorKind::Host, Some(violation)) = (failure.kind, &findings.violation) {
        let group = violation.group.as_ref().map(|members| members.group);
        return violation.facts_with_events(found, |moment| trace?.event_of(moment, group));
    }
    let mut facts = Vec::new();
    if failure.kind != RunErrorKind::Host {
        let machine = failure.machine.iter().map(|machine| format!(" on {machine}"));
        let thread = failure.thread.iter().map(|thread| format!(", in thread '{thread}'"));
        let place: String = machine.chain(thread).collect();
        let text = format!("{}{place}, at {}", failure.kind.title(), seconds(failure.at));
        let mut servers = findings.groups.iter().flat_map(|members| &members.names);
        facts.push(Fact {
            server: servers.position(|name| Some(name) == failure.machine.as_ref()),
            event: found,
            at_us: Some(micros(failure.at)),
            source: place_of_panic(failure).and_then(|it| cited(FactKind::Seen, &it).source),
            ..Fact::new(FactKind::Seen, text)
        });
    }
    facts.extend(failure.message.lines().map(|line| cited(FactKind::Seen, line)));
    let frames = failure.backtrace.as_deref().unwrap_or_default().lines();
    facts.extend(frames.map(frame));
    facts
}

/// A line of a backtrace has the form `function at place`.
fn frame(line: &str) -> Fact {
    let function = line.split_once(" at ").map(|(function, _)| function.trim().to_owned());
    Fact { function, ..cited(FactKind::Frame, line) }
}

/// A fact with this `text`. It keeps the source line that the text cites only if that line is in
/// the submission.
fn cited(kind: FactKind, text: &str) -> Fact {
    let mut fact = Fact::citing(kind, text);
    fact.source.take_if(|source| !is_submission_file(source));
    fact
}

/// One line for each server, with its state when the run failed.
fn servers(findings: &Findings) -> Vec<String> {
    let tells_applied = findings.servers.iter().any(|status| status.applied.is_some());
    let mut lines = Vec::new();
    for members in findings.groups.iter().filter(|members| members.has_raft) {
        let group = members.label.as_ref().map_or(String::new(), |label| format!("{label}: "));
        for (number, status) in
            findings.servers[members.offset..][..members.len()].iter().enumerate()
        {
            lines.push(format!("{group}{number} {}", server(status, tells_applied)));
        }
    }
    lines
}

fn server(status: &ServerStatus, tells_applied: bool) -> String {
    let applied = status.applied.unwrap_or_default();

    let applied = if tells_applied { format!(", applied {applied}") } else { String::new() };
    let standing = match status.standing {
        Standing::Connected => "",
        Standing::CutOff => ", cut off",
        Standing::Crashed => ", crashed",
    };
    format!("{}{applied}{standing}", status.shown.seen)
}

fn locks(failure: &RunError, clock: ClockKind) -> Vec<String> {
    if clock == ClockKind::Real {
        return vec!["not known: only the virtual clock sees them".to_owned()];
    }
    let holding = failure.threads.iter().filter(|thread| !thread.holds.is_empty());
    let mut lines: Vec<_> = holding.map(|it| it.to_string().trim().to_owned()).collect();
    lines.dedup();
    if lines.is_empty() {
        let cycle = if failure.kind == RunErrorKind::DeadlockCycle { "" } else { ", no cycle" };
        lines.push(format!("none held{cycle}"));
    }
    lines
}
