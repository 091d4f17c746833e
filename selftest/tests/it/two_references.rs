//! The reference of lab 5 is a changed copy of `raft/`. A fix must reach both.

use std::collections::BTreeMap;
use std::fs;
use std::path::Path;

use similar::{Algorithm, ChangeTag, TextDiff};

type Sources = BTreeMap<String, String>;

/// The files of a crate without their unit tests, which only `raft/` has.
fn sources(krate: &str) -> Sources {
    let folder = Path::new(env!("CARGO_MANIFEST_DIR")).join(krate).join("src");
    let mut sources = Sources::new();
    for entry in fs::read_dir(folder).expect("a folder of sources").flatten() {
        let name = entry.file_name().to_string_lossy().into_owned();
        assert!(!entry.path().is_dir(), "this test must learn to read folders such as `{name}`");
        if name.ends_with(".rs") && !name.starts_with('.') {
            let text = fs::read_to_string(entry.path()).expect("a source").replace('\r', "");
            let code = text.split("\n#[cfg(test)]\nmod tests {").next().unwrap_or_default();
            sources.insert(name, code.to_owned());
        }
    }
    sources
}

/// A diff of each file of `plain` with its extended copy. It has no line numbers and no context, so
/// the same edit in both copies does not change it.
fn difference(plain: &Sources, extended: &Sources) -> String {
    let mut text = String::new();
    for (name, old) in plain {
        let new = extended.get(name).map_or("", String::as_str);
        let [old, new] =
            [old, new].map(|text| text.lines().filter(|line| !line.is_empty()).collect::<Vec<_>>());
        let diff = TextDiff::configure().algorithm(Algorithm::Patience).diff_slices(&old, &new);
        if old != new {
            text += &format!("=== {name}\n");
        }
        for change in diff.iter_all_changes().filter(|it| it.tag() != ChangeTag::Equal) {
            text += &format!("{}{}\n", change.tag(), change.value());
        }
    }
    text
}

#[test]
fn the_references_differ_only_in_the_changes_of_lab_5() {
    let description = "Make each fix in both raft/src and selftest/extended/raft/src. Accept a new \
                       snapshot only for lines that must differ in lab 5.";
    insta::with_settings!({ description => description, omit_expression => true }, {
        insta::assert_snapshot!("lab_5", difference(&sources("../raft"), &sources("extended/raft")));
    });
}

#[test]
fn a_fix_changes_the_difference_unless_it_reaches_both_copies() {
    let plain = sources("../raft");
    let extended = sources("extended/raft");
    for (name, old) in &plain {
        let of = |old: &str, new: &str| {
            let [old, new] =
                [old, new].map(|text| Sources::from([(name.clone(), text.to_owned())]));
            difference(&old, &new)
        };
        let new = &extended[name];
        let is_shared = |line: &&str| [old, new].map(|it| it.matches(line).count()) == [1, 1];
        let mut statements = old.split_inclusive('\n').filter(|line| line.ends_with(";\n"));
        let line = statements.find(is_shared).expect("the copies have a line in common");
        let [fixed_old, fixed_new] = [old, new].map(|text| text.replace(line, "a();\nfix();\n"));
        assert_eq!(of(&fixed_old, &fixed_new), of(old, new), "{name}: in both");
        assert_ne!(of(&fixed_old, new), of(old, new), "{name}: only in lab 2");
        assert_ne!(of(old, &fixed_new), of(old, new), "{name}: only in lab 5");
    }
}
