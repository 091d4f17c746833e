//! Decides whether a breach fails a test, from the severity of the breach and the line of the test.

use lab_rules::{Breach, Severity};

use crate::test::{Approach, Battery, Test};

impl Test {
    /// Whether this test fails if a checker finds `breach`. Otherwise the breach is a warning. A breach
    /// that the scenario finds itself always ends the run, unless it is a mere cost.
    pub fn fails_for(&self, breach: Breach) -> bool {
        if breach.is_cost {
            return !self.names_costs || self.breaches.is_some_and(|named| named.contains(&breach));
        }
        match (breach.severity, self.approach) {
            (Severity::Harm | Severity::Limit, _) => true,
            (_, Approach::Classic) => false,
            (severity, Approach::Random { .. }) => severity == Severity::Hazard,
            (_, Approach::Aimed) => match self.breaches {
                Some(named) => named.contains(&breach),
                None => self.rules.iter().any(|rule| breach.hazard_of.contains(rule)),
            },
        }
    }
}

impl<'a> Battery<'a> {
    /// The first test that aims at `breach`. A classic test can aim at a cost.
    pub(crate) fn test_aimed_at(&self, breach: Breach) -> Option<&'a Test> {
        let can_aim = |test: &Test| breach.is_cost || test.approach == Approach::Aimed;
        self.tests.iter().find(|test| can_aim(test) && test.fails_for(breach))
    }
}
