//! A run that did not pass, as data, and the text of its report.
//!
//! `cargo test`, the grader and the picture all read the fields of a [`Failure`], and only `text` turns
//! them into text. `quote` finds the source lines that it shows, and [`causes`] groups the failures of
//! one bug. [`places`] tells the students' files from the lab's.
//!
//! This crate knows no test and no rule of Raft, and nothing of the protocol in `lab-record`.

#![forbid(unsafe_code)]

// Cargo warns about a dependency that no code names.
use lab_features as _;

mod callees;
mod cause;
mod change;
mod conditions;
mod critical_section;
mod ending;
pub mod evidence;
mod excerpt;
mod failure;
mod group;
mod kind;
mod last_output;
mod letters;
mod minor;
mod narrow;
mod note;
pub mod places;
mod quote;
mod step_source;
mod text;
mod unwritten;
mod verdict;
mod warning;
mod wrap;

pub use cause::{Cause, Consequence, causes, worth_tracing};
pub use change::FieldChange;
pub use ending::{CauseSummary, after_one_seed, list_causes, missing_code};
pub use excerpt::Excerpt;
pub use failure::{
    Beginning, EarlierViolation, EventId, Fact, FactKind, Failure, Hint, Link, RuleText, SectionId,
    Step,
};
pub use kind::{FailureKind, FaultKind, Parameter};
pub use last_output::busy_loop_notice;
pub use letters::{LETTERS, Letter, lab_page};
pub use minor::{DEFAULT_MINOR_CAP, Minor, MinorKind, shared_caps};
pub use note::Note;
pub use text::{counted, seconds};
pub use verdict::Verdict;
pub use warning::distinct_warnings;
