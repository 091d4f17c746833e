//! Decides whether a violation fails a test, and whether that failure is minor.

use lab_cluster::Findings;
use lab_report::{Minor, MinorKind};
use lab_rules::{Breach, Severity, Violation};
use labrt_host::RunErrorKind;

use crate::test::{Approach, Battery, Test};

impl Test {
    /// Whether this test fails if a checker finds `breach`. Otherwise the violation is a warning. A
    /// violation that the scenario finds itself always fails the test, unless it is a *cost*: one
    /// that only wastes work or time.
    pub fn fails_for(&self, breach: Breach) -> bool {
        if breach.is_cost {
            return !self.names_costs || self.breaches.is_some_and(|named| named.contains(&breach));
        }
        match (breach.severity, self.approach) {
            (Severity::Harm | Severity::Limit, _) => true,
            (_, Approach::Classic) => false,
            (severity, Approach::Random { .. }) => severity == Severity::Latent,
            (_, Approach::Targeted) => match self.breaches {
                Some(named) => named.contains(&breach),
                None => self.rules.iter().any(|rule| breach.latent_for.contains(rule)),
            },
        }
    }

    pub(crate) fn has_minor_failures(&self) -> bool {
        self.names_costs && self.approach != Approach::Classic
    }

    /// Classifies a failed trial as minor, with the reason. Returns `None` if the failure costs the
    /// test's full points.
    pub(crate) fn minor(&self, failure: RunErrorKind, findings: &Findings) -> Option<Minor> {
        if !self.has_minor_failures() {
            return None;
        }
        let (kind, rules, risk) = match (failure, &findings.violation) {
            // Unreadable messages are never minor. Otherwise a submission could hide its messages
            // and lose only one rule's points.
            (RunErrorKind::Host, Some(it)) if it.breach.is_unreadable() => return None,
            (RunErrorKind::Host, Some(it)) => (it.minor_kind(), it.rules(), it.risk()),
            (RunErrorKind::WaitUnderLock, _) => {
                (Some(MinorKind::Latent), vec!["L4"], "the server could stall or deadlock")
            }
            _ => (None, Vec::new(), "a correct peer of another design could stop this server"),
        };
        // A deferred violation happened before the scripted peers took over, so it does not depend
        // on them.
        let breach = |violation: &Option<Violation>| violation.as_ref().map(|it| it.breach);
        let is_deferred = findings.deferred.is_some()
            && breach(&findings.deferred) == breach(&findings.violation);
        let is_lag = findings.violation.as_ref().is_some_and(Violation::is_while_idle);
        let needs_script = findings.setup.is_scripted && !is_deferred && !is_lag;
        Some(Minor {
            kind: if needs_script { MinorKind::Scripted } else { kind? },
            rules: rules.into_iter().map(str::to_owned).collect(),
            risk: risk.to_owned(),
        })
    }
}

impl<'a> Battery<'a> {
    /// The first targeted test that fails for `breach`. If `breach` only wastes work or time, any
    /// kind of test qualifies. No test targets what fails them all.
    pub(crate) fn test_targeting(&self, breach: Breach) -> Option<&'a Test> {
        if !breach.is_cost && matches!(breach.severity, Severity::Harm | Severity::Limit) {
            return None;
        }
        let can_aim = |test: &Test| breach.is_cost || test.approach == Approach::Targeted;
        self.tests.iter().find(|test| can_aim(test) && test.fails_for(breach))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_test_targets_the_violations_that_it_names_but_no_harm() {
        let test = Test::new("1X::other_lab", "", &["V1"], |_| {});
        let tests = [test.with_approach(Approach::Targeted).failing_for(&[Breach::UNSAVED_TERM])];
        let targeting = |breach| Battery::new(&tests).test_targeting(breach).map(|it| it.name);
        assert_eq!(targeting(Breach::UNSAVED_TERM), Some("1X::other_lab"));
        assert_eq!(targeting(Breach::OTHER_THAN_SCRIPTED), None);
        assert_eq!(targeting(Breach::SUBMIT_HANGS), None);
    }
}
