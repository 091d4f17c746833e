//! Repeats the runs that show that latent violations turn into harm.

use lab_mutants::{Sighting, WITNESSES_FILE, Witness};
use lab_record::ClockKind;
use lab_report::Note;

use super::bench::Bench;
use super::candidate::Candidate;
use crate::error::{GradeError, Indented};
use crate::exit_code;
use crate::run::plan::Run;
use crate::run::pool::in_parallel;
use crate::run::report::RunReport;
use crate::run::runner::Purpose;
use crate::run::verdict::Verdict;
use crate::support::interrupt::interrupted;
use crate::support::print::say;

/// The result for one run of a witness.
struct Line {
    is_shown: bool,
    text: String,
}

/// Checks `width` witnesses at once, and returns the exit code.
pub(super) fn check(
    bench: &Bench<'_>,
    witnesses: &[Candidate<'_>],
    width: usize,
) -> Result<u8, GradeError> {
    let mut shown_count = 0;
    let mut first_error = None;
    let repeat = |mutant: &Candidate<'_>| {
        let lines = repeat(bench, mutant.witness?, mutant);
        (!interrupted()).then_some(lines)
    };
    in_parallel(width, witnesses.iter(), repeat, |lines| {
        match lines {
            Ok(lines) => {
                lines.iter().for_each(|line| say!("{}", line.text));
                shown_count += usize::from(lines.iter().all(|line| line.is_shown));
            }
            Err(error) => first_error = Some(error),
        }
        first_error.is_none()
    })?;
    first_error.map_or(Ok(()), Err)?;
    if interrupted() {
        return Ok(exit_code::INTERRUPTED);
    }
    say!(
        "witnesses that show their latent violations and their harm: {shown_count} of {}",
        witnesses.len()
    );
    if shown_count < witnesses.len() {
        say!(
            "run     the same command with more --seeds, and write the new ones into {WITNESSES_FILE}"
        );
        return Ok(exit_code::FAILED);
    }
    Ok(exit_code::ALL_PASSED)
}

fn repeat(
    bench: &Bench<'_>,
    witness: &Witness,
    mutant: &Candidate<'_>,
) -> Result<Vec<Line>, GradeError> {
    let sightings = witness.hazards.values().chain([&witness.harm]);
    let tests: Vec<&str> = sightings.map(|it| it.test.as_str()).collect();
    let battery = bench.build(&bench.sources(mutant)?, &tests)?.map_err(|output| {
        GradeError::Framework { what: "a witness does not compile", output: Indented(output) }
    })?;
    let search = |Sighting { test, seed }: &Sighting,
                  purpose,
                  shows: &dyn Fn(&RunReport) -> bool| {
        let seeds = (0..bench.options.seeds.get()).map(|step| seed.wrapping_add(step.into()));
        let runs = seeds.map(|seed| Run { test: test.clone(), clock: ClockKind::Virtual, seed });
        runs.map_while(|run| bench.runner.make(&battery.path, &run, purpose))
            .map(|it| it.report)
            .find(shows)
    };
    let line = |what: String, sighting: &Sighting, found: Option<RunReport>| {
        let seed =
            found.as_ref().map_or("NOT SHOWN".to_owned(), |run| format!("seed {}", run.seed));
        let text = format!("{:22} {what} ({}, {seed})", witness.mutant, sighting.test);
        Line { is_shown: found.is_some(), text }
    };

    let mut lines = Vec::new();
    for (name, sighting) in &witness.hazards {
        let found = search(sighting, Purpose::Verdict, &|run| reports(run, name));
        lines.push(line(format!("latent  {name}"), sighting, found));
    }
    let is_harm = |run: &RunReport| run.verdict == Verdict::Fail && mutant.is_caught_by(run);
    let found = search(&witness.harm, Purpose::Harm, &is_harm);
    let symptom = found.as_ref().map_or("none".to_owned(), |run| run.failure().symptom.clone());
    lines.push(line(format!("harm    {symptom}"), &witness.harm, found));
    Ok(lines)
}

/// Whether `run` fails with the violation `name`, or warns of it.
fn reports(run: &RunReport, name: &str) -> bool {
    let warns =
        |note: &Note| matches!(note, Note::Warning { violation: Some(it), .. } if it == name);
    let fails = run.verdict.is_failure() && run.failure().violation() == Some(name);
    fails || run.notes().iter().any(warns)
}
