//! The lab as the grader sees it: its place, its version, its crates and its points.

pub(crate) mod installed;
pub(crate) mod layout;
pub(crate) mod optional;
pub(crate) mod own_scenarios;
pub(crate) mod points;
pub(crate) mod student_crates;
pub(crate) mod test_crates;
pub(crate) mod version;

/// A hand-out with only some parts lists them in this file.
pub(crate) const STAGE_FILE: &str = ".stage";
