//! Lists and finds the things that lab code must not use.
//!
//! The grader rejects a submission that uses these, and the battery warns about them:
//!
//! * [`FORBIDDEN`] lists the parts of the standard library that servers could share.
//! * [`find_hole`] finds the known soundness holes of the compiler, which let safe code access any
//!   memory.
//! * [`find_log_level`] finds changes of the level of `log`, which all servers share.
//!
//! [`UNCONTROLLED`] lists std's threads, locks, channels and clocks, which only cause a warning.
//! [`warnings`] finds all of this in a working tree, and also changes to the lab's own manifests
//! ([`original_manifests`]). The search leaves out unit tests, and [`without_unit_tests`] does so for a hand-out.

mod forbidden;
mod holes;
mod imports;
mod log_level;
mod manifests;
mod sources;
mod statics;
mod tokens;
mod uncontrolled;
mod unit_tests;
mod warnings;

pub use forbidden::{FORBIDDEN, Forbidden, find_forbidden};
pub use holes::find_hole;
pub use log_level::find_log_level;
pub use manifests::{Manifest, manifest_warnings, original_manifests};
pub use uncontrolled::{UNCONTROLLED, Uncontrolled};
pub use unit_tests::{skipped_unit_tests, without_unit_tests};
pub use warnings::{unseeded_input, warnings, warnings_of_files};
