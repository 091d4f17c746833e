//! Findings are counted for each pair of places, in the order of time, and their text names both
//! places.

use labrt::sync::{Arc, Mutex};
use labrt::thread;
use labrt_host::{Machine, Operation};

use super::common::{MILLI, told, warnings};
use crate::lines::Lines;

#[test]
fn one_pair_of_places_is_one_finding_with_a_count() {
    told(Operation::Sleep, 12, |at| {
        let lock = Arc::new(Mutex::new(()));
        let threads: Vec<_> = (0..3)
            .map(|_| {
                let lock = lock.clone();
                let at = at.clone();
                thread::spawn(move || {
                    for _ in 0..4 {
                        at.next("locked");
                        let _guard = lock.lock();
                        at.next("waits");
                        thread::sleep(MILLI);
                    }
                })
            })
            .collect();
        for thread in threads {
            thread.join().expect("it returns");
        }
    });
}

#[test]
fn two_places_are_two_findings_in_the_order_of_time() {
    let found = warnings(|| {
        let lock = Mutex::new(());
        {
            let _guard = lock.lock();
            thread::sleep(MILLI);
            thread::sleep(MILLI);
        }
        let _guard = lock.lock();
        thread::sleep(MILLI);
    });
    assert_eq!(found.len(), 3, "three pairs: {found:?}");
    assert!(
        found.is_sorted_by_key(|warning| warning.at),
        "in the order of first notice: {found:?}"
    );
}

#[test]
fn the_text_of_a_warning() {
    let lines = Lines::default();
    let at = lines.clone();
    let found = warnings(move || {
        let machine = Machine::new("server 2");
        let body = move || {
            let lock = Mutex::new(());
            for _ in 0..3 {
                at.next("locked");
                let _guard = lock.lock();
                at.next("waits");
                thread::sleep(MILLI);
            }
        };
        machine.spawn("applier", body).join().expect("it returns");
    });
    let locked = lines.of("locked");
    let slept = lines.of("waits");
    let file = file!();
    assert_eq!(
        found[0].to_string(),
        format!(
            "rule L4: sleeps at {file}:{slept}:17 while it holds the lock taken at {file}:{locked}:35 \
             (thread 'applier' of machine 'server 2', at {:.3} s, 3 times)",
            found[0].at.as_secs_f64()
        ),
        "the rule, both places, the thread, the time and the count"
    );
}
