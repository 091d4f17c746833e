//! A battery for the tests of workers. Unlike `fake_battery`, it has no mutable static, so its runs may
//! share a process.
//!
//! Each run appends its process ID to `<this binary>.runs`. The file `<this binary>.tests` lists its
//! tests.

use std::fs::{self, File};
use std::io::Write;

use lab_record::RunSummary;
use lab_report::{Failure, Verdict};

fn main() {
    let program = std::env::args().next().expect("the path of this binary");
    if std::env::args().any(|arg| arg == "--list") {
        let names = fs::read_to_string(format!("{program}.tests")).expect("the list of tests");
        return names.lines().for_each(|name| println!("{name}: test"));
    }
    let mut next = lab_record::accept().expect("an order that can be read");
    let mut is_first = true;
    while let Some(asked) = next {
        let log = File::options().create(true).append(true).open(format!("{program}.runs"));
        let line = format!("{}\n", std::process::id());
        log.and_then(|mut log| log.write_all(line.as_bytes())).expect("a file beside the binary");
        let has_passed = match (asked.order().test.as_str(), asked.order().seed) {
            ("2A::fails", _) => false,
            ("2A::fails_after_another_run", _) => is_first,
            ("2A::aborts_with_seed_3", 3) => std::process::abort(),
            ("2A::hangs_with_seed_3", 3) => loop {
                std::thread::park();
            },
            ("2A::leaks", _) => {
                std::mem::forget(std::hint::black_box(vec![1_u8; 60 << 20]));
                std::thread::sleep(std::time::Duration::from_millis(100)); // until it is measured
                true
            }
            _ => true,
        };
        let summary = if has_passed {
            RunSummary { outcome: Verdict::Pass, ..RunSummary::default() }
        } else {
            RunSummary::not_passed(Failure::new("", Verdict::Fail, "no leader"))
        };
        let summary = RunSummary { event_hash: Some(0xfeed), ..summary };
        next = asked.complete(summary).expect("a way back to the grader");
        is_first = false;
    }
}
