//! Repeats one run, and compares its result with that of the original run.

use std::path::Path;

use colored::control::SHOULD_COLORIZE;
use lab_picture::{Picture, View};
use lab_record::ClockKind;
use lab_report::after_one_seed;

use crate::build::base::Base;
use crate::build::compile::CargoProfile;
use crate::commands::cli::ReplayArgs;
use crate::commands::follow_up::{FollowUp, warnings};
use crate::commands::one_submission::build_in_sandbox;
use crate::error::GradeError;
use crate::exit_code;
use crate::lab::points::{Grading, part_of};
use crate::reports::files;
use crate::reports::terminal::{paint, picture_line};
use crate::results::{self, Entry, Head, Report};
use crate::run::plan::{Run, hash_text};
use crate::run::report::RunReport;
use crate::run::runner::{FinishedRun, Purpose, Runner};
use crate::run::verdict::Verdict;
use crate::support::print;
use crate::support::print::{remark, some_of};

/// How many lines the failure needs below the trace.
const ROOM_FOR_FAILURE: usize = 14;
/// The minimum number of lines for a trace, however small the terminal is.
const LINES_MIN: usize = 20;

/// The number of columns in the file of `--trace`.
const TRACE_WIDTH: usize = 240;

/// The known facts of the original run.
struct Expected {
    hash: Option<String>,
    /// The verdict is compared too, because a log has no hash for a process that died, or for a
    /// stress run that passed.
    verdict: Option<Verdict>,
}

impl Expected {
    fn in_log(results: &Path, run: &Run) -> Result<Self, GradeError> {
        let mut found = None;
        let mut has_passed = false;
        let head = results::read(results, |entry| match entry {
            Entry::Run(logged) if logged.run.run() == *run => found = Some(logged.run),
            Entry::Passed(test, seeds) => {
                has_passed |= test == run.test && seeds.contains(run.seed)
            }
            Entry::Run(_) => {}
        })?;
        match found {
            Some(found) => Ok(Expected { hash: found.event_hash, verdict: Some(found.verdict) }),
            None if has_passed && head.clock == Some(run.clock) => {
                Ok(Expected { hash: None, verdict: Some(Verdict::Pass) })
            }
            None => {
                let Run { test, clock, seed } = run;
                let why =
                    format!("it has no run of {test} with seed {seed} under the {clock} clock");
                Err(GradeError::NotRead { path: results.to_owned(), why })
            }
        }
    }

    /// Describes the expectation that `result` does not meet, if there is one.
    fn contradicted_by(&self, result: &RunReport) -> Option<String> {
        match (&self.hash, self.verdict) {
            (Some(hash), _) if result.event_hash != self.hash => Some(format!("event hash {hash}")),
            (_, Some(verdict)) if verdict != result.verdict => {
                Some(format!("the verdict {verdict}"))
            }
            _ => None,
        }
    }
}

/// Repeats the run that the flags name, prints its result, and compares its event hash with the
/// expected one.
pub(crate) fn replay(args: &ReplayArgs) -> Result<u8, GradeError> {
    let code = args.code();
    let grading = code.grading()?;
    let results = code.results();
    let run = choose_run(args, &grading, results)?;
    let tests = std::slice::from_ref(&run.test);
    let from_flag = Expected { hash: args.expect.map(hash_text), verdict: None };
    let expected = match (&args.results, results) {
        (Some(named), _) => Expected::in_log(named, &run)?,
        // The log may lack the run: a student may have found a seed that the grading did not use.
        (None, Some(own)) if args.expect.is_none() && args.fail_on.is_none() => {
            Expected::in_log(own, &run).unwrap_or(from_flag)
        }
        _ => from_flag,
    };
    let sources = code.sources()?;
    let (mut runner, battery) = match &sources {
        Some(sources) => {
            let base = Base::for_few_runs(&args.battery.place.workspace);
            let built = build_in_sandbox(&code, &grading, sources, tests, base)?;
            (built.runner, built.battery)
        }
        None => {
            let battery = args.battery.open(&grading, tests, CargoProfile::Dev)?;
            let mut runner = Runner::for_own_code(grading.file.limits)?;
            runner.is_extended = args.battery.is_extended(tests);
            (runner, battery)
        }
    };
    runner.fails_on.clone_from(&args.fail_on);
    let head = Head::from_battery(&battery, args.clock, args.battery.framework_hash())?;
    let Some(mut finished) = repeat(&mut runner, &battery, &run, &expected) else {
        return Ok(exit_code::INTERRUPTED);
    };
    let quoted = sources.clone().or_else(|| args.battery.sources(tests));
    let follow_up = FollowUp::new(&runner, &battery, &args.battery.place.workspace, quoted);
    let read = |file: &str| follow_up.read(file);
    finished.report.quote(read);
    let (mut description, code) = describe(&finished.report, &expected, &head.version());
    let is_of_working_tree = sources.is_none() && args.battery.battery.is_none();
    if code == exit_code::NOT_REPRODUCED && is_of_working_tree && run.clock == ClockKind::Virtual {
        // The order of a `HashMap` also differs between processor types, so it is always a suspect.
        let seeds_clocks = cfg!(all(target_os = "linux", target_env = "gnu"));
        let input = lab_bans::unseeded_input(&args.battery.place.workspace, seeds_clocks, false);
        description.extend(input.map(|input| format!("likely  {input}\n")));
    }
    let folder = results::latest(&args.battery.place.workspace, "replay");
    results::write(&folder, head, std::slice::from_ref(&finished.report));
    let is_shown = finished.report.verdict != Verdict::Pass || args.all || args.picture.is_some();
    let is_own_failure = sources.is_none() && code == exit_code::FAILED;
    let mut text = String::new();
    if is_shown || args.trace.is_some() {
        match runner.picture(&battery, &finished.report) {
            Ok(mut picture) => {
                picture.add_sources(read);
                if is_shown {
                    text = as_trace(&picture, args)?;
                }
                if let Some(file) = &args.trace {
                    text.push_str(&write_trace(&picture, file)?);
                }
                if is_own_failure && args.picture.is_none() {
                    description +=
                        &picture_line(Some(&follow_up.write_picture(&run.test, picture)));
                }
            }
            Err(why) => text = format!("trace   none: {why}\n"),
        }
    }
    text.push_str(&description);
    if code == exit_code::FAILED {
        text.push_str(&finished.report.failure().rule_line());
    } else if code == exit_code::ALL_PASSED && sources.is_none() {
        for (run, note) in warnings(std::iter::once(&finished.report)) {
            text.push_str(&follow_up.warning(run, &note));
        }
        text.push_str(&after_one_seed(&[part_of(&run.test)]));
    }
    print::out(text);
    Ok(code)
}

/// Runs the test. If the result is not the expected one, tries again without the user's environment
/// variables, because a grading passes none of them on. Afterwards, `runner` has the variables that
/// the returned run had.
fn repeat(
    runner: &mut Runner,
    battery: &Path,
    run: &Run,
    expected: &Expected,
) -> Option<FinishedRun> {
    let first = runner.make_alone(battery, run, Purpose::Verdict)?;
    let differs = expected.contradicted_by(&first.report).is_some();
    if !differs || run.clock == ClockKind::Real || runner.variables.is_empty() {
        return Some(first);
    }
    let variables = std::mem::take(&mut runner.variables);
    let second = runner.make_alone(battery, run, Purpose::Verdict)?;
    if expected.contradicted_by(&second.report).is_some() {
        runner.variables = variables;
        return Some(first);
    }
    remark!(
        "note    the run differed with your environment variables, so it ran without them, as in a grading"
    );
    Some(second)
}

/// The run that the flags name. Without a seed, the failure with the shortest message in a
/// submission's `results`; failures under the virtual clock come first.
fn choose_run(
    args: &ReplayArgs,
    grading: &Grading,
    results: Option<&Path>,
) -> Result<Run, GradeError> {
    let code = args.code();
    let tests = code.tests(grading)?;
    let Some(seed) = args.seed else {
        let report = results.map(results::report).transpose()?;
        let failures = report.iter().flat_map(Report::runs).filter(|run| run.verdict.is_failure());
        let failures = failures.filter(|run| tests.contains(&run.test));
        let why = if results.is_some() {
            "these results have no such failure"
        } else {
            "--seed N is missing"
        };
        let shortest = failures.min_by_key(|run| (run.clock, run.text.len())).map(RunReport::run);
        return shortest
            .ok_or_else(|| GradeError::usage(why, "the same command with a test and --seed N"));
    };
    let [test] = tests.as_slice() else {
        let words = code.words.join(" ");
        let count = tests.len();
        let names = some_of(&tests);
        let why = format!("`{words}` is not a single test\n  it names {count} tests: {names}");
        return Err(GradeError::usage(why, "the same command with the full name of one of them"));
    };
    Ok(Run { test: test.clone(), clock: args.clock, seed })
}

/// The trace for the terminal. Also writes the picture to a file if the user asked for that.
fn as_trace(picture: &Picture, args: &ReplayArgs) -> Result<String, GradeError> {
    let (width, height) = print::size();
    let view = View {
        width,
        lines_max: (!args.all).then(|| height.saturating_sub(ROOM_FOR_FAILURE).max(LINES_MIN)),
        every_message: args.every_message,
        server: args.server,
        term: args.term,
        index: args.index,
        is_colored: SHOULD_COLORIZE.should_colorize(),
    };
    let mut text = lab_picture::trace(picture, &view);
    text.push('\n');
    if let Some(file) = &args.picture {
        let is_page = file.extension().is_some_and(|extension| extension == "html");
        let written = if is_page { lab_picture::page(picture) } else { picture.to_json() };
        files::write_text(&written, file)?;
        text.push_str(&format!("picture {}\n", file.display()));
    }
    Ok(text)
}

/// Writes the whole trace to `file`, and returns the line that says so.
fn write_trace(picture: &Picture, file: &Path) -> Result<String, GradeError> {
    let view = View {
        width: TRACE_WIDTH,
        lines_max: None,
        every_message: true,
        server: None,
        term: None,
        index: None,
        is_colored: false,
    };
    let text = lab_picture::trace(picture, &view);
    files::write_text(&text, file)?;
    Ok(format!("trace   {}, {} bytes\n", file.display(), text.len()))
}

/// Returns the description of the replayed run, and the exit code.
fn describe(result: &RunReport, expected: &Expected, version: &str) -> (String, u8) {
    let hash = result.event_hash.as_deref();
    let hash_and_version = format!("event hash {}, {version}", hash.unwrap_or("none"));
    if let Some(fact) = expected.contradicted_by(result) {
        return (not_reproduced(result, &fact, &hash_and_version), exit_code::NOT_REPRODUCED);
    }
    let same = match (&expected.hash, result.clock) {
        (Some(_), _) => "as expected: every event of the run is the same",
        (None, _) if expected.verdict.is_some() => "as expected: the run ends as it did before",
        (None, ClockKind::Virtual) => "not known: say what it was with --expect or --results",
        (None, ClockKind::Real) => "not known: runs under the real clock differ",
    };
    let headline = match result.verdict {
        Verdict::Pass => format!("{} passed", result.test),
        verdict => paint(verdict, &result.failure().to_string()),
    };
    let text = format!("{headline}\nversion {hash_and_version}\nsame    {same}\n");
    (text, exit_code::from_verdict(result.verdict))
}

/// The message for a run that differs from the original. It deliberately does not say whether the
/// run passed, because readers would take that for the verdict of the original run.
fn not_reproduced(result: &RunReport, expected: &str, hash_and_version: &str) -> String {
    let why = match result.clock {
        ClockKind::Virtual => "other sources, another build, or an input that no seed decides",
        ClockKind::Real => "runs under the real clock differ",
    };
    format!(
        "{} did not reproduce: {why}\n  {} clock, seed {}\n  \
         expected {expected}\n  this run {hash_and_version}\n\
         run     the same command with the build that made the report\n\
         means   this says nothing about the earlier run\n",
        result.test, result.clock, result.seed,
    )
}
