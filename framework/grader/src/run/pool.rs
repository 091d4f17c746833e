//! The pool of workers that does all runs, and repeats undecided ones.

use crossbeam_channel::bounded;
use parking_lot::Mutex;

use crate::error::GradeError;
use crate::run::open_files::make_room_for;
use crate::run::plan::default_parallel_runs;
use crate::run::supervise::again_while_refused;
use crate::support::interrupt::interrupted;

/// Calls `make` for each task, `width` at once, and passes each result and the number of its attempt
/// to `on_result`, which returns whether the run is decided. Undecided runs are repeated after all
/// others, up to three times: twice with a few at once, and then one at a time.
///
/// `make` returns `None` if the user interrupted it. An error means that no thread can be started.
pub(crate) fn run_all<T: Send, R: Send>(
    width: usize,
    mut tasks: Vec<T>,
    is_needed: impl Fn(&T) -> bool + Sync,
    make: impl Fn(&T) -> Option<R> + Sync,
    mut on_result: impl FnMut(&T, R, u32) -> bool,
) -> Result<(), GradeError> {
    // Undecided runs mostly sleep. One at a time, they would take many minutes.
    let few = width.min(default_parallel_runs().real_clock);
    for (attempt, width) in (1..).zip([width, few, few, 1]) {
        let due = std::mem::take(&mut tasks);
        let work = |task| Some((make(&task)?, task));
        let width = width.min(due.len());
        in_parallel(width, due.into_iter().filter(&is_needed), work, |(result, task)| {
            if !on_result(&task, result, attempt) {
                tasks.push(task);
            }
            true
        })?;
    }
    Ok(())
}

/// Lets `width` workers do the tasks, and calls `take` with each result. `take` returns whether to
/// continue. A worker stops if `work` returns `None`, or if the user interrupts. An error means
/// that there is not even one worker.
pub(crate) fn in_parallel<T: Send, R: Send>(
    width: usize,
    tasks: impl Iterator<Item = T> + Send,
    work: impl Fn(T) -> Option<R> + Sync,
    mut take: impl FnMut(R) -> bool,
) -> Result<(), GradeError> {
    let width = make_room_for(width.min(tasks.size_hint().1.unwrap_or(usize::MAX)));
    let tasks = Mutex::new(Some(tasks));
    let next = || if interrupted() { None } else { tasks.lock().as_mut()?.next() };
    // The channel has no buffer, so a worker cannot run ahead of `take`, and stops soon after
    // `take` returns false.
    let (results, inbox) = bounded(0);
    std::thread::scope(|scope| {
        for number in 0..width {
            let start = || {
                let work = &work;
                let results = results.clone();
                std::thread::Builder::new().spawn_scoped(scope, move || {
                    while let Some(result) = next().and_then(work) {
                        if results.send(result).is_err() {
                            break;
                        }
                    }
                })
            };
            if number == 0 {
                again_while_refused(start).map_err(GradeError::NoProcess)?;
            } else if start().is_err() {
                break; // fewer workers do the same work
            }
        }
        drop(results);
        for result in inbox {
            if !take(result) {
                *tasks.lock() = None;
            }
        }
        Ok(())
    })
}

#[cfg(test)]
mod tests {
    use std::collections::HashSet;
    use std::thread;

    use super::*;

    #[test]
    fn an_undecided_run_is_repeated_three_times_and_the_last_time_alone() {
        let mut workers = [const { Vec::new() }; 4];
        let make = |_: &u32| Some(thread::current().id());
        // A task is the number of the attempt that decides it.
        let on_result = |task: &u32, worker, attempt| {
            workers[attempt as usize - 1].push(worker);
            *task == attempt
        };
        run_all(8, [1, 2, 3, 4, 5].repeat(100), |_| true, make, on_result).expect("threads");
        assert_eq!(workers.each_ref().map(Vec::len), [500, 400, 300, 200]);
        assert_eq!(workers[3].iter().collect::<HashSet<_>>().len(), 1, "one worker did them all");
    }
}
