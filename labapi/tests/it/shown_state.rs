//! `show_state`: what the host sees, and that the run stays the same.

use std::fmt::{self, Debug};
use std::sync::atomic::{AtomicBool, Ordering};

use labapi::extensions::show_state;
use labrt::sync::{Arc, Condvar, Mutex, RwLock};
use labrt::thread;
use labrt::time::Duration;
use labrt_host::watch::{Access, Checkpoint, Inspector, Undescribed, inspect};
use labrt_host::{Place, RunConfig, run};

type Description = Result<String, Undescribed>;

/// Keeps each checkpoint with its line and its description.
#[derive(Clone, Default)]
struct Everything(Arc<parking_lot::Mutex<Vec<Inspection>>>);

/// An access, its line, and the state then.
type Inspection = (Access, u32, Option<Description>);

impl Inspector for Everything {
    fn wants(&self, checkpoint: Checkpoint) -> bool {
        self.0.lock().push((checkpoint.access, checkpoint.by.place.line(), None));
        true
    }

    fn sees(&self, description: Description) {
        self.0.lock().last_mut().expect("it was wanted").2 = Some(description);
    }

    fn sees_lines(&self, _: u64, _: &[Place]) {}
}

/// Runs `body` with and without an inspector. Both runs must take the same steps.
fn inspected(seed: u64, body: fn()) -> Vec<(Access, u32, Description)> {
    let inspector = Everything::default();
    let hashes = [Some(inspector.clone()), None].map(|inspector| {
        let outcome = run(&RunConfig::virtual_time(seed), move || {
            inspector.into_iter().for_each(inspect);
            body();
        });
        let hash = outcome.report.event_hash;
        outcome.unwrap();
        hash
    });
    assert_eq!(hashes[0], hashes[1], "seed {seed}");
    let seen = std::mem::take(&mut *inspector.0.lock());
    seen.into_iter()
        .map(|(access, line, text)| (access, line, text.expect("a description")))
        .collect()
}

#[test]
fn the_host_sees_the_state_before_each_write_and_after_the_release() {
    const FIRST: u32 = line!() + 3;
    let seen = inspected(1, || {
        let state = Arc::new(Mutex::new((0, 0)));
        show_state(&state, |it| it);
        let mut guard = state.lock();
        guard.0 = 1;
        guard.1 = guard.0 + 1;
    });
    let expected = [
        (Access::Shows, FIRST, "(0, 0)"),
        (Access::Writes, FIRST + 2, "(0, 0)"),
        (Access::Writes, FIRST + 3, "(1, 0)"),
        (Access::Releases, FIRST + 1, "(1, 2)"),
    ];
    assert_eq!(seen, expected.map(|(access, line, text)| (access, line, Ok(text.to_owned()))));
}

#[test]
fn a_lock_that_is_not_shown_stays_unseen() {
    assert_eq!(inspected(1, || *Mutex::new(0).lock() += 1), []);
}

#[test]
fn contended_locks_and_conditions_work_as_without_an_inspector() {
    #[derive(Default)]
    struct Server {
        count: Mutex<u32>,
        sum: Arc<RwLock<u32>>,
        changed: Condvar,
    }
    fn count_in_turns() {
        let server = Arc::new(Server::default());
        show_state(&server, |it| &it.count);
        show_state(&server, |it| &it.sum);
        let threads = [0, 1, 2].map(|turn| {
            let server = server.clone();
            thread::spawn(move || {
                drop(server.sum.read());
                let mut count = server.count.lock();
                server.changed.wait_while(&mut count, |count| *count != turn);
                *count += 1;
                *server.sum.write() += 10 * *count;
                server.changed.notify_all();
            })
        });
        threads.into_iter().for_each(|thread| thread.join().expect("it does not panic"));
    }
    for seed in 0..50 {
        let seen: Vec<_> = inspected(seed, count_in_turns).into_iter().map(|it| it.2).collect();
        assert!(seen.iter().all(Result::is_ok), "seed {seed}: {seen:?}");
        assert!(["3", "60"].iter().all(|last| seen.contains(&Ok((*last).to_owned()))), "{seen:?}");
    }
}

/// Its `Debug` does whatever this function does.
struct Odd(fn(&mut fmt::Formatter<'_>) -> fmt::Result);

impl Debug for Odd {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0(f)
    }
}

fn write_once(odd: Odd) {
    let state = Arc::new(Mutex::new((odd, 0)));
    show_state(&state, |it| it);
    state.lock().1 = 1;
    thread::sleep(Duration::from_millis(1));
    assert_eq!(state.lock().1, 1);
}

#[test]
fn a_debug_that_panics_waits_or_never_ends_loses_only_its_own_text() {
    let cases: [(fn(), Undescribed); 3] = [
        (|| write_once(Odd(|_| panic!("no text"))), Undescribed::Fails),
        (
            || write_once(Odd(|f| write!(f, "{:?}", thread::sleep(Duration::from_secs(1))))),
            Undescribed::Fails,
        ),
        (
            || write_once(Odd(|f| (0..).try_for_each(|_: u64| f.write_str("again")))),
            Undescribed::TooLong,
        ),
    ];
    for (body, why) in cases {
        let seen = inspected(1, body);
        assert!(!seen.is_empty() && seen.iter().all(|it| it.2 == Err(why)), "{seen:?}");
    }
}

#[test]
fn a_shown_server_is_dropped_in_time() {
    struct Server(Mutex<u32>, Arc<AtomicBool>);
    impl Drop for Server {
        fn drop(&mut self) {
            self.1.store(true, Ordering::Relaxed);
        }
    }
    inspected(1, || {
        let is_dropped = Arc::new(AtomicBool::new(false));
        show_state(&Arc::new(Server(Mutex::new(0), is_dropped.clone())), |it| &it.0);
        assert!(is_dropped.load(Ordering::Relaxed));
    });
}
