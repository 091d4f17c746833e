//! The same binary, program and seed give the same events: twice in a process, in two processes,
//! and in debug and release builds. The tests also run several simulations at once. They check that
//! each policy finds the bugs that it should find.

use std::process::Command;
use std::sync::atomic::Ordering::SeqCst;

use labrt::channel::{Select, TryRecvError, bounded, unbounded};
use labrt::rand::{self, SliceRandom};
use labrt::sync::atomic::AtomicU64;
use labrt::sync::{Arc, Condvar, Mutex, RwLock};
use labrt::thread;
use labrt::time::{Duration, Instant};
use labrt_host::{Machine, Policy, RunConfig, RunErrorKind, event, run};

const MILLI: Duration = Duration::from_millis(1);

const POLICIES: [Policy; 4] =
    [Policy::Seeded, Policy::EveryOperation, Policy::Sometimes { one_in: 4 }, Policy::BlockingOnly];

/// A program that uses everything: locks, conditions, channels of all kinds, atomics, timers,
/// random numbers, threads, crashes.
fn everything() -> u64 {
    let sum = Arc::new(AtomicU64::new(0));
    let shared = Arc::new((Mutex::new(0_u64), Condvar::new(), RwLock::new(0_u64)));
    let (unbounded_in, unbounded_out) = unbounded::<u64>();
    let (bounded_in, bounded_out) = bounded::<u64>(2);
    let (by_hand_in, by_hand_out) = bounded::<u64>(0);
    let servers: Vec<Machine> =
        (0..3).map(|number| Machine::new(format!("server {number}"))).collect();
    for (number, server) in (0_u64..).zip(&servers) {
        let sum = sum.clone();
        let shared = shared.clone();
        let to_all = unbounded_in.clone();
        let to_some = bounded_in.clone();
        let by_hand = by_hand_in.clone();
        server.dispatch("main", move || {
            let theirs = shared.clone();
            let waiter = thread::spawn(move || {
                let mut value = theirs.0.lock();
                theirs.1.wait_while_for(&mut value, |value| *value < 20, MILLI * 30);
                theirs.1.wait_for(&mut value, MILLI);
                *value
            });
            for round in 0..10 {
                thread::sleep(MILLI * rand::random_range(1..4));
                *shared.0.lock() += 1;
                shared.1.notify_one();
                sum.fetch_add(*shared.2.read(), SeqCst);
                *shared.2.write() += round;
                let _ = to_all.send(number);
                let _ = to_some.send_timeout(number, MILLI);
                let _ = by_hand.try_send(number);
                let mut order = [0, 1, 2, 3];
                order.shuffle(&mut rand::rng());
                sum.fetch_add(order[0], SeqCst);
            }
            let _ = waiter.join();
            let _ = by_hand.send(number + 10);
        });
    }
    drop((unbounded_in, bounded_in, by_hand_in));
    let victim = servers[0].clone();
    event::after(MILLI * 9, move || victim.crash());
    servers[1].crash_at_step(150);
    let receivers = [unbounded_out, bounded_out, by_hand_out];
    let mut open = vec![0, 1, 2];
    let deadline = Instant::now() + MILLI * 100;
    let mut seen = 0_u64;
    while !open.is_empty() && Instant::now() < deadline {
        let mut select = Select::new();
        for number in &open {
            select.recv(&receivers[*number]);
        }
        let Ok(ready) = select.ready_timeout(MILLI) else { continue };
        match receivers[open[ready]].try_recv() {
            Ok(value) => seen = seen.wrapping_mul(31).wrapping_add(value),
            Err(TryRecvError::Empty) => {}
            Err(TryRecvError::Disconnected) => drop(open.remove(ready)),
        }
    }
    let answers: Vec<_> =
        servers.iter().map(|server| server.call("value", rand::random::<u32>).is_some()).collect();
    assert_eq!(answers, [false, false, true], "two machines have crashed");
    seen ^ sum.load(SeqCst)
}

fn fingerprint(config: &RunConfig) -> (u64, u64, u64, Duration) {
    let outcome = run(config, everything);
    let report = outcome.report;
    (outcome.unwrap(), report.event_hash, report.steps, report.elapsed)
}

#[test]
fn twice_in_a_process() {
    for policy in POLICIES {
        for seed in 0..10 {
            let config = RunConfig { policy, ..RunConfig::virtual_time(seed) };
            assert_eq!(fingerprint(&config), fingerprint(&config), "{policy:?}, seed {seed}");
        }
    }
}

#[test]
fn several_at_once_do_not_disturb_each_other() {
    let alone: Vec<_> = (0..8).map(|seed| fingerprint(&RunConfig::virtual_time(seed))).collect();
    let together: Vec<_> = (0..8)
        .map(|seed| std::thread::spawn(move || fingerprint(&RunConfig::virtual_time(seed))))
        .collect();
    for (seed, (alone, together)) in alone.into_iter().zip(together).enumerate() {
        let together = together.join().expect("the run succeeds");
        assert_eq!(alone, together, "seed {seed}");
    }
}

#[test]
fn another_seed_gives_another_history() {
    let mut hashes: Vec<u64> =
        (0..50).map(|seed| fingerprint(&RunConfig::virtual_time(seed)).1).collect();
    hashes.sort_unstable();
    hashes.dedup();
    assert_eq!(hashes.len(), 50, "50 seeds, 50 histories");
}

#[test]
fn another_policy_gives_another_history() {
    let mut hashes: Vec<u64> = POLICIES[1..]
        .iter()
        .map(|policy| fingerprint(&RunConfig { policy: *policy, ..RunConfig::virtual_time(1) }).1)
        .collect();
    hashes.sort_unstable();
    hashes.dedup();
    assert_eq!(hashes.len(), 3, "3 policies, 3 histories");
}

const CHILD: &str = "LABRT_DETERMINISM_CHILD";

fn all_in_one() -> String {
    let prints: Vec<_> = POLICIES
        .iter()
        .flat_map(|policy| {
            (0..5).map(|seed| {
                fingerprint(&RunConfig { policy: *policy, ..RunConfig::virtual_time(seed) })
            })
        })
        .collect();
    format!("{prints:?}")
}

#[test]
fn in_two_processes() {
    if std::env::var_os(CHILD).is_some() {
        println!("fingerprint {}", all_in_one());
        return;
    }
    let myself = std::env::current_exe().expect("the test binary has a path");
    let child = Command::new(myself)
        .args(["determinism::in_two_processes", "--exact", "--nocapture", "--test-threads=1"])
        .env(CHILD, "1")
        .output()
        .expect("the test can be started again");
    let output = String::from_utf8_lossy(&child.stdout).into_owned();
    let theirs =
        output.lines().find_map(|line| line.split_once("fingerprint ")).map(|found| found.1);
    assert_eq!(theirs, Some(all_in_one().as_str()), "the other process:\n{output}");
}

/// The hash of seed 7, in every build and on every platform. A change of the engine may change it.
/// Then every recorded seed stands for another history, so change this value only on purpose.
const EXPECTED: u64 = 8074813220245303136;

#[test]
fn in_debug_and_release() {
    let config = RunConfig { policy: Policy::EveryOperation, ..RunConfig::virtual_time(7) };
    assert_eq!(fingerprint(&config).1, EXPECTED, "the engine gives the recorded history");
}

#[test]
fn a_static_counter_gives_another_history() {
    static RUNS: std::sync::atomic::AtomicU64 = std::sync::atomic::AtomicU64::new(0);
    let hash = || {
        let outcome = run(&RunConfig::virtual_time(3), || {
            thread::sleep(MILLI);
            if RUNS.fetch_add(1, SeqCst).is_multiple_of(2) {
                thread::yield_now();
            }
        });
        outcome.report.event_hash
    };
    assert_ne!(hash(), hash(), "the second run is shorter, and the hash shows it");
}

mod policies {
    use super::*;

    /// Counts the runs in which the program fails.
    fn found(policy: Policy, seeds: u64, program: fn()) -> usize {
        (0..seeds)
            .filter(|seed| {
                let outcome = run(&RunConfig { policy, ..RunConfig::virtual_time(*seed) }, program);
                match outcome.result {
                    Ok(()) => false,
                    Err(failure) => {
                        assert_eq!(
                            failure.kind,
                            RunErrorKind::Panic,
                            "{policy:?}, seed {seed}: {failure}"
                        );
                        true
                    }
                }
            })
            .count()
    }

    /// Reads a value under the lock, releases the lock, and writes the value under the lock.
    fn lost_update_over_a_lock() {
        let value = Arc::new(Mutex::new(0));
        let threads: Vec<_> = (0..2)
            .map(|_| {
                let value = value.clone();
                thread::spawn(move || {
                    let seen = *value.lock();
                    *value.lock() = seen + 1;
                })
            })
            .collect();
        for thread in threads {
            thread.join().expect("it returns");
        }
        assert_eq!(*value.lock(), 2, "an update is lost");
    }

    fn lost_update_over_an_atomic() {
        let value = Arc::new(AtomicU64::new(0));
        let threads: Vec<_> = (0..2)
            .map(|_| {
                let value = value.clone();
                thread::spawn(move || {
                    let seen = value.load(SeqCst);
                    value.store(seen + 1, SeqCst);
                })
            })
            .collect();
        for thread in threads {
            thread.join().expect("it returns");
        }
        assert_eq!(value.load(SeqCst), 2, "an update is lost");
    }

    #[test]
    fn every_operation_finds_lost_updates_and_blocking_only_none() {
        for program in [lost_update_over_a_lock, lost_update_over_an_atomic] {
            let often = found(Policy::EveryOperation, 1000, program);
            assert!(often > 300, "with every operation: {often} of 1000 seeds");
            let sometimes = found(Policy::Sometimes { one_in: 4 }, 1000, program);
            assert!(20 < sometimes && sometimes < often, "with one operation in four: {sometimes}");
            let never = found(Policy::BlockingOnly, 1000, program);
            assert_eq!(never, 0, "the program has no bug where threads block");
            let seeded = found(Policy::Seeded, 1000, program);
            assert!(0 < seeded && seeded < often, "with a policy that the seed chooses: {seeded}");
        }
    }
}
