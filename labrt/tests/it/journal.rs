//! The journal of a run, and `watch!`.

use std::fmt;

use labrt::channel::bounded;
use labrt::sync::{Arc, Mutex};
use labrt::thread;
use labrt::time::Duration;
use labrt_host::watch::{Action, Journal, keep_journal, view_variables};
use labrt_host::{Operation, RunConfig, run};

/// Takes a lock to describe itself.
struct Counter(Mutex<u32>);

impl fmt::Debug for Counter {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}", *self.0.lock())
    }
}

fn count_in_three_threads(seed: u64, journal: Option<Journal>) -> u64 {
    let outcome = run(&RunConfig::virtual_time(seed), move || {
        journal.iter().for_each(keep_journal);
        let counter = Arc::new(Counter(Mutex::new(0)));
        let threads = [(); 3].map(|()| {
            let counter = counter.clone();
            thread::spawn(move || {
                for _ in 0..5 {
                    let mut count = counter.0.lock();
                    *count += 1;
                    thread::yield_now();
                    drop(count);
                    labrt::watch!(counter);
                }
            })
        });
        threads.into_iter().for_each(|thread| thread.join().expect("it does not panic"));
    });
    let hash = outcome.report.event_hash;
    outcome.unwrap();
    hash
}

#[test]
fn a_journal_changes_no_run_even_if_a_watched_value_takes_a_lock() {
    for seed in 0..30 {
        let journal = Journal::default();
        let with = count_in_three_threads(seed, Some(journal.clone()));
        assert_eq!(with, count_in_three_threads(seed, None), "seed {seed}");
        let last = journal.take().into_iter().rev().find_map(|entry| match entry.action {
            Action::Watches(name, value) => Some((name, value)),
            _ => None,
        });
        assert_eq!(last, Some(("counter", "15".to_owned())), "seed {seed}");
    }
}

#[test]
fn a_viewer_gets_values_under_the_real_clock_even_if_they_are_long_wait_or_panic() {
    struct Panics;
    impl fmt::Debug for Panics {
        fn fmt(&self, _: &mut fmt::Formatter<'_>) -> fmt::Result {
            panic!("it cannot describe itself")
        }
    }
    let (sender, values) = std::sync::mpsc::channel();
    view_variables(5, move |_, value| drop(sender.send(value)));
    let outcome = run(&RunConfig::real_time(1), || {
        let counter = Counter(Mutex::new(12_345));
        labrt::watch!(counter, [1, 2, 3]);
        let _held = counter.0.lock();
        labrt::watch!(counter, Panics);
    });
    outcome.unwrap();
    let unfinished = "<it waits or panics here>";
    assert_eq!(Vec::from_iter(values.try_iter()), ["12345", "[1, 2...", unfinished, unfinished]);
}

#[test]
fn the_journal_says_who_woke_a_thread_and_where() {
    let journal = Journal::default();
    let kept = journal.clone();
    let line = run(&RunConfig::virtual_time(1), move || {
        keep_journal(&kept);
        let (sender, receiver) = bounded(0);
        thread::spawn(move || receiver.recv());
        thread::sleep(Duration::from_millis(1));
        sender.send(()).map(|()| line!()).expect("the thread receives")
    });
    let line = line.unwrap();
    let entries = journal.take();
    let timer = entries.iter().position(|it| matches!(it.action, Action::TimesOut(..)));
    let woken =
        entries.iter().position(|it| matches!(it.action, Action::Wakes(_, Operation::Receive)));
    assert!(timer.is_some() && timer < woken, "{entries:?}");
    assert_eq!(woken.and_then(|at| entries[at].by).map(|by| by.place.line()), Some(line));
}

#[test]
fn a_wait_under_a_lock_is_harmless_until_another_thread_wants_that_lock() {
    for is_wanted in [false, true] {
        let outcome = run(&RunConfig::virtual_time(1), move || {
            let lock = Arc::new(Mutex::new(()));
            let guard = lock.lock();
            thread::sleep(Duration::from_millis(1));
            drop(guard);
            if is_wanted {
                thread::spawn(move || drop(lock.lock())).join().expect("it does not panic");
            }
        });
        let harmless: Vec<bool> = outcome.warnings.iter().map(|it| it.is_harmless).collect();
        assert_eq!(harmless, [!is_wanted]);
    }
}
