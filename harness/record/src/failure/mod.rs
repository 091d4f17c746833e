//! A run that did not pass, as data. `cargo test`, the grader and the picture all read these fields,
//! and only `words` turns them into text.

mod cause;
mod critical_section;
mod data;
mod excerpt;
mod group;
mod last_words;
mod minor;
mod note;
mod unwritten;
mod words;

pub use cause::{Cause, Consequence, causes};
pub use data::{EarlierBreach, Fact, FactKind, Failure, Hint, Link, RuleInWords, Step};
pub use excerpt::Excerpt;
pub use last_words::busy_loop_notice;
pub use minor::{DEFAULT_MINOR_CAP, Minor, MinorKind, shared_caps};
pub use note::Note;
pub use words::{counted, seconds};
