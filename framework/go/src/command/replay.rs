//! Repeats one run, and shows what happened in it.

use std::time::Duration;

use lab_picture::{Kind, Picture, View};
use lab_report::seconds;

use super::solution::Solution;
use crate::error::{Error, FAILED, INCONCLUSIVE, NOT_REPRODUCED, NOTHING_SELECTED, PASSED};
use crate::report::{Severity, say};
use crate::run::WorkerResult;

const LINES_MAX: usize = 60;
/// The width of the trace in a file or a pipe.
const WIDTH: usize = 240;

pub(super) fn run(solution: &Solution<'_>, seed: u64) -> Result<u8, Error> {
    let skipped = |reason: &str| {
        say(format!("skipped {reason}"));
        Ok(NOTHING_SELECTED)
    };
    if let Some((_, skip)) = solution.skipped.first() {
        if solution.demanded.is_empty() {
            return skipped(&skip.reason);
        }
        say(format!("failed  {}", skip.reason));
        return Ok(FAILED);
    }
    let cli = solution.cli;
    let test = solution.tests[0];
    let summary = match solution.subject(test).run_with_picture(test, seed)? {
        WorkerResult::Finished(summary) => summary,
        WorkerResult::Skipped(reason) => return skipped(reason),
        WorkerResult::Interrupted => return Ok(INCONCLUSIVE),
    };
    let hash = summary.event_hash.map_or("none".to_owned(), |hash| format!("{hash:016x}"));
    if let Some(expected) = cli.expect.filter(|it| Some(*it) != summary.event_hash) {
        say(format!(
            "{} did not reproduce: the event hash is {hash}, and not {expected:016x}",
            test.name
        ));
        say("means   the sources, the Go release or the lab differ from those of the earlier run");
        return Ok(NOT_REPRODUCED);
    }
    let written = solution.write_picture(test, seed, &summary)?;
    if let Some((picture, _)) = &written
        && cli.prints
    {
        list_prints(picture);
    } else if let Some((picture, _)) = &written {
        let view = View {
            width: console::Term::stdout()
                .size_checked()
                .map_or(WIDTH, |(_, columns)| columns.into()),
            lines_max: (!cli.all).then_some(LINES_MAX),
            every_message: cli.all,
            server: None,
            term: None,
            index: None,
            is_colored: console::colors_enabled(),
        };
        crate::report::say_styled(format!("\n{}", lab_picture::trace(picture, &view)));
    }
    match &summary.failure {
        Some(failure) => say(solution.present(test, seed, failure)),
        None => say(format!("{} passed", solution.edition.label(test))),
    }
    for note in &summary.notes {
        say(format!("note    {}", solution.wording(test).text(&note.gist())));
    }
    written.iter().for_each(|(_, file)| say(format!("picture {}", file.display())));
    say(format!("version event hash {hash}"));
    Ok(summary.failure.as_ref().map_or(PASSED, |it| Severity::new(test, it).exit_code()))
}

/// Lists the solution's print output in full, because the columns of a trace cut long lines.
fn list_prints(picture: &Picture) {
    if picture.left_out > 0 {
        say("note    the run is long, so earlier prints may be missing");
    }
    for event in picture.events.iter().filter(|it| it.kind == Kind::Print) {
        let who = if event.lane < picture.servers {
            format!("server {}", event.lane)
        } else {
            "a clerk".to_owned()
        };
        say(format!("{:>9}  {who}  {}", seconds(Duration::from_micros(event.at)), event.words));
    }
}
