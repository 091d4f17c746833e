//! OS threads that were started without labrt.

use std::time::Duration;

use labrt::thread;
use labrt_host::{RunErrorKind, run};

use crate::children::place;
use crate::children::{assert_names, config, in_child, is_child};

#[test]
fn the_labs_own_threads_are_accepted() {
    let outcome = run(&config(1), || thread::spawn(|| 7).join().ok());
    assert_eq!(outcome.unwrap(), Some(7), "the thread ran");
}

#[test]
fn stds_spawn_fails_the_run() {
    let place = place!(3);
    let outcome = run(&config(2), || {
        let lab_thread = thread::Builder::new().name("spawner".to_owned()).spawn(|| {
            std::thread::spawn(|| ());
        });
        lab_thread.map(thread::JoinHandle::join).expect("the lab thread starts").ok();
    });
    let failure = outcome.result.expect_err("the run fails");
    assert_eq!(failure.kind, RunErrorKind::ForeignThread, "{failure}");
    assert_names(&failure, "spawner", &place);
}

/// A new process has not read its line tables yet. That takes longer than this limit for a loop.
#[test]
fn the_search_for_its_line_is_no_endless_loop() {
    const NAME: &str = "safety_net::spawn::the_search_for_its_line_is_no_endless_loop";
    if is_child(NAME) {
        let mut config = config(2);
        config.limits.stuck = Duration::from_millis(10);
        let outcome = run(&config, || drop(std::thread::spawn(|| ())));
        let failure = outcome.result.expect_err("the run fails");
        assert_eq!(failure.kind, RunErrorKind::ForeignThread, "{failure}");
        return;
    }
    let child = in_child(NAME, &[]);
    assert!(child.status.success(), "the watchdog does not end the process: {child:?}");
}

#[test]
fn after_a_run_std_may_spawn_again() {
    run(&config(3), || ()).unwrap();
    assert_eq!(
        std::thread::spawn(|| 7).join().ok(),
        Some(7),
        "after the run, std can start threads again"
    );
}
