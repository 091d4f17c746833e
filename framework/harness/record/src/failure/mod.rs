//! A run that did not pass, as data. `cargo test`, the grader and the picture all read these fields,
//! and only `text` turns them into text.

mod callees;
mod cause;
mod change;
mod critical_section;
mod data;
mod excerpt;
mod group;
mod kind;
mod last_output;
mod minor;
mod narrow;
mod note;
mod quote;
mod step_source;
mod text;
mod unwritten;
mod wrap;

pub use cause::{Cause, Consequence, causes};
pub use change::FieldChange;
pub use data::{Beginning, EarlierViolation, Fact, FactKind, Failure, Hint, Link, RuleText, Step};
pub use excerpt::Excerpt;
pub use kind::{FailureKind, FaultKind, Parameter};
pub use last_output::busy_loop_notice;
pub use minor::{DEFAULT_MINOR_CAP, Minor, MinorKind, shared_caps};
pub use note::Note;
pub use text::{counted, seconds};
