//! Tests which changes the API check accepts, and which it reports. Each case edits a small lab.
//!
//! Rustdoc takes a second for any crate, so the cases of a list edit different items, and are
//! applied together.

use std::collections::BTreeSet;

use anyhow::Result;
use tempfile::TempDir;
use xshell::{Shell, cmd};

use super::rustdoc::{Crates, FLAGS};
use super::{Api, listing, rules};
use crate::shell;

/// The name and the code of a fake crate. Each comment in the code marks a place for an addition.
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
    pub trait Clerk { fn get(&self) -> String; /*Clerk*/ }
    pub trait Server { fn kill(&self); }
    pub fn sleep() {}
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
        pub fn note(&self, text: &str) {}
        pub fn stop(&self) {}
        pub fn each(&self, work: impl Fn(u8)) {}
        pub fn notes(&self) -> inner::Notes { loop {} }
        #[doc(hidden)] pub fn unstable(&self) {}
    }
    impl std::ops::Deref for Lab { type Target = u8; fn deref(&self) -> &Self::Target { loop {} } }
    mod inner { 
        pub struct Notes { pub count: usize, pub last: Line, /*Notes*/ }
        pub struct Line { pub number: u8, pub source: Origin }
        pub struct Origin { pub file: String }
    }
    pub struct Group<K>(K);
    impl Group<u8> { pub fn size(&self) -> u8 { 0 } }
    impl Group<u16> { pub fn size(&self) -> u16 { 0 } }
    pub type Cluster = Group<u8>;
    pub enum Net { Reliable, Lossy { percent: u8 }, /*Net*/ }
    #[non_exhaustive] pub enum Fault { Crash, /*Fault*/ }
    pub trait Kind { fn start(&self); /*Kind*/ }
    impl Kind for String { fn start(&self) {} }
    pub trait Checker { /*Checker*/ }
    pub struct Setup { pub clients: u8, /*Setup*/ }
    pub enum Keys { Own }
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
    let common =
        ["lib.rs", "--edition=2024", "--crate-type=lib", "-Awarnings", "--crate-name", name];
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

/// A piece of a crate's code, its replacement, and the expected violations.
type Case = (&'static str, &'static str, &'static str);

struct Lab {
    sh: Shell,
    released: Api,
    _folder: TempDir,
}

impl Lab {
    fn release() -> Result<Self> {
        let folder = tempfile::tempdir()?;
        let sh = shell::at(&Shell::new()?, &folder);
        document(&sh, HOST.0, HOST.1)?;
        document(&sh, STUDENT.0, STUDENT.1)?;
        let released = read(&sh, &Api::new())?;
        Ok(Lab { sh, released, _folder: folder })
    }

    #[track_caller]
    fn assert_violations(&self, (name, code): (&str, &str), cases: &[Case]) -> Result<()> {
        let mut code = code.to_owned();
        let mut expected = BTreeSet::new();
        for (old, new, violations) in cases {
            assert!(code.contains(old), "{name} has no `{old}`");
            let mark = if old.starts_with("/*") { old } else { "" };
            code = code.replace(old, &format!("{new}{mark}"));
            for violation in violations.split_terminator(", ") {
                assert!(expected.insert(violation), "two cases expect `{violation}`");
            }
        }
        document(&self.sh, name, &code)?;
        let violations = rules::violations(&self.released, &read(&self.sh, &self.released)?);
        let found: BTreeSet<&str> = violations.iter().filter_map(|it| it.lines().next()).collect();
        let missing: Vec<_> = expected.difference(&found).collect();
        assert!(found == expected, "missing {missing:#?} in\n{}", violations.join("\n"));
        Ok(())
    }
}

const ALLOWED_FOR_STUDENTS: &[Case] = &[
    ("/*extensions*/", "pub trait Leases: crate::Raft { fn read(&self) {} }", ""),
    ("/*extensions*/", "pub trait Shown {} impl Shown for crate::Entry {}", ""),
    ("/*extensions*/", "pub mod more { pub enum New { One } pub use super::*; }", ""),
    ("/*extensions*/", "pub use crate::private::Internal;", ""),
    ("/*private*/", "pub fn new() {}", ""),
    ("/*root*/", "pub(crate) fn new() {} #[cfg(test)] pub fn of_tests() {}", ""),
    ("private", "moved", ""),
    ("globbed::*", "globbed::Entry", ""),
    ("for_macros(_: u8)", "for_macros(_: u16)", ""),
];

const NEW_NAMES: &[Case] = &[
    ("/*root*/", "pub fn new() {}", "gained labapi::new function"),
    ("/*root*/", "pub mod new {}", "gained labapi::new module"),
    ("/*root*/", "#[doc(hidden)] pub struct Hidden;", "gained labapi::Hidden struct"),
    ("/*root*/", "pub use private::Internal as Other;", "gained labapi::Other struct"),
    ("/*root*/", "pub use extensions::Voters;", "gained labapi::Voters struct"),
    ("/*root*/", "pub use std::sync::Arc;", "gained labapi::Arc struct"),
    ("/*root*/", "pub use std::fmt::Write as _;", "gained labapi::_ trait"),
    ("/*root*/", "pub use std::cell::*;", "gained labapi::* module"),
    ("/*root*/", "pub use Role::*;", "gained labapi::Leader variant"),
    ("/*root*/", "pub fn sync() {}", "gained labapi::sync function"),
    ("/*globbed*/", "pub struct Globbed;", "gained labapi::Globbed struct"),
    ("/*atomic*/", "define!(New);", "gained labapi::sync::atomic::New struct"),
    ("/*atomic*/", "pub mod extensions {}", "gained labapi::sync::atomic::extensions module"),
    ("/*extensions*/", "#[macro_export] macro_rules! m { () => {} }", "gained labapi::m macro"),
];

const CHANGES_FOR_STUDENTS: &[Case] = &[
    ("/*Role*/", "New", "changed labapi::Role enum, gained labapi::Role::New variant"),
    (
        "/*Declined*/",
        "New",
        "changed labapi::extensions::Declined enum, gained labapi::extensions::Declined::New variant",
    ),
    (
        "/*Clerk*/",
        "fn new(&self);",
        "changed labapi::Clerk trait, gained labapi::Clerk::new function",
    ),
    ("/*Raft*/", "#[doc(hidden)] fn new(&self) {}", "gained labapi::Raft::new function"),
    ("/*Reads*/", "fn new(&self) {}", "gained labapi::extensions::Reads::new function"),
    ("/*Entry*/", "pub fn new(&self) {}", "gained labapi::Entry::new function"),
    ("/*Voters*/", "pub fn new() {}", "gained labapi::extensions::Voters::new function"),
    ("/*bounds*/", ": crate::extensions::Reads", "changed labapi::Raft trait"),
    ("-> u64", "-> usize", "changed labapi::Raft::start function"),
    ("($value:expr)", "($value:ident)", "changed labapi::watch macro"),
    ("time::Duration", "time::Instant as Duration", "changed labapi::Duration struct"),
    ("pub fn for_macros", "fn for_macros", "lost labapi::for_macros function"),
    ("pub fn sleep", "fn sleep", "lost labapi::sleep function"),
    ("fn kill(&self);", "", "changed labapi::Server trait, lost labapi::Server::kill function"),
];

#[test]
fn the_students_api_grows_only_in_extensions() -> Result<()> {
    let lab = Lab::release()?;
    lab.assert_violations(STUDENT, ALLOWED_FOR_STUDENTS)?;
    lab.assert_violations(STUDENT, NEW_NAMES)?;
    lab.assert_violations(STUDENT, CHANGES_FOR_STUDENTS)
}

const ALLOWED_IN_THE_HARNESS: &[Case] = &[
    ("/*root*/", "pub fn new() {} impl Lab { pub fn more(&self) {} }", ""),
    ("/*root*/", "pub use Lab as Alias; pub use inner::Notes;", ""),
    ("pub struct Run {", "pub use Result as Run; pub struct Result {", ""),
    ("/*Lab*/", "pub seed: u64", ""),
    ("/*Test*/", "pub title: String", ""),
    ("/*Notes*/", "pub text: String", ""),
    ("/*Fault*/", "Pause", ""),
    ("/*Kind*/", "fn stop(&self) {}", ""),
    ("pub fn new() -> Self", "pub const fn new() -> Lab", ""),
    ("text: &str", "message: &str", ""),
    (
        "<F: Send + Fn(u8)>(&self, name: &str, work: F)",
        "<F: Fn(u8)>(&self, name: &str, work: F) where F: Send",
        "",
    ),
    ("unstable(&self)", "other()", ""),
    ("inner", "moved", ""),
    ("Line", "Row", ""),
    ("Origin", "Source", ""),
    ("= 3", "= 4", ""),
];

const CHANGES_IN_THE_HARNESS: &[Case] = &[
    ("text: &str", "text: String", "changed lab_harness::Lab::note function"),
    ("stop(&self)", "stop(&mut self)", "changed lab_harness::Lab::stop function"),
    ("Send + Fn(u8)", "Send + Sync + Fn(u8)", "changed lab_harness::Lab::spawn function"),
    ("impl Fn(u8)", "impl Fn(u16)", "changed lab_harness::Lab::each function"),
    ("pub fn new", "#[doc(hidden)] pub fn new", "lost lab_harness::Lab::new function"),
    ("seed: u64", "seed: u32", "changed lab_harness::Run::seed struct_field"),
    ("/*Run*/", "pub steps: u64", "changed lab_harness::Run struct"),
    ("/*Setup*/", "private: u64", "changed lab_harness::Setup struct"),
    ("/*Net*/", "Slow", "changed lab_harness::Net enum"),
    ("pub enum Keys", "#[non_exhaustive] pub enum Keys", "changed lab_harness::Keys enum"),
    ("Reliable", "Reliable(u8)", "changed lab_harness::Net::Reliable variant"),
    ("percent: u8", "percent: f64", "changed lab_harness::Net::Lossy::percent struct_field"),
    ("/*Checker*/", "fn check(&self);", "changed lab_harness::Checker trait"),
    ("/*Kind*/", "fn end<T>(&self) {}", "lost lab_harness::Kind dyn"),
    (
        "Kind for String",
        "Kind for u8",
        "lost lab_harness::Kind impl lab_harness::Kind for std::string::String",
    ),
    ("#[derive(Clone)]", "", "lost lab_harness::Lab impl std::clone::Clone"),
    ("/*Lab*/", "cell: std::cell::Cell<u8>", "lost lab_harness::Lab impl std::marker::Sync"),
    ("Target = u8", "Target = u16", "changed lab_harness::Lab impl std::ops::Deref"),
    ("count: usize", "count: u8", "changed ~lab_harness::Notes::count struct_field"),
    (
        "Line { pub number: u8",
        "Line { pub number: u16",
        "changed ~lab_harness::Line::number struct_field",
    ),
    ("Line", "Row", ""),
    (
        "-> u8 { 0 }",
        "-> u32 { 0 }",
        "changed lab_harness::Group::size function of lab_harness::Group<u8>",
    ),
    ("= Group<u8>", "= Group<u16>", "changed lab_harness::Cluster type_alias"),
    ("KEYS: usize", "KEYS: u8", "changed lab_harness::KEYS constant"),
];

const ALLOWED_IN_THE_HOST: &[Case] = &[("moved", "other", ""), ("steps: u64", "steps: u32", "")];

const CHANGES_IN_THE_HOST: &[Case] = &[
    ("release(self)", "release(self, _: u8)", "changed lab_harness::Hold::release function"),
    (
        "&'static std::panic::Location<'static>",
        "Place",
        "changed labrt_host::Thread::at struct_field",
    ),
    ("/*Operation*/", "Wait", "changed labrt_host::Operation enum"),
];

#[test]
fn the_harness_keeps_its_signatures_and_those_of_the_types_that_it_offers() -> Result<()> {
    let lab = Lab::release()?;
    lab.assert_violations(HARNESS, ALLOWED_IN_THE_HARNESS)?;
    lab.assert_violations(HARNESS, CHANGES_IN_THE_HARNESS)?;
    lab.assert_violations(HOST, ALLOWED_IN_THE_HOST)?;
    lab.assert_violations(HOST, CHANGES_IN_THE_HOST)
}
