//! The text of a failure: the symptom, the facts, the replay command, the servers, the locks, and the
//! rules to look at.

use std::fmt;
use std::time::Duration;

use super::data::{Fact, FactKind, Failure, Hint, Link, RuleText};
use super::excerpt::Excerpt;
use super::minor::Minor;
use crate::lab_page;

/// A time for a message, such as "1.250 s".
pub fn seconds(duration: Duration) -> String {
    format!("{:.3} s", duration.as_secs_f64())
}

/// A count with its noun, such as "1 entry" or "2 entries".
pub fn counted(count: impl fmt::Display, one: &str, several: &str) -> String {
    let count = count.to_string();
    let noun = if count == "1" { one } else { several };
    format!("{count} {noun}")
}

/// A symptom, with the rule that it proves to be broken.
pub(super) fn with_rule(symptom: &str, rule: Option<&str>) -> String {
    rule.map_or_else(|| symptom.to_owned(), |rule| format!("{symptom} (rule {rule})"))
}

/// Indents the lines, and puts `label` in front of the first one.
fn labelled(label: &str, lines: impl IntoIterator<Item = impl fmt::Display>) -> Vec<String> {
    let labels = std::iter::once(label).chain(std::iter::repeat(""));
    labels.zip(lines).map(|(label, line)| format!("{label:7} {line}")).collect()
}

impl fmt::Display for RuleText {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} {}", self.id, self.text)
    }
}

impl fmt::Display for Fact {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let indent = if self.kind == FactKind::Frame { "  " } else { "" };
        write!(f, "{indent}{}", self.words)
    }
}

impl fmt::Display for Hint {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match &self.rule {
            Some(id) => write!(f, "hint {id} {} ({}, {id})", self.words, page_of(id)),
            None => write!(f, "hint    {}", self.words),
        }
    }
}

/// The page that explains the rule with this ID, as a hint names it.
fn page_of(id: &str) -> String {
    lab_page(id).map_or_else(|| "student guide".to_owned(), |page| format!("docs/{page}"))
}

impl Excerpt {
    fn in_lines(&self) -> impl Iterator<Item = String> {
        let function = self.function.as_ref().map_or(String::new(), |it| format!(", in `{it}`"));
        let lines = (self.first..=usize::MAX).zip(&self.lines).map(|(number, line)| {
            let mark = if Some(number) == self.number() { '>' } else { ' ' };
            format!("{mark}{number:4} | {line}").trim_end().to_owned()
        });
        std::iter::once(format!("{}{function}", self.place)).chain(lines)
    }
}

impl RuleText {
    fn in_lines(&self) -> impl Iterator<Item = String> {
        let reason = self.reason.iter().map(|reason| format!("  because {reason}"));
        std::iter::once(self.to_string()).chain(reason)
    }
}

impl Fact {
    fn with_source(&self) -> String {
        let link = match self.link {
            Link::Direct => "",
            Link::Passed => "by way of ",
            Link::Next => "then ",
        };
        let source = self.source.as_ref().map_or(String::new(), |it| format!(" [{link}{it}]"));
        format!("{self}{source}")
    }
}

impl Failure {
    /// The first line of its text.
    pub fn headline(&self) -> String {
        format!("{} {}", self.test, self.verdict_and_symptom())
    }

    /// The first line without the name of the test.
    pub fn verdict_and_symptom(&self) -> String {
        format!("{}  {}", self.outcome, with_rule(&self.symptom, self.rule()))
    }

    /// The first line, and the command that repeats the run.
    pub fn in_short(&self) -> String {
        format!("{}\nreplay  {}", self.headline(), self.replay)
    }

    fn step_lines(&self) -> impl Iterator<Item = String> {
        let left_out = match self.steps_left_out {
            0 => None,
            1 => Some("the picture has 1 earlier step".to_owned()),
            count => Some(format!("the picture has {count} earlier steps")),
        };
        let last = self.steps.iter().map(|step| {
            format!("{:>8}  {}", seconds(Duration::from_micros(step.at_us)), step.words)
        });
        left_out.into_iter().chain(last)
    }
}

/// The whole text, without a line break at its end.
impl fmt::Display for Failure {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let mut lines = vec![self.headline()];
        lines.extend(self.facts.iter().map(|fact| format!("  {fact}")));
        for breach in &self.earlier {
            let title = with_rule(&breach.symptom, breach.rule.as_deref());
            let facts = breach.facts.iter().map(ToString::to_string);
            lines.extend(labelled("earlier", std::iter::once(title).chain(facts)));
        }
        lines.extend(labelled("trail", self.trail.iter().map(Fact::with_source)));
        lines.extend(labelled("code", self.code.iter().flat_map(Excerpt::in_lines)));
        lines.extend(labelled("steps", self.step_lines()));
        lines.extend(labelled("shard", &self.shard));
        lines.extend(labelled("voters", &self.voters));
        lines.push(format!("replay  {}", self.replay));
        lines.extend(labelled("servers", &self.servers));
        lines.extend(labelled("locks", &self.locks));
        lines.extend(self.remarks.iter().map(|remark| format!("note    {remark}")));
        lines.extend(labelled("late", &self.late));
        lines.extend(labelled("broken", &self.broken));
        lines.extend(labelled("look at", self.guesses.iter().flat_map(RuleText::in_lines)));
        lines.extend(self.hint.iter().map(ToString::to_string));
        lines.extend(labelled("minor", self.minor.iter().flat_map(Minor::in_lines)));
        lines.extend(labelled("output", &self.output));
        lines.extend(labelled("means", &self.means));
        f.write_str(&lines.join("\n"))
    }
}
