//! Decides which failures of a stress run are counted together, and writes the title of their group.

use lab_report::{FactKind, Failure, FailureKind};

/// Failures with the same key are counted together.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum GroupKey {
    Fields {
        kind: FailureKind,
        rule: Option<String>,
        is_minor: bool,
        place: Option<String>,
    },
    /// The signature text, for the logs of releases before 0.9, whose failures have no kind.
    Signature(String),
}

impl GroupKey {
    pub(crate) fn new(failure: &Failure) -> Self {
        let Some(kind) = failure.kind.clone() else { return Self::Signature(signature(failure)) };
        Self::Fields {
            kind,
            rule: failure.rule().map(str::to_owned),
            is_minor: failure.minor.is_some(),
            place: failure.place().map(str::to_owned),
        }
    }
}

/// The text of a failure without the parts that differ from seed to seed.
///
/// It has the verdict, the symptom, the rule and the first fact; `#` replaces each
/// number and each list of numbers. If the battery expected nothing, as with a panic, the signature
/// has the second fact too: the first one only names the thread.
pub(crate) fn signature(failure: &Failure) -> String {
    let mut signature = mask_numbers(&failure.verdict_and_symptom());
    signature.extend(failure.minor.as_ref().map(|_| " (minor)"));
    for fact in failure.facts.iter().filter(|fact| fact.kind != FactKind::Setting).take(2) {
        signature.push('\n');
        signature.push_str(&mask_numbers(fact.words.trim()));
        if fact.kind == FactKind::Expected {
            break;
        }
    }
    signature
}

/// Replaces each number, and each list of numbers, by `#`. A number that belongs to a word (`C4`)
/// stays, and so does the line number of a source file.
fn mask_numbers(text: &str) -> String {
    let mut masked = String::new();
    let mut rest = text;
    while let Some(symbol) = rest.chars().next() {
        let in_a_word = masked.ends_with(|last: char| last.is_alphanumeric() || last == '_');
        if symbol.is_ascii_digit() && !in_a_word && !masked.ends_with(".rs:") {
            let is_number = |symbol: char| symbol.is_ascii_digit() || symbol == '.';
            let after = rest.trim_start_matches(is_number);
            // A full stop at the end of a sentence does not belong to the number.
            let number = &rest[..rest.len() - after.len()];
            rest = &rest[number.trim_end_matches('.').len()..];
            masked.push('#');
        } else {
            masked.push(symbol);
            rest = &rest[symbol.len_utf8()..];
        }
    }
    for between in ["#, #", "# and #"] {
        while masked.contains(between) {
            masked = masked.replace(between, "#");
        }
    }
    masked
}

#[cfg(test)]
mod tests {
    use lab_report::{Fact, Verdict};

    use super::*;

    fn signature_of(
        test: &str,
        outcome: Verdict,
        symptom: &str,
        facts: &[(FactKind, &str)],
    ) -> String {
        let facts = facts.iter().map(|(kind, text)| Fact::new(*kind, *text)).collect();
        signature(&Failure { facts, ..Failure::new(test, outcome, symptom) })
    }

    #[test]
    fn a_group_depends_on_the_kind_and_the_place_but_on_no_sentence() {
        let key = |kind, place: &str, sentence: &str| {
            let failure = Failure {
                panicked_at: Some(place.to_owned()),
                facts: vec![Fact::new(FactKind::Seen, sentence)],
                ..Failure::new("2A::t", Verdict::Fail, sentence)
            };
            GroupKey::new(&failure.with_kind(kind))
        };
        let panic = key(FailureKind::Panic, "log.rs:41", "one");
        assert_eq!(panic, key(FailureKind::Panic, "log.rs:41", "another"));
        assert_ne!(panic, key(FailureKind::Panic, "log.rs:58", "one"));
        assert_ne!(panic, key(FailureKind::UnwrittenCode, "log.rs:41", "one"));
    }

    #[test]
    fn the_signature_has_no_values_that_differ_from_seed_to_seed() {
        let late = |test, expected, seen| {
            let facts = [(FactKind::Expected, expected), (FactKind::Seen, seen)];
            signature_of(test, Verdict::Fail, "C4 is late", &facts)
        };
        let one =
            late("2B::rejoin", "expected 4 applied by servers 0, 1 and 2 by 14.203 s", "none");
        let other = late("2B::backup", "expected 17 applied by servers 3 and 4 by 9.3 s", "one");
        assert_eq!(one, "FAIL  C4 is late\nexpected # applied by servers # by # s");
        assert_eq!(other, one, "another test, the same mistake");
    }

    #[test]
    fn other_rules_and_other_facts_have_other_signatures() {
        let kind = |outcome, symptom, fact| {
            signature_of("2A::t", outcome, symptom, &[(FactKind::Seen, fact)])
        };
        let usual = kind(Verdict::Fail, "C4", "x");
        assert_ne!(usual, kind(Verdict::Fail, "C3", "x"), "rules keep their digits");
        assert_ne!(usual, kind(Verdict::Fail, "C4", "y"));
        assert_ne!(usual, kind(Verdict::Aborted, "C4", "x"));
    }

    #[test]
    fn the_signature_does_not_contain_the_seed() {
        let facts = [(FactKind::Setting, "virtual clock, seed 7"), (FactKind::Seen, "for 0.01 s.")];
        assert_eq!(
            signature_of("2A::t", Verdict::Aborted, "signal 6", &facts),
            "ABORTED  signal #\nfor # s."
        );
    }

    #[test]
    fn the_signature_of_a_panic_has_its_source_line() {
        let kind = |line: u32, server: u32| {
            let thread = format!("a lab thread panicked on server {server}, at 1.2 s");
            let message = format!("index out of bounds at raft/src/log.rs:{line}:9");
            let facts = [(FactKind::Seen, &*thread), (FactKind::Seen, &*message)];
            signature_of("2A::t", Verdict::Fail, "a lab thread panicked", &facts)
        };
        assert_eq!(kind(41, 0), kind(41, 2));
        assert_ne!(kind(41, 0), kind(58, 0), "another place, another mistake");
    }

    #[test]
    fn a_number_in_a_word_stays_and_a_full_stop_is_no_part_of_one() {
        assert_eq!(["", "é7.", "at 7."].map(mask_numbers), ["", "é7.", "at #."]);
    }
}
