//! Runs under the real clock: their ends, their reports, and the resources that they share.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicU32, Ordering::SeqCst};
use std::time::{Duration, Instant};

use super::common::{in_run, spawn, wait};
use labrt_host::dispatch::{Current, current};
use labrt_host::oneshot::oneshot;
use labrt_host::{Limits, Machine, Outcome, RunConfig, RunError, RunErrorKind, event, run};
use parking_lot::Mutex;

const FOREVER: Duration = Duration::from_secs(3600);

fn config() -> RunConfig {
    RunConfig::real_time(1)
}

fn failure<T: std::fmt::Debug>(outcome: Outcome<T>) -> RunError {
    outcome.result.expect_err("the run fails")
}

#[test]
fn result_of_main_comes_back() {
    let outcome = run(&config(), || {
        let handle = spawn("two", || 2);
        handle.join().expect("it returns") + 1
    });
    assert_eq!(outcome.result.expect("main returns"), 3, "main's result");
    assert_eq!(
        (outcome.report.spawned, outcome.report.leaked),
        (2, 0),
        "main and another thread, both ended"
    );
}

#[test]
fn panic_on_any_thread_fails_the_run_with_a_full_report() {
    let begin = Instant::now();
    let outcome = run(&config(), || {
        let machine = Machine::new("server 3");
        let (completer, completion) = oneshot::<()>();
        machine.dispatch("handler", || guilty_function(4));
        wait(completion); // only the failure ends this wait
        drop(completer);
    });
    assert!(begin.elapsed() < Duration::from_secs(20), "the run stops at once");
    let failure = failure(outcome);
    assert_eq!(failure.kind, RunErrorKind::Panic, "{failure}");
    assert_eq!(failure.thread.as_deref(), Some("handler"), "{failure}");
    assert_eq!(failure.machine.as_deref(), Some("server 3"), "{failure}");
    assert!(failure.message.starts_with("index 4 is beyond the end"), "{failure}");
    assert!(failure.message.contains("runs.rs:"), "{failure}");
    assert!(failure.at < Duration::from_secs(20), "{failure}");
    let backtrace = failure.backtrace.expect("frames");
    assert!(backtrace.contains("guilty_function"), "{backtrace}");
    assert!(!backtrace.contains("panic_with_hook"), "{backtrace}");
}

#[inline(never)]
fn guilty_function(index: u32) {
    panic!("index {index} is beyond the end");
}

#[test]
fn panic_of_main_fails_the_run() {
    let failure = failure(run(&config(), || panic!("no leader")));
    assert_eq!(failure.thread.as_deref(), Some("main"), "{failure}");
    assert!(failure.message.starts_with("no leader"), "{failure}");
}

#[test]
fn panic_on_a_crashed_machine_is_no_failure() {
    in_run(|| {
        let machine = Machine::new("victim");
        let thread_machine = machine.clone();
        let handle = machine.spawn("late", move || {
            thread_machine.crash(); // this takes away what the thread shared with others
            panic!("the apply channel is disconnected");
        });
        assert!(handle.join().is_err(), "it unwound");
    });
}

#[test]
fn unwinding_without_a_panic_fails_the_run_too() {
    let failure = failure(run(&config(), || std::panic::resume_unwind(Box::new("odd"))));
    assert_eq!(failure.kind, RunErrorKind::Panic, "{failure}");
    assert!(failure.message.starts_with("odd"), "{failure}");
}

#[test]
fn two_runs_at_once_do_not_disturb_each_other() {
    let bad = std::thread::spawn(|| {
        (0..20)
            .map(|round| {
                failure(run(&config(), move || {
                    let machine = Machine::new("bad");
                    machine.dispatch("sleeper", || labrt_host::sleep(FOREVER));
                    panic!("round {round}");
                }))
            })
            .collect::<Vec<_>>()
    });
    let good = in_run(|| {
        let machine = Machine::new("good");
        let mut sum = 0_u64;
        for round in 0..5000_u64 {
            let (completer, completion) = oneshot();
            machine.dispatch("echo", move || completer.complete(round));
            sum += wait(completion).expect("an answer");
        }
        sum
    });
    assert_eq!(good, 4999 * 5000 / 2, "every echo of the good run came back");
    for (round, failure) in
        bad.join().expect("the other OS thread does not panic").into_iter().enumerate()
    {
        assert!(failure.message.starts_with(&format!("round {round}\n")), "{failure}");
    }
}

#[test]
fn threads_left_over_end_with_main() {
    let begin = Instant::now();
    in_run(|| {
        let machine = Machine::new("server");
        for _ in 0..50 {
            machine.dispatch("sleeper", || labrt_host::sleep(FOREVER));
            let body = || labrt_host::sleep(FOREVER);
            spawn("sleeper", body);
        }
    });
    assert!(begin.elapsed() < Duration::from_secs(2), "no grace was needed: {:?}", begin.elapsed());
}

#[test]
fn a_thread_that_never_calls_labrt_is_counted_as_leaked() {
    let release = Arc::new(AtomicBool::new(false));
    let seen = release.clone();
    let outcome = run(&config(), move || {
        let (begun, begins) = oneshot();
        let machine = Machine::new("server");
        machine.dispatch("deaf", move || {
            begun.complete(());
            while !seen.load(SeqCst) {
                std::thread::sleep(Duration::from_millis(1));
            }
        });
        wait(begins).expect("it begins");
    });
    release.store(true, SeqCst);
    outcome.result.expect("main returned");
    assert_eq!(outcome.report.leaked, 1, "the thread that never calls labrt");
}

#[test]
fn wall_limit_ends_the_run() {
    let limits = Limits { wall: Duration::from_millis(50), ..Limits::default() };
    let failure = failure(run(&RunConfig { limits, ..config() }, || labrt_host::sleep(FOREVER)));
    assert_eq!(failure.kind, RunErrorKind::WallLimit, "{failure}");
}

#[test]
fn thread_limit_ends_the_run() {
    let limits = Limits { live_threads: 10, ..Limits::default() };
    let failure = failure(run(&RunConfig { limits, ..config() }, || {
        loop {
            let body = || labrt_host::sleep(FOREVER);
            spawn("one more", body);
            labrt_host::check();
        }
    }));
    assert_eq!(failure.kind, RunErrorKind::TooManyThreads, "{failure}");
    assert!(failure.message.contains("the limit is 10"), "{failure}");
}

#[test]
fn a_thread_that_the_system_refuses_ends_the_run() {
    let limits = Limits { stack_bytes: usize::MAX / 4, ..Limits::default() };
    let failure = failure(run(&RunConfig { limits, ..config() }, || ()));
    assert_eq!(failure.kind, RunErrorKind::TooManyThreads, "{failure}");
}

/// A machine with hundreds of runs sometimes refuses threads, until some have ended.
#[test]
#[cfg(all(target_os = "linux", target_env = "gnu"))]
fn a_thread_that_the_system_refuses_for_a_moment_starts_late() {
    use crate::children::{in_child, is_child};
    const NAME: &str =
        "real_clock::runs::a_thread_that_the_system_refuses_for_a_moment_starts_late";
    if !is_child(NAME) {
        let output = in_child(NAME, &[]);
        assert!(output.status.success(), "the refused thread still runs: {output:?}");
        return;
    }
    let used_bytes = || {
        let status = std::fs::read_to_string("/proc/self/status").expect("Linux has this file");
        let size = status.split_whitespace().skip_while(|word| *word != "VmSize:").nth(1);
        size.and_then(|kib| kib.parse::<u64>().ok()).expect("a size in KiB") << 10
    };
    let limit_address_space = |bytes| {
        use rustix::process::{Resource, Rlimit, setrlimit};
        setrlimit(Resource::As, Rlimit { current: bytes, maximum: None })
            .expect("the limit is set");
    };
    // Half of this must hold what starting threads still map: malloc takes up to 128 MiB for each.
    const STACK: usize = 1 << 30;
    let limits = Limits { stack_bytes: STACK, ..Limits::default() };
    let outcome = run(&RunConfig { limits, ..config() }, move || {
        limit_address_space(Some(used_bytes() + STACK as u64 / 2));
        let begin = Instant::now();
        let moment = Duration::from_millis(200);
        let relief = std::thread::spawn(move || {
            std::thread::sleep(moment);
            limit_address_space(None);
        });
        let handle = spawn("late", || 7);
        assert!(moment <= begin.elapsed(), "the system refused the thread at first");
        relief.join().expect("the limit was lifted");
        handle.join().expect("it returns")
    });
    assert_eq!(outcome.result.expect("main returns"), 7, "the thread ran");
}

#[test]
fn os_threads_are_used_again() {
    // These stacks are larger than those of the other tests in this process, so only this test uses
    // their threads.
    let limits = Limits { stack_bytes: 3 << 20, ..Limits::default() };
    let outcome = run(&RunConfig { limits, ..config() }, || {
        let machine = Machine::new("server");
        let carriers: std::collections::HashSet<_> = (0..1000)
            .map(|_| {
                let (completer, completion) = oneshot();
                let id = || std::thread::current().id();
                machine.dispatch("who", move || completer.complete(id()));
                wait(completion).expect("an answer")
            })
            .collect();
        carriers.len()
    });
    // Other tests may borrow such a thread sometimes.
    let carriers = outcome.result.expect("main returns");
    assert!(carriers < 100, "1000 jobs, one after another, on {carriers} OS threads");
}

#[test]
fn a_job_never_waits_for_a_worker() {
    in_run(|| {
        let machine = Machine::new("server");
        let (last, first) = oneshot::<u32>();
        // Each thread waits for the next one. The first gets its value only if all of them run at
        // the same time.
        let mut completer = last;
        for _ in 0..200 {
            let (next, completion) = oneshot::<u32>();
            let before = std::mem::replace(&mut completer, next);
            machine.dispatch("link", move || {
                if let Some(value) = wait(completion) {
                    before.complete(value + 1);
                }
            });
        }
        completer.complete(0);
        assert_eq!(wait(first), Some(200), "through 200 threads");
    });
}

#[test]
fn timers_run_in_the_order_of_their_deadlines() {
    let outcome = run(&config(), || {
        let order = Arc::new(Mutex::new(Vec::new()));
        for millis in [39, 33, 37, 33, 31, 38, 33] {
            let order = order.clone();
            let delay = Duration::from_millis(millis);
            // The deadline lies between these two.
            let earliest = Instant::now() + delay;
            let latest = Arc::new(Mutex::new(None));
            let told = latest.clone();
            event::after(delay, move || order.lock().push((earliest, told)));
            *latest.lock() = Some(Instant::now() + delay);
        }
        // An action may arm another.
        let (completer, completion) = oneshot();
        event::after(Duration::from_millis(60), move || {
            event::after(Duration::from_millis(5), move || completer.complete(()));
        });
        wait(completion).expect("the last timer runs");
        let order: Vec<_> = order.lock().iter().map(|(from, to)| (*from, *to.lock())).collect();
        order
    });
    let order = outcome.result.expect("main returns");
    assert_eq!(order.len(), 7, "each action ran once");
    for pair in order.windows(2) {
        let earliest = pair[0].0;
        let latest = pair[1].1.expect("each action was armed");
        assert!(earliest <= latest, "an action ran before one that was due earlier");
    }
}

#[test]
fn timers_of_a_run_that_is_over_do_not_run() {
    static RAN: AtomicU32 = AtomicU32::new(0);
    struct Owned;
    impl Drop for Owned {
        fn drop(&mut self) {
            RAN.fetch_add(100, SeqCst);
        }
    }
    in_run(|| {
        let owned = Owned;
        event::after(FOREVER, move || {
            let _owned = &owned;
            RAN.fetch_add(1, SeqCst);
        });
    });
    assert_eq!(RAN.load(SeqCst), 100, "the action was dropped and not run");
}

#[test]
fn panic_of_a_timer_fails_the_run() {
    let failure = failure(run(&config(), || {
        event::after(Duration::ZERO, || panic!("in the network"));
        labrt_host::sleep(FOREVER);
    }));
    assert!(failure.message.starts_with("in the network"), "{failure}");
}

#[test]
fn a_run_that_is_over_is_freed() {
    let run = in_run(|| {
        let machine = Machine::new("server");
        let hook_machine = machine.clone();
        machine.on_crash(move || assert!(hook_machine.is_crashed(), "by the end of the run"));
        machine.dispatch("sleeper", || labrt_host::sleep(FOREVER));
        event::after(FOREVER, labrt_host::check);
        let Current::Real(thread) = current() else { panic!("it is on a lab thread") };
        Arc::downgrade(&thread.run)
    });
    // The threads have ended, but the last may still hold what it was made of.
    let begin = Instant::now();
    while run.upgrade().is_some() {
        assert!(begin.elapsed() < Duration::from_secs(20), "the run is still held");
        std::thread::yield_now();
    }
}

#[test]
fn a_completer_dropped_gives_none() {
    in_run(|| {
        let (completer, completion) = oneshot::<u32>();
        drop(completer);
        assert_eq!(wait(completion), None, "it will never come");
    });
}

#[test]
fn random_numbers_follow_seed_and_thread() {
    let draw = |seed| {
        let numbers = run(&RunConfig::real_time(seed), || {
            let mine = labrt::rand::random::<u64>();
            let other = spawn("other", labrt::rand::random::<u64>);
            (mine, other.join().expect("a number"))
        });
        numbers.result.expect("main returns")
    };
    assert_eq!(draw(5), draw(5), "same seed, same numbers");
    assert_ne!(draw(5), draw(6), "another seed, others");
    assert_ne!(draw(5).0, draw(5).1, "each thread has its own");
}
