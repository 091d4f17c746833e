//! The student guide and the pages of the labs must explain every rule that hints and comments name.

use std::collections::BTreeSet;
use std::fs;
use std::path::Path;

use lab_report::{LETTERS, Letter};
use lab_rules::RULES;

/// The text of the student guide and of every page `docs/lab*.md`.
pub(crate) fn guide() -> String {
    let docs = Path::new(env!("CARGO_MANIFEST_DIR")).join("../docs");
    let mut text = String::new();
    for entry in fs::read_dir(docs).expect("the project has docs").flatten() {
        let name = entry.file_name().to_string_lossy().into_owned();
        if name == "student-guide.md" || (name.starts_with("lab") && name.ends_with(".md")) {
            text.push_str(&fs::read_to_string(entry.path()).expect("a page is readable text"));
            text.push('\n');
        }
    }
    text
}

/// The rules that the guide explains. Each has its own anchor.
fn explained() -> Vec<String> {
    let guide = guide();
    let anchors = guide.split("<a id=\"").skip(1);
    anchors.filter_map(|rest| rest.split_once('"')).map(|(id, _)| id.to_owned()).collect()
}

/// The words in `text` that look like a rule ID: `C4`, but not `2C`, `Clock` or `C4x`.
fn rules_named(text: &str) -> BTreeSet<String> {
    let message = text.split(|symbol: char| !symbol.is_alphanumeric() && symbol != '_');
    let is_rule = |word: &&str| {
        let (letter, number) = word.split_at(word.len().min(1));
        word.is_ascii()
            && Letter::of(letter).is_some()
            && number.parse::<u8>().is_ok_and(|number| number > 0)
    };
    message
        .filter(|word| !word.is_empty() && word.is_ascii())
        .filter(is_rule)
        .map(str::to_owned)
        .collect()
}

/// All sources below a folder of the project.
fn sources(folder: &str) -> Vec<(String, String)> {
    let root = Path::new(env!("CARGO_MANIFEST_DIR")).join("..").join(folder);
    let mut folders = vec![root];
    let mut found = Vec::new();
    while let Some(folder) = folders.pop() {
        for entry in fs::read_dir(&folder).expect("a folder of the project").flatten() {
            let path = entry.path();
            if path.is_dir() {
                folders.push(path);
            } else if path.extension().is_some_and(|extension| extension == "rs") {
                let text = fs::read_to_string(&path).expect("a source is readable text");
                found.push((path.display().to_string(), text));
            }
        }
    }
    found
}

#[test]
fn the_rules_have_exactly_the_declared_letters() {
    let mut used: Vec<_> = RULES.iter().map(|rule| Letter::of(rule.id).expect(rule.id)).collect();
    used.dedup();
    assert_eq!(
        used, LETTERS,
        "see framework/harness/report/src/letters.rs and framework/harness/rules/src/guide.rs"
    );
}

#[test]
fn every_rule_has_its_place() {
    let explained = explained();
    let known: BTreeSet<String> = RULES.iter().map(|rule| rule.id.to_owned()).collect();
    let unique: BTreeSet<String> = explained.iter().cloned().collect();
    assert_eq!(unique.len(), explained.len(), "an anchor occurs twice: {explained:?}");
    assert_eq!(unique, known, "the rules of the guide, and the rules with hints");
    let guide = guide();
    for id in &explained {
        let place = format!("<a id=\"{id}\"></a>**{id}** ");
        assert!(guide.contains(&place), "{id} does not follow its anchor");
    }
}

#[test]
fn no_source_names_a_rule_that_the_guide_does_not_have() {
    let explained: BTreeSet<String> = explained().into_iter().collect();
    let solution = lab_report::places::STUDENT_CRATES;
    let framework = ["handout", "labapi/src", "framework/harness", "tests", "selftest/extended"];
    for folder in solution.into_iter().chain(framework) {
        for (path, text) in sources(folder) {
            let named = rules_named(&text);
            let unknown: Vec<&String> = named.difference(&explained).collect();
            assert!(unknown.is_empty(), "{path} names {unknown:?}; see docs/lab*.md");
        }
    }
}

#[test]
fn rules_are_distinguished_from_other_words() {
    let named = rules_named("C4: 2C, Clock, C4x, R2D2, E12; (N1, Z3) C0 P");
    assert_eq!(named.into_iter().collect::<Vec<_>>(), ["C4", "E12", "N1"]);
}

/// Checks that the Rust listing of `page` with these `words` is in `source`, which is compiled.
#[track_caller]
fn assert_is_compiled(page: &str, words: &str, source: &str) {
    let listings = page.split("```rust\n").skip(1).filter_map(|rest| rest.split("```").next());
    let mut with_words = listings.filter(|listing| listing.contains(words));
    let listing = with_words.next().expect("the page has the listing");
    let code = source.replace("//! ", "").replace("//!", "");
    assert!(code.contains(listing), "no compiled file has\n{listing}");
}

#[test]
fn the_examples_of_scenarios_compile() {
    let scenarios = include_str!("../../../tests/my_scenarios.rs");
    assert_is_compiled(include_str!("../../../README.md"), "&Lab", scenarios);
    let rustdoc = include_str!("../../../framework/harness/src/lib.rs");
    assert_is_compiled(include_str!("../../../docs/instructor-guide.md"), "failing_for", rustdoc);
}
