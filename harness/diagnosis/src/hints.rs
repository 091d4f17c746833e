//! Chooses the hint of a failure. A rule can be broken in opposite ways, so its own hint comes last.

use lab_record::Hint;
use lab_rules::{Breach, rule};

/// A hint that a trail has, with its [name](Hint::id).
#[derive(Clone, Copy, Debug)]
pub(crate) struct Advice {
    pub(crate) id: Option<&'static str>,
    pub(crate) words: &'static str,
}

impl Advice {
    pub(crate) fn into_hint(self, rule: Option<&str>) -> Hint {
        Hint {
            id: self.id.map(str::to_owned),
            rule: rule.map(str::to_owned),
            words: self.words.to_owned(),
        }
    }

    fn of_breach(breach: Breach) -> Option<Self> {
        Some(Self { id: Some(breach.name()), words: breach.hint? })
    }
}

/// The hint for the `likeliest` rule. `of_trail` is a rule, and the hint that the trail has for it.
pub(crate) fn hint(
    likeliest: Option<&str>,
    breach: Option<Breach>,
    of_trail: Option<(&str, &'static str)>,
) -> Option<Hint> {
    let Some(id) = likeliest else { return Some(Advice::of_breach(breach?)?.into_hint(None)) };
    let rule = rule(id)?;
    let of_trail = of_trail.map(|(rule, words)| (rule, Advice { id: None, words }));
    let of_breach = breach.and_then(|it| Some((*it.rules.first()?, Advice::of_breach(it)?)));
    let advice = match of_trail.into_iter().chain(of_breach).find(|(rule, _)| *rule == id) {
        Some((_, advice)) => advice,
        None => Advice { id: Some(rule.id), words: rule.hint },
    };
    Some(advice.into_hint(Some(id)))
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
