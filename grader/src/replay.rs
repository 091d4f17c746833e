//! Repeats one run, and compares it with the first time.

use colored::control::SHOULD_COLORIZE;
use lab_picture::{Picture, View};
use lab_record::Clock;

use crate::battery;
use crate::cli::ReplayArgs;
use crate::error::GradeError;
use crate::log::{self, Head};
use crate::run::report::RunReport;
use crate::run::runner::{Purpose, Runner};
use crate::run::verdict::Verdict;
use crate::sandbox::Sandbox;
use crate::source::plan::{Run, hash_text};
use crate::source::selection::select;
use crate::view::files;
use crate::view::terminal::paint;
use crate::{exit_code, print};

/// How many lines the failure needs below the story.
const ROOM_FOR_FAILURE: usize = 14;
/// The smallest number of lines for a story, however low the terminal is.
const LINES_MIN: usize = 20;

/// Repeats the run that the flags name, prints its result, and compares its event hash with the
/// expected one.
pub(crate) fn replay(args: &ReplayArgs) -> Result<u8, GradeError> {
    let grading = args.battery.grading()?;
    let tests = select(std::slice::from_ref(&args.test), &grading)?;
    let [test] = tests.as_slice() else {
        let (count, names) = (tests.len(), tests.join(", "));
        let why =
            format!("`{}` is not a single test\n  it names {count} tests: {names}", args.test);
        return Err(GradeError::usage(why, "the same command with the full name of one of them"));
    };
    let run = Run { test: test.clone(), clock: args.clock, seed: args.seed };
    let expected = args.expect.map(hash_text);
    let battery = battery::open(&args.battery, &grading, false)?;
    let runner = Runner::open(grading.file.limits, Sandbox::PLAIN)?;
    let head = Head::of_battery(&battery, args.clock)?;
    let Some(finished) = runner.make_alone(&battery, &run, Purpose::Verdict) else {
        return Ok(exit_code::INTERRUPTED);
    };
    let (description, code) = describe(&finished.report, expected.as_deref(), &head.version());
    let folder = log::latest(&args.battery.place.workspace, "replay");
    log::write(&folder, head, std::slice::from_ref(&finished.report));
    let mut text = String::new();
    if finished.report.verdict != Verdict::Pass || args.all || args.picture.is_some() {
        text = match runner.picture(&battery, &finished.report) {
            Ok(mut picture) => {
                if args.battery.battery.is_none() {
                    picture.add_sources_of(&args.battery.place.workspace);
                }
                as_story(&picture, args)?
            }
            Err(why) => format!("story   none: {why}\n"),
        };
    }
    text.push_str(&description);
    print::out(text);
    Ok(code)
}

/// The story for the terminal. Also writes the picture to a file if the user asked for that.
fn as_story(picture: &Picture, args: &ReplayArgs) -> Result<String, GradeError> {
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
    let mut text = lab_picture::story(picture, &view);
    text.push('\n');
    if let Some(file) = &args.picture {
        let is_page = file.extension().is_some_and(|extension| extension == "html");
        let written = if is_page { lab_picture::page(picture) } else { picture.to_json() };
        files::write_text(&written, file)?;
        text.push_str(&format!("picture {}\n", file.display()));
    }
    Ok(text)
}

/// The text about the run, and the exit code.
fn describe(result: &RunReport, expected: Option<&str>, version: &str) -> (String, u8) {
    let hash = result.event_hash.as_deref();
    let of_run = format!("event hash {}, {version}", hash.unwrap_or("none"));
    let same = match (expected, result.clock) {
        (Some(expected), _) if hash != Some(expected) => {
            return (not_reproduced(result, expected, &of_run), exit_code::NOT_REPRODUCED);
        }
        (Some(_), _) => "as expected: every event of the run is the same",
        (None, Clock::Virtual) => "not known: say what it was with --expect",
        (None, Clock::Real) => "not known: runs under the real clock differ",
    };
    let headline = match result.verdict {
        Verdict::Pass => format!("{} passed", result.test),
        verdict => {
            let is_told_below = |line: &&str| line.starts_with("version ");
            let lines: Vec<&str> = result.text.lines().filter(|it| !is_told_below(it)).collect();
            paint(verdict, &lines.join("\n"))
        }
    };
    let text = format!("{headline}\nversion {of_run}\nsame    {same}\n");
    (text, exit_code::of_verdict(result.verdict))
}

/// The text deliberately does not say whether the run passed: readers would take that as the
/// answer.
fn not_reproduced(result: &RunReport, expected: &str, of_run: &str) -> String {
    let why = match result.clock {
        Clock::Virtual => "another build or platform",
        Clock::Real => "runs under the real clock differ",
    };
    format!(
        "{} did not reproduce: {why}\n  {} clock, seed {}\n  \
         expected event hash {expected}\n  this run {of_run}\n\
         run     the same command with the build that made the report\n\
         means   this says nothing about the earlier run\n",
        result.test, result.clock, result.seed,
    )
}
