//! The notes that a run reports in addition to its verdict.

use std::fmt;

use serde::{Deserialize, Serialize};

use crate::failure::cut;
use crate::text::with_rule;

/// A note of a run. It changes no verdict.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(tag = "kind", rename_all = "snake_case")]
pub enum Note {
    /// A violation that did not fail this test.
    Warning {
        /// Its name, as in [`FailureKind::Violation`](crate::FailureKind::Violation).
        #[serde(default, skip_serializing_if = "Option::is_none")]
        violation: Option<String>,
        /// Its visible effect.
        symptom: String,
        /// The rule that it proves to be broken.
        rule: Option<String>,
        /// The likeliest rule, if it proves none.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        guess: Option<String>,
        /// A targeted test that this violation can fail.
        test: Option<String>,
        /// Whether this violation can fail the randomized tests.
        is_hazard: bool,
    },
    /// The checkers could not read some messages.
    ChecksOff {
        /// The rules that they could not check.
        rules: Vec<String>,
        /// The reason.
        why: String,
    },
    /// The runtime has seen something suspicious, such as a wait under a lock.
    Runtime {
        /// The warning, without any detail that differs from run to run.
        words: String,
        /// The thread and the time of the warning in this run.
        occasion: String,
        /// The rule that it breaks.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        rule: Option<String>,
    },
    /// The seed missed the test's precondition, and the runner took another.
    OtherSeed,
    /// Any other note.
    Remark {
        /// The note.
        words: String,
    },
}

const BYTES_MAX: usize = 768;

impl Note {
    /// A [`Note::Remark`].
    pub fn remark(text: impl Into<String>) -> Self {
        Self::Remark { words: text.into() }
    }

    /// The text of the note without the parts that differ from run to run. A report shows each gist
    /// once.
    pub fn gist(&self) -> String {
        match self {
            Self::Runtime { words: text, .. } => text.clone(),
            _ => self.to_string(),
        }
    }

    /// The text of a warning, without the prefix `warning:`. `None` for any other note.
    pub fn as_warning(&self) -> Option<String> {
        let Self::Warning { symptom, rule, guess, test, is_hazard, .. } = self else { return None };
        let title = match guess {
            Some(guess) => format!("{symptom} (see rule {guess})"),
            None => with_rule(symptom, rule.as_deref()),
        };
        Some(match (test, is_hazard) {
            (Some(test), true) => format!("{title}; this can fail {test} and the randomized tests"),
            (Some(test), false) => format!("{title}; this can fail {test}"),
            (None, true) => format!("{title}; this can fail the randomized tests"),
            (None, false) => title,
        })
    }

    /// Cuts the note down to the size that a record allows.
    pub fn shorten(&mut self) {
        let mut text = self.to_string();
        if text.len() <= BYTES_MAX {
            return;
        }
        match self {
            // The submission chooses the names in `why`, and a long one must not hide the rules.
            Self::ChecksOff { why, .. } => cut(why, BYTES_MAX),
            _ => {
                cut(&mut text, BYTES_MAX);
                *self = Self::remark(text);
            }
        }
    }
}

impl fmt::Display for Note {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Warning { .. } => write!(f, "warning: {}", self.as_warning().unwrap_or_default()),
            Self::ChecksOff { rules, why } => write!(f, "checks off: {}: {why}", rules.join(", ")),
            Self::Runtime { words: text, occasion, .. } => write!(f, "{text} ({occasion})"),
            Self::OtherSeed => f.write_str(
                "a seed did not reach this test's precondition, so another seed was used",
            ),
            Self::Remark { words: text } => f.write_str(text),
        }
    }
}
