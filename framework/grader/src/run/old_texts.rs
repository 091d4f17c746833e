//! Parses the failures and notes in the logs of releases up to 0.3.1, which store them only as
//! text. No other file may parse such a text.

use lab_report::{Fact, FactKind, Failure, Note, RuleText};

use super::verdict::Verdict;

/// Recovers the fields by which the grader groups and counts a failure. Reports still show the
/// original text.
pub(super) fn failure(test: &str, verdict: Verdict, text: &str, rule: Option<&str>) -> Failure {
    let mut lines = text.lines();
    let headline = lines.next().unwrap_or_default();
    let mut symptom = headline.split_once("  ").map_or(headline, |(_, symptom)| symptom);
    let mut broken = None;
    if let Some(id) = rule {
        // Up to 0.2.0, the first line was `rule C4: ` and the sentence of the rule.
        let in_headline = symptom.strip_prefix(&format!("rule {id}: "));
        let in_line = after_label(text, &format!("broken  {id} "));
        let text = in_line.or(in_headline).unwrap_or_default().to_owned();
        symptom = in_headline.or(symptom.strip_suffix(&format!(" (rule {id})"))).unwrap_or(symptom);
        broken = Some(RuleText { id: id.to_owned(), text, reason: None });
    }
    let guess = after_label(text, "look at ").and_then(|line| line.split_once(' '));
    let guess =
        guess.map(|(id, text)| RuleText { id: id.to_owned(), text: text.to_owned(), reason: None });
    Failure {
        broken,
        facts: lines.map_while(|line| line.strip_prefix("  ")).map(fact).collect(),
        guesses: guess.into_iter().collect(),
        ..Failure::new(test, verdict, symptom)
    }
}

fn after_label<'a>(text: &'a str, label: &str) -> Option<&'a str> {
    text.lines().rev().find_map(|line| line.strip_prefix(label))
}

fn fact(line: &str) -> Fact {
    let kind = match line {
        _ if line.starts_with("expected ") => FactKind::Expected,
        _ if line.contains(" clock, seed ") => FactKind::Setting,
        _ => FactKind::Seen,
    };
    Fact::new(kind, line.trim())
}

pub(super) fn note(text: &str) -> Note {
    if let Some(warning) = text.strip_prefix("warning: ") {
        return Note::Warning {
            guess: None,
            violation: None,
            symptom: warning.to_owned(),
            rule: None,
            test: None,
            is_hazard: false,
        };
    }
    if let Some((rules, why)) = text.strip_prefix("checks off: ").and_then(|it| it.split_once(": "))
    {
        let rules = rules.split(", ").map(str::to_owned).collect();
        return Note::ChecksOff { rules, why: why.to_owned() };
    }
    match text.strip_suffix(')').and_then(|it| it.rsplit_once(" (thread '")) {
        Some((text, rest)) => Note::Runtime {
            words: text.to_owned(),
            occasion: format!("thread '{rest}"),
            rule: None,
        },
        None => Note::remark(text),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn read(text: &str, rule: Option<&str>) -> Failure {
        failure("2B::rejoin", Verdict::Fail, text, rule)
    }

    #[test]
    fn both_earlier_forms_of_a_failure_have_their_symptom_and_rule() {
        let older =
            read("2B::rejoin FAIL  rule C4: apply at once\n  expected 4\n  it has 3", Some("C4"));
        assert_eq!(older.headline(), "2B::rejoin FAIL  apply at once (rule C4)");
        let kinds: Vec<_> = older.facts.iter().map(|fact| fact.kind).collect();
        assert_eq!(kinds, [FactKind::Expected, FactKind::Seen]);

        let text =
            "2B::rejoin FAIL  it is late (rule C4)\nbroken  C4 apply at once\nlook at S2 notify";
        let newer = read(text, Some("C4"));
        assert_eq!((&*newer.symptom, newer.first_guess()), ("it is late", Some("S2")));
        assert_eq!(newer.broken, older.broken);
    }

    #[test]
    fn an_earlier_note_keeps_its_words_and_gets_its_kind() {
        let [warning, off, found, other] = [
            "warning: a vote is not saved; this can fail 2X::one_vote",
            "checks off: E5, P2: it cannot read Vote",
            "rule L4: it sleeps (thread 'a', at 1s)",
            "a remark (of a test)",
        ]
        .map(|text| {
            assert_eq!(note(text).to_string(), text);
            note(text)
        });
        assert!(warning.as_warning().is_some() && other.as_warning().is_none());
        assert!(matches!(off, Note::ChecksOff { rules, .. } if rules == ["E5", "P2"]));
        assert_eq!(found.gist(), "rule L4: it sleeps");
    }
}
