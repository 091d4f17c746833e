//! Makes a verdict from the end of a process and from its record.
//!
//! A run passes only if the harness's own record says so. An exit code is no proof, because the
//! code under test can choose it. As soon as the record is there, the exit code does not count
//! against the run either: the harness was done.

use lab_record::{MissedLimit, OWN_THREADS_MIN, Order, Overload, Record, RecordError, RunSummary};
use lab_report::{Fact, FactKind, Failure, FailureKind, busy_loop_notice};

use crate::run::plan::Run;
use crate::run::supervise::{EndedRun, Limit, Output, RunEnd};
use crate::sandbox::how_it_ended;
use crate::support::text::is_invisible;

/// The outcome of a run. The harness's record supplies it, or the grader if there is no record.
pub(crate) use lab_report::Verdict;

/// A verdict, and the reasons for it.
#[derive(Clone, Debug)]
pub(crate) struct Judgement {
    pub(crate) verdict: Verdict,
    /// Why the run did not pass.
    pub(crate) failure: Option<Failure>,
    /// The record, if the grader accepted it.
    pub(crate) record: Option<Record>,
}

/// The grader shows this many lines from the output of a dead process.
const LINES_SHOWN: usize = 12;

/// Judges a run. Returns `None` if the user interrupted it: there is no result to judge.
pub(crate) fn judge(run: &Run, order: &Order, ended: &EndedRun) -> Option<Judgement> {
    match Record::parse(&ended.record, order) {
        Ok(record) => Some(trusted(run, record, ended)),
        Err(_) if matches!(ended.end, RunEnd::Interrupted) => None,
        Err(error) => Some(not_completed(run, ended, &error)),
    }
}

/// The judgement of a run whose process could not be started.
pub(crate) fn not_started(run: &Run, error: &std::io::Error) -> Judgement {
    let headline = "its process could not be started";
    let fact = format!("the system says: {error}");
    let meaning = "this says nothing about the code under test";
    own(run, Verdict::FrameworkError, FailureKind::LabError, headline, &[&fact], None, meaning)
}

/// The judgement of a run that has a valid record.
fn trusted(run: &Run, record: Record, ended: &EndedRun) -> Judgement {
    let verdict = record.summary.outcome;
    if verdict == Verdict::Inconclusive
        && let Some(why) = cause_in_run(&record, ended)
    {
        return no_excuse(run, record, &why);
    }
    let failure = (verdict != Verdict::Pass).then(|| harness_failure(run, &record.summary));
    Judgement { verdict, failure, record: Some(record) }
}

/// The failure that the harness has found, cleaned for display. Its replay command is replaced with
/// the grader's, which includes the expected event hash.
pub(super) fn harness_failure(run: &Run, summary: &RunSummary) -> Failure {
    let mut failure = summary.failure.clone().unwrap_or_default();
    failure.change_texts(|text| *text = clean(text));
    let test = run.test.clone();
    let replay = run.replay(summary.event_hash);
    Failure { test, outcome: summary.outcome, replay, ..failure }
}

/// Returns a reason if the code under test made its own run inconclusive, by starting processes or
/// too many threads. The harness cannot detect all of these cases itself.
fn cause_in_run(record: &Record, ended: &EndedRun) -> Option<String> {
    let own_cpu = record.summary.lateness.map(|overload| overload.own_cpu);
    let children_cpu = own_cpu.map(|own_cpu| ended.used.cpu.saturating_sub(own_cpu));
    if ended.used.processes_max > 0 {
        return Some("it started processes, which no Raft needs".to_owned());
    }
    if ended.used.tasks_max >= OWN_THREADS_MIN {
        return Some(format!("it had {} threads", ended.used.tasks_max));
    }
    let children_cpu = children_cpu.filter(|cpu| Overload::is_self_made(*cpu, ended.wall))?;
    Some(format!("processes that it started used {:.1} s of CPU time", children_cpu.as_secs_f64()))
}

/// Turns an inconclusive run into an aborted one, because the code under test caused the overload.
fn no_excuse(run: &Run, record: Record, why: &str) -> Judgement {
    let headline = "the code under test prevented a decision";
    let reported = harness_failure(run, &record.summary);
    let reported_facts = reported.facts.iter().map(|fact| fact.words.as_str());
    let facts: Vec<&str> = [why, &reported.symptom].into_iter().chain(reported_facts).collect();
    let meaning = "a run does not pass if its own code prevents a decision";
    let judgement =
        own(run, Verdict::Aborted, FailureKind::PreventedDecision, headline, &facts, None, meaning);
    Judgement { record: Some(record), ..judgement }
}

/// The judgement of a run that has no valid record.
fn not_completed(run: &Run, ended: &EndedRun, error: &RecordError) -> Judgement {
    const FORGED: &str = "other code than the harness wrote to its private pipe";
    let (headline, meaning) = match &ended.end {
        RunEnd::ByItself(status) => {
            let end = how_it_ended(*status);
            let meaning = match (error, status.code()) {
                (RecordError::Unfinished(_), Some(_)) => {
                    "only the harness's record counts; an exit code does not"
                }
                (RecordError::Unfinished(_), None) => {
                    "the code under test ended its process: an abort, a full stack, or too little \
                     memory"
                }
                _ => FORGED,
            };
            (format!("the process ended with {end} before the test was over"), meaning.to_owned())
        }
        // A record came, but the grader did not accept it.
        RunEnd::AfterItsRecord | RunEnd::Interrupted => {
            ("the process ended without a valid record".to_owned(), FORGED.to_owned())
        }
        RunEnd::AtLimit(limit) => {
            let headline = format!("stopped at its limit of {}", limit.name());
            let meaning = match limit {
                Limit::Wall(missed) if missed.excuses_hang() => {
                    return starved(run, &headline, missed);
                }
                Limit::Wall(_) if !cfg!(target_os = "linux") => {
                    "it loops or waits forever; the grader measures no CPU time on this system"
                        .to_owned()
                }
                Limit::Wall(missed) => {
                    format!("it used {:.1} s of CPU time, and hung", missed.own_cpu.as_secs_f64())
                }
                Limit::Cpu { .. } => "a loop that does not end, or far too much work".to_owned(),
                Limit::Memory { bytes, .. } => {
                    format!("it held {} MiB: something grows forever", bytes >> 20)
                }
                Limit::Output { .. } => {
                    "a loop that prints; under the virtual clock, print less than every step"
                        .to_owned()
                }
            };
            (headline, meaning)
        }
    };
    let fact = format!("{error}; it ran for {:.2} s", ended.wall.as_secs_f64());
    let mut judgement = own(
        run,
        Verdict::Aborted,
        kind_of_end(&ended.end),
        &headline,
        &[&fact],
        Some(&ended.output),
        &meaning,
    );
    let printed = clean(&String::from_utf8_lossy(&ended.output.shortened()));
    if let (RunEnd::ByItself(_), RecordError::Unfinished(_), Some(failure)) =
        (&ended.end, error, &mut judgement.failure)
        && failure.take_last_output(&printed).is_some()
    {
        failure.facts.insert(0, setting(run));
        failure.output.clear();
        failure.means =
            Some("the lab cannot end such a thread, so it has ended the process".to_owned());
    }
    if let (RunEnd::AtLimit(_), Some(failure)) = (&ended.end, &mut judgement.failure) {
        let notice = busy_loop_notice(&printed);
        failure.facts.extend(notice.map(|text| Fact::citing(FactKind::Seen, &text)));
    }
    judgement
}

fn kind_of_end(end: &RunEnd) -> FailureKind {
    match end {
        RunEnd::AtLimit(Limit::Wall(_)) => FailureKind::WallLimit,
        RunEnd::AtLimit(Limit::Cpu { .. }) => FailureKind::CpuLimit,
        RunEnd::AtLimit(Limit::Memory { .. }) => FailureKind::MemoryLimit,
        RunEnd::AtLimit(Limit::Output { .. }) => FailureKind::OutputLimit,
        RunEnd::ByItself(_) | RunEnd::AfterItsRecord | RunEnd::Interrupted => {
            FailureKind::ProcessEnded
        }
    }
}

/// The judgement of a run that hit its wall-clock limit because the machine was overloaded.
fn starved(run: &Run, headline: &str, missed: &MissedLimit) -> Judgement {
    let waited = missed.lost.saturating_sub(missed.own_cpu);
    let fact = format!("a thread waited {:.1} s for a core that others used", waited.as_secs_f64());
    let meaning = "the machine was too busy; this says nothing about the code under test";
    own(run, Verdict::Inconclusive, FailureKind::Overloaded, headline, &[&fact], None, meaning)
}

/// A judgement by the grader itself.
fn own(
    run: &Run,
    verdict: Verdict,
    kind: FailureKind,
    headline: &str,
    facts: &[&str],
    output: Option<&Output>,
    meaning: &str,
) -> Judgement {
    let facts = facts.iter().map(|text| Fact::new(FactKind::Seen, *text));
    let failure = Failure {
        kind: Some(kind),
        facts: [setting(run)].into_iter().chain(facts).collect(),
        replay: run.replay(None),
        output: output.map_or(Vec::new(), last_lines),
        means: Some(meaning.to_owned()),
        ..Failure::new(&run.test, verdict, headline)
    };
    Judgement { verdict, failure: Some(failure), record: None }
}

fn setting(run: &Run) -> Fact {
    Fact::new(FactKind::Setting, format!("{} clock, seed {}", run.clock, run.seed))
}

fn last_lines(output: &Output) -> Vec<String> {
    let (lines, before) = output.last_lines(LINES_SHOWN);
    let title = match before {
        _ if output.byte_count == 0 => "none".to_owned(),
        Some(0) => "everything that it printed".to_owned(),
        Some(before) => format!("the last lines, after {before} others"),
        None => format!("the last lines of {} bytes", output.byte_count),
    };
    let short =
        |line: String| clean(&line).chars().take(200).collect::<String>().trim_end().to_owned();
    [title].into_iter().chain(lines.into_iter().map(short)).collect()
}

/// Makes text from a process safe to show: replaces control and invisible characters, which could
/// move the cursor or change colours, and removes this machine's folders from paths.
pub(crate) fn clean(text: &str) -> String {
    let shown = |symbol: char| match symbol {
        '\n' => '\n',
        '\t' => ' ',
        symbol if symbol.is_control() || is_invisible(symbol) => '\u{fffd}',
        symbol => symbol,
    };
    // In a container, the toolchain is often outside the home folder.
    let homes =
        ["HOME", "CARGO_HOME", "RUSTUP_HOME"].map(|name| std::env::var(name).unwrap_or_default());
    homes.iter().fold(text.chars().map(shown).collect(), |text, home| without_folders(&text, home))
}

/// Shortens the paths in `text`. `home` becomes `~`. A submission is compiled in a copy of the
/// framework, and paths become relative to that copy:
/// `/srv/lab/target/grading/lab-grader-1a2b/.tmp3c4d/raft/src/log.rs` becomes `raft/src/log.rs`.
fn without_folders(text: &str, home: &str) -> String {
    let text = if home.len() < 2 { text.to_owned() } else { text.replace(home, "~") };
    let mut pieces = text.split(crate::support::scratch::PREFIX);
    let mut short = pieces.next().unwrap_or_default().to_owned();
    for piece in pieces {
        let is_of_path = |symbol: char| !symbol.is_whitespace() && !"'\"`(".contains(symbol);
        short.truncate(short.trim_end_matches(is_of_path).len());
        short.push_str(piece.splitn(3, '/').last().unwrap_or_default());
    }
    short
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn folders_of_this_machine_are_in_no_report() {
        let text = "f at target/grading/lab-grader-1a2b/.tmp3c4d/raft/src/log.rs:69\n\
                    see '/srv/lab/target/grading/lab-grader-1a2b/.tmp3c4d/target/long.txt' and \
                    /home/ann b/.cargo/registry/serde.rs, raft/src/lib.rs:1";
        let short = "f at raft/src/log.rs:69\nsee 'target/long.txt' and ~/.cargo/registry/serde.rs, \
                     raft/src/lib.rs:1";
        assert_eq!(without_folders(text, "/home/ann b"), short);
        assert_eq!(without_folders("/x", "/"), "/x", "a home that is the root folder");
    }
}
