//! Typical beginners' bugs without the safety net, as on macOS and Windows. Each test runs its
//! program in a child process, in which the net is switched off.

use std::collections::HashMap;
use std::hint::black_box;
use std::io::{BufRead, BufReader};
use std::process::Stdio;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use labrt::sync::{Arc, Mutex};
use labrt::thread;
use labrt_host::{Machine, SeededInputs, run};

use crate::children::{STUCK, child, config, in_child, is_child, last_output_with, place, printed};

const NET_OFF: &[(&str, &str)] = &[("LABRT_SAFETY_NET", "off")];

/// Runs `ticker` on a thread of that name, next to a thread that behaves.
fn run_on_a_server(ticker: impl FnOnce() + Send + 'static) {
    run(&config(1), || {
        let server = Machine::new("server 1");
        let _applier = server.spawn("applier", || thread::sleep(Duration::from_secs(600)));
        let _ticker = server.spawn("ticker", ticker);
        thread::sleep(Duration::from_secs(60));
    });
}

#[track_caller]
fn assert_tells(text: &str, fact: &str, last_call: &str) {
    let who = "reaches no scheduling point, thread 'ticker' of machine 'server 1'";
    for part in [who, fact, &format!("last call of labrt was at {last_call}:")] {
        assert!(text.contains(part), "`{part}` in\n{text}");
    }
}

const COMPUTES: &str = "s of CPU time";
const WAITS: &str = "has waited outside labrt";

#[test]
fn a_spin_on_an_atomic_of_std_is_ended() {
    let last_call = place!(2);
    let ticker = || {
        thread::sleep(Duration::from_secs(1));
        while !black_box(&AtomicBool::new(false)).load(Ordering::SeqCst) {}
    };
    assert_tells(&last_output_with(|| run_on_a_server(ticker), NET_OFF), COMPUTES, &last_call);
}

#[test]
fn a_loop_before_the_first_call_names_the_start_of_the_thread() {
    let start = place!(1);
    let main = || thread::spawn(|| while black_box(true) {}).join().is_ok();
    let text = last_output_with(|| drop(run(&config(1), main)), NET_OFF);
    assert!(text.contains(&format!("this thread was started at {start}:")), "{text}");
}

#[test]
fn a_wait_for_a_lock_of_std_is_ended() {
    let last_call = place!(8);
    let ticker = || {
        let state = Arc::new(std::sync::Mutex::new(0));
        let theirs = state.clone();
        thread::spawn(move || {
            let _held = theirs.lock();
            thread::sleep(Duration::from_secs(2));
        });
        thread::sleep(Duration::from_secs(1));
        drop(state.lock());
    };
    assert_tells(&last_output_with(|| run_on_a_server(ticker), NET_OFF), WAITS, &last_call);
}

#[test]
fn a_wait_for_a_channel_of_std_is_ended() {
    let last_call = place!(3);
    let ticker = || {
        let (_sender, receiver) = std::sync::mpsc::channel::<u8>();
        thread::sleep(Duration::from_secs(1));
        receiver.recv().ok();
    };
    assert_tells(&last_output_with(|| run_on_a_server(ticker), NET_OFF), WAITS, &last_call);
}

#[test]
fn a_ticker_that_sleeps_with_std_is_ended_although_it_takes_steps() {
    let last_call = place!(4);
    let ticker = || {
        let ticks = Mutex::new(0_u64);
        loop {
            *ticks.lock() += 1;
            std::thread::sleep(Duration::from_millis(20));
        }
    };
    assert_tells(&last_output_with(|| run_on_a_server(ticker), NET_OFF), WAITS, &last_call);
}

#[test]
fn a_long_computation_with_steps_is_accepted() {
    const NAME: &str = "without_net::a_long_computation_with_steps_is_accepted";
    if !is_child(NAME) {
        let output = in_child(NAME, NET_OFF);
        return assert!(output.status.success(), "{output:?}");
    }
    let main = || {
        let began = std::time::Instant::now();
        while began.elapsed() < 4 * STUCK {
            (0..1000).for_each(|number| _ = black_box(number));
            thread::yield_now();
        }
    };
    run(&config(1), main).unwrap();
}

/// As with `cargo test -- --no-capture | less`.
#[test]
fn a_wait_for_the_reader_of_stdout_is_accepted() {
    const NAME: &str = "without_net::a_wait_for_the_reader_of_stdout_is_accepted";
    if is_child(NAME) {
        let print = |_| {
            println!("{}", "x".repeat(1000));
            thread::yield_now();
        };
        return run(&config(1), move || (0..1000).for_each(print)).unwrap();
    }
    let mut child = child(NAME, NET_OFF);
    // Wine cannot pass on the streams of a Linux shell.
    child.stdin(Stdio::null()).stdout(Stdio::piped()).stderr(Stdio::null());
    let mut child = child.spawn().expect("it starts");
    let mut lines = BufReader::new(child.stdout.take().expect("a pipe")).lines();
    lines
        .find(|line| line.as_ref().is_ok_and(|line| line.starts_with('x')))
        .expect("it prints")
        .ok();
    std::thread::sleep(6 * STUCK);
    assert!(lines.count() > 900, "it prints the rest");
    assert!(child.wait().expect("it ends").success());
}

#[test]
#[cfg(any(target_env = "gnu", target_os = "macos", windows))]
fn the_seed_decides_the_order_of_a_hash_map() {
    const NAME: &str = "without_net::the_seed_decides_the_order_of_a_hash_map";
    let keys =
        || Vec::from_iter(HashMap::<u8, ()>::from_iter((0..50).map(|it| (it, ()))).into_keys());
    if is_child(NAME) {
        let order = |seed| run(&config(seed), keys).unwrap();
        assert_eq!(order(1), order(1), "the same seed gives the same order");
        assert_ne!(order(1), order(2), "another seed gives another order");
        assert_eq!(SeededInputs::in_last_run(), SeededInputs { clocks: false, hash_maps: true });
        let outside = std::thread::spawn(keys).join().expect("it does not panic");
        return println!("inside={:?}\noutside={outside:?}", order(1));
    }
    let [one, other] = [(); 2].map(|()| {
        let output = in_child(NAME, NET_OFF);
        assert!(output.status.success(), "{output:?}");
        String::from_utf8_lossy(&output.stdout).into_owned()
    });
    assert_eq!(printed(&one, "inside"), printed(&other, "inside"), "in every process");
    assert_ne!(printed(&one, "outside"), printed(&other, "outside"), "the system's numbers");
}
