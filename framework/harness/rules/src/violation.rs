//! A broken rule, and the facts that show it.

use std::fmt;
use std::sync::Arc;
use std::time::Duration;

use lab_messages::Members;
use lab_report::evidence::micros;
use lab_report::{EventId, Fact, FactKind, seconds};

use crate::{Act, Breach, Check};

/// A broken rule, and two facts that contradict each other.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Violation {
    /// The kind of violation.
    pub breach: Breach,
    /// The expected fact.
    pub(crate) expected: Box<str>,
    /// The observed facts, which contradict it.
    pub seen: String,
    /// The time limit that the submission missed. `None` if the violation does not depend on one.
    pub limit: Option<Duration>,
    /// A rule that this run points to. The report names it second, after the main rule of the
    /// violation.
    pub suspect: Option<&'static str>,
    /// The act that broke the rule. `None` if nobody is known to have done it.
    pub act: Option<Box<Act>>,
    report: Box<ForReport>,
    /// The group that the server numbers in this violation refer to.
    #[doc(hidden)]
    pub group: Option<Arc<Members>>,
}

/// The parts of a violation that only its report and its penalty use.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
struct ForReport {
    is_proof: bool,
    /// Whether the violation was found while the scenario waited without submitting a command.
    is_while_idle: bool,
    /// A rule that explains this run better than the rules of `breach`.
    cause: Option<&'static str>,
    /// The time at which the violation was found.
    found_at: Option<Duration>,
    /// The index of the entry that the violation is about, if `act` does not name it.
    index: Option<u64>,
    /// The term of the offending server when the violation was found.
    term: Option<u64>,
    /// The highest index that a leader had sent by then.
    last_index: Option<u64>,
    moments: Vec<Moment>,
    /// The text of the write that a read has lost or doubled.
    write: Option<String>,
    /// The steps that have led to the violation, if the check has seen them itself.
    steps: Vec<WitnessedStep>,
}

/// A step of a server that only a check can see, such as a call of the test's state machine.
#[doc(hidden)]
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct WitnessedStep {
    /// The server's number in its group.
    pub server: usize,
    /// Its time.
    pub at: Duration,
    /// Its sentence in the trail.
    pub text: String,
    /// Its line of the submission, as `file:line`.
    pub source: Option<String>,
}

/// A time that the text of a violation mentions, with the server or client that acted then.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Moment {
    /// This server did something at this time.
    Server(usize, Duration),
    /// This client called an operation, or got its answer.
    Client(usize, Duration),
    /// Something happened in the cluster.
    At(Duration),
}

impl Violation {
    /// Makes a violation from its two facts. In the report, `expected` follows the word "expected".
    pub fn new(breach: Breach, expected: impl Into<String>, seen: impl Into<String>) -> Self {
        let expected = expected.into().into();
        let seen = seen.into();
        Self {
            breach,
            expected,
            seen,
            limit: None,
            suspect: None,
            act: None,
            report: Box::new(ForReport { is_proof: breach.is_proof, ..ForReport::default() }),
            group: None,
        }
    }

    /// The violation for a message with an unreadable value. `text` names the field and its value.
    #[doc(hidden)]
    pub fn unreadable_value(text: &str) -> Self {
        let expected = "messages whose values this test can read";
        Self::new(Breach::UNREADABLE_VALUE, expected, format!("in a message, {text}"))
    }

    /// The rules that may be broken, the most likely one first.
    #[doc(hidden)]
    pub fn rules(&self) -> Vec<&'static str> {
        let mut rules = self.breach.rules.to_vec();
        if let Some(suspect) = self.suspect.filter(|suspect| rules.first() != Some(suspect)) {
            rules.retain(|rule| *rule != suspect);
            rules.insert(rules.len().min(1), suspect);
        }
        if let Some(cause) = self.report.cause {
            rules.retain(|rule| *rule != cause);
            rules.insert(0, cause);
        }
        rules
    }

    /// The rule that this violation itself breaks, if there is one.
    pub fn proven_rule(&self) -> Option<&'static str> {
        if self.report.is_proof { self.breach.rules.first().copied() } else { None }
    }

    /// Marks the rule as unproven if `is_doubtful`: in this run, the symptom may have a cause that
    /// does not break the rule.
    #[doc(hidden)]
    pub fn unproven_if(mut self, is_doubtful: bool) -> Self {
        self.report.is_proof &= !is_doubtful;
        self
    }

    /// Sets the likely `cause`, if there is one. The report then names that rule first, and calls
    /// no rule proven.
    #[doc(hidden)]
    pub fn likely_caused_by(mut self, cause: Option<&'static str>) -> Self {
        self.report.cause = cause.or(self.report.cause);
        self.unproven_if(cause.is_some())
    }

    /// Marks the violation as mere lag of servers while no command arrives. That misses a limit of
    /// this lab, but is no harm, because no client waits.
    #[doc(hidden)]
    pub fn while_idle(mut self) -> Self {
        self.report.is_while_idle = true;
        self
    }

    /// Whether [`Violation::while_idle`] has marked the violation.
    #[doc(hidden)]
    pub fn is_while_idle(&self) -> bool {
        self.report.is_while_idle
    }

    /// The same facts, as another kind of violation.
    #[doc(hidden)]
    pub fn seen_as(mut self, breach: Breach) -> Self {
        self.report.is_proof = breach.is_proof;
        Self { breach, ..self }
    }

    /// Adds the moments that the facts mention. The picture links each to its event.
    pub fn recalling(mut self, moments: impl IntoIterator<Item = Moment>) -> Self {
        self.report.moments.extend(moments);
        self
    }

    /// Notes that a read has lost or duplicated the write of this `text`. The trail follows that
    /// write.
    pub fn about_write(mut self, text: &str) -> Self {
        self.report.write = Some(text.to_owned());
        self
    }

    /// The text that [`Violation::about_write`] has named.
    #[doc(hidden)]
    pub fn write(&self) -> Option<&str> {
        self.report.write.as_deref()
    }

    /// The time at which the violation was found.
    #[doc(hidden)]
    pub fn found_at(&self) -> Option<Duration> {
        self.report.found_at
    }

    /// Notes that the violation is about the entry at this index.
    #[doc(hidden)]
    pub fn at_index(mut self, index: u64) -> Self {
        self.report.index = Some(index);
        self
    }

    /// The index of the entry that the violation is about, if there is one.
    #[doc(hidden)]
    pub fn index(&self) -> Option<u64> {
        self.report.index.or(self.act.as_deref().copied().and_then(Act::index))
    }

    /// Notes that the violation happened in this term, when the logs reached up to `last_index`.
    #[doc(hidden)]
    pub fn in_term(mut self, term: u64, last_index: u64) -> Self {
        self.report.term = Some(term);
        self.report.last_index = Some(last_index);
        self
    }

    /// The term that [`Violation::in_term`] has named.
    #[doc(hidden)]
    pub fn term(&self) -> Option<u64> {
        self.report.term
    }

    /// The index that [`Violation::in_term`] has named.
    #[doc(hidden)]
    pub fn last_index(&self) -> Option<u64> {
        self.report.last_index
    }

    /// The rule that `likely_caused_by` has set, which explains this run better than the rules of
    /// `breach`.
    #[doc(hidden)]
    pub fn likely_cause(&self) -> Option<&'static str> {
        self.report.cause
    }

    /// The client whose operation has missed the limit.
    #[doc(hidden)]
    pub fn waiting_client(&self) -> Option<usize> {
        let client = |moment: &Moment| match *moment {
            Moment::Client(client, _) => Some(client),
            Moment::Server(..) | Moment::At(_) => None,
        };
        self.limit.and_then(|_| self.report.moments.iter().find_map(client))
    }

    /// The violation's act, with its server numbered among all servers of the run.
    #[doc(hidden)]
    pub fn act_in_run(&self) -> Option<Act> {
        Some(self.act.as_ref()?.shifted(self.group.as_ref().map_or(0, |members| members.offset)))
    }

    /// The violation's facts, one for each line. Servers are numbered among all servers of the run.
    #[doc(hidden)]
    pub fn facts(&self) -> Vec<Fact> {
        self.facts_with_events(None, |_| None)
    }

    /// Like `facts`, with the event at which the violation was `found`, and that of each moment.
    #[doc(hidden)]
    pub fn facts_with_events(
        &self,
        found: Option<EventId>,
        event_of: impl Fn(Moment) -> Option<EventId>,
    ) -> Vec<Fact> {
        let offset = self.group.as_ref().map_or(0, |members| members.offset);
        let expected = format!("expected {}", self.expected);
        let expected = expected.lines().map(|line| Fact::new(FactKind::Expected, line));
        let mut facts: Vec<Fact> = expected.collect();
        let first_seen = facts.len();
        facts.extend(self.seen.lines().map(|line| Fact::new(FactKind::Seen, line)));
        let actor = self.act_in_run().and_then(Act::server);
        facts.iter_mut().take(first_seen + 1).for_each(|fact| fact.server = actor);
        if let Some(fact) = facts.get_mut(first_seen) {
            fact.at_us = self.report.found_at.map(micros);
            fact.event = found;
        }
        for moment in &self.report.moments {
            let (Moment::Server(_, at) | Moment::Client(_, at) | Moment::At(at)) = *moment;
            let text = seconds(at);
            let Some(fact) = facts.iter_mut().find(|it| it.words.contains(&text)) else {
                continue;
            };
            fact.at_us = Some(micros(at));
            fact.event = event_of(*moment);
            (fact.server, fact.client) = match *moment {
                Moment::Server(server, _) => (Some(offset + server), None),
                Moment::Client(client, _) => (None, Some(client)),
                Moment::At(_) => (None, None),
            };
        }
        let label = self.group.as_ref().and_then(|members| members.label.as_ref());
        let label = label.map(|label| format!("these are servers of {label}"));
        facts.extend(label.map(|text| Fact::new(FactKind::Setting, text)));
        facts
    }

    /// Adds the `steps` to the trail of the violation. The last one is the most suspicious.
    #[doc(hidden)]
    pub fn after_steps(mut self, steps: Vec<WitnessedStep>) -> Self {
        self.report.steps = steps;
        self
    }

    /// The steps of [`after_steps`](Self::after_steps).
    #[doc(hidden)]
    pub fn steps(&self) -> &[WitnessedStep] {
        &self.report.steps
    }

    /// Attributes the violation to `act`, unless it already has an act.
    pub fn by(self, act: Act) -> Self {
        Self { act: self.act.or_else(|| Some(Box::new(act))), ..self }
    }

    /// Notes that the server numbers in the violation refer to this group.
    #[doc(hidden)]
    pub fn in_group(self, members: &Arc<Members>) -> Self {
        Self { group: Some(members.clone()), ..self }
    }

    /// Names this rule second, after the main rule of the violation.
    #[doc(hidden)]
    pub fn suspecting(self, suspect: Option<&'static str>) -> Self {
        Self { suspect: self.suspect.or(suspect), ..self }
    }

    /// Adds the time at the end of the first line of `seen`.
    #[doc(hidden)]
    pub fn at(mut self, time: Duration) -> Self {
        let end = self.seen.find('\n').unwrap_or(self.seen.len());
        self.report.found_at = Some(time);
        self.seen.insert_str(end, &format!("; found at {}", seconds(time)));
        self
    }

    /// Adds the missed time limit. Overload excuses the violation only if it took a large part of
    /// that time.
    pub fn within(self, limit: Duration) -> Self {
        Self { limit: Some(limit), ..self }
    }
}

impl fmt::Display for Violation {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}\n{}", self.expected, self.seen)?;
        match self.group.as_ref().and_then(|members| members.label.as_ref()) {
            Some(label) => write!(f, "\nthese are servers of {label}"),
            None => Ok(()),
        }
    }
}

/// Checks a count against its limit. `what` names the things that were counted.
pub fn check_at_most(most: u64, count: u64, breach: Breach, what: &str) -> Check {
    if count <= most {
        return Ok(());
    }
    Err(Violation::new(breach, format!("at most {most} {what}"), format!("there were {count}")))
}
