//! The warnings about a working tree, in pairs: what they name, and what they accept.

use std::fs;
use std::path::Path;

use lab_bans::{Uncontrolled, unseeded_input, warnings};
use tempfile::TempDir;

const RAFT_MANIFEST: &str = include_str!("../../../../raft/Cargo.toml");

fn workspace(files: &[(&str, &str)]) -> TempDir {
    let folder = tempfile::Builder::new().prefix("mes études ").tempdir().expect("a folder");
    for (name, text) in files {
        let path = folder.path().join(name);
        fs::create_dir_all(path.parent().expect("a parent")).expect("a folder");
        fs::write(path, text).expect("a file");
    }
    folder
}

/// The warnings, each up to its reason.
fn named(files: &[(&str, &str)]) -> Vec<String> {
    let short = |line: &String| {
        let end = line.find(": ").or(line.find("; ")).unwrap_or(line.len());
        line[..end].replace("raft/src/", "")
    };
    warnings(workspace(files).path()).iter().map(short).collect()
}

fn named_in(source: &str) -> Vec<String> {
    named(&[("raft/src/lib.rs", source)])
}

#[test]
fn a_use_has_its_line_and_its_replacement() {
    let lab = workspace(&[("kvraft/src/clerk.rs", "\r\nfn f() { std::thread::sleep(T); }\r\n")]);
    let expected = "kvraft/src/clerk.rs:2 uses std::thread::sleep: it follows the wall clock; use \
                    labrt::thread::sleep";
    assert_eq!(warnings(lab.path()), [expected]);
}

#[test]
fn every_way_to_import_an_item_is_followed() {
    for (source, item) in [
        ("use std::thread;\nfn f() { thread::spawn(g); }", "std::thread::spawn"),
        (
            "use std::{sync::Arc, thread::{self}};\nfn f() { thread::sleep(T) }",
            "std::thread::sleep",
        ),
        ("use std::thread as os;\nfn f() { os::Builder::new(); }", "std::thread::Builder"),
        ("use std::sync::*;\nstruct S { state: Arc<Mutex<u8>> }", "std::sync::Mutex"),
        ("use std::{sync::{*}};\nfn f() { mpsc::channel::<u8>(); }", "std::sync::mpsc::channel"),
        ("use std::sync; use sync::mpsc;\nfn f(_: mpsc::Sender<u8>) {}", "std::sync::mpsc::Sender"),
        ("use std::{sync::{Arc,\nCondvar,\n}};", "std::sync::Condvar"),
        ("\nfn f() { g(::std::time::Instant::now()); }", "std::time::Instant"),
        ("\nfn f() { S { at: std::time::Instant::now() }; }", "std::time::Instant"),
        ("\ntype Flag = core::sync::atomic::AtomicBool;", "std::sync::atomic::AtomicBool"),
        ("#[cfg(test)] mod tests { fn f() {} }\nuse std::sync::RwLock;", "std::sync::RwLock"),
    ] {
        assert_eq!(named_in(source), [format!("lib.rs:2 uses {item}")], "{source}");
    }
}

#[test]
fn each_line_with_a_use_is_named_once() {
    let source = "use std::sync::Mutex as Lock;\nfn f() -> Lock<u8> { Lock::new(0) }\nfn g() {}";
    assert_eq!(
        named_in(source),
        ["lib.rs:1 uses std::sync::Mutex", "lib.rs:2 uses std::sync::Mutex"]
    );
}

#[test]
fn an_import_is_followed_into_other_files() {
    for user in
        ["use super::*;\nfn f() { thread::sleep(T) }", "\nfn f() { crate::thread::sleep(T) }"]
    {
        let files = [("raft/src/lib.rs", "use std::thread;"), ("raft/src/a/b.rs", user)];
        assert_eq!(named(&files), ["a/b.rs:2 uses std::thread::sleep"], "{user}");
    }
}

#[test]
fn harmless_code_gets_no_warning() {
    for source in [
        "use std::sync::{Arc, atomic::Ordering}; use std::time::Duration;",
        "use labrt::{sync::Mutex, thread}; fn f() { thread::spawn(|| Mutex::new(0)); }",
        "use std::sync::*; use labrt::sync::Mutex; fn f(_: Arc<Mutex<u8>>) {}",
        "use std::sync::*; struct Barrier; fn f(_: Barrier) {}",
        "use std::thread::*; fn f(clock: C) { clock.sleep(); }",
        "use labrt::thread; fn f() { use std::thread; thread::panicking(); } fn g() { thread::sleep(T) }",
        "// std::thread::spawn\n/* use std::sync::Mutex; */ const A: &str = \"std::sync::Mutex\";",
        "#[cfg(test)]\nmod tests { use std::sync::Mutex; static N: Mutex<u8> = Mutex::new(0); }",
        "static NAMES: [&'static str; 1] = [\"Mutex\"]; fn f<T: 'static>(_: labrt::sync::Mutex<T>) {}",
        "use a::{b, *; use x as; use ::*; use self; } } use y::y; y::z #[cfg(test)] \"",
    ] {
        assert_eq!(named_in(source), [""; 0], "{source}");
    }
    let tests = ("raft/src/tests.rs", "use std::sync::Mutex;");
    assert_eq!(named(&[("raft/src/lib.rs", "#[cfg(test)] mod tests;"), tests]), [""; 0]);
}

#[test]
fn a_static_that_can_change_is_named() {
    for source in [
        "static NEXT: AtomicU64 = AtomicU64::new(0);",
        "static mut NEXT: u64 = 0;",
        "thread_local! { static NEXT: Counter = Counter::new(); }",
    ] {
        assert_eq!(named_in(source), ["lib.rs:1 has the static `NEXT`, which can change"]);
    }
}

#[test]
fn files_of_the_system_and_of_editors_hide_no_warning() {
    let lab = workspace(&[("raft/src/lib.rs", "fn f() { std::io::stdin(); }")]);
    for name in [".DS_Store", "._lib.rs", "latin1.rs"] {
        fs::write(lab.path().join("raft/src").join(name), b"\0\x05\xff\xe9").expect("a file");
    }
    assert_eq!(warnings(lab.path()).len(), 1, "{:?}", warnings(lab.path()));
}

#[test]
fn a_change_to_a_manifest_is_named_if_code_can_need_it() {
    let named_for = |from: &str, to: &str| {
        assert!(RAFT_MANIFEST.contains(from), "the manifest has `{from}`");
        let original = ("framework/harness/bans/manifests/raft.toml", RAFT_MANIFEST);
        named(&[original, ("raft/Cargo.toml", &RAFT_MANIFEST.replace(from, to))]).join("\n")
    };
    let serde = "serde.workspace = true";
    for (from, to, change) in [
        (serde, "serde.workspace = true\nrand = \"0.8\"", "adds `rand` to [dependencies]"),
        (
            serde,
            "serde = { workspace = true, features = [\"rc\"] }",
            "changes `serde` in [dependencies]",
        ),
        ("edition.workspace = true", "edition = \"2021\"", "changes `package.edition`"),
        ("unsafe_code = \"forbid\"", "", "removes the lint `unsafe_code`"),
    ] {
        assert_eq!(named_for(from, to), format!("raft/Cargo.toml {change}"));
    }
    for (from, to) in [
        ("\n", "\r\n"),
        ("missing_docs = \"warn\"", "missing_docs = \"allow\"\ndead_code = \"allow\""),
        ("[dependencies]", "[dev-dependencies]\nproptest = \"1\"\n[dependencies]"),
    ] {
        assert_eq!(named_for(from, to), "", "{to}");
    }
}

#[test]
fn the_likely_cause_of_two_different_runs_depends_on_the_system() {
    let lab = workspace(&[(
        "raft/src/lib.rs",
        "use std::collections::HashMap;\nuse std::time::Instant;",
    )]);
    let cause = |clocks, hashes| unseeded_input(lab.path(), clocks, hashes).unwrap_or_default();
    assert!(cause(true, false).starts_with("raft/src/lib.rs:1 uses a HashMap"));
    assert!(cause(false, true).starts_with("raft/src/lib.rs:2 uses a clock of std"));
    assert_eq!(cause(true, true), "", "the seed decides both");
}

fn project() -> &'static Path {
    Path::new(concat!(env!("CARGO_MANIFEST_DIR"), "/../../.."))
}

#[test]
fn the_list_has_all_that_clippy_refuses() {
    let text = fs::read_to_string(project().join("clippy.toml")).expect("clippy's settings");
    let paths = text.split("path = \"").skip(1).filter_map(|rest| rest.split('"').next());
    let missing: Vec<&str> = paths.filter(|path| Uncontrolled::find(path).is_none()).collect();
    assert_eq!(missing, ["std::thread_local"], "this one is reported as a static");
}
