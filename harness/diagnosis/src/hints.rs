//! Chooses the hint of a failure. A rule can be broken in opposite ways, so its own hint comes last.

use lab_record::Hint;
use lab_rules::{Breach, rule};

/// The hint for the `likeliest` rule. `advice` is a rule, and the hint that the trail has for it.
pub(crate) fn hint(
    likeliest: Option<&str>,
    breach: Option<Breach>,
    advice: Option<(&str, &str)>,
) -> Option<Hint> {
    let Some(id) = likeliest else {
        return Some(Hint { rule: None, words: breach?.hint?.to_owned() });
    };
    let of_breach = breach.and_then(|it| Some((*it.rules.first()?, it.hint?)));
    let fitting = advice.into_iter().chain(of_breach).find(|(rule, _)| *rule == id);
    let words = fitting.map_or(rule(id)?.hint, |(_, words)| words);
    Some(Hint { rule: Some(id.to_owned()), words: words.to_owned() })
}

#[cfg(test)]
mod tests {
    use super::*;

    fn words(likeliest: &str, breach: Breach) -> String {
        hint(Some(likeliest), Some(breach), None).expect("each rule has a hint").words
    }

    #[test]
    fn opposite_breaches_of_one_rule_get_opposite_hints() {
        assert!(words("E1", Breach::VOTE_WITHOUT_WAIT).starts_with("restart"));
        assert!(words("E1", Breach::ELECTION_TIMER_RESTARTED).contains("does not restart"));
    }

    #[test]
    fn another_rule_keeps_its_own_hint() {
        assert_eq!(words("E5", Breach::VOTE_WITHOUT_WAIT), rule("E5").expect("a rule").hint);
    }
}
