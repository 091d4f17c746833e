//! Each rule of the guide begins with what the tests demand, or says that it is only advice. That
//! must agree with the table of breaches.

use std::collections::{BTreeMap, BTreeSet};

use lab_tests::{Breach, RULES, TESTS};

use crate::guide::{guide, rules_named};

/// The beginning of a rule without a demand. The rules that it serves follow.
const ONLY_ADVICE: &str = "Only advice for ";

/// The runtime checks these rules itself, so they need no breach.
const LOCK_RULES: [&str; 3] = ["L4", "L6", "L7"];

/// The checks that a page is compared with.
struct Checks {
    /// Each rule that a breach proves or lists first, and the name of one such breach.
    breaches: BTreeMap<&'static str, &'static str>,
    /// The rules that are checked in another way. They may have a demand.
    others: BTreeSet<&'static str>,
}

impl Checks {
    fn of_battery() -> Self {
        let breaches = Breach::all().filter_map(|it| Some((*it.rules.first()?, it.name())));
        let aimed =
            TESTS.iter().filter(|test| test.part.ends_with('X')).chain(lab_extensions::TESTS);
        let others = aimed.map(|test| test.rules[0]).chain(LOCK_RULES);
        Checks { breaches: breaches.collect(), others: others.collect() }
    }
}

/// A rule as a page explains it.
struct Explanation {
    /// The text outside the advice, in one line.
    opening: String,
    has_advice: bool,
}

impl Explanation {
    fn has_demand(&self) -> bool {
        !self.opening.starts_with(ONLY_ADVICE)
    }
}

/// The rules of a page, by their IDs. A rule ends at the next rule or heading.
fn explanations(page: &str) -> BTreeMap<&str, Explanation> {
    let mut found = BTreeMap::new();
    for rule in page.split("<a id=\"").skip(1) {
        let (id, rest) = rule.split_once('"').expect("the end of an anchor");
        let (_, text) = rest.split_once("** ").expect("an ID after its anchor");
        let lines = text.lines().take_while(|line| !line.starts_with('#'));
        let (advice, opening): (Vec<&str>, Vec<&str>) = lines.partition(|it| it.starts_with('>'));
        let opening = opening.join(" ").trim().to_owned();
        found.insert(id, Explanation { opening, has_advice: !advice.is_empty() });
    }
    found
}

/// Each way in which the rules of `page` disagree with `checks`, or lack their form.
fn complaints(page: &str, checks: &Checks) -> Vec<String> {
    let rules = explanations(page);
    let mut found = Vec::new();
    for (&id, rule) in &rules {
        let breach = checks.breaches.get(id);
        if rule.has_demand() {
            if breach.is_none() && !checks.others.contains(id) {
                found.push(format!("{id} has a demand that nothing checks"));
            }
            if rule.opening.is_empty() {
                found.push(format!("{id} must begin with its demand"));
            }
            continue;
        }
        if let Some(breach) = breach {
            found.push(format!("{id} needs a demand, because {breach} names it first"));
        }
        let served = rules_named(&rule.opening);
        let has_demand = |it: &String| rules.get(it.as_str()).is_some_and(Explanation::has_demand);
        if served.is_empty() || !served.iter().all(has_demand) {
            found.push(format!("{id} must serve rules that have a demand"));
        }
        if !rule.has_advice {
            found.push(format!("{id} has neither a demand nor advice"));
        }
    }
    found
}

#[test]
fn the_pages_demand_what_the_battery_checks() {
    let guide = guide();
    assert_eq!(explanations(&guide).len(), RULES.len(), "the rules that this test has read");
    assert_eq!(complaints(&guide, &Checks::of_battery()), [""; 0]);
}

/// The complaints about a page with this rule, and with a demand for C2.
fn complaints_about(id: &str, text: &str) -> Vec<String> {
    let checks = Checks {
        breaches: BTreeMap::from([("C1", "OLD_TERM"), ("C2", "MINORITY")]),
        others: BTreeSet::from(["L6"]),
    };
    let rules = [("C2", "A majority has it."), (id, text)];
    let page = rules.map(|(id, text)| format!("<a id=\"{id}\"></a>**{id}** {text}\n\n")).concat();
    complaints(&page, &checks)
}

#[test]
fn the_first_rule_of_a_breach_needs_a_demand() {
    let text = "Only advice for C2.\n> Count.";
    assert_eq!(complaints_about("C5", text), [""; 0]);
    assert_eq!(
        complaints_about("C1", text),
        ["C1 needs a demand, because OLD_TERM names it first"]
    );
}

#[test]
fn a_demand_needs_a_check() {
    assert_eq!(complaints_about("C1", "It holds."), [""; 0]);
    assert_eq!(complaints_about("L6", "It holds."), [""; 0]);
    assert_eq!(complaints_about("C5", "It holds."), ["C5 has a demand that nothing checks"]);
}

#[test]
fn advice_is_no_demand() {
    assert_eq!(complaints_about("C1", "It holds.\n> Count."), [""; 0]);
    assert_eq!(complaints_about("C1", "\n> Count."), ["C1 must begin with its demand"]);
}

#[test]
fn advice_serves_a_demand() {
    let serving = |rules: &str| complaints_about("C5", &format!("{ONLY_ADVICE}{rules}.\n> Count."));
    assert_eq!(serving("C2"), [""; 0]);
    for rules in ["you", "C5", "C2 and C9"] {
        assert_eq!(serving(rules), ["C5 must serve rules that have a demand"], "{rules}");
    }
}

#[test]
fn only_a_rule_with_a_demand_may_lack_advice() {
    assert_eq!(complaints_about("C1", "It holds."), [""; 0]);
    assert_eq!(
        complaints_about("C5", "Only advice for C2."),
        ["C5 has neither a demand nor advice"]
    );
}
