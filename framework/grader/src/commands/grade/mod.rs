//! Grades the working tree, or all submissions of a folder in parallel. A misbehaving submission
//! does not stop the grading.
//!
//! The grader builds a batch of submissions, does their runs under the virtual clock, and then those
//! under the real clock. So nothing else competes for the machine while wall-clock time limits
//! apply.

mod batches;
mod builds;
mod copies;
pub(crate) mod effort;
pub(crate) mod recall;
pub(crate) mod runs;
mod secret;
mod setting;
pub(crate) mod submission;
mod working_tree;

use std::collections::BTreeMap;
use std::path::Path;

use lab_record::ClockKind;

use crate::commands::cli::GradeArgs;
use crate::course::changes::{self, Graded};
use crate::course::entries::{Course, Request, Work};
use crate::course::groups::{self, Group, sent_names};
use crate::course::join::deadlines::Term;
use crate::course::outcome::Outcome;
use crate::course::publish;
use crate::error::GradeError;
use crate::exit_code;
use crate::reports::{autolab, class, terminal};
use crate::results::ledger::{DEADLINES, ROSTER, SETTINGS, Settings, Transaction};
use crate::results::{self, Doubt, Report};
use crate::run::runner::Runner;
use crate::sandbox::Sandbox;
use crate::students::roster::Roster;
use crate::support::interrupt::interrupted;
use crate::support::print::{self, remark, say};
use builds::Builder;
use setting::Setting;
use submission::Submission;

/// Grades as the flags say. The exit code is that of the worst verdict.
pub(crate) fn grade(args: &GradeArgs) -> Result<u8, GradeError> {
    match &args.out {
        Some(out) => Transaction::run(out, &[], |ledger| grade_folder(args, ledger)),
        None => working_tree::grade(args),
    }
}

/// Grades the submissions that the first argument names, and commits the results.
fn grade_folder(args: &GradeArgs, ledger: &mut Transaction) -> Result<u8, GradeError> {
    args.battery.refuse_extended()?;
    let Some((folder, words)) = args.selection.split_first() else {
        let why = "--out is for submissions, and their folder is not named";
        return Err(GradeError::usage(why, "./grade.sh SUBMISSIONS --out DIR"));
    };
    let folder = Path::new(folder);
    let out = ledger.folder().to_owned();
    if Term::read(&out.join(DEADLINES), ledger.cache())?.is_some() {
        let why = format!("`{}` is the folder of a term", out.display());
        return Err(GradeError::usage(
            why,
            "the same command with the deadline's --out, and then `merge`",
        ));
    }
    let before = publish::lines(ledger)?;
    let old = Settings::read(&out.join(SETTINGS))?;
    let flags = recall::flags(args, old.as_ref());
    let request = Request {
        submissions: folder,
        results: &out,
        earlier: &before,
        roster: args.roster.as_deref(),
        kept_roster: &out.join(ROSTER),
        overruled_roster: old.as_ref().and_then(|old| old.overruled_roster.as_deref()),
        reads_names: flags.reads_names,
    };
    let Course {
        entries,
        roster,
        overruled_roster,
        is_one,
        is_class,
        is_whole,
        outdated,
        choices,
        todos,
        with_new_days,
    } = Course::list(&request)?;
    let results = recall::Folder {
        path: &out,
        settings: old.as_ref(),
        lines: &before,
        is_graded_whole: is_whole,
        entries: &entries,
    };
    let (plan, settings) = results.recall(args, words)?;
    if let Some(wanted) = &args.column {
        publish::name_column(ledger, roster.as_ref(), wanted)?;
    }
    publish::scale::remember(ledger, roster.as_ref(), args.scaling.choice())?;
    let (mut groups, shard) = groups::choose(folder, entries, is_one, args.shard, args.shards)?;
    if shard.is_some() && !is_one && old.is_none() && settings.has_own_secret() {
        return Err(secret::not_shared());
    }
    let sent_count = groups.iter().filter(|group| group.is_sent()).count();
    if args.autolab && sent_count != 1 {
        let why = format!("--autolab is for one submission, and there are {sent_count}");
        let instead = "the same command without it; DIR/NAME/autolab.json has each one's line";
        return Err(GradeError::usage(why, instead));
    }
    let sandbox = Sandbox::for_submissions(flags.sandbox, flags.require_sandbox)?;
    let runner = Runner::open(plan.grading.file.limits, sandbox)?;
    let mut builder = Builder::prepare(args, &plan, groups.len(), &runner)?;

    if old.is_none() || args.battery.hidden.is_some() || args.battery.grading.is_some() {
        builder.check_hidden_tests(args.battery.hidden.is_some())?;
    }
    if settings.has_own_secret() {
        secret::keep(&plan.seeds, &out)?;
    }
    let setting = Setting::new(&plan, sandbox, ledger, &builder.framework, shard)?;
    groups.retain(|group| match &group.first.work {
        Work::Kept(earlier) => setting.can_grade_again(earlier),
        _ => true,
    });
    let (students, built_count) = grade_groups(&groups, &before, &setting, &mut builder, &runner)?;
    let shown = students.iter().filter(|it| !is_one || !it.report.status.is_absent());
    let mut shown: BTreeMap<String, Report> =
        shown.map(|it| (it.entry.name.clone(), it.report.clone())).collect();
    let cpu = cpu_text(&runner, built_count);
    // After an interruption, keep the folder's earlier final results. If it has none, publish the
    // points so far, because an autograder with a time limit reads them.
    if interrupted() && before.iter().any(Report::is_final) {
        print_table(args, &out, shown, cpu)?;
        remark!("note    no result in `{}` has changed; the finished runs are kept", out.display());
        return Ok(exit_code::INTERRUPTED);
    }

    let mut settings =
        Settings { hidden_hash: builder.framework.hidden_hash(), overruled_roster, ..settings };
    let export = roster.as_ref().filter(|it| it.path != out.join(ROSTER)).map(Roster::fingerprint);
    roster.map_or(Ok(()), |roster| ledger.write(ROSTER, &roster.bytes))?;
    outdated.iter().try_for_each(|name| ledger.remove(name))?;
    let outcome = changes::include(students, ledger, &mut settings.outdated)?;
    settings.outdated.retain(|_, doubt| *doubt != Doubt::NewDaysLate);
    if plan.grading.late().is_some() {
        for name in with_new_days {
            settings.outdated.entry(name).or_insert(Doubt::NewDaysLate);
        }
    }
    ledger.write(SETTINGS, &settings.bytes())?;
    let outcome = Outcome {
        export,
        choices,
        todos: [todos, outcome.todos].concat(),
        download: is_class.then(|| folder.to_owned()),
        named: (!is_class).then(|| sent_names(&groups)),
        names_column: args.column.is_some(),
        overwrites: args.overwrite,
        ..outcome
    };
    let published = publish::publish(ledger, &before, outcome)?;
    for report in &published.reports {
        if let Some((name, own)) = shown.remove_entry(&report.submission) {
            shown.insert(name, own.decided(&report.decision));
        }
    }
    let code = print_table(args, &out, shown, cpu)?;
    published.print();
    Ok(code)
}

/// Prints the table of the students that this command has graded, and returns the exit code.
fn print_table(
    args: &GradeArgs,
    out: &Path,
    reports: BTreeMap<String, Report>,
    cpu: Option<String>,
) -> Result<u8, GradeError> {
    let reports: Vec<Report> = reports.into_values().collect();
    print::out(class::text(&reports));
    if let [report] = &reports[..] {
        print::out(terminal::lost_points(&report.with_runs()?, &out.join(&report.submission)));
    }
    if let Some(cpu) = cpu {
        say!("{cpu}");
    }
    if args.autolab
        && let Some(report) = reports.iter().find(|report| !report.status.is_absent())
    {
        say!("{}", autolab::line(report));
    }
    Ok(results::worst_code(&reports))
}

/// Builds and runs the upload of each group. Also returns the number of builds.
fn grade_groups<'a>(
    groups: &'a [Group],
    before: &[Report],
    setting: &Setting<'_>,
    builder: &mut Builder<'_>,
    runner: &Runner,
) -> Result<(Vec<Graded<'a>>, usize), GradeError> {
    let mut submissions = Vec::new();
    let mut places = Vec::new();
    for group in groups {
        let (mut submission, place) = Submission::take(&group.first, setting)?;
        submission.first_error.take().map_or(Ok(()), Err)?;
        submissions.push(submission);
        places.push((&group.first, place));
    }
    changes::announce(&places);
    builder.warn(&submissions)?;
    let (submissions, built_count) = batches::grade(submissions, before, setting, builder, runner)?;

    let mut students = Vec::new();
    for ((submission, group), (entry, place)) in submissions.into_iter().zip(groups).zip(places) {
        for entry in &group.others {
            let (report, place) = submission.share(&place, entry, setting)?;
            students.push(Graded { entry, report: report.abridged(), place });
        }
        students.push(Graded { entry, report: submission.report.abridged(), place });
    }
    Ok((students, built_count))
}

/// The CPU time that each submission needed, so that a course can plan the next grading. `None` if
/// no submission was built.
fn cpu_text(runner: &Runner, built_count: usize) -> Option<String> {
    let [build, virtual_s, real_s] = [None, Some(ClockKind::Virtual), Some(ClockKind::Real)]
        .map(|clock| runner.cpu_of(clock).as_secs_f64() / built_count as f64);
    (built_count > 0).then(|| {
        format!(
            "CPU seconds for each submission: {build:.1} to build, {virtual_s:.1} under the virtual clock, \
             {real_s:.1} under the real clock"
        )
    })
}
