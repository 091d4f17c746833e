//! Chooses the hint of a failure. A rule can be broken in opposite ways, so a hint from the trail
//! or the violation takes priority over the rule's general hint.

use lab_report::Hint;
use lab_rules::{Breach, rule};

use crate::rule_id::RuleId;

/// A hint from a trail, a violation or a rule, with its [name](Hint::id).
#[derive(Clone, Copy, Debug)]
pub(crate) struct Advice {
    pub(crate) id: Option<&'static str>,
    pub(crate) text: &'static str,
}

impl Advice {
    pub(crate) fn into_hint(self, rule: Option<RuleId>) -> Hint {
        Hint {
            id: self.id.map(str::to_owned),
            rule: rule.map(|it| it.as_str().to_owned()),
            words: self.text.to_owned(),
        }
    }

    fn from_breach(breach: Breach) -> Option<Self> {
        Some(Self { id: Some(breach.name()), text: breach.hint? })
    }
}

/// The hint for the `likeliest` rule. `trail_hint` is a rule, and the hint that the trail has for it.
pub(crate) fn hint(
    likeliest: Option<RuleId>,
    proven: Option<RuleId>,
    breach: Option<Breach>,
    trail_hint: Option<(RuleId, &'static str)>,
) -> Option<Hint> {
    let mut from_breach = None;
    if let Some(breach) = breach {
        // The hint of a vague symptom helps to find the rule. The hint of any other symptom is
        // about its main rule.
        let fits = if breach.is_vague {
            proven.is_none()
        } else {
            likeliest.is_some() || breach.rules.is_empty()
        };
        if fits {
            from_breach = Advice::from_breach(breach);
        }
    }
    let Some(likeliest) = likeliest else { return Some(from_breach?.into_hint(None)) };
    let main_rule = breach.and_then(|it| RuleId::first_of(it.rules));
    let advice = match (trail_hint, from_breach) {
        (Some((rule, text)), _) if rule == likeliest => Advice { id: None, text },
        (_, Some(advice)) if main_rule == Some(likeliest) => advice,
        _ => Advice { id: Some(likeliest.as_str()), text: rule(likeliest.as_str())?.hint },
    };
    Some(advice.into_hint(Some(likeliest)))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn text(likeliest: RuleId, breach: Breach) -> String {
        hint(Some(likeliest), None, Some(breach), None).expect("each rule has a hint").words
    }

    #[test]
    fn opposite_breaches_of_one_rule_get_opposite_hints() {
        assert!(text(RuleId::E1, Breach::VOTE_WITHOUT_WAIT).starts_with("restart"));
        assert!(text(RuleId::E1, Breach::ELECTION_TIMER_RESTARTED).contains("does not restart"));
    }

    #[test]
    fn another_rule_keeps_its_own_hint() {
        assert_eq!(text(RuleId::E5, Breach::VOTE_WITHOUT_WAIT), rule("E5").expect("a rule").hint);
    }
}
