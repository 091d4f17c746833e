//! Loops and waits without a scheduling point.

use std::hint::black_box;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use labrt::sync::Arc;
use labrt::sync::atomic::AtomicU64;
use labrt::thread;
use labrt_host::{Outcome, run};

use crate::children::place;
use crate::children::{STUCK, assert_tells, config, last_output, last_output_with};

const STUCK_THREAD: &str = "a lab thread reaches no scheduling point";

#[test]
fn a_long_computation_with_scheduling_points_is_accepted() {
    let outcome = run(&config(1), || {
        let done = AtomicU64::new(0);
        let begin = CpuTime::now();
        while begin.elapsed() < 2 * STUCK {
            (0..1000).for_each(|number| _ = black_box(number));
            done.fetch_add(1, labrt::sync::atomic::Ordering::SeqCst);
        }
    });
    outcome.unwrap();
}

/// The first backtrace of a process takes longer than this limit, and a long message takes a moment
/// after it.
#[test]
fn the_time_for_the_backtrace_of_a_panic_does_not_count() {
    let message = "long ".repeat(1 << 20);
    let text = last_output(|| {
        let mut config = config(1);
        config.limits.stuck = STUCK / 2;
        run(&config, || std::panic::panic_any::<String>(message)).unwrap()
    });
    assert!(text.contains("a lab thread panicked, thread 'main'"), "{text:.400}");
}

/// Measures CPU time, with a clock that the safety net does not change.
struct CpuTime(Duration);

impl CpuTime {
    fn now() -> Self {
        Self(cpu_time())
    }

    fn elapsed(&self) -> Duration {
        cpu_time() - self.0
    }
}

fn cpu_time() -> Duration {
    let mut time = libc::timespec { tv_sec: 0, tv_nsec: 0 };
    // SAFETY: `clock_gettime` fills the struct it is given.
    unsafe { libc::clock_gettime(libc::CLOCK_THREAD_CPUTIME_ID, &mut time) };
    Duration::new(time.tv_sec as u64, time.tv_nsec as u32)
}

#[test]
fn a_loop_without_a_scheduling_point_ends_the_process() {
    let place = place!(5);
    let text = last_output(|| {
        run(&config(2), || {
            let looping = thread::Builder::new().name("looping".to_owned()).spawn(|| {
                let mut number = 0_u64;
                let never = AtomicBool::new(false);
                while !never.load(Ordering::Relaxed) {
                    number = black_box(number + 1);
                }
            });
            looping.expect("it starts").join().ok();
        });
    });
    assert_tells(&text, STUCK_THREAD, "looping", &place, 3);
}

fn allocates_without_end() -> Outcome<()> {
    run(&config(3), || {
        loop {
            let mut text: Vec<Vec<u8>> = (0..100).map(|size| vec![0; size * 10]).collect();
            text.reverse();
            black_box(&text);
        }
    })
}

#[test]
fn a_loop_that_allocates_is_named() {
    let text = last_output(|| drop(allocates_without_end()));
    assert!(text.contains(&format!("{STUCK_THREAD}, thread 'main'")), "{text}");
    assert!(text.contains(&format!("it is at {}:", file!())), "the message names the line: {text}");
}

/// With one arena for all threads, the watchdog's own allocation waits for a thread that is inside
/// malloc.
#[test]
fn a_loop_in_a_malloc_shared_with_the_watchdog_is_reported() {
    let environment = [("GLIBC_TUNABLES", "glibc.malloc.arena_max=1")];
    let text = last_output_with(|| drop(allocates_without_end()), &environment);
    assert!(text.contains(&format!("seed 3 under the Virtual clock: {STUCK_THREAD}")), "{text}");
}

/// The thread spends nearly all its time inside libc.
#[test]
fn a_loop_that_copies_much_memory_is_named_with_its_thread() {
    let place = place!(5);
    let text = last_output(|| {
        run(&config(9), || {
            let much = vec![1_u8; 32 << 20];
            loop {
                black_box(much.clone());
            }
        });
    });
    assert_tells(&text, STUCK_THREAD, "main", &place, 1);
}

#[test]
fn a_spin_on_a_std_atomic_ends_the_process() {
    let place = place!(5);
    let text = last_output(|| {
        run(&config(4), || {
            let flag = Arc::new(AtomicBool::new(false));
            let theirs = flag.clone();
            let waiter = thread::spawn(move || while !theirs.load(Ordering::SeqCst) {});
            thread::sleep(Duration::from_secs(1));
            flag.store(true, Ordering::SeqCst);
            waiter.join().ok();
        });
    });
    let name = place.rsplit_once('/').map_or(place.as_str(), |(_, name)| name);
    assert_tells(&text, STUCK_THREAD, name, &place, 1);
}

#[test]
fn a_spin_on_the_labs_clock_ends_the_process() {
    let place = place!(4);
    let text = last_output(|| {
        run(&config(5), || {
            let begin = labrt::time::Instant::now();
            while begin.elapsed() < Duration::from_secs(1) {}
        });
    });
    assert_tells(&text, STUCK_THREAD, "main", &place, 1);
}

#[test]
fn a_wait_in_the_system_ends_the_process() {
    let place = place!(5);
    let text = last_output(|| {
        run(&config(6), || {
            let listener = std::net::TcpListener::bind("127.0.0.1:0");
            let listener = listener.expect("a port is free");
            listener.accept().ok();
        });
    });
    assert_tells(&text, STUCK_THREAD, "main", &place, 1);
}

#[test]
fn a_loop_in_a_destructor_ends_the_process() {
    struct LoopsInDrop;
    impl Drop for LoopsInDrop {
        fn drop(&mut self) {
            loop {
                black_box(());
            }
        }
    }
    let text = last_output(|| {
        run(&config(7), || {
            let server = labrt_host::Machine::new("server");
            let thread = server.spawn("looping", || {
                let _loops = LoopsInDrop;
                thread::sleep(Duration::from_secs(60));
            });
            thread::sleep(Duration::from_secs(1));
            server.crash();
            drop(thread);
        });
    });
    let who = "thread 'looping' of machine 'server'";
    assert!(text.contains(&format!("{STUCK_THREAD}, {who}")), "{text}");
}

#[test]
fn an_event_that_never_ends_ends_the_process() {
    let places = [place!(4), place!(5)];
    let text = last_output(|| {
        run(&config(8), || {
            labrt_host::event::after(Duration::from_secs(1), || {
                loop {
                    black_box(());
                }
            });
            thread::sleep(Duration::from_secs(2));
        });
    });
    assert!(
        text.contains(&format!("{STUCK_THREAD}, at 1")),
        "the message names no lab thread: {text}"
    );
    assert!(places.iter().any(|place| text.contains(place)), "{places:?} in\n{text}");
}
