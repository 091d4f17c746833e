//! Each rule of the guide states a requirement, or is advice below a rule that does. That must agree with
//! the violations that the battery checks.

use std::collections::{BTreeMap, BTreeSet};

use lab_harness::rules::Breach;
use lab_rules::RULES;
use lab_tests::TESTS;

use crate::guide::guide;

/// The runtime checks these rules itself, so they need no `Breach`.
const LOCK_RULES: [&str; 3] = ["L4", "L6", "L7"];

/// The checks that a page is compared with.
struct Checks {
    /// Each rule that some kind of violation lists first, and the name of one such violation.
    breaches: BTreeMap<&'static str, &'static str>,
    /// The rules that are checked in another way. They may state a requirement.
    others: BTreeSet<&'static str>,
}

impl Checks {
    fn from_battery() -> Self {
        let breaches = Breach::all().filter_map(|it| Some((*it.rules.first()?, it.name())));
        let targeted =
            TESTS.iter().filter(|test| test.part.ends_with('X')).chain(lab_extensions::TESTS);
        let others = targeted.map(|test| test.rules[0]).chain(LOCK_RULES);
        Checks { breaches: breaches.collect(), others: others.collect() }
    }
}

/// The form in which a page explains a rule.
enum Form {
    Requirement {
        is_empty: bool,
    },
    /// Advice has its anchor in a blockquote.
    Advice {
        is_below_rule: bool,
    },
}

/// The rules of a page, by their IDs. A rule and its advice end at the next empty line.
fn forms(page: &str) -> BTreeMap<&str, Form> {
    let mut found = BTreeMap::new();
    let mut is_below_rule = false;
    for line in page.lines() {
        is_below_rule &= !line.is_empty();
        let Some((before, rest)) = line.split_once("<a id=\"") else { continue };
        let (id, _) = rest.split_once('"').expect("the end of an anchor");
        if before.starts_with('>') {
            found.insert(id, Form::Advice { is_below_rule });
        } else {
            let is_empty = line.trim_end().ends_with(&format!("**{id}**"));
            found.insert(id, Form::Requirement { is_empty });
            is_below_rule = true;
        }
    }
    found
}

/// A message for each rule of `page` that disagrees with `checks`, or has the wrong form.
fn complaints(page: &str, checks: &Checks) -> Vec<String> {
    let complaint = |(id, form)| match (form, checks.breaches.get(id)) {
        (Form::Requirement { is_empty: true }, _) => {
            Some(format!("{id} must begin with its requirement"))
        }
        (Form::Requirement { .. }, None) if !checks.others.contains(id) => {
            Some(format!("{id} has a requirement that nothing checks"))
        }
        (Form::Advice { .. }, Some(breach)) => {
            Some(format!("{id} needs a requirement, because {breach} names it first"))
        }
        (Form::Advice { is_below_rule: false }, _) => {
            Some(format!("{id} must be below the rule that it serves"))
        }
        _ => None,
    };
    forms(page).into_iter().filter_map(complaint).collect()
}

#[test]
fn the_pages_require_what_the_battery_checks() {
    let guide = guide();
    assert_eq!(forms(&guide).len(), RULES.len(), "the rules that this test has read");
    assert_eq!(complaints(&guide, &Checks::from_battery()), [""; 0]);
}

/// The complaints about a page with a requirement for C2, then `separator`, and then this rule.
fn complaints_about(separator: &str, id: &str, text: &str) -> Vec<String> {
    let checks = Checks {
        breaches: BTreeMap::from([("C1", "OLD_TERM"), ("C2", "MINORITY")]),
        others: BTreeSet::from(["L6"]),
    };
    let rules = [("C2", "A majority has it."), (id, text)];
    let rules = rules.map(|(id, text)| format!("<a id=\"{id}\"></a>**{id}** {text}\n"));
    complaints(&rules.join(separator), &checks)
}

#[test]
fn the_first_rule_of_a_violation_needs_a_requirement() {
    assert_eq!(complaints_about("> ", "C5", "Count."), [""; 0]);
    assert_eq!(
        complaints_about("> ", "C1", "Count."),
        ["C1 needs a requirement, because OLD_TERM names it first"]
    );
}

#[test]
fn a_requirement_needs_a_check() {
    assert_eq!(complaints_about("\n", "C1", "It holds."), [""; 0]);
    assert_eq!(complaints_about("\n", "L6", "It holds."), [""; 0]);
    assert_eq!(
        complaints_about("\n", "C5", "It holds."),
        ["C5 has a requirement that nothing checks"]
    );
}

#[test]
fn advice_is_no_requirement() {
    assert_eq!(complaints_about("\n", "C1", "It holds.\n> Count."), [""; 0]);
    assert_eq!(complaints_about("\n", "C1", "\n> Count."), ["C1 must begin with its requirement"]);
}

#[test]
fn advice_is_below_the_rule_that_it_serves() {
    assert_eq!(complaints_about("> Other advice.\n>\n> ", "C5", "Count."), [""; 0]);
    assert_eq!(
        complaints_about("\n## Replies\n\n> ", "C5", "Count."),
        ["C5 must be below the rule that it serves"]
    );
}
