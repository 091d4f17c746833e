//! The end of the output of `cargo test`: the warnings, and the causes of the failures. The tests have
//! ended with their verdicts, so this repeats the runs that it shows.

use std::collections::BTreeSet;

use lab_record::ClockKind;
use lab_report::{
    Cause, CauseSummary, DEFAULT_MINOR_CAP, Failure, Note, after_one_seed, causes, counted,
    distinct_warnings, list_causes, missing_code, shared_caps, worth_tracing,
};
use lab_rules::Breach;

use crate::args::{Args, Detail};
use crate::failure::Replay;
use crate::folders::has_grader;
use crate::process::{ChildRun, TestResult, run_in_child};
use crate::progress::{Progress, out};
use crate::repetition;
use crate::test::Battery;

pub(crate) struct Summary<'a> {
    pub(crate) battery: Battery<'a>,
    pub(crate) args: &'a Args,
    pub(crate) progress: &'a Progress,
    /// The tests that have run, in the order of the battery.
    pub(crate) results: Vec<(ChildRun, TestResult)>,
}

impl Summary<'_> {
    pub(crate) fn print(&self) {
        let failures: Vec<&Failure> =
            self.results.iter().filter_map(|(_, it)| it.summary.failure.as_ref()).collect();
        self.print_passes(&failures);
        if failures.is_empty() {
            return out(self.next_step());
        }
        if let [(run, result)] = &self.results[..] {
            out(self.explain(*run, result));
            return out(failures[0].next_step().map_or(String::new(), |step| step + "\n"));
        }
        out(missing_code(&failures));
        self.print_causes();
    }

    /// Prints each distinct warning once, and the output of the passed tests if the user wants it.
    fn print_passes(&self, failures: &[&Failure]) {
        let mut passes =
            Vec::from_iter(self.results.iter().filter(|it| it.1.summary.failure.is_none()));
        if self.args.libtest.show_output {
            for (run, result) in &passes {
                out(format!("---- {} ----\n{}\n", run.test.name, result.printed));
            }
        }
        // The shortest run explains a warning best.
        passes.sort_by_key(|(_, result)| result.summary.figures.rpc_count);
        let notes = passes
            .iter()
            .flat_map(|(run, result)| result.summary.notes.iter().map(|note| (*run, note.clone())));
        let checks_off = notes.clone().map(|(_, note)| note);
        let checks_off = checks_off.filter(|note| matches!(note, Note::ChecksOff { .. }));
        for note in BTreeSet::from_iter(checks_off) {
            out(format!("{note}\n"));
        }
        let warnings = distinct_warnings(notes, failures);
        // The failures need the room, and fixing them may end the warnings too.
        if let (Some((run, _)), [_, ..]) = (warnings.first(), failures) {
            let count = counted(warnings.len(), "warning is", "warnings are");
            let test = run.test.name;
            return out(format!("note    {count} not shown; {test} has one, so run it alone\n"));
        }
        for (run, note) in warnings {
            let failure = self.fail_for(run, &note);
            out(note.warning_lines(failure.as_ref(), &run.replay.command(&run.test)) + "\n");
        }
    }

    /// Repeats a run that has passed, and lets it fail for this warning.
    fn fail_for(&self, run: ChildRun, warning: &Note) -> Option<Failure> {
        let fails_on = Some(Breach::from_name(warning.violation()?)?);
        if run.replay.clock == ClockKind::Real {
            return None;
        }
        let replay = Replay { fails_on, ..run.replay };
        self.repeat(ChildRun { replay, detail: Detail::Trail, is_shown: false, ..run })
            .summary
            .failure
    }

    fn print_causes(&self) {
        let (results, mut failures): (Vec<_>, Vec<Failure>) = (self.results.iter())
            .filter_map(|it| Some((it, it.1.summary.failure.clone()?)))
            .filter(|(_, failure)| !failure.is_unwritten())
            .unzip();
        let find = |failures: &[Failure]| {
            causes(&Vec::from_iter(failures), |at| results[at].0.replay.clock)
        };
        let examples = find(&failures).into_iter().map(|it| (it.example, &failures[it.example]));
        for place in worth_tracing(examples.collect()) {
            let traced = self.repeat(ChildRun { detail: Detail::Trail, ..results[place].0 });
            failures[place].wrong_write = traced.summary.failure.and_then(|it| it.wrong_write);
        }
        let causes = find(&failures);
        let failures = Vec::from_iter(&failures);
        let Some(first) = causes.first() else { return };
        let (run, result) = results[first.example];
        let summary = |cause: &Cause| {
            let members = Vec::from_iter(cause.members.iter().map(|place| failures[*place]));
            CauseSummary { points: penalty(&members, self.battery), ..cause.summary(&failures) }
        };
        out(list_causes(&Vec::from_iter(causes.iter().map(summary)), &self.explain(*run, result)));
    }

    /// The whole output of a failed test, with its trail and its picture.
    fn explain(&self, run: ChildRun, first: &TestResult) -> String {
        let mut shown = first.clone();
        if first.summary.failure.as_ref().is_some_and(|failure| failure.is_brief) {
            let again = self.repeat(ChildRun { detail: Detail::Picture, ..run });
            if again.summary.event_hash == first.summary.event_hash {
                shown = again;
            } else if again.summary.event_hash.is_some() {
                shown.printed += &format!("picture {}", repetition::no_picture());
            } else {
                shown.printed += "picture none: the process ended while it was made";
            }
        }
        let mut text = shown.printed.trim_end().to_owned() + "\n";
        if has_grader() {
            text.extend(shown.summary.failure.as_ref().map(Failure::rule_line));
        }
        text
    }

    fn repeat(&self, run: ChildRun) -> TestResult {
        self.progress.during(format!("explaining {}", run.test.name), || {
            run_in_child(ChildRun { is_repeat: true, ..run })
        })
    }

    /// The advice after a pass.
    fn next_step(&self) -> String {
        let mut parts = Vec::from_iter(self.results.iter().map(|(run, _)| run.test.part));
        parts.dedup();
        if parts.is_empty() || !has_grader() { String::new() } else { after_one_seed(&parts) }
    }
}

/// The points that these failures can cost. `None` if their tests have no points.
fn penalty(failures: &[&Failure], battery: Battery<'_>) -> Option<String> {
    if failures.iter().all(|it| (battery.points)(&it.test).is_none()) {
        return None;
    }
    // A student's own scenario has no points.
    let sum = |is_minor: bool| -> f64 {
        let failures = failures.iter().filter(|it| it.minor.is_some() == is_minor);
        failures.filter_map(|it| (battery.points)(&it.test)).sum()
    };
    let minor: Vec<_> = failures.iter().filter_map(|it| it.minor.as_ref()).collect();
    let cap = shared_caps(&minor).len() as f64 * f64::from(DEFAULT_MINOR_CAP);
    let why = if cap < sum(true) { " with the default cap" } else { "" };
    let points = counted(sum(false) + sum(true).min(cap), "point", "points");
    Some(format!("up to {points}{why}"))
}

#[cfg(test)]
mod tests {
    use lab_report::Verdict;

    use super::*;

    fn penalty_of(tests: &[&str]) -> Option<String> {
        let failures: Vec<_> =
            tests.iter().map(|it| Failure::new(*it, Verdict::Fail, "")).collect();
        let points = |test: &str| test.starts_with("2A").then_some(5.0);
        penalty(&Vec::from_iter(&failures), Battery { tests: &[], points })
    }

    #[test]
    fn a_test_without_points_does_not_hide_those_of_the_others() {
        assert_eq!(penalty_of(&["2A::a", "my::b"]).as_deref(), Some("up to 5 points"));
        assert_eq!(penalty_of(&["my::b"]), None);
    }
}
