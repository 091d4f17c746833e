//! Parses the messages that the runtime prints when a run may die or hang without sending its
//! record.

use crate::failure::{Fact, FactKind, Failure};
use crate::kind::FailureKind;

/// The start of each such message, with the failure kind and the symptom that it stands for.
const MESSAGES: [(&str, FailureKind, &str); 2] = [
    (
        "a lab thread reaches no scheduling point",
        FailureKind::Stuck,
        "a thread loops or waits outside labrt",
    ),
    ("stack overflow", FailureKind::StackOverflow, "a thread has used up its stack"),
];
const LINES_MAX: usize = 12;
const CHARS_MAX: usize = 200;

/// The runtime's last notice in `output` about a loop that polls without sleeping, if there is one.
pub fn busy_loop_notice(output: &str) -> Option<String> {
    let notice = output[output.rfind("labrt: no pause in ")?..].strip_prefix("labrt: ")?;
    Some(notice.lines().next()?.chars().take(CHARS_MAX).collect())
}

impl Failure {
    /// If the `output` of a dead process ends with one of the runtime's messages, takes the kind,
    /// the symptom and the facts from it. Returns the offset at which the message begins.
    ///
    /// A submission can print the same text. That changes no verdict.
    pub fn take_last_output(&mut self, output: &str) -> Option<usize> {
        const CLOCK: &str = " under the Virtual clock: ";
        let (before, message) = output.rsplit_once(CLOCK)?;
        let (_, kind, symptom) =
            MESSAGES.into_iter().find(|(title, ..)| message.starts_with(title))?;
        self.kind = Some(kind);
        symptom.clone_into(&mut self.symptom);
        let lines = message.lines().map(str::trim).filter(|line| *line != "backtrace");
        let fact = |line: &str| {
            Fact::citing(FactKind::Seen, &line.chars().take(CHARS_MAX).collect::<String>())
        };
        self.facts = lines.take(LINES_MAX).map(fact).collect();
        before.rfind("seed ")
    }
}
