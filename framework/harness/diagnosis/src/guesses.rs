//! Names the causes of a failure, in this order:
//!
//! 1. An earlier latent violation, if the run links it to the failure (`earlier`). Its rules then come
//!    before those of the failure, and the trail leads to it.
//! 2. The rule that this violation, or else the failure itself, proves to be broken (`suspects`).
//! 3. The rule of the step that has violated an invariant. Then other guesses with a strong reason: a check
//!    has named the cause, or the trail has a strong clue.
//! 4. The other guesses. The more of trail, symptom and test point to one, the earlier it comes.
//!
//! In a tie, the order of the violation's own list of rules decides (`reasons`). A rule is not
//! guessed if it has no reason, if this run cannot break it, or if the trail shows that another
//! rule is the broken one.

use lab_report::{Fact, Hint};
use lab_rules::{Breach, Trail, Violation};
use lab_trace::{Selection, StateHistory};

use crate::earlier::{self, Earlier};
use crate::evidence::Explanation;
use crate::hints::hint;
use crate::reasons::Guess;
use crate::rule_id::RuleId;
use crate::run::Run;
use crate::suspects::Suspects;

#[cfg(test)]
mod tests;

/// The most guesses in a report. A longer list would not help the reader.
const GUESSES_MAX: usize = 3;

/// The likely causes of a failure, and the trail that leads to them.
#[derive(Default)]
pub struct Diagnosis {
    /// The earlier violation that caused the failure.
    pub origin: Option<Breach>,
    /// The first rule that the run proves to be broken.
    pub proven: Option<RuleId>,
    /// Other rules that may be broken, the likeliest first.
    pub guesses: Vec<Guess>,
    /// All rules whose violation can have this symptom in this run, with or without a reason.
    pub suspects: Vec<RuleId>,
    /// The events that led to the failure.
    pub trail: Vec<Fact>,
    /// The source lines of those events. The one that is closest to the bug comes first.
    pub focus: Vec<String>,
    /// Advice for the proven rule, or else for the likeliest one.
    pub hint: Option<Hint>,
    /// The line of the first step that has violated an invariant, if that is linked to the failure.
    pub wrong_write: Option<String>,
    /// Whether the submission shows its state to the harness.
    pub has_state: bool,
    /// The parts of the servers' state that were not recorded, each with the reason.
    pub state_gaps: Vec<String>,
    /// The critical sections that the next replay should record, if the budget was too small for all.
    pub state_to_record: Option<Selection>,
    /// Whether the trail needs that replay to find where a value went wrong.
    pub is_searching: bool,
}

impl Diagnosis {
    /// Diagnoses the failure alone, and again if an earlier violation may have caused it.
    pub fn new(run: &Run<'_>) -> Self {
        let alone = run.diagnose(None, None);
        match earlier::choose(run, alone.proven, &alone.guesses) {
            None => alone,
            Some(Earlier::Origin(origin)) => {
                Self { origin: Some(origin.breach), ..run.diagnose(Some(origin), None) }
            }
            Some(Earlier::BeforeProof(origin)) => {
                let mut diagnosis = run.diagnose(Some(origin), None);
                diagnosis.origin = Some(origin.breach);
                diagnosis.proven = diagnosis.proven.or(alone.proven);
                diagnosis.guesses.retain(|it| Some(it.rule) != diagnosis.proven);
                diagnosis
            }
            Some(Earlier::Possible(violation)) => run.diagnose(None, Some(violation)),
        }
    }
}

impl Run<'_> {
    /// Diagnoses the failure, and assumes that the `earlier` violation caused it. An `other`
    /// violation only adds a guess.
    fn diagnose(&self, earlier: Option<&Violation>, other: Option<&Violation>) -> Diagnosis {
        let mut suspects = Suspects::new(self, earlier);
        if let Some(other) = other {
            suspects.add_other(other, self);
        }

        // The trail of a panic or a deadlock follows its own thread, not an earlier violation.
        let followed = self.violation().map(|own| earlier.unwrap_or(own));
        let mut evidence = self.follow(followed);
        let breach = followed.map(|it| it.breach);

        suspects.add_evidence(&mut evidence, breach);
        if self.has_provoked() {
            suspects.reasons.add_test(&self.test, self.findings.setup.suspect);
        }
        suspects.remove_impossible(self);

        let (guesses, hint) = match (suspects.proven, evidence.blame) {
            // The trail ends at a line that explains the failure without any rule.
            (None, Some(advice)) => (Vec::new(), Some(advice.into_hint(None))),
            _ => {
                let mut guesses = suspects.guesses(&evidence.obeyed);
                if let Some(fitting) = evidence.fitting_rules {
                    guesses.retain(|guess| fitting.contains(&guess.rule));
                }
                guesses.sort_by_key(|guess| Some(guess.rule) != evidence.rule_of_write);
                guesses.truncate(GUESSES_MAX);
                let mut known = suspects.proven;
                if self.violation().is_none() {
                    // An assertion only notices what the wrong write has done.
                    known = evidence.rule_of_write.or(known);
                }
                let likeliest = known.or(supported_guess(&guesses, breach));
                let mut hint = hint(likeliest, suspects.proven, breach, evidence.advice);
                // The general hint of a rule may describe what the code already does. A symptom alone
                // does not show that this is wrong.
                let is_supported =
                    known.is_some() || guesses.first().is_some_and(Guess::is_supported);
                hint.take_if(|it| !is_supported && it.id == it.rule);
                (guesses, hint)
            }
        };
        Diagnosis {
            origin: None,
            proven: suspects.proven,
            guesses,
            suspects: suspects.rules,
            trail: evidence.trail,
            focus: evidence.focus,
            wrong_write: evidence.wrong_write,
            has_state: self
                .trace
                .and_then(|it| it.states.as_ref())
                .is_some_and(StateHistory::has_shown_state),
            state_gaps: evidence.state_gaps,
            state_to_record: evidence.state_to_record,
            is_searching: evidence.is_searching,
            hint,
        }
    }

    fn follow(&self, violation: Option<&Violation>) -> Explanation {
        let Some(trace) = self.trace else { return Explanation::default() };
        Explanation::new(self, trace, violation).unwrap_or_default()
    }

    /// Whether the purpose of the test counts as a reason. A test that never got a leader has
    /// provoked nothing yet.
    fn has_provoked(&self) -> bool {
        let Some(violation) = self.violation() else { return false };
        !(violation.breach.is_vague && violation.breach.trail == Trail::Election)
    }
}

/// The first guess, unless only the purpose of the test points to it. That is too weak for a hint.
fn supported_guess(guesses: &[Guess], breach: Option<Breach>) -> Option<RuleId> {
    let first = guesses.first()?;
    let main_rule = breach.and_then(|it| RuleId::first_of(it.rules));
    (first.has_evidence || main_rule == Some(first.rule)).then_some(first.rule)
}
