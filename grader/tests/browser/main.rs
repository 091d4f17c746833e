//! The pages of a grading in a real browser. It needs Chromium, so a plain `cargo test` does not run it:
//! `cargo test -p grader --test browser` does.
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
    lab.write("browser.html", include_str!("browser.html"));

    let mut browser = Command::new("chromium");
    browser.args(["--headless", "--disable-gpu", "--disable-background-networking", "--dump-dom"]);
    browser.args(["--allow-file-access-from-files", "--virtual-time-budget=20000"]);
    if rustix::process::geteuid().is_root() {
        browser.arg("--no-sandbox"); // Chromium refuses to start as root with it
    }
    let folder = lab.folder.path().display();
    browser.args([
        format!("--user-data-dir={folder}/profile"),
        format!("file://{folder}/browser.html"),
    ]);
    let page = String::from_utf8(browser.output().expect("install chromium").stdout).expect("text");
    let notes = page.split_once("<output>").and_then(|(_, rest)| rest.split_once("</output>"));
    let notes = notes.expect(&page).0;
    assert!(
        notes.starts_with(&format!("[Results of the class fits][{name} fits][2A::passes")),
        "{notes}"
    );
    assert!(notes.ends_with(" fits][the story has room]"), "{notes}");
}
