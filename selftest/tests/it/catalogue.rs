//! The catalogue of bugs and variants must match the reference, the rules and the tests.

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;

use lab_mutants::{Catalogue, Witness, apply, guide};
use lab_rules::RULES;
use lab_rules::{Breach, Severity};
use lab_tests::TESTS;

/// Rules without mutants: nobody can break L1 in safe Rust, and the mutants of other rules break
/// S4.
const WITHOUT_LETTERS: [&str; 2] = ["L1", "S4"];

fn root() -> &'static Path {
    Path::new(concat!(env!("CARGO_MANIFEST_DIR"), "/.."))
}

fn catalogue() -> Catalogue {
    Catalogue::read(root()).unwrap_or_else(|error| panic!("{error}"))
}

#[test]
fn every_change_fits_the_reference() {
    let catalogue = catalogue();
    let mutants =
        catalogue.mutants().map(|(_, mutant)| (&mutant.name, mutant.base, &mutant.changes));
    let variants =
        catalogue.variants.iter().map(|variant| (&variant.name, variant.base, &variant.changes));
    let wrong: Vec<String> = mutants
        .chain(variants)
        .filter_map(|(name, base, changes)| {
            base.with(changes, root()).err().map(|error| format!("{name}: {error}"))
        })
        .collect();
    assert!(wrong.is_empty(), "changes that do not fit\n{}", wrong.join("\n"));
}

#[test]
fn every_letter_of_every_rule_has_a_mutant_or_a_reason() {
    let catalogue = catalogue();
    let mut letters: BTreeMap<&str, Vec<&str>> = BTreeMap::new();
    for of in &catalogue.breaks {
        letters.entry(of.rule()).or_default().push(&of.id[of.rule().len()..]);
        assert_eq!(
            of.mutants.is_empty(),
            of.reason.is_some(),
            "{} needs mutants, or the reason why there are none",
            of.id
        );
        for (number, mutant) in (1..).zip(&of.mutants) {
            let number = if number == 1 { String::new() } else { number.to_string() };
            assert_eq!(mutant.name, of.id.clone() + &number, "a mutant of {} has its name", of.id);
        }
    }
    for (rule, letters) in &letters {
        assert!(lab_rules::rule(rule).is_some(), "the catalogue names {rule}, which is no rule");
        let all = "abcdefghij".split("").filter(|letter| !letter.is_empty());
        let wanted: Vec<&str> = all.take(letters.len()).collect();
        assert_eq!(*letters, wanted, "the letters of {rule} have a gap or a wrong order");
    }
    for rule in RULES.iter() {
        let without = WITHOUT_LETTERS.contains(&rule.id);
        assert_ne!(
            letters.contains_key(rule.id),
            without,
            "{} needs either a mutant in selftest/mutants, or its ID in WITHOUT_LETTERS",
            rule.id
        );
    }
}

#[test]
fn mutants_name_known_rules_and_tests() {
    let tests: BTreeSet<&str> =
        TESTS.iter().chain(lab_extensions::TESTS).map(|test| test.name).collect();
    let catalogue = catalogue();
    for (of, mutant) in catalogue.mutants() {
        for rule in &mutant.beside {
            assert!(
                lab_rules::rule(rule).is_some(),
                "{} names {rule}, which is no rule",
                mutant.name
            );
            assert_ne!(rule, of.rule(), "{} lists its own rule twice", mutant.name);
        }
        assert!(!mutant.tests.is_empty(), "{} must name a test that catches it", mutant.name);
        for test in &mutant.tests {
            assert!(tests.contains(test.as_str()), "{} names no test {test}", mutant.name);
        }
    }
    for variant in &catalogue.variants {
        for test in variant.exempt.keys().map(String::as_str) {
            assert!(tests.contains(test), "{} names no test {test}", variant.name);
        }
    }
}

#[test]
fn the_page_of_common_bugs_has_each_bug_below_its_rule() {
    let catalogue = catalogue();
    let page = guide(&catalogue);
    let sections = page.split("\n### ").skip(1).filter_map(|it| it.split_once('\n'));
    let (rules, texts): (Vec<_>, Vec<_>) = sections.unzip();
    let with_bugs = RULES.iter().map(|rule| rule.id).filter(|id| !WITHOUT_LETTERS.contains(id));
    assert_eq!(rules, Vec::from_iter(with_bugs));
    for bug in &catalogue.breaks {
        let place =
            texts.iter().position(|it| it.contains(&format!("**{}** {}", bug.id, bug.mistake)));
        assert_eq!(place.map(|place| rules[place]), Some(bug.rule()), "{}", bug.id);
    }
}

/// `cargo xtask validate` repeats the runs of the witnesses.
#[test]
fn witnesses_name_known_latent_violations_mutants_and_tests() {
    let witnesses = Witness::read_all(root()).unwrap_or_else(|error| panic!("{error}"));
    let shown: BTreeSet<&str> =
        witnesses.iter().flat_map(|it| it.hazards.keys()).map(String::as_str).collect();
    let hazards: BTreeSet<&str> =
        Breach::all().filter(|it| it.severity == Severity::Latent).map(Breach::name).collect();
    let unmatched: Vec<_> = shown.difference(&hazards).collect();
    assert!(unmatched.is_empty(), "these violations are no hazards: {unmatched:?}");

    let catalogue = catalogue();
    for Witness { mutant, changes, harm, hazards } in &witnesses {
        let is_listed = catalogue.mutants().any(|(_, it)| it.name == *mutant);
        assert_eq!(is_listed, changes.is_empty(), "{mutant} is in the catalogue, or has changes");
        apply(changes, root()).unwrap_or_else(|error| panic!("{mutant}: {error}"));
        for run in hazards.values().chain([harm]) {
            assert!(TESTS.iter().any(|test| test.name == run.test), "{mutant}: no {}", run.test);
        }
    }
}
