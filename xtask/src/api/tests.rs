//! The changes that the check must accept, and those that it must name. Each case edits a small lab.

use anyhow::Result;
use xshell::{Shell, cmd};

use super::rustdoc::{Crates, FLAGS};
use super::{Api, listing, rules};
use crate::shell;

/// Each comment marks a place for an addition.
const STUDENT: (&str, &str) = (
    "labapi",
    "mod private {
        pub trait Raft /*bounds*/ { fn start(&self, command: Vec<u8>) -> u64; /*Raft*/ }
        pub enum Role { Leader, /*Role*/ }
        pub struct Internal;
        /*private*/
    }
    mod globbed { pub struct Entry(u8); impl Entry { /*Entry*/ } /*globbed*/ }
    pub use private::{Raft, Role};
    pub use globbed::*;
    pub use std::time::Duration;
    macro_rules! define { ($name:ident) => { pub struct $name; } }
    #[macro_export] macro_rules! watch { ($value:expr) => {} }
    #[doc(hidden)] pub fn for_macros(_: u8) {}
    pub mod sync { pub mod atomic { /*atomic*/ } }
    pub mod extensions {
        pub struct Voters; impl Voters { /*Voters*/ }
        pub trait Reads { /*Reads*/ }
        pub enum Declined { Busy, /*Declined*/ }
        /*extensions*/
    }
    /*root*/",
);
const HARNESS: (&str, &str) = (
    "lab_harness",
    "pub use labrt_host::Hold;
    pub struct Run { pub report: labrt_host::Report, pub seed: u64, /*Run*/ }
    pub struct Test { pub name: &'static str, /*Test*/ }
    #[derive(Clone)] pub struct Lab { secret: u8, /*Lab*/ }
    impl Lab {
        pub fn new() -> Self { loop {} }
        pub fn spawn<F: Send + Fn(u8)>(&self, name: &str, work: F) {}
        pub fn notes(&self) -> inner::Notes { loop {} }
        #[doc(hidden)] pub fn unstable(&self) {}
    }
    impl std::ops::Deref for Lab { type Target = u8; fn deref(&self) -> &Self::Target { loop {} } }
    mod inner { pub struct Notes { pub count: usize, /*Notes*/ } }
    pub struct Group<K>(K);
    impl Group<u8> { pub fn size(&self) -> u8 { 0 } }
    impl Group<u16> { pub fn size(&self) -> u16 { 0 } }
    pub type Cluster = Group<u8>;
    pub enum Net { Reliable, Lossy { percent: u8 }, /*Net*/ }
    #[non_exhaustive] pub enum Fault { Crash, /*Fault*/ }
    pub trait Kind { fn start(&self); /*Kind*/ }
    impl Kind for String { fn start(&self) {} }
    pub const KEYS: usize = 3;
    /*root*/",
);
const HOST: (&str, &str) = (
    "labrt_host",
    "mod moved { pub struct Hold(u8); impl Hold { pub fn release(self) {} } }
    pub use moved::Hold;
    pub struct Report { pub threads: Vec<Thread> }
    pub struct Thread { pub at: &'static std::panic::Location<'static>, pub does: Operation }
    pub enum Operation { Lock, /*Operation*/ }
    pub struct Place;
    pub struct Engine { pub steps: u64 }",
);

fn document(sh: &Shell, name: &str, code: &str) -> Result<()> {
    sh.write_file("lib.rs", code)?;
    let common = ["lib.rs", "--edition=2024", "--crate-type=lib", "-Awarnings", "--crate-name", name];
    let mut rustdoc = cmd!(sh, "rustdoc {common...} {FLAGS...} -o .").env("RUSTC_BOOTSTRAP", "1");
    if name == HARNESS.0 {
        rustdoc = rustdoc.arg("--extern=labrt_host=liblabrt_host.rmeta");
    }
    rustdoc.quiet().run()?;
    if name == HOST.0 {
        cmd!(sh, "rustc {common...} --emit=metadata").quiet().run()?;
        document(sh, HARNESS.0, HARNESS.1)?;
    }
    Ok(())
}

fn read(sh: &Shell, released: &Api) -> Result<Api> {
    let mut crates = Crates::default();
    for (name, _) in [STUDENT, HARNESS, HOST] {
        crates.add(name, &sh.current_dir())?;
    }
    listing::list(&crates, released)
}

/// Each case has a text of the crate's code, its replacement, and the expected violations.
fn assert_violations((name, code): (&str, &str), cases: &[(&str, &str, &str)]) -> Result<()> {
    let folder = tempfile::tempdir()?;
    let sh = &shell::at(&Shell::new()?, &folder);
    document(sh, HOST.0, HOST.1)?;
    document(sh, STUDENT.0, STUDENT.1)?;
    let released = read(sh, &Api::new())?;
    let mut wrong = Vec::new();
    for (old, new, expected) in cases {
        assert!(code.contains(old), "{name} has no `{old}`");
        document(sh, name, &code.replace(old, new))?;
        let violations = rules::violations(&released, &read(sh, &released)?);
        let found: Vec<&str> = violations.iter().filter_map(|it| it.lines().next()).collect();
        if found.join(", ") != *expected {
            wrong.push(format!("`{new}` for `{old}` must give `{expected}`, not {violations:#?}"));
        }
    }
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
    Ok(())
}

#[test]
fn the_students_get_new_items_in_extensions() -> Result<()> {
    assert_violations(
        STUDENT,
        &[
            ("/*extensions*/", "pub trait New: crate::Raft { fn read(&self) {} }", ""),
            ("/*extensions*/", "pub trait New {} impl New for crate::Entry {}", ""),
            ("/*extensions*/", "pub mod more { pub enum New { One } pub use super::*; }", ""),
            ("/*extensions*/", "pub use crate::private::Internal;", ""),
            ("/*private*/", "pub fn new() {}", ""),
            ("/*root*/", "pub(crate) fn new() {} #[cfg(test)] pub fn of_tests() {}", ""),
            ("private", "moved", ""),
            ("globbed::*", "globbed::Entry", ""),
            ("for_macros(_: u8)", "for_macros(_: u16)", ""),
        ],
    )
}

#[test]
fn each_other_new_name_for_students_is_reported() -> Result<()> {
    assert_violations(
        STUDENT,
        &[
            ("/*root*/", "pub fn new() {}", "gained labapi::new function"),
            ("/*root*/", "pub mod new {}", "gained labapi::new module"),
            ("/*root*/", "#[doc(hidden)] pub struct New;", "gained labapi::New struct"),
            ("/*root*/", "pub use private::Internal as New;", "gained labapi::New struct"),
            ("/*root*/", "pub use extensions::Voters;", "gained labapi::Voters struct"),
            ("/*root*/", "pub use std::sync::Arc;", "gained labapi::Arc struct"),
            ("/*root*/", "pub use std::fmt::Write as _;", "gained labapi::_ trait"),
            ("/*root*/", "pub use std::sync::*;", "gained labapi::* module"),
            ("/*root*/", "pub use Role::*;", "gained labapi::Leader variant"),
            ("/*root*/", "pub fn sync() {}", "gained labapi::sync function"),
            ("/*globbed*/", "pub struct New;", "gained labapi::New struct"),
            ("/*atomic*/", "define!(New);", "gained labapi::sync::atomic::New struct"),
            (
                "/*atomic*/",
                "pub mod extensions {}",
                "gained labapi::sync::atomic::extensions module",
            ),
            (
                "/*extensions*/",
                "#[macro_export] macro_rules! m { () => {} }",
                "gained labapi::m macro",
            ),
        ],
    )
}

#[test]
fn a_released_type_or_trait_for_students_gains_and_loses_nothing() -> Result<()> {
    assert_violations(
        STUDENT,
        &[
            ("/*Role*/", "New", "changed labapi::Role enum, gained labapi::Role::New variant"),
            (
                "/*Declined*/",
                "New",
                "changed labapi::extensions::Declined enum, \
                 gained labapi::extensions::Declined::New variant",
            ),
            (
                "/*Raft*/",
                "fn new(&self);",
                "changed labapi::Raft trait, gained labapi::Raft::new function",
            ),
            ("/*Raft*/", "#[doc(hidden)] fn new(&self) {}", "gained labapi::Raft::new function"),
            ("/*Reads*/", "fn new(&self) {}", "gained labapi::extensions::Reads::new function"),
            ("/*Entry*/", "pub fn new(&self) {}", "gained labapi::Entry::new function"),
            ("/*Voters*/", "pub fn new() {}", "gained labapi::extensions::Voters::new function"),
            ("/*bounds*/", ": crate::extensions::Reads", "changed labapi::Raft trait"),
            ("-> u64", "-> usize", "changed labapi::Raft::start function"),
            ("($value:expr)", "($value:ident)", "changed labapi::watch macro"),
            ("time::Duration", "time::Instant as Duration", "changed labapi::Duration struct"),
            ("for_macros", "other", "lost labapi::for_macros function, gained labapi::other function"),
            (
                "fn start(&self, command: Vec<u8>) -> u64;",
                "",
                "changed labapi::Raft trait, lost labapi::Raft::start function",
            ),
            (
                "pub use globbed",
                "use globbed",
                "lost labapi::Entry impl std::marker::Send, \
                 lost labapi::Entry impl std::marker::Sync, lost labapi::Entry struct",
            ),
        ],
    )
}

#[test]
fn the_harness_may_grow_and_change_its_form() -> Result<()> {
    assert_violations(
        HARNESS,
        &[
            ("/*root*/", "pub fn new() {} impl Lab { pub fn more(&self) {} }", ""),
            ("/*root*/", "pub use Lab as Alias; pub use inner::Notes;", ""),
            ("pub struct Run {", "pub use Result as Run; pub struct Result {", ""),
            ("/*Lab*/", "pub seed: u64", ""),
            ("/*Test*/", "pub title: String", ""),
            ("/*Notes*/", "pub text: String", ""),
            ("/*Fault*/", "Pause", ""),
            ("/*Kind*/", "fn stop(&self) {}", ""),
            ("pub fn new() -> Self", "pub const fn new() -> Lab", ""),
            ("name: &str, work", "title: &str, work", ""),
            (
                "<F: Send + Fn(u8)>(&self, name: &str, work: F)",
                "<F: Fn(u8)>(&self, name: &str, work: F) where F: Send",
                "",
            ),
            ("unstable(&self)", "other()", ""),
            ("inner", "moved", ""),
            ("= 3", "= 4", ""),
        ],
    )
}

#[test]
fn each_changed_signature_of_the_harness_is_reported() -> Result<()> {
    let spawn = "changed lab_harness::Lab::spawn function";
    assert_violations(
        HARNESS,
        &[
            ("name: &str, work", "name: String, work", spawn),
            ("(&self, name", "(&mut self, name", spawn),
            ("Send + Fn(u8)", "Send + Sync + Fn(u8)", spawn),
            ("Fn(u8)", "Fn(u16)", spawn),
            ("pub fn new", "#[doc(hidden)] pub fn new", "lost lab_harness::Lab::new function"),
            ("seed: u64", "seed: u32", "changed lab_harness::Run::seed struct_field"),
            ("/*Run*/", "pub steps: u64", "changed lab_harness::Run struct"),
            ("/*Run*/", "steps: u64", "changed lab_harness::Run struct"),
            ("/*Net*/", "Slow", "changed lab_harness::Net enum"),
            ("pub enum Net", "#[non_exhaustive] pub enum Net", "changed lab_harness::Net enum"),
            ("Reliable", "Reliable(u8)", "changed lab_harness::Net::Reliable variant"),
            ("percent: u8", "percent: f64", "changed lab_harness::Net::Lossy::percent struct_field"),
            ("/*Kind*/", "fn stop(&self);", "changed lab_harness::Kind trait"),
            ("/*Kind*/", "fn stop<T>(&self) {}", "lost lab_harness::Kind dyn"),
            (
                "Kind for String",
                "Kind for u8",
                "lost lab_harness::Kind impl lab_harness::Kind for std::string::String",
            ),
            ("#[derive(Clone)]", "", "lost lab_harness::Lab impl std::clone::Clone"),
            ("/*Lab*/", "cell: std::cell::Cell<u8>", "lost lab_harness::Lab impl std::marker::Sync"),
            ("Target = u8", "Target = u16", "changed lab_harness::Lab impl std::ops::Deref"),
            ("count: usize", "count: u8", "changed lab_harness::Notes::count struct_field"),
            (
                "-> u8 { 0 }",
                "-> u32 { 0 }",
                "changed lab_harness::Group::size function of lab_harness::Group<u8>",
            ),
            ("= Group<u8>", "= Group<u16>", "changed lab_harness::Cluster type_alias"),
            ("KEYS: usize", "KEYS: u8", "changed lab_harness::KEYS constant"),
        ],
    )
}

#[test]
fn a_type_of_another_crate_is_stable_if_the_harness_offers_it() -> Result<()> {
    assert_violations(
        HOST,
        &[
            ("moved", "other", ""),
            ("steps: u64", "steps: u32", ""),
            ("release(self)", "release(self, _: u8)", "changed lab_harness::Hold::release function"),
            (
                "&'static std::panic::Location<'static>",
                "Place",
                "changed labrt_host::Thread::at struct_field",
            ),
            ("/*Operation*/", "Wait", "changed labrt_host::Operation enum"),
        ],
    )
}
