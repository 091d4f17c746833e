//! Grades the working tree, for the student who is writing it.

use std::sync::Arc;

use lab_report::after_one_seed;

use super::runs::make_runs;
use super::submission::Submission;
use crate::build::compile::CargoProfile;
use crate::commands::cli::{GradeArgs, Profile};
use crate::commands::follow_up::{FollowUp, warnings};
use crate::error::GradeError;
use crate::exit_code;
use crate::reports::terminal::{self, Ending};
use crate::reports::{autolab, files};
use crate::results::{self, Report};
use crate::run::plan::ClockChoice;
use crate::run::runner::Runner;
use crate::run::seeds::Seeds;
use crate::run::selection::select;
use crate::sandbox::Sandbox;
use crate::support::interrupt::interrupted;
use crate::support::print::{self, remark, say};

pub(super) fn grade(args: &GradeArgs) -> Result<u8, GradeError> {
    let workspace = &args.battery.place.workspace;
    let grading = args.battery.grading(&args.selection)?;
    let tests = select(&args.selection, &grading)?;
    let clocks = args.clock.unwrap_or(ClockChoice::Both);
    let seeds = Seeds::Counted(args.seed.unwrap_or(1));
    let mut plan = args.plan(grading, tests, seeds, clocks, args.runs);
    let (sandbox, _) = Sandbox::choose(args.sandbox_at_most(), args.require_sandbox)?;
    let is_release = args.profile == Some(Profile::Release);
    let profile = if is_release { CargoProfile::Release } else { CargoProfile::Dev };
    let battery = args.battery.open(&plan.grading, &plan.tests, profile)?;
    let mut runner = Runner::open(plan.grading.file.limits, sandbox)?;
    runner.is_extended = args.battery.is_extended(&plan.tests);
    // The JSON has the text of every failure.
    runner.is_brief = args.json.is_none();
    let sources = args.battery.sources(&plan.tests);
    let follow_up = FollowUp::new(&runner, &battery, workspace, sources.clone());

    let failed = args.failed.then(|| follow_up.last_failed(&plan.tests));
    if let Some(runs) = &failed {
        if runs.is_empty() {
            let why = "none of these tests failed when it last ran".to_owned();
            return Err(GradeError::Nothing { why, instead: "the same command without --failed" });
        }
        plan.tests = runs.iter().map(|run| run.test.clone()).collect();
    }
    let name = if runner.is_extended { "extended reference" } else { "working tree" };
    let mut submission = Submission::new(name, Some(battery.clone()), &plan, sandbox);
    submission.sources = sources.map(Arc::new);
    submission.shows_verdicts = true;
    submission.fails_fast = args.fail_fast;
    if let Some(runs) = failed {
        submission.limit_to(runs);
    } else if !args.fail_fast {
        submission.keep_in(results::latest(workspace, "grade/working tree"));
    }
    let mut submissions = [submission];
    make_runs(&mut submissions, &plan, &runner)?;
    let [mut submission] = submissions;
    let ending = follow(&mut submission.report, &follow_up);
    submission.write(); // its reports now link to the picture
    let report = submission.report;

    let is_cut_short = args.fail_fast && report.runs().any(|run| run.verdict.is_failure());
    let ending = Ending { has_points: !args.failed && !is_cut_short, ..ending };
    print::out(terminal::text(&report, &ending));
    if args.failed && report.exit_code == exit_code::ALL_PASSED {
        print::out(after_one_seed(&Vec::from_iter(report.parts.iter().map(|it| it.part.as_str()))));
    }
    if let Some(path) = &args.json {
        files::write_json(&report, path)?;
    }
    if args.autolab {
        say!("{}", autolab::line(&report));
    }
    Ok(report.exit_code)
}

/// Remembers the verdicts, and explains the warnings and the first cause.
fn follow(report: &mut Report, follow_up: &FollowUp<'_>) -> Ending {
    let examples = Vec::from_iter(terminal::causes(report).iter().map(|cause| cause.example));
    follow_up.trace(&examples).into_iter().for_each(|run| report.replace_failure(&run));
    for test in report.tests() {
        match test.first_not_passed() {
            Some(run) => follow_up.remember(run),
            None => test.runs.iter().for_each(|run| follow_up.remember(run)),
        }
    }
    let mut ending = Ending::default();
    for (run, note) in warnings(report.runs()) {
        ending.warnings += &follow_up.warning(run, &note);
    }
    if let Some(first) = terminal::causes(report).first()
        && !interrupted()
    {
        remark!("explain {}, seed {}", first.example.test, first.example.seed);
        follow_up.remember(first.example);
        ending.example = Some(follow_up.explain(first.example));
    }
    if let Some(example) = &ending.example
        && let Some(picture) = &example.picture
    {
        report.add_picture(&example.run(), picture.clone());
    }
    ending
}
