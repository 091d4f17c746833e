//! The text of a failure: the symptom, the facts, the replay command, the servers, the locks, and the
//! rules to look at.

use std::fmt;
use std::time::Duration;

use crate::change::FieldChange;
use crate::excerpt::Excerpt;
use crate::failure::{EarlierViolation, Fact, FactKind, Failure, Hint, Link, RuleText};
use crate::lab_page;
use crate::minor::Minor;
use crate::narrow::is_statement;
use crate::wrap::{GLUE, WIDTH, wrapped};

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
pub(crate) fn with_rule(symptom: &str, rule: Option<&str>) -> String {
    rule.map_or_else(|| symptom.to_owned(), |rule| format!("{symptom} (rule {rule})"))
}

/// The text after a label begins in this column. The rest of a wrapped line begins at `CONTINUED`.
const INDENT: usize = 8;
const CONTINUED: usize = INDENT + 4;

/// Indents the lines, puts `label` in front of the first one, and breaks those beyond `width`.
fn labelled(
    width: usize,
    label: &str,
    lines: impl IntoIterator<Item = impl fmt::Display>,
) -> Vec<String> {
    labelled_verbatim(label, lines).iter().map(|line| wrapped(line, CONTINUED, width)).collect()
}

/// Like `labelled`, but wraps no line, for text that must keep its layout.
fn labelled_verbatim(
    label: &str,
    lines: impl IntoIterator<Item = impl fmt::Display>,
) -> Vec<String> {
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
        f.write_str(&self.with_space(" "))
    }
}

impl Hint {
    /// The text of the hint, with `space` in place of each space in the reference to the guide.
    fn with_space(&self, space: &str) -> String {
        let Some(id) = &self.rule else { return format!("hint    {}", self.words) };
        let reference = format!("({}, {id})", page_of(id)).replace(' ', space);
        format!("hint {id} {} {reference}", self.words)
    }
}

/// The page that explains the rule with this ID, as a hint names it.
fn page_of(id: &str) -> String {
    lab_page(id).map_or_else(|| "student guide".to_owned(), |page| format!("docs/{page}"))
}

impl Excerpt {
    fn in_lines(&self) -> Vec<String> {
        let function = self.function.as_ref().map_or(String::new(), |it| format!(", in `{it}`"));
        let remark = match &self.field {
            Some(field) => format!(", which changed `{field}`"),
            None if self.is_path => ", only lines that ran".to_owned(),
            None => String::new(),
        };
        let mut lines = vec![format!("{}{function}{remark}", self.place)];
        let mut next = self.shown().next().unwrap_or(0);
        for number in self.shown() {
            // The line numbers reveal any gap, but an explicit mark keeps a reader from overlooking
            // code that may have run.
            if !self.is_path && (next..number).any(|it| is_statement(self.line(it))) {
                lines.push("  ...".to_owned());
            }
            next = number + 1;
            let line = self.line(number);
            let mark = if self.is_marked(number) { '>' } else { ' ' };
            lines.push(format!("{mark}{number:4} | {line}").trim_end().to_owned());
        }
        lines
    }
}

impl EarlierViolation {
    fn in_lines(&self) -> impl Iterator<Item = String> {
        let title = with_rule(&self.symptom, self.rule.as_deref());
        std::iter::once(title).chain(self.facts.iter().map(ToString::to_string))
    }
}

impl RuleText {
    fn in_lines(&self) -> impl Iterator<Item = String> {
        let reason = self.reason.iter().map(|reason| format!("  because {reason}"));
        std::iter::once(self.to_string()).chain(reason)
    }
}

impl Fact {
    /// Formats a step of the trail: its sentence, and a row for each change. The source line is
    /// left out if the step `before` has the same one.
    fn in_lines(&self, before: Option<&Self>) -> Vec<String> {
        const NAME_COLUMNS_MAX: usize = 30;
        let names = self.changes.iter().map(|change| change.name.chars().count());
        let columns = names.max().unwrap_or(0).min(NAME_COLUMNS_MAX);
        let has_same_line = before.is_some_and(|before| before.source == self.source);
        let mut lines = vec![if has_same_line { self.to_string() } else { self.with_source() }];
        for FieldChange { name, before, after, .. } in &self.changes {
            let row = format!("  {name:columns$}  {before} -> {after}");
            if INDENT + row.chars().count() <= WIDTH {
                lines.push(row);
            } else {
                lines.push(format!("  {name:columns$}  {before}"));
                lines.push(format!("  {:columns$}  -> {after}", ""));
            }
        }
        if self.changes_left_out > 0 {
            let rest = counted(self.changes_left_out, "further change", "further changes");
            lines.push(format!("  and {rest}"));
        }
        lines
    }

    fn with_source(&self) -> String {
        let Some(source) = &self.source else { return self.to_string() };
        let link = match self.link {
            Link::Direct => "",
            Link::Passed => "by way of ",
            Link::Next => "then ",
        };
        let function = self.function.as_ref().map_or(String::new(), |it| format!(", in `{it}`"));
        let place = format!("[{link}{source}{function}]");
        format!("{self} {}", place.replace(' ', GLUE))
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

    /// Whether the failure has followed from this violation.
    fn follows_from(&self, violation: &EarlierViolation) -> bool {
        self.origin_identity() == Some(violation.identity())
    }

    fn trail_lines(&self) -> impl Iterator<Item = String> {
        let before = std::iter::once(None).chain(self.trail.iter().map(Some));
        self.trail.iter().zip(before).flat_map(|(step, before)| step.in_lines(before))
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

/// The whole text, without a line break at its end. A width, as in `{:80}`, says where to wrap.
impl fmt::Display for Failure {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let width = f.width().unwrap_or(WIDTH);
        let headline = self.headline();
        let mut lines =
            vec![f.width().map_or(headline.clone(), |width| wrapped(&headline, 4, width))];
        lines.extend(self.facts.iter().map(|fact| wrapped(&format!("  {fact}"), 6, width)));
        let (origins, others): (Vec<_>, Vec<_>) =
            self.earlier.iter().partition(|it| self.follows_from(it));
        for violation in origins {
            lines.extend(labelled(width, "earlier", violation.in_lines()));
        }
        lines.extend(labelled(width, "trail", self.trail_lines()));
        lines.extend(labelled_verbatim("code", self.code.iter().flat_map(Excerpt::in_lines)));
        lines.extend(labelled(width, "state", &self.state_gaps));
        lines.extend(labelled(width, "steps", self.step_lines()));
        lines.extend(labelled(width, "shard", &self.shard));
        lines.extend(labelled(width, "voters", &self.voters));
        lines.push(format!("replay  {}", self.replay));
        // Servers and locks help to explain a lack of progress. For a safety violation, the trail
        // already shows the real state.
        if !(self.is_safety && self.has_state && !self.trail.is_empty()) {
            lines.extend(labelled(width, "servers", &self.servers));
            lines.extend(labelled(width, "locks", &self.locks));
        }
        lines.extend(self.remarks.iter().flat_map(|remark| labelled(width, "note", [remark])));
        lines.extend(labelled(width, "late", &self.late));
        lines.extend(labelled(width, "broken", &self.broken));
        lines.extend(labelled(width, "look at", self.guesses.iter().flat_map(RuleText::in_lines)));
        lines
            .extend(self.hint.iter().map(|hint| wrapped(&hint.with_space(GLUE), CONTINUED, width)));
        // Skip further violations of the broken rule, since they are not a second bug.
        for violation in
            others.iter().filter(|it| it.rule.is_none() || it.rule.as_deref() != self.rule())
        {
            lines.extend(labelled(width, "other", violation.in_lines()));
        }
        lines.extend(labelled(width, "minor", self.minor.iter().flat_map(Minor::in_lines)));
        lines.extend(labelled_verbatim("output", &self.output));
        lines.extend(labelled(width, "means", &self.means));
        f.write_str(&lines.join("\n"))
    }
}
