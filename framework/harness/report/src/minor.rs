//! Minor failures: those in which the submission's own servers caused no harm. Their penalty is
//! capped for each rule.

use std::collections::BTreeSet;

use serde::{Deserialize, Serialize};

/// The most points that the minor failures of one rule can cost, unless the points file sets
/// another cap.
pub const DEFAULT_MINOR_CAP: u32 = 2;

/// The reason why a failure is minor.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Minor {
    /// Its kind.
    pub kind: MinorKind,
    /// The IDs of the rules that can explain it, the likeliest first.
    pub rules: Vec<String>,
    /// The possible consequence, as a sentence.
    pub risk: String,
}

/// The kinds of minor failures.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum MinorKind {
    /// A latent violation: in some Rafts, it leads to harm.
    Latent,
    /// A deviation from the paper or the guide, with no known harm.
    Deviation,
    /// The run missed a limit that none of the classic tests sets.
    Limit,
    /// Any failure against scripted peers.
    Scripted,
}

impl Minor {
    pub(crate) fn in_lines(&self) -> [String; 3] {
        let why = match self.kind {
            MinorKind::Latent => "this is a latent violation, and the run showed no harm",
            MinorKind::Deviation => "this deviates from a rule, and the run showed no harm",
            MinorKind::Limit => "this misses a limit of this lab, and the run showed no harm",
            MinorKind::Scripted => {
                "the test used scripted peers, and your own servers may never act like them"
            }
        };
        let price = format!(
            "all minor failures of one rule share a cap, which is {DEFAULT_MINOR_CAP} points by default"
        );
        [why.to_owned(), self.risk.clone(), price]
    }
}

/// Groups failures that share one cap. Each group lists the indexes of its failures, in order.
///
/// One bug can have symptoms with different likeliest rules. So the grouping is greedy: the rule
/// that explains the most symptoms takes all of them, and the rest is grouped in the same way. Any
/// rule can explain a failure that names none.
pub fn shared_caps(failures: &[&Minor]) -> Vec<Vec<usize>> {
    let mut rest = Vec::from_iter(0..failures.len());
    let mut groups = Vec::new();
    while !rest.is_empty() {
        let symptoms: BTreeSet<_> = rest.iter().map(|place| &failures[*place].rules).collect();
        let rank = |rule: &&String| {
            let explained = symptoms.iter().filter(|rules| rules.contains(rule));
            (explained.clone().count(), explained.filter(|rules| rules[0] == **rule).count())
        };
        let rule = symptoms.iter().copied().flatten().max_by_key(rank);
        let is_explained = |place: &mut usize| {
            let rules = &failures[*place].rules;
            rules.is_empty() || rule.is_some_and(|rule| rules.contains(rule))
        };
        groups.push(rest.extract_if(.., is_explained).collect());
    }
    groups
}

#[cfg(test)]
mod tests {
    use super::*;

    fn caps(failures: &[&str]) -> Vec<Vec<usize>> {
        let minor = |rules: &&str| Minor {
            kind: MinorKind::Latent,
            rules: rules.split_whitespace().map(str::to_owned).collect(),
            risk: String::new(),
        };
        let failures: Vec<_> = failures.iter().map(minor).collect();
        shared_caps(&Vec::from_iter(&failures))
    }

    #[test]
    fn the_symptoms_of_one_rule_share_a_cap() {
        assert_eq!(caps(&["E5 P1", "E5 P1", "P1", ""]), [[0, 1, 2, 3]]);
        assert_eq!(caps(&["", ""]), [[0, 1]]);
    }

    #[test]
    fn two_rules_have_two_caps() {
        assert_eq!(caps(&["A5 A1", "E7 L5", "A5"]), [vec![0, 2], vec![1]]);
    }

    #[test]
    fn a_further_habit_does_not_join_two_caps() {
        assert_eq!(caps(&["E5 P1", "A2 P1"]).len(), caps(&["E5 P1", "A2 P1", "P1"]).len());
    }
}
