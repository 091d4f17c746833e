//! The grader builds as little as it can, and no result depends on that or on the speed of the machine.

use std::fs;
use std::process::Command;

use crate::small_lab::{HONEST, Lab, POINTS};

fn points(lab: &Lab, name: &str) -> Option<f64> {
    lab.json(&format!("{name}/grading.json"))["points"].as_f64()
}

#[test]
fn code_that_needs_the_optimiser_gets_it() {
    let lab = Lab::claiming();
    // Without the optimiser, this fills the stack.
    let deep = "fn depth(left: u64) -> bool { left != 0 && depth(left - 1) }\n\
                pub fn make() -> bool { depth(std::hint::black_box(10_000_000)) }\n";
    lab.submit("deep", deep);
    lab.submit("plain", HONEST);
    lab.submit("wrong", "pub fn make() -> bool { std::process::abort() }\n");
    let output = lab.grade(&[]);
    let all = ["deep", "plain", "wrong"].map(|name| points(&lab, name));
    assert_eq!(all, [10.0, 10.0, 0.0].map(Some), "{}{}", output.out, output.err);
    assert!(output.err.contains("build   2 submissions again, optimised"), "{}", output.err);
    assert!(!lab.read("deep/runs.jsonl").contains("aborted"), "the slow run leaves no trace");
}

#[test]
fn a_forbidden_call_counts_only_if_the_optimiser_keeps_it() {
    let lab = Lab::claiming();
    let source = |is_on| {
        format!(
            "fn is_on() -> bool {{ {is_on} }}\n\
             pub fn make() -> bool {{ is_on() && std::env::args().count() == 7 }}\n"
        )
    };
    lab.submit("off", &source(false));
    lab.submit("on", &source(true));
    lab.grade(&[]);
    lab.assert_found("off", "graded", "");
    lab.assert_found("on", "refused", "raft/src/lib.rs:2");
}

#[test]
fn a_self_check_uses_the_framework_of_cargo_test_without_its_assertions() {
    let lab = Lab::claiming();
    let root = lab.folder.path().join("lab");
    fs::remove_dir_all(root.join("target/grading/shared")).expect("the optimised framework");
    let mut cargo = Command::new(env!("CARGO"));
    cargo.args(["test", "--no-run"]).current_dir(&root).env_remove("CARGO_TARGET_DIR");
    assert!(cargo.output().expect("cargo runs").status.success());
    // Break a source but keep its modification time. Cargo does not notice, and any new build of
    // the framework would fail.
    let source = root.join("tests/src/lib.rs");
    let time = fs::metadata(&source).and_then(|about| about.modified()).expect("its time");
    fs::write(&source, "no Rust").expect("a file");
    fs::File::open(&source).and_then(|file| file.set_modified(time)).expect("the old time");

    lab.submit("ann", "pub fn make() -> bool { cfg!(debug_assertions) }\n");
    let output = lab.grade(&[]);
    assert_eq!(output.code, 0, "{}", output.err);
    assert_eq!(points(&lab, "ann"), Some(10.0));
    let output = lab.grade_to("optimised", &["--profile", "release"]);
    assert!(output.err.contains("the framework, once"), "{}", output.err);
}

/// A source that makes the compiler count to `end` in a constant, which slows the build.
fn counting_to(end: u64) -> String {
    format!(
        "{HONEST}#[allow(long_running_const_eval)]\n\
         pub const END: u64 = {{ let mut n = 0; while n < {end} {{ n += 1 }} n }};\n"
    )
}

fn lab_with_a_second_to_build() -> Lab {
    let lab = Lab::claiming();
    let limits = "[build]\nwall_s = 300\ncpu_s = 1\nmemory_mib = 4096\noutput_mib = 16\n";
    lab.write("points.toml", format!("{POINTS}{limits}"));
    lab
}

#[test]
fn a_submission_may_take_as_long_to_build_as_the_reference() {
    let lab = lab_with_a_second_to_build();
    let slow = counting_to(500_000);
    lab.write("lab/raft/src/lib.rs", &slow);
    lab.submit("ann", &slow);
    let output = lab.grade(&[]);
    assert_eq!((output.code, points(&lab, "ann")), (0, Some(10.0)), "{}", output.err);
}

#[test]
fn a_submission_may_not_take_forever_to_build() {
    let lab = lab_with_a_second_to_build();
    lab.submit("bob", &counting_to(u64::MAX));
    lab.grade(&[]);
    lab.assert_found("bob", "does_not_compile", "stopped at its limit");
}
