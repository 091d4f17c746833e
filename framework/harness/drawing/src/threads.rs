//! The threads that wait for each other's locks when a run fails.

use lab_picture::{Place, Thread};
use labrt_host::watch::ThreadReport;
use labrt_host::{RunError, RunErrorKind};

/// A picture with more threads would be hard to read.
const THREADS_MAX: usize = 8;

/// Returns the threads that wait while holding a lock that others need, together with those others
/// and with the threads that they wait for. Empty if no thread blocks another.
pub(crate) fn threads(failure: &RunError) -> Vec<Thread> {
    let reports = &failure.threads;
    let needs = |report: &ThreadReport, other: &ThreadReport| {
        report.waits.as_ref().is_some_and(|wait| wait.needs_threads.contains(&other.number))
    };
    let is_needed = |report: &ThreadReport| reports.iter().any(|other| needs(other, report));
    let is_deadlock = failure.kind == RunErrorKind::DeadlockCycle;
    let is_stuck = |it: &&ThreadReport| {
        it.waits.is_some() && is_needed(it) && (is_deadlock || !it.holds.is_empty())
    };
    let mut shown: Vec<(&ThreadReport, usize)> =
        reports.iter().filter(is_stuck).map(|it| (it, 0)).collect();
    let needed = reports.iter().filter(|it| shown.iter().any(|(stuck, _)| needs(stuck, it)));
    let needed: Vec<_> =
        needed.filter(|thread| !is_stuck(thread)).map(|thread| (thread, 0)).collect();
    shown.extend(needed);

    // Threads that only wait for the same thread are shown as one.
    let stuck = shown.clone();
    for report in
        reports.iter().filter(|it| !stuck.iter().any(|(other, _)| other.number == it.number))
    {
        let Some((holder, _)) = stuck.iter().find(|(other, _)| needs(report, other)) else {
            continue;
        };
        match shown[stuck.len()..].iter_mut().find(|(other, _)| needs(other, holder)) {
            Some((_, more)) => *more += 1,
            None => shown.push((report, 0)),
        }
    }
    shown.truncate(THREADS_MAX);
    let thread = |&(report, more): &(&ThreadReport, usize)| {
        let needed = shown.iter().enumerate().filter(|(_, (other, _))| needs(report, other));
        let machine = report.machine.as_deref().unwrap_or("the test");
        Thread {
            name: format!("{} of {machine}", report.name),
            more,
            holds: report.holds.iter().map(|taken_at| place(*taken_at)).collect(),
            waits: report.waits.as_ref().map_or("can run", |wait| wait.verb()).to_owned(),
            waits_at: report.waits.as_ref().map(|wait| place(wait.place)),
            needs: needed.map(|(place, _)| place).collect(),
        }
    };
    shown.iter().map(thread).collect()
}

fn place(place: labrt_host::Place) -> Place {
    Place { line: format!("{}:{}", place.file(), place.line()), source: String::new() }
}
