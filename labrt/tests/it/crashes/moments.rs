//! Crashes a machine at every scheduling point of a program that uses many kinds of operations.

use std::sync::Mutex as StdMutex;
use std::sync::atomic::{AtomicBool as StdBool, Ordering::SeqCst};

use labrt::channel::{Select, Sender, TryRecvError, bounded, unbounded};
use labrt::sync::{Arc, Condvar, Mutex, RwLock};
use labrt::thread;
use labrt::time::Duration;
use labrt_host::{Machine, Policy, RunConfig, RunReport, run};

use super::common::{FOREVER, FROM_THE_GRAVE, MILLI, eventually, succeeds};

/// When its machine is dead, this destructor tries every operation that does not wait.
struct TriesAllInDrop {
    dead: Arc<StdBool>,
    living: Sender<u32>,
    by_hand: Sender<u32>,
    own: Arc<(Mutex<u32>, Condvar)>,
}

impl Drop for TriesAllInDrop {
    fn drop(&mut self) {
        if !self.dead.load(SeqCst) {
            return;
        }
        self.living
            .send(FROM_THE_GRAVE)
            .expect("a killed thread's send does nothing, and does not fail");
        let _ = self.living.try_send(FROM_THE_GRAVE);
        self.by_hand.send(FROM_THE_GRAVE).expect("a killed thread's send does not wait either");
        let _ = self.by_hand.send_timeout(FROM_THE_GRAVE, FOREVER);
        let living = self.living.clone();
        drop(thread::spawn(move || living.send(FROM_THE_GRAVE)));
        self.own.1.notify_all();
        if let Some(mut own) = self.own.0.try_lock() {
            *own = FROM_THE_GRAVE;
        }
        thread::yield_now();
        labrt::rand::random::<u64>();
        if let Some(machine) = Machine::current() {
            let living = self.living.clone();
            machine.dispatch("last words", move || {
                let _ = living.send(FROM_THE_GRAVE);
            });
        }
    }
}

/// The values that the machine shares with living threads.
#[derive(Clone)]
struct SharedValues {
    /// The machine has crashed.
    dead: Arc<StdBool>,
    to_living: Sender<u32>,
    by_hand: Sender<u32>,
    shared: Arc<Mutex<u32>>,
}

/// A machine's program: several threads that use everything.
fn busy(world: SharedValues) -> u32 {
    let own = Arc::new((Mutex::new(0), Condvar::new()));
    let describe = || TriesAllInDrop {
        living: world.to_living.clone(),
        by_hand: world.by_hand.clone(),
        own: Arc::default(),
        dead: world.dead.clone(),
    };
    let _mine = describe();
    let (jobs, to_do) = bounded(1);
    let (results, done) = unbounded();
    let (hands, from_hand) = bounded(0);
    let table = Arc::new(RwLock::new(0));
    let worker = {
        let own = own.clone();
        let world = world.clone();
        let describe = describe();
        let results = results.clone();
        thread::spawn(move || {
            let _words = describe;
            for job in to_do.iter() {
                *world.shared.lock() += 1;
                let mut guard = own.0.lock();
                *guard += job;
                own.1.notify_all();
                drop(guard);
                results.send(job).expect("the machine is alive");
                world.to_living.send(job).expect("the main thread receives");
            }
        })
    };
    let hand = {
        let describe = describe();
        let table = table.clone();
        thread::spawn(move || {
            let _words = describe;
            for value in 0..3 {
                *table.write() += 1;
                hands.send(value).expect("somebody takes it");
            }
        })
    };
    let waiter = {
        let own = own.clone();
        let describe = describe();
        thread::spawn(move || {
            let _words = describe;
            let mut guard = own.0.lock();
            own.1.wait_while(&mut guard, |sum| *sum < 3);
            own.1.wait_for(&mut guard, MILLI);
        })
    };
    for job in 0..3 {
        jobs.send(job).expect("the worker is there");
        thread::sleep(MILLI);
    }
    drop((jobs, results));
    let mut sum = 0;
    let mut open = vec![&done, &from_hand];
    while !open.is_empty() {
        let mut select = Select::new();
        for receiver in &open {
            select.recv(receiver);
        }
        let ready = select.ready();
        match open[ready].try_recv() {
            Ok(value) => sum += value,
            Err(TryRecvError::Empty) => {}
            Err(TryRecvError::Disconnected) => drop(open.remove(ready)),
        }
    }
    for thread in [worker, hand, waiter] {
        thread.join().expect("the machine is alive");
    }
    world.by_hand.send(*table.read()).expect("the main thread receives");
    sum
}

/// One run in which the machine crashes at its `step`-th point, if there is one. Returns the number
/// of its steps.
fn crash_at(config: &RunConfig, step: Option<u64>) -> (u64, RunReport) {
    let outcome = run(config, move || {
        let (to_living, from_machine) = unbounded();
        let (by_hand, from_hand) = bounded(0);
        let world =
            SharedValues { dead: Arc::default(), to_living, by_hand, shared: Arc::default() };
        let values = Arc::new(StdMutex::new(Vec::new()));
        for receiver in [from_machine, from_hand] {
            let values = values.clone();
            thread::spawn(move || {
                for value in receiver.iter() {
                    values.lock().expect("nobody panics with it").push(value);
                }
            });
        }
        // Another machine, which the crash must not disturb.
        let other = Machine::new("other");
        let bystander = {
            let shared = world.shared.clone();
            other.spawn("bystander", move || {
                for _ in 0..5 {
                    *shared.lock() += 100;
                    thread::sleep(MILLI);
                }
            })
        };
        let machine = Machine::new("victim");
        let dead = world.dead.clone();
        machine.on_crash(move || dead.store(true, SeqCst));
        if let Some(step) = step {
            machine.crash_at_step(step);
        }
        let theirs = world.clone();
        let result = machine.spawn("root", move || busy(theirs)).join();
        let crashed = machine.is_crashed();
        if step.is_none() {
            assert_eq!(result.ok(), Some(3 + 3), "the program works when nothing crashes");
        } else if crashed {
            assert_eq!(machine.live_threads(), 0, "all its threads have ended");
        }
        let steps = machine.steps();
        assert!(bystander.join().is_ok(), "the crash does not disturb the other machine");
        thread::sleep(MILLI * 3);
        let shared = *world.shared.lock();
        assert_eq!(
            shared / 100,
            5,
            "the lock that both machines use is free, and its value is complete: {shared}"
        );
        assert!(
            !values.lock().expect("nobody panics with it").contains(&FROM_THE_GRAVE),
            "destructors of killed threads send nothing"
        );
        // A new machine does the work that this one could not finish.
        let next = Machine::new("victim");
        let world = SharedValues { dead: Arc::default(), ..world };
        let again = next.spawn("root", move || busy(world)).join();
        assert_eq!(again.ok(), Some(3 + 3), "a restart works");
        let live = machine.live_threads();
        assert!(!crashed || live == 0, "nothing was started on the dead machine: {live}");
        steps
    });
    succeeds(&format!("{:?}, crash at step {step:?}", config.policy), outcome)
}

#[test]
fn at_every_scheduling_point() {
    let policies = [Policy::EveryOperation, Policy::Sometimes { one_in: 5 }, Policy::BlockingOnly];
    for (seed, policy) in (0..12).flat_map(|seed| [(seed, policies[seed as usize % 3])]) {
        let config = RunConfig { policy, ..RunConfig::virtual_time(seed) };
        let (steps, _) = crash_at(&config, None);
        assert!(steps > 60, "{policy:?}: the program has only {steps} steps");
        for step in 1..=steps {
            let (_, report) = crash_at(&config, Some(step));
            assert_eq!(report.leaked, 0, "{policy:?}, step {step}: every thread could be ended");
        }
    }
}

#[test]
fn at_any_moment_under_the_real_clock() {
    let outcome = run(&RunConfig::real_time(1), || {
        for round in 0..40 {
            let (to_living, from_machine) = unbounded();
            let (by_hand, from_hand) = bounded(0);
            let world =
                SharedValues { dead: Arc::default(), to_living, by_hand, shared: Arc::default() };
            let readers: Vec<_> = [from_machine, from_hand]
                .into_iter()
                .map(|receiver| thread::spawn(move || receiver.iter().collect::<Vec<u32>>()))
                .collect();
            let machine = Machine::new("victim");
            let theirs = world.clone();
            let root = machine.spawn("root", move || busy(theirs));
            thread::sleep(Duration::from_micros(150) * round);
            machine.crash();
            // Not in a hook: until the hooks have run, the threads live on, and may send.
            world.dead.store(true, SeqCst);
            assert!(machine.is_crashed(), "at once");
            let _ = root.join();
            eventually("its threads have ended", || machine.live_threads() == 0);
            *world.shared.lock() += 1;
            let next = Machine::new("victim");
            let world = SharedValues { dead: Arc::default(), ..world };
            let again = next.spawn("root", move || busy(world)).join();
            assert_eq!(again.ok(), Some(3 + 3), "round {round}: a restart works");
            for reader in readers {
                let values = reader.join().expect("the channel ends with its senders");
                assert!(
                    !values.contains(&FROM_THE_GRAVE),
                    "round {round}: destructors of killed threads send nothing: {values:?}"
                );
            }
        }
    });
    let (_, report) = succeeds("real clock", outcome);
    assert_eq!(report.leaked, 0, "every thread ends");
}
