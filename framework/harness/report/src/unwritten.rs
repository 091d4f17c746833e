//! Failures that only show missing code: the run has reached a function that is not written yet.

use crate::failure::Failure;
use crate::kind::{FailureKind, Identity};

/// How the messages of the skeletons, of `unimplemented!` and of `todo!` begin.
const MESSAGES: [&str; 2] = ["not implemented", "not yet implemented"];

impl Failure {
    /// The symptom of such a failure.
    pub const UNWRITTEN_CODE: &str = "the test reaches code that is not written yet";

    /// Whether a panic with this message stands for missing code.
    pub fn is_placeholder(message: &str) -> bool {
        MESSAGES.iter().any(|it| message.starts_with(it))
    }

    /// Whether the run has reached a placeholder for missing code.
    pub fn is_unwritten(&self) -> bool {
        matches!(
            self.identity(),
            Identity::Kind(FailureKind::UnwrittenCode) | Identity::Symptom(Self::UNWRITTEN_CODE)
        )
    }

    /// A line that tells the student which code to write next. `None` unless the failure only shows
    /// missing code.
    pub fn next_step(&self) -> Option<String> {
        if !self.is_unwritten() {
            return None;
        }
        let place = self.facts.iter().find_map(|fact| fact.source.as_deref())?;
        let message = &self.facts.iter().find(|fact| Self::is_placeholder(&fact.words))?.words;
        let excerpt = self.code.iter().find(|it| it.place == place);
        let function = excerpt.and_then(|it| it.function.as_ref());
        let what = function.map_or("the code".to_owned(), |name| format!("`{name}`"));
        Some(format!("next    write {what} at {place} ({message})"))
    }
}
