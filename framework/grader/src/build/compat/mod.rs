//! Keeps submissions working whose own names clash with names that the lab added after its first release.
//!
//! `log_crate`, `own_names` and `own_methods` each rewrite the grader's copy of a submission. `new_names`
//! warns of the same clashes when a hand-out is updated.
//!
//! This module is frozen. The students' API gains no more names that can clash (`docs/stability.md`).

pub(crate) mod log_crate;
pub(crate) mod new_names;
pub(super) mod own_methods;
pub(super) mod own_names;
pub(crate) mod rewrite;
