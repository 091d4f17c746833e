//! One seed gives one history.

use std::sync::Arc;

use crate::common::{Lab, ms};
use labrpc_host::{Delay, Duplicates, Event};
use labrt::thread;
use labrt_host::RunConfig;
use parking_lot::Mutex;

/// Uses everything at the same time: losses, reordering, duplicates, latency, changes of settings,
/// a crash.
fn storm(config: &RunConfig) -> (u64, Vec<String>) {
    let outcome = labrt_host::run(config, || {
        let mut lab = Lab::new();
        let lines = Arc::new(Mutex::new(Vec::new()));
        let written = Arc::clone(&lines);
        lab.network.tap(move |event: &Event<'_>| {
            let message = &event.message;
            let at = event.at;
            let parties = (message.call(), message.caller(), message.called());
            written.lock().push(format!("{at:?} {:?} {parties:?}", event.stage));
        });
        lab.network.set_reliable(false);
        lab.network.set_long_reordering(true);
        lab.network.set_latency(Delay::uniform(ms(0), ms(3)));
        lab.network.set_duplicates(Some(Duplicates {
            per_mille: 300,
            delay: Delay::uniform(ms(0), ms(500)),
        }));
        let callers: Vec<_> = (0..5)
            .map(|i| {
                let client = lab.client(&format!("end{i}"));
                thread::spawn(move || {
                    (0..20).filter(|j| client.handler2(&(100 * i + j)).is_ok()).count()
                })
            })
            .collect();
        for i in 0..10 {
            thread::sleep(ms(150));
            lab.network.enable(&format!("end{}", i % 5), i % 3 == 0);
            if i == 6 {
                lab.machine.crash();
                lab.restart();
            }
        }
        let replies: usize =
            callers.into_iter().map(|caller| caller.join().expect("no panic")).sum();
        let mut lines = std::mem::take(&mut *lines.lock());
        lines.push(format!("{replies} replies, {} bytes", lab.network.total_bytes()));
        lines
    });
    (
        outcome.report.event_hash,
        outcome.result.unwrap_or_else(|failure| panic!("the run failed: {failure}")),
    )
}

#[test]
fn the_same_seed_gives_the_same_history() {
    let first = storm(&RunConfig::virtual_time(7));
    let second = storm(&RunConfig::virtual_time(7));
    assert_eq!(first.1, second.1, "the messages differ");
    assert_eq!(first.0, second.0, "the event hashes differ");
}

#[test]
fn another_seed_gives_another_history() {
    let first = storm(&RunConfig::virtual_time(7));
    let second = storm(&RunConfig::virtual_time(8));
    assert_ne!(first.0, second.0, "two seeds have the same event hash");
    assert_ne!(first.1, second.1, "two seeds have the same messages");
}
