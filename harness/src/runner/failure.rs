//! The text of a failure: the rule, the facts, the replay command, the servers, the locks and a
//! hint.

use lab_picture::Standing;
use lab_record::{Clock, Lateness, MissedLimit, Outcome as Verdict};
use labrt_host::{Failure, FailureKind, Finding, FindingKind};

use crate::cluster::{Notes, ServerStatus};
use crate::rules::l_locks::{rules_of_deadlock, waits_under_lock};
use crate::rules::{Breach, Rule, ShownState, rule, seconds};
use crate::test::Test;

const FINDINGS_MAX: usize = 8;

#[derive(Clone, Copy, Debug)]
pub(crate) struct Replay {
    pub(crate) clock: Clock,
    pub(crate) seed: u64,
}

impl Replay {
    /// The command that repeats the run. Under the virtual clock, it takes the same steps.
    pub(crate) fn command(self, test: &Test) -> String {
        // A build with other optimisations uses the same random numbers, but only the same binary
        // is guaranteed to take the same steps.
        let binary = std::env::current_exe().unwrap_or_default();
        let is_dev = binary.parent().is_some_and(|folder| folder.ends_with("debug/deps"));
        let release = if is_dev { "" } else { "--release " };
        format!(
            "cargo test {release}--test battery -- --exact {} --clock {} --seed {}",
            test.name, self.clock, self.seed
        )
    }
}

pub(crate) struct Report<'a> {
    pub(crate) test: &'a Test,
    pub(crate) verdict: Verdict,
    pub(crate) replay: Replay,
    pub(crate) failure: &'a Failure,
    pub(crate) findings: &'a [Finding],
    pub(crate) notes: &'a Notes,
    pub(crate) lateness: Option<Lateness>,
}

impl Report<'_> {
    /// The most likely broken rule, if there is one, and others whose breach looks the same.
    pub(crate) fn rules(&self) -> (Option<&'static Rule>, Vec<&'static str>) {
        let Self { failure, findings, notes, .. } = self;
        let mut rules = rules_of_the_run(failure).to_vec();
        if let (FailureKind::Host, Some(violation)) = (failure.kind, &notes.violation) {
            rules = violation.rules();
            let is_wait =
                |finding: &Finding| matches!(finding.kind, FindingKind::WaitUnderLock { .. });
            if !violation.breach.is_safety() && waits_under_lock(failure) {
                return (rule("L4"), rules);
            }
            if !violation.breach.is_safety() && findings.iter().any(is_wait) {
                // Nobody needs such a lock at this moment, but it may have made a thread late.
                rules.retain(|rule| *rule != "L4");
                rules.insert(rules.len().min(1), "L4");
            }
            if violation.breach.lab_rule().is_some() {
                return (None, rules);
            }
        }
        let first = (!rules.is_empty()).then(|| rules.remove(0));
        (first.and_then(rule), rules)
    }

    pub(crate) fn text(&self) -> String {
        let Self { test, failure, notes, .. } = self;
        let (rule, also) = self.rules();
        let mut lines = vec![self.headline(rule)];
        lines.extend(facts(failure, notes));
        lines.extend(notes.stage.iter().map(|stage| format!("  {stage}")));
        lines.push(format!("replay  {}", self.replay.command(test)));
        lines.extend(servers(notes));
        lines.extend(locks(failure));
        let findings = self.findings.iter().take(FINDINGS_MAX);
        lines.extend(findings.map(|finding| format!("        {finding}")));
        lines.extend(notes.warnings.iter().map(|warning| format!("note    {warning}")));
        lines.extend(self.meaning(rule, &also));
        lines.join("\n") + "\n"
    }

    fn headline(&self, rule: Option<&Rule>) -> String {
        let Self { test, verdict, failure, .. } = self;
        match (verdict, rule) {
            (Verdict::Inconclusive, Some(rule)) if self.is_undecided() => {
                format!("{} {verdict}  rule {} was not fully checked", test.name, rule.id)
            }
            (Verdict::Inconclusive, Some(rule)) => {
                format!(
                    "{} {verdict}  the machine was too late to judge rule {}",
                    test.name, rule.id
                )
            }
            (_, Some(rule)) => format!("{} {verdict}  rule {}: {}", test.name, rule.id, rule.text),
            (_, None) => {
                let title = self.lab_rule().map_or(failure.kind.title(), |(title, _)| title);
                format!("{} {verdict}  {title}", test.name)
            }
        }
    }

    fn lab_rule(&self) -> Option<(&'static str, &'static str)> {
        let found =
            self.notes.violation.as_ref().filter(|_| self.failure.kind == FailureKind::Host);
        found.and_then(|violation| violation.breach.lab_rule())
    }

    fn is_undecided(&self) -> bool {
        let found = self.notes.violation.as_ref();
        found.is_some_and(|violation| violation.breach == Breach::NOT_DECIDED)
    }

    /// The reason why there is no verdict, or a hint where to look.
    fn meaning(&self, broken: Option<&Rule>, also_rules: &[&str]) -> Vec<String> {
        if self.verdict == Verdict::Inconclusive {
            let undecided = "this is neither a pass nor a failure; another seed may be decided";
            let undecided = self.is_undecided().then(|| undecided.to_owned());
            let why = undecided.or_else(|| self.lateness.map(excuse_of));
            return why.iter().map(|why| format!("means   {why}")).collect();
        }
        let (hint, it_can_be) = match (broken, self.lab_rule()) {
            (Some(Rule { id, hint, .. }), _) => {
                (format!("hint {id} {hint} (student guide, {id})"), "it can also be")
            }
            (None, Some((_, hint))) => (format!("hint    {hint}"), "it can be"),
            (None, None) => return Vec::new(),
        };
        // The reason why a missed limit counts under the real clock.
        let late = self.lateness.filter(|lateness| lateness.missed.is_some());
        let late = late.map(|lateness| format!("late    {}", excuse_of(lateness)));
        let also = (!also_rules.is_empty())
            .then(|| format!("        {it_can_be} a breach of {}", also_rules.join(", ")));
        // A reader compares these with the facts, so the IDs alone would not help.
        let texts = also_rules.iter().filter_map(|id| rule(id));
        let texts = texts.map(|rule| format!("          {} {}", rule.id, rule.text));
        late.into_iter().chain([hint]).chain(also).chain(texts).collect()
    }
}

fn excuse_of(lateness: Lateness) -> String {
    let Lateness { worst, own_cpu, elapsed, missed } = lateness;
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

/// The rules for a failure that the runtime found, the most likely one first.
fn rules_of_the_run(failure: &Failure) -> &'static [&'static str] {
    match failure.kind {
        // Assertions of a submission begin with the ID of their rule.
        FailureKind::Panic => {
            let message = &failure.message;
            // `assert_eq` puts its own words before those of the assertion.
            let own = message.strip_prefix("assertion `").and_then(|m| m.split_once("` failed: "));
            let own = own.map_or(message.as_str(), |(_, own)| own).split_once(": ");
            let rule = own.and_then(|(id, _)| rule(id));
            rule.map_or(&[], |rule| std::slice::from_ref(&rule.id))
        }
        FailureKind::WaitUnderLock => {
            // A thread that handles a request has the name of its method.
            let method = failure.thread.as_deref().unwrap_or_default().to_lowercase();
            if method.contains("snapshot") { &["L4", "N8"] } else { &["L4"] }
        }
        FailureKind::DeadlockCycle => rules_of_deadlock(failure),
        FailureKind::StepLimit => &["R3"],
        _ => &[],
    }
}

fn facts(failure: &Failure, notes: &Notes) -> Vec<String> {
    let indented = |text: &str| text.lines().map(|line| format!("  {line}")).collect::<Vec<_>>();
    if let (FailureKind::Host, Some(violation)) = (failure.kind, &notes.violation) {
        return indented(&format!("expected {violation}"));
    }
    let mut facts = Vec::new();
    if failure.kind != FailureKind::Host {
        let machine = failure.machine.iter().map(|machine| format!(" on {machine}"));
        let thread = failure.thread.iter().map(|thread| format!(", in thread '{thread}'"));
        let place: String = machine.chain(thread).collect();
        facts.push(format!("  {}{place}, at {}", failure.kind.title(), seconds(failure.at)));
    }
    facts.extend(indented(&failure.message));
    let frames = indented(failure.backtrace.as_deref().unwrap_or_default());
    facts.extend(frames.iter().map(|frame| format!("  {frame}")));
    facts
}

/// The state of each server when the run failed. The page shows the same words next to the trace.
fn servers(notes: &Notes) -> Vec<String> {
    let tells_applied = notes.servers.iter().any(|status| status.applied.is_some());
    let mut lines = Vec::new();
    for members in &notes.groups {
        let group = members.label.as_ref().map_or(String::new(), |label| format!("{label}: "));
        for (number, status) in notes.servers[members.offset..][..members.len()].iter().enumerate()
        {
            lines.push(format!("{group}{number} {}", server(status, tells_applied)));
        }
    }
    labelled("servers", lines)
}

fn server(status: &ServerStatus, tells_applied: bool) -> String {
    let ShownState { role, term, commit } = status.shown;
    let applied = status.applied.unwrap_or_default();
    // A server applies only what it believes to be committed.
    let commit = commit.max(applied);
    let applied = if tells_applied { format!(", applied {applied}") } else { String::new() };
    let standing = match status.standing {
        Standing::Connected => "",
        Standing::CutOff => ", cut off",
        Standing::Crashed => ", crashed",
    };
    format!("{role}, term {term}, commit {commit}{applied}{standing}")
}

/// Indents the lines, and puts `label` in front of the first one.
pub(super) fn labelled(label: &str, lines: Vec<String>) -> Vec<String> {
    let labels = std::iter::once(label).chain(std::iter::repeat(""));
    labels.zip(lines).map(|(label, line)| format!("{label:7} {line}")).collect()
}

fn locks(failure: &Failure) -> Vec<String> {
    let holding = failure.threads.iter().filter(|thread| !thread.holds.is_empty());
    let mut lines: Vec<_> = holding.map(|it| it.to_string().trim().to_owned()).collect();
    if lines.is_empty() {
        let cycle = if failure.kind == FailureKind::DeadlockCycle { "" } else { ", no cycle" };
        lines.push(format!("none held{cycle}"));
    }
    labelled("locks", lines)
}
