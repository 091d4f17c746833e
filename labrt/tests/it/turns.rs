//! `watch::after_turns`: a hook that runs each time a lab thread returns to the scheduler.

use std::cell::RefCell;
use std::rc::Rc;

use labrt::sync::{Arc, Mutex};
use labrt_host::watch::after_turns;
use labrt_host::{Machine, RunConfig, run};

#[test]
fn the_hook_runs_after_each_turn_with_its_machine() {
    let last = Arc::new(std::sync::Mutex::new(String::new()));
    let told = Arc::new(std::sync::Mutex::new(Vec::new()));
    let for_hook = told.clone();
    let for_run = last.clone();
    let outcome = run(&RunConfig::virtual_time(3), move || {
        let turns = Rc::new(RefCell::new(0));
        let for_turns = for_run.clone();
        after_turns(move |machine| {
            *turns.borrow_mut() += 1;
            let done = std::mem::take(&mut *for_turns.lock().expect("nobody panics"));
            if !done.is_empty() {
                for_hook.lock().expect("nobody panics").push((done, machine.map(str::to_owned)));
            }
        });
        let lock = Arc::new(Mutex::new(()));
        for name in ["one", "two"] {
            let lock = lock.clone();
            let last = for_run.clone();
            let work = move || {
                drop(lock.lock());
                *last.lock().expect("nobody panics") = name.to_owned();
            };
            Machine::new(name).call("work", work).expect("the machine does not crash");
        }
    });
    outcome.unwrap();
    let told = told.lock().expect("nobody panics");
    let of = |name: &str| (name.to_owned(), Some(name.to_owned()));
    assert_eq!(*told, [of("one"), of("two")], "each turn's work belongs to its machine");
}
