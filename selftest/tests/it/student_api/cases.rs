//! The changes that the freeze must accept, and those that it must name.

use std::fs;
use std::path::Path;

use super::{rustdoc, violations};

/// Each comment marks a place for an addition.
const RELEASED: &str = "
    mod private {
        pub trait Raft /*bounds*/ { fn start(&self); /*Raft*/ }
        pub enum Role { Leader, /*Role*/ }
        pub struct Internal;
        /*private*/
    }
    mod globbed { pub struct Entry; /*globbed*/ }
    pub use private::{Raft, Role};
    pub use globbed::*;
    macro_rules! define { ($name:ident) => { pub struct $name; } }
    pub mod sync { pub mod atomic { /*atomic*/ } }
    pub mod extensions {
        pub struct Voters;
        pub trait Reads { /*Reads*/ }
        pub enum Declined { Busy, /*Declined*/ }
        /*extensions*/
    }
    /*root*/
";

/// Each case has a text of [`RELEASED`], its replacement, and the expected violations.
fn assert_violations(folder: &str, cases: &[(&str, &str, &str)]) {
    let scratch = Path::new(env!("CARGO_TARGET_TMPDIR")).join(folder);
    fs::create_dir_all(&scratch).expect("a folder");
    let api = |code: &str| {
        fs::write(scratch.join("lib.rs"), code).expect("a file");
        rustdoc::read("lab", &scratch.join("lib.rs"), &[], &scratch)
    };
    let released = api(RELEASED);
    for (old, new, expected) in cases {
        assert!(RELEASED.contains(old), "the crate has no `{old}`");
        let found = violations(&released, &api(&RELEASED.replace(old, new)));
        assert_eq!(found.join(", "), *expected, "with `{new}` for `{old}`");
    }
}

#[test]
fn extensions_and_private_changes_pass() {
    assert_violations(
        "student-api-accepted",
        &[
            ("/*extensions*/", "pub trait New: crate::Raft { fn read(&self) {} }", ""),
            ("/*extensions*/", "pub mod more { pub enum New { One } pub use super::*; }", ""),
            ("/*extensions*/", "pub use crate::private::Internal;", ""),
            ("/*private*/", "pub fn new() {}", ""),
            ("/*root*/", "pub(crate) fn new() {} #[cfg(test)] pub fn of_tests() {}", ""),
            ("private", "moved", ""),
            ("globbed::*", "globbed::Entry", ""),
        ],
    );
}

#[test]
fn each_new_or_lost_name_is_reported() {
    assert_violations(
        "student-api-rejected",
        &[
            ("/*root*/", "pub fn new() {}", "gained lab::new function"),
            ("/*root*/", "pub mod new {}", "gained lab::new module"),
            ("/*root*/", "#[doc(hidden)] pub struct New;", "gained lab::New struct"),
            ("/*root*/", "pub use private::Internal as New;", "gained lab::New struct"),
            ("/*root*/", "pub use extensions::Voters;", "gained lab::Voters struct"),
            ("/*root*/", "pub use std::sync::Arc;", "gained lab::Arc struct"),
            ("/*root*/", "pub use std::fmt::Write as _;", "gained lab::_ trait"),
            ("/*root*/", "pub use std::sync::*;", "gained lab::* glob"),
            ("/*root*/", "pub use Role::*;", "gained lab::Leader variant"),
            ("/*root*/", "pub fn sync() {}", "gained lab::sync function"),
            ("/*globbed*/", "pub struct New;", "gained lab::New struct"),
            ("/*atomic*/", "define!(New);", "gained lab::sync::atomic::New struct"),
            ("/*atomic*/", "pub mod extensions {}", "gained lab::sync::atomic::extensions module"),
            (
                "/*extensions*/",
                "#[macro_export] macro_rules! m { () => {} }",
                "gained lab::m macro",
            ),
            ("/*Role*/", "Learner", "gained lab::Role::Learner variant"),
            ("/*Declined*/", "New", "gained lab::extensions::Declined::New variant"),
            ("/*Raft*/", "fn new(&self);", "gained lab::Raft::new function"),
            ("/*Raft*/", "#[doc(hidden)] fn new(&self) {}", "gained lab::Raft::new function"),
            ("/*Reads*/", "fn new(&self) {}", "gained lab::extensions::Reads::new function"),
            ("/*bounds*/", ": crate::extensions::Reads", "gained lab::Raft::Reads supertrait"),
            ("fn start(&self);", "", "lost lab::Raft::start function"),
            ("pub use globbed", "use globbed", "lost lab::Entry struct"),
            ("pub struct Voters;", "", "lost lab::extensions::Voters struct"),
        ],
    );
}
