//! House rules that no lint can check. Each message says what to do instead.

use std::fs;
use std::path::{Path, PathBuf};

/// The only places that may have `unsafe` code. Each block needs a reason.
const UNSAFE_ALLOWED: [&str; 12] = [
    "go/src/wasm/engine.rs",
    // The profiler reads one word of a guest while that runs, which wasmtime has no safe call for.
    "go/src/wasm/instance.rs",
    "go/src/wasm/sampler.rs",
    "labgob/src/byte.rs",
    "labrt/host/src/dispatch.rs",
    "labrt/host/src/engine/",
    "labrt/host/src/heap.rs",
    "labrt/host/src/real/",
    "labrt/host/src/backtraces.rs",
    "labrt/host/benches/",
    "harness/record/",
    "grader/src/",
];

/// Every Rust source of the project: its path relative to the root, and its text.
fn sources() -> Vec<(String, String)> {
    fn collect(folder: &Path, into: &mut Vec<PathBuf>) {
        let entries = fs::read_dir(folder).expect("the project's folders can be read");
        for path in entries.filter_map(|entry| entry.ok().map(|entry| entry.path())) {
            let name = path.file_name().and_then(|name| name.to_str()).unwrap_or_default();
            let is_foreign = ["fixtures", "node_modules", "target"].contains(&name);
            if path.is_dir() && !name.starts_with('.') && !is_foreign {
                collect(&path, into);
            } else if name.ends_with(".rs") {
                into.push(path);
            }
        }
    }
    let root = Path::new(env!("CARGO_MANIFEST_DIR")).join("..");
    let mut paths = Vec::new();
    collect(&root, &mut paths);
    paths.sort();
    let relative = |path: &PathBuf| {
        let path = path.strip_prefix(&root).expect("the path is in the project");
        path.to_string_lossy().replace('\\', "/")
    };
    paths
        .iter()
        .map(|path| (relative(path), fs::read_to_string(path).expect("a source is readable text")))
        .collect()
}

fn offenders(is_one: impl Fn(&str, &str) -> Option<String>) -> String {
    let lines = sources()
        .into_iter()
        .filter_map(|(path, text)| is_one(&path, &text).map(|what| format!("{path}: {what}\n")));
    lines.collect()
}

#[test]
fn unsafe_code_is_only_in_allowed_places() {
    let found = offenders(|path, text| {
        let allowed = UNSAFE_ALLOWED.iter().any(|allowed| path.starts_with(allowed));
        let is_test = path.contains("/tests/") || path.contains("/benches/");
        let line = text.lines().position(|line| {
            // The keyword alone in a string is text, as in a printed signature.
            let code = line.split("//").next().unwrap_or_default().replace("\"unsafe\"", "");
            code.split(|c: char| !c.is_alphanumeric() && c != '_').any(|word| word == "unsafe")
        })?;
        (!allowed && !is_test).then(|| {
            format!(
                "line {}; write it without `unsafe`, or allow this place with a reason",
                line + 1
            )
        })
    });
    assert!(found.is_empty(), "unsafe code outside {UNSAFE_ALLOWED:?}\n{found}");
}

#[test]
fn no_test_is_switched_off_or_passes_for_any_panic() {
    let ignored = concat!("#[", "ignore");
    let should_panic = concat!("#[", "should_panic");
    let found = offenders(|_, text| {
        let line = text.lines().position(|line| {
            let line = line.trim_start();
            line.starts_with(ignored) || line.starts_with(should_panic)
        })?;
        Some(format!(
            "line {}; repair the test, or check the failure's text: any panic would pass",
            line + 1
        ))
    });
    assert!(found.is_empty(), "tests that are switched off or pass for any panic\n{found}");
}

#[test]
fn every_file_begins_with_a_description() {
    let found = offenders(|path, text| {
        if path.starts_with("labapi/tests/student/") {
            return None; // These are examples of students' code, with an error in each.
        }
        let documented = text.lines().take(6).any(|line| line.starts_with("//!"));
        (!documented).then(|| "begin it with `//!` and a sentence about its purpose".to_owned())
    });
    assert!(found.is_empty(), "files without a description\n{found}");
}
