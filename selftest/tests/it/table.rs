//! The table of all tests, and the rules in it.

use std::collections::BTreeSet;

use lab_rules::RULES;
use lab_tests::TESTS;

#[test]
fn there_are_the_51_classic_tests() {
    let parts = ["2A", "2B", "2C", "2D", "3A", "3B"];
    let counts = parts.map(|part| TESTS.iter().filter(|test| test.part == part).count());
    assert_eq!(counts, [3, 10, 8, 7, 14, 9], "tests in parts {parts:?}");
}

/// Classic tests may miss a bug that breaks these rules, so each needs a targeted test.
#[test]
fn each_rule_that_classic_tests_may_miss_has_a_special_test() {
    let targeted: BTreeSet<_> =
        TESTS.iter().filter(|test| test.part == "2X").flat_map(|test| test.rules).collect();
    for rule in [
        "A1", "A2", "A3", "A4", "A5", "A6", "A7", "C1", "C2", "C4", "C5", "C6", "C7", "E1", "E3",
        "E4", "E5", "E6", "E7", "E8", "E10", "E11", "E12", "L2", "L3", "L4", "L5", "N1", "N2",
        "N3", "N4", "N5", "N6", "N7", "N8", "N9", "P1", "P2", "R1", "R2", "S1", "S3", "S4", "S5",
    ] {
        assert!(targeted.contains(&rule), "no test of part 2X tests {rule}");
    }
}

#[test]
fn each_rule_of_part_4_is_the_main_rule_of_a_targeted_test_or_a_challenge() {
    let tests = || TESTS.iter().filter(|test| ["4X", "4C"].contains(&test.part));
    for rule in RULES.iter().filter(|rule| rule.id.starts_with(['G', 'M'])) {
        assert!(tests().any(|test| test.rules[0] == rule.id), "no test aims at {}", rule.id);
    }
}

#[test]
fn names_are_unique_and_begin_with_their_part() {
    let names: BTreeSet<_> = TESTS.iter().map(|test| test.name).collect();
    assert_eq!(names.len(), TESTS.len(), "a name occurs twice");
    for test in TESTS {
        let scenario = test.name.strip_prefix(test.part).and_then(|rest| rest.strip_prefix("::"));
        let scenario = scenario.unwrap_or_else(|| panic!("{} is not in {}", test.name, test.part));
        let plain = |c: char| c.is_ascii_lowercase() || c.is_ascii_digit() || c == '_';
        assert!(scenario.chars().all(plain), "{scenario} can be typed as a filter");
    }
}

#[test]
fn parts_are_in_order() {
    // Randomized tests come last in their lab, because their failures are the hardest to read.
    let parts: Vec<_> = TESTS.iter().map(|test| test.part.replace('R', "Z")).collect();
    assert!(parts.is_sorted(), "parts are run in order: {parts:?}");
}

#[test]
fn every_test_has_a_title_and_known_rules() {
    for test in TESTS.iter().chain(lab_extensions::TESTS) {
        assert!(!test.title.is_empty(), "{} has no title", test.name);
        assert!(!test.rules.is_empty(), "{} has no rule", test.name);
        for id in test.rules {
            assert!(lab_rules::rule(id).is_some(), "{} names {id}, which is no rule", test.name);
        }
    }
}

#[test]
fn rules_are_unique_and_say_something() {
    let ids: BTreeSet<_> = RULES.iter().map(|rule| rule.id).collect();
    assert_eq!(ids.len(), RULES.len(), "a rule occurs twice");
    for rule in RULES.iter() {
        assert!(
            !rule.text.is_empty() && !rule.hint.is_empty(),
            "{} has no text or no hint",
            rule.id
        );
        assert!(!rule.text.ends_with('.'), "the text of {} must not end with a full stop", rule.id);
    }
}

/// The grader would not notice a missing test: it accepts such a points file, because a course may
/// keep an older one.
#[test]
fn the_file_of_points_has_every_test() {
    let file: toml::Table = include_str!("../../../tests/grading.toml").parse().expect("TOML");
    let mut listed = BTreeSet::new();
    for (part, table) in file["part"].as_table().expect("parts") {
        let tests = table["tests"].as_table().expect("the tests of a part");
        listed.extend(tests.keys().map(|test| format!("{part}::{test}")));
    }
    assert_eq!(listed, TESTS.iter().map(|test| test.name.to_owned()).collect());
}
