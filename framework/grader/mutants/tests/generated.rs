//! The list of `cargo mutants` becomes changes to the sources.

use std::fs;

use lab_mutants::{CatalogueError, Generated, HARMLESS_FILE, apply};
use serde_json::{Value, json};
use tempfile::TempDir;

const FILE: &str = "raft/src/log.rs";
const SOURCE: &str = "// The log.\nfn end() -> u8 { /* §5 */ 1 + 2 + 3 }\n";
const HARMLESS: &str = r#"
[[harmless]]
why = "It only wastes time."
mutants = ["raft/src/log.rs: replace + with - in end (2)"]
"#;

/// The mutant that replaces the operator in this column of this line.
fn listed(line: usize, column: usize) -> Value {
    json!({
        "name": format!("{FILE}:{line}:{column}: replace + with - in end"),
        "package": "raft",
        "file": FILE,
        "replacement": "-",
        "span": {
            "start": { "line": line, "column": column },
            "end": { "line": line, "column": column + 1 },
        },
    })
}

fn read(list: &Value) -> (TempDir, Result<Vec<Generated>, CatalogueError>) {
    let root = tempfile::tempdir().expect("a folder");
    for (file, text) in [(FILE, SOURCE), (HARMLESS_FILE, HARMLESS), ("list", &list.to_string())] {
        let path = root.path().join(file);
        fs::create_dir_all(path.parent().expect("a folder")).expect("a folder");
        fs::write(path, text).expect("a file");
    }
    let all = Generated::read_all(&root.path().join("list"), root.path());
    (root, all)
}

#[test]
fn each_mutant_changes_its_own_place_and_has_its_own_reason() {
    let (root, all) = read(&json!([listed(2, 29), listed(2, 33)]));
    let all = all.expect("the list fits");
    let changed = |it: &Generated| apply(&it.changes, root.path()).expect("it fits")[FILE].clone();
    assert_eq!(changed(&all[0]), SOURCE.replace("1 + 2", "1 - 2"));
    assert_eq!(changed(&all[1]), SOURCE.replace("2 + 3", "2 - 3"));
    let names: Vec<_> = all.iter().map(|it| (&*it.name, it.harmless.as_deref())).collect();
    assert_eq!(names, [("raft.log.1", None), ("raft.log.2", Some("It only wastes time."))]);
}

#[test]
fn a_list_that_does_not_fit_is_refused() {
    let error = |list| read(&list).1.expect_err("it is refused").to_string();
    assert!(error(json!([listed(9, 1)])).contains("is outside its file"));
    assert!(error(json!([listed(0, 0)])).contains("is outside its file"));
    assert!(error(json!({ "outcomes": [] })).contains("is not from `cargo mutants --list --json`"));
}
