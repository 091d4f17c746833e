//! Stack overflow.

use std::hint::black_box;

use labrt::thread;
use labrt_host::{Limits, RunConfig, run};

use crate::children::{assert_tells, in_child, is_child, last_output, last_output_with};

const DEEP: u64 = 1 << 40;

#[inline(never)]
fn depth_of(levels: u64) -> u64 {
    if levels == 0 { 0 } else { black_box(depth_of(black_box(levels - 1))) + 1 }
}
/// The line of the recursive call above.
const RECURSION: u32 = line!() - 3;

fn config() -> RunConfig {
    let limits = Limits { stack_bytes: 256 << 10, ..Limits::default() };
    RunConfig { limits, ..RunConfig::virtual_time(1) }
}

#[test]
fn a_deep_recursion_that_ends_is_accepted() {
    let outcome = run(&config(), || depth_of(200));
    assert_eq!(outcome.unwrap(), 200, "the stack was large enough");
}

#[test]
fn an_endless_recursion_is_named() {
    let text = last_output(|| {
        run(&config(), || {
            let overflowing = thread::Builder::new().name("overflowing".to_owned());
            overflowing.spawn(|| depth_of(DEEP)).expect("it starts").join().ok();
        });
    });
    assert_tells(&text, "stack overflow", "overflowing", &format!("{}:{RECURSION}", file!()), 1);
    assert!(text.contains("times)"), "the recursion is one line: {text}");
}

/// Allocates a box on each level, so that the deepest call is often inside malloc.
#[inline(never)]
fn boxed_depth_of(levels: u64) -> Box<u64> {
    if levels == 0 {
        Box::new(0)
    } else {
        let more = Box::new(levels);
        Box::new(*black_box(boxed_depth_of(*more - 1)) + *more)
    }
}
/// The line of the recursive call above.
const BOXED_RECURSION: u32 = line!() - 4;

/// The stack may end inside malloc, while the thread holds malloc's lock.
#[test]
fn a_recursion_that_allocates_is_named() {
    let text = last_output(|| drop(run(&config(), || boxed_depth_of(DEEP))));
    let place = format!("{}:{}", file!(), BOXED_RECURSION - 1);
    assert_tells(&text, "stack overflow", "main", &place, 4);
}

#[test]
fn a_fault_that_is_no_overflow_still_ends_the_process() {
    const NAME: &str = "safety_net::overflow::a_fault_that_is_no_overflow_still_ends_the_process";
    if is_child(NAME) {
        // SAFETY: none. This test needs the fault, and it has a process of its own.
        run(&config(), || unsafe { black_box(8 as *const u8).read_volatile() }).unwrap();
        return;
    }
    use std::os::unix::process::ExitStatusExt;
    let output = in_child(NAME, &[]);
    assert_eq!(output.status.signal(), Some(libc::SIGSEGV), "the fault itself ended the process");
}

/// malloc needs more stack than a level of this function. So the stack ends inside malloc, while
/// the thread holds its lock.
#[inline(never)]
fn depth_in_malloc(levels: u64) -> u64 {
    // SAFETY: nothing uses the memory, and the stack ends before the memory does.
    black_box(unsafe { libc::malloc(2_000) });
    if levels == 0 { 0 } else { black_box(depth_in_malloc(black_box(levels - 1))) + 1 }
}

/// With one arena for all threads, the watchdog cannot allocate the memory that it needs to name
/// the line.
#[test]
fn an_overflow_in_a_malloc_shared_with_the_watchdog_is_reported() {
    let environment = [("GLIBC_TUNABLES", "glibc.malloc.arena_max=1")];
    let text = last_output_with(|| drop(run(&config(), || depth_in_malloc(DEEP))), &environment);
    assert!(text.contains("seed 1 under the Virtual clock: stack overflow"), "{text}");
}
