//! The pages of a grading in a real browser. It needs Chromium and `npm ci --prefix xtask/js`, so a
//! plain `cargo test` does not run it: `cargo test -p raftlab --test browser` does.
#![cfg(target_os = "linux")]
#![allow(dead_code, reason = "it needs only a part of the other tests' helpers")]

#[path = "../it/canvas_class.rs"]
mod canvas_class;
#[path = "../it/common.rs"]
mod common;
#[path = "../it/drawing.rs"]
mod drawing;
#[path = "../it/small_lab.rs"]
mod small_lab;

use std::process::Command;

use crate::canvas_class::Class;
use crate::drawing::{DRAWING, with};
use crate::small_lab::Lab;

#[test]
fn links_lead_from_the_class_to_a_picture_and_each_page_fits_a_phone() {
    let event = r#"{"at":1,"lane":0,"words":"the end","kind":"failure"}"#;
    let picture =
        format!(r#"{{"format":1,"failure":"","servers":5,"others":"","events":[{event}]}}"#);
    let lab = Lab::new();
    lab.write("lab/tests/src/lib.rs", DRAWING);
    lab.write("lab/raft/src/lib.rs", with(""));
    let name = format!("Zoë{}", "_Marwé".repeat(12));
    lab.submit(&name, &with(&picture));
    lab.grade(&[]);

    let mut node = Command::new("node");
    node.arg(concat!(env!("CARGO_MANIFEST_DIR"), "/../../xtask/js/class-page.test.mjs"));
    node.arg(lab.folder.path().join("results/class.html")).arg(&name).arg("2A::passes");
    let status = node.status().expect("node is installed");
    assert!(status.success(), "class-page.test.mjs ended with {status}; see its output above");
}

#[test]
fn the_page_of_a_term_shows_its_tests_and_each_students_maximum() {
    let class = Class::graded();
    class.grade("download 2B --roster export.csv --out second");
    let reason = "ill for two weeks; ".repeat(4);
    class.decide("results", &format!("student,days_late,reason\nada,0,{reason}\n"));
    class.decide("second", &format!("student,excused,reason\nada,yes,{reason}\n"));
    let table = class.run("merge results second --out term").out;
    assert!(table.contains("12.67 points on average"), "{table}");

    let mut node = Command::new("node");
    node.arg(concat!(env!("CARGO_MANIFEST_DIR"), "/../../xtask/js/term-page.test.mjs"));
    let status = node.arg(class.path("term/class.html")).status().expect("node is installed");
    assert!(status.success(), "term-page.test.mjs ended with {status}; see its output above");
}
