//! Tests the manual: runs the commands of its pages as an instructor and as a student would, and checks
//! what the pages promise.
//!
//! Each block of commands or of output has a mark in the line above it. `<!-- tested in ACT -->` names the
//! test that must cover all of it, and `<!-- not tested: REASON -->` says why none does.
//!
//! It takes minutes and needs the programs of `cargo xtask setup`, so only
//! `cargo test -p lab-selftest --test manual` runs it. Each act leaves its folders in `target/tmp/manual`.
#![cfg(target_os = "linux")]

mod act;
mod class;
mod course;
mod pages;
mod shell;

mod acts {
    mod cluster;
    mod deadline;
    mod extensions;
    mod project;
    mod samples;
    mod student;
    mod term;

    /// The acts that a page can name in its comment above a code block.
    pub(crate) const NAMES: [&str; 6] =
        [deadline::NAME, extensions::NAME, project::NAME, samples::NAME, student::NAME, term::NAME];

    /// Tests start in the order of their names. This one takes as long as all others together, so
    /// its name must sort first.
    #[test]
    fn a_term_from_the_first_hand_out_to_the_gradebook_and_a_real_cluster() {
        term::run();
    }
}
