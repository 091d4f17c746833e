//! No verdict and no event hash depends on how the grader builds a submission.

use std::collections::BTreeSet;
use std::fs;
use std::path::Path;
use std::process::Command;

use serde_json::Value;

/// Grades the reference as a submission, with one seed. Returns the result of each run.
fn runs(profile: &str) -> BTreeSet<String> {
    let root = Path::new(env!("CARGO_MANIFEST_DIR")).join("..");
    let folder = Path::new(env!("CARGO_TARGET_TMPDIR")).join(format!("builds-{profile}"));
    let _ = fs::remove_dir_all(&folder); // it may not exist
    fs::create_dir_all(&folder).expect("a folder");
    let script = r#"tar cf "$1/ann.tar" raft/src &&
        ./grade.sh "$1/ann.tar" 2A 2B 2D 2X --clock virtual --runs 1 --seed 1 \
            --out "$1/out" --profile "$2""#;
    let mut shell = Command::new("sh");
    shell.args(["-c", script, "sh"]).arg(&folder).arg(profile).current_dir(root);
    let output = shell.output().expect("sh runs");
    assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));

    let log = fs::read_to_string(folder.join("out/ann/runs.jsonl")).expect("a log");
    let records = serde_json::Deserializer::from_str(&log).into_iter::<Value>().flatten();
    let runs = records.filter(|record| record["event_hash"].is_string());
    runs.map(|run| format!("{} {} {}", run["test"], run["verdict"], run["event_hash"])).collect()
}

#[test]
fn the_least_and_the_most_optimised_build_have_the_same_runs() {
    let least = runs("dev");
    let most = runs("release");
    assert!(most.len() > 60, "{most:?}");
    assert_eq!(least, most);
}

/// Grades 2A for copies of the reference, each with extra code in its `lib.rs`. An entry of `class`
/// has a name, that code, the expected status and points, and a phrase from each rewrite that the
/// grader must report. If the code defines `probe`, then `services` calls it.
fn assert_grades(folder: &str, class: &[(&str, &str, &str, &[&str])]) {
    let root = Path::new(env!("CARGO_MANIFEST_DIR")).join("..");
    let folder = Path::new(env!("CARGO_TARGET_TMPDIR")).join(folder);
    let _ = fs::remove_dir_all(&folder); // it may not exist
    for (name, code, ..) in class {
        let sources = folder.join("class").join(name).join("raft/src");
        fs::create_dir_all(&sources).expect("a folder");
        for file in fs::read_dir(root.join("raft/src")).expect("the reference").flatten() {
            let mut text = fs::read_to_string(file.path()).unwrap_or_default();
            if code.contains("fn probe") {
                text = text.replace("-> Vec<Service> {", "-> Vec<Service> { crate::probe(self);");
            }
            let added = if file.file_name() == "lib.rs" { code } else { "" };
            fs::write(sources.join(file.file_name()), text + added).expect("a file");
        }
    }
    let mut grade = Command::new(root.join("grade.sh"));
    grade.arg(folder.join("class")).arg("--out").arg(folder.join("out")).current_dir(&root);
    grade.args(["2A", "--clock", "virtual", "--runs", "1", "--seed", "1", "--profile", "dev"]);
    let output = grade.output().expect("grade.sh runs");
    let table = String::from_utf8_lossy(&output.stdout);
    let scores = fs::read_to_string(folder.join("out/scores.csv")).expect(&table);
    for (name, _, grade, rewrites) in class {
        assert!(scores.contains(&format!("\n{name},{grade},")), "{name} must be {grade}\n{scores}");
        let report = fs::read_to_string(folder.join(format!("out/{name}/report.md"))).expect(name);
        for (text, prefix) in [(&*report, String::new()), (&*table, format!("note    {name}: "))] {
            let prefix = prefix + "compatibility: ";
            let lines: Vec<&str> = text.lines().filter(|line| line.contains(&prefix)).collect();
            assert_eq!(lines.len(), rewrites.len(), "{name}\n{text}");
            for (line, message) in lines.iter().zip(*rewrites) {
                assert!(line.contains(message), "{name}: {line}");
            }
        }
    }
}

/// Submissions of earlier releases had no crate `log`, and the skeleton has a module with that name.
#[test]
fn the_crate_log_takes_no_name_away_and_its_level_is_refused() {
    let level = "fn quiet() { ::log::set_max_level(::log::LevelFilter::Off) }";
    assert_grades(
        "builds-log",
        &[
            (
                "module",
                "mod own { use crate::*; use log::Log; fn take(_: &Log) {} }",
                "graded,15",
                &["raft without the crate `log`"],
            ),
            ("own_level", "fn set_max_level() {}", "graded,15", &["`set_max_level`"]),
            ("shared_level", level, "refused,0", &[]),
            ("crate", "fn talk() { ::log::debug!(\"a line\"); }", "graded,15", &[]),
        ],
    );
}

/// Release 0.3.1 had no `labrt::watch!` and no `labapi::Versioned`. The types show which item a
/// name resolves to.
#[test]
fn a_new_name_of_the_lab_takes_no_name_away_from_a_glob() {
    let own_macro = "macro_rules! watch { () => { 7 }; }
        mod own { use labrt::*; fn seven() -> u8 { thread::sleep(time::Duration::ZERO); watch!() } }";
    let both_macros = "macro_rules! watch { () => { 7 }; }
        mod own { use labrt::{sync::{Arc, Mutex}, *}; fn seven() -> u8 { labrt::watch!(1); watch!() } }";
    let type_and_log = "mod types { pub(crate) struct Versioned(pub(crate) u8); }
        mod own {
            use {crate::types::*, crate::*, labapi::*};
            use log::Log;
            fn take(_: &Log, _: Config, own: Versioned) -> u8 { own.0 }
        }";
    let only_the_labs = "mod own { use labrt::*; fn show() { watch!(1); } }";
    let two_own = "mod one { pub struct Two; } mod other { pub struct Two; }
        mod own { use {crate::one::*, crate::other::*, labrt::*}; fn take(_: Two) {} }";
    assert_grades(
        "builds-names",
        &[
            ("own_macro", own_macro, "graded,15", &["`watch`"]),
            ("both_macros", both_macros, "graded,15", &["`watch`"]),
            (
                "type_and_log",
                type_and_log,
                "graded,15",
                &["raft without the crate `log`", "`Versioned`"],
            ),
            ("only_the_labs", only_the_labs, "graded,15", &[]),
            ("two_own", two_own, "does not compile,0", &[]),
        ],
    );
}

/// Release 0.6.0 had neither `confirm_read` nor `transfer_leadership`.
#[test]
fn a_new_method_of_the_trait_takes_no_call_away() {
    let probe =
        "fn probe(raft: &Raft) { use labapi::Raft as _; assert!(raft.confirm_read().is_ok()); }";
    let method = "fn confirm_read(&self) -> Result<u64, ()> { Ok(7) }";
    let in_trait = format!("trait Reads {{ {method} }} impl Reads for Raft {{}} {probe}");
    let behind_deref = format!(
        "pub struct Inner; impl Inner {{ {method} }} {probe}
        impl std::ops::Deref for Raft {{ type Target = Inner; fn deref(&self) -> &Inner {{ &Inner }} }}"
    );
    assert_grades(
        "builds-methods",
        &[
            ("in_trait", &in_trait, "graded,15", &["`confirm_read_`"]),
            ("behind_deref", &behind_deref, "graded,15", &["`confirm_read_`"]),
            ("only_the_labs", probe, "graded,0", &[]),
        ],
    );
}
