//! The page of a class shows every submission and test, and escapes the text that students control.

use std::fs;

use serde_json::{Value, json};

use crate::common::{grader, run};
use crate::small_lab::{CLAIMING, HONEST, Lab};

/// The data that the script of the page shows.
pub(crate) fn data(page: &str) -> Value {
    let (_, data) =
        page.split_once("<script type=\"application/json\" id=\"class\">").expect("data");
    let (data, _) = data.split_once("</script>").expect("its end");
    serde_json::from_str(data).expect("JSON")
}

#[test]
fn the_class_page_has_each_submission_and_test_and_groups_the_failures_by_cause() {
    let lab = Lab::new();
    let rule = json!({ "id": "C4", "text": "apply what is committed" });
    let failure = json!({ "symptom": "an entry is not applied", "guesses": [rule] });
    let fails = format!("(\"fail\", {:?})", failure.to_string());
    lab.write("lab/tests/src/lib.rs", CLAIMING.replace("(\"pass\", \"null\")", &fails));
    lab.write("lab/raft/src/lib.rs", HONEST);
    lab.submit("ann", HONEST);
    lab.submit("bob", HONEST);
    lab.submit("cleo", "compile_error!(\"</script><script>alert(1)</script>\");\n");
    lab.grade(&[]);

    let page = lab.read("class.html");
    let class = data(&page);
    assert_eq!(class["parts"], json!([{ "part": "2A", "title": "fakes", "tests": ["passes"] }]));
    let column = |field: &str| -> Vec<Value> {
        let submissions = class["submissions"].as_array().expect("submissions");
        submissions.iter().map(|submission| submission[field].clone()).collect()
    };
    assert_eq!(column("name"), ["ann", "bob", "cleo"]);
    assert_eq!(column("status"), ["graded", "graded", "does not compile"]);
    let failed = json!([{ "passed": 0, "counted": 2, "left_out": 0 }]);
    assert_eq!(column("tests")[..2], [failed.clone(), failed]);
    let cause = &class["causes"][0];
    assert_eq!(class["causes"].as_array().map(Vec::len), Some(1));
    assert_eq!([&cause["rule"], &cause["text"]], [&rule["id"], &rule["text"]]);
    assert_eq!(cause["submissions"], json!(["ann", "bob"]));
    assert_eq!(cause["symptoms"], json!(["an entry is not applied"]));
    assert_eq!(cause["proven_count"], 0, "the rule is only a guess");
    let message = column("message")[2].to_string();
    assert!(message.contains("<script>alert(1)"), "the message is in the data: {message}");
    assert_eq!(page.matches("<script").count(), 2, "the data and the script of the page");
}

#[test]
fn a_name_that_is_a_tag_stays_text() {
    let lab = Lab::new();
    lab.submit("ann", "pub fn make() {");
    lab.grade(&[]);
    // The grader itself never produces such a name, but results can come from elsewhere.
    let results = lab.folder.path().join("results");
    let name = "<script>{{data}}";
    fs::rename(results.join("ann"), results.join(name)).expect("another name");
    let log = results.join(name).join("runs.jsonl");
    let text = fs::read_to_string(&log).expect("a log");
    let renamed = text.replace("\"submission\":\"ann\"", &format!("\"submission\":\"{name}\""));
    assert_ne!(text, renamed, "the log has the name");
    fs::write(&log, renamed).expect("a log");

    let mut merge = grader();
    merge.current_dir(&lab.folder).args(["merge", "results", "--out", "all"]);
    let output = run(merge);
    let page = fs::read_to_string(lab.folder.path().join("all/class.html"))
        .unwrap_or_else(|error| panic!("{error}\n{}", output.err));
    assert_eq!(data(&page)["submissions"][0]["name"], name);
    assert_eq!(page.matches("<script").count(), 2, "the data and the script of the page");
}
