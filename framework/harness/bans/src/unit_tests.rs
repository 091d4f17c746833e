//! Finds the unit tests in sources, to remove the framework's tests from a hand-out, and to warn
//! about a student's tests that `cargo test` does not run.

use std::fs;
use std::ops::Range;
use std::path::Path;

use lab_report::places::STUDENT_CRATES;
use toml::{Table, Value};

use crate::sources;
use crate::tokens::{CFG_TEST, TEST, item_length, starts_with, tokenize};

const CFG_ALL_TEST: [&str; 7] = ["#", "[", "cfg", "(", "all", "(", "test"];

/// The source `text` without its items that only unit tests compile. Each item must have its own lines,
/// as it does after rustfmt.
pub fn without_unit_tests(text: &str) -> String {
    if !text.contains("(test") {
        return text.to_owned();
    }
    let mut lines: Vec<&str> = text.split_inclusive('\n').collect();
    let is_blank = |line: Option<&&str>| line.is_none_or(|it| it.trim().is_empty());
    for Range { mut start, end } in test_items(text).into_iter().rev() {
        while start > 0 && lines[start - 1].trim_start().starts_with("///") {
            start -= 1;
        }
        if start > 0 && is_blank(lines.get(start - 1)) && is_blank(lines.get(end)) {
            start -= 1;
        }
        lines.drain(start..end);
    }
    lines.concat()
}

/// The lines of each item under `#[cfg(test)]`, counted from 0.
fn test_items(text: &str) -> Vec<Range<usize>> {
    let tokens = tokenize(text);
    let mut items = Vec::new();
    let mut rest = tokens.as_slice();
    while !rest.is_empty() {
        if starts_with(rest, &CFG_TEST) || starts_with(rest, &CFG_ALL_TEST) {
            let (item, after) = rest.split_at(item_length(rest));
            items.push(item[0].line - 1..item[item.len() - 1].line);
            rest = after;
        } else {
            rest = &rest[1..];
        }
    }
    items
}

/// A warning for each student crate in `workspace` that has tests, but is not a default member.
pub fn skipped_unit_tests(workspace: &Path) -> Vec<String> {
    let Some(members) = default_members(workspace) else { return Vec::new() };
    let is_skipped = |krate: &&str| !members.contains(&Value::from(*krate));
    let has_tests = |krate: &&str| {
        let read = |folder| sources::read(&workspace.join(krate).join(folder), workspace);
        let mut all = ["src", "tests"].into_iter().flat_map(read).flatten();
        all.any(|it| tokenize(&it.text).windows(TEST.len()).any(|next| starts_with(next, &TEST)))
    };
    let skipped = STUDENT_CRATES.into_iter().filter(is_skipped).filter(has_tests);
    let warning = |krate| {
        format!(
            "no part of this hand-out uses {krate} yet, so only `cargo test -p {krate}` runs its tests"
        )
    };
    skipped.map(warning).collect()
}

fn default_members(workspace: &Path) -> Option<Vec<Value>> {
    let manifest: Table = fs::read_to_string(workspace.join("Cargo.toml")).ok()?.parse().ok()?;
    manifest.get("workspace")?.get("default-members")?.as_array().cloned()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn test_items_go_with_their_docs_and_one_blank_line() {
        let module = "#[cfg(test)]\nmod tests {\n    const A: &str = \"\n}\n\";\n}\n";
        let helper = "/// A helper.\n#[cfg(all(test, unix))]\nfn helper() {}\n";
        for (text, left) in [
            (format!("fn a() {{}}\n\n{module}"), "fn a() {}\n"),
            (
                format!("fn a() {{}}\n\n{helper}\nfn b() {{}}\n\n{module}"),
                "fn a() {}\n\nfn b() {}\n",
            ),
            ("//! A.\n\n#[cfg(test)]\nmod tests;\nmod z;\n".to_owned(), "//! A.\n\nmod z;\n"),
        ] {
            assert_eq!(without_unit_tests(&text), left);
        }
    }

    #[test]
    fn other_code_stays() {
        for text in [
            "// #[cfg(test)]\nfn a() {}\n",
            "const A: &str = \"\n#[cfg(test)]\nmod tests;\n\";\n",
            "#![cfg(not(test))]\n#[cfg(any(test, unix))]\nfn a() {}\n",
        ] {
            assert_eq!(without_unit_tests(text), text);
        }
    }

    #[test]
    fn only_the_tests_outside_the_default_members_are_named() {
        let folder = tempfile::tempdir().expect("a folder");
        let test = "#[test]\nfn mine() {}\n";
        for (file, text) in [
            ("Cargo.toml", "[workspace]\ndefault-members = ['raft']\n"),
            ("raft/src/lib.rs", test),
            ("kvraft/src/lib.rs", test),
            ("shardkv/src/lib.rs", "// #[test]\n"),
        ] {
            let path = folder.path().join(file);
            fs::create_dir_all(path.parent().expect("a folder")).expect("a folder");
            fs::write(path, text).expect("a file");
        }
        let named = skipped_unit_tests(folder.path());
        assert!(matches!(&named[..], [one] if one.contains("`cargo test -p kvraft`")), "{named:?}");
    }
}
