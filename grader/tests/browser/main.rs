//! The pages of a grading in a real browser. It needs Chromium and `npm ci --prefix xtask/js`, so a
//! plain `cargo test` does not run it: `cargo test -p grader --test browser` does.
#![cfg(target_os = "linux")]
#![allow(dead_code, reason = "it needs only a part of the other tests' helpers")]

#[path = "../it/common.rs"]
mod common;
#[path = "../it/drawing.rs"]
mod drawing;
#[path = "../it/small_lab.rs"]
mod small_lab;

use std::process::Command;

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
    node.arg(concat!(env!("CARGO_MANIFEST_DIR"), "/../xtask/js/class-page.test.mjs"));
    node.arg(lab.folder.path().join("results/class.html")).arg(&name).arg("2A::passes");
    let status = node.status().expect("node is installed");
    assert!(status.success(), "class-page.test.mjs ended with {status}; see its output above");
}
