//! `Machine::thread_reports`: which threads are alive, and where they wait.

use labrt::channel::unbounded;
use labrt::sync::{Arc, Mutex};
use labrt::thread;
use labrt::time::Duration;
use labrt_host::{Machine, Operation};

use super::both_clocks;

both_clocks! {
    fn each_live_thread_has_its_name_its_origin_and_its_wait() {
        let machine = Machine::new("server");
        let other = Machine::new("other");
        let (sender, receiver) = unbounded::<()>();
        let lock = Arc::new(Mutex::new(()));
        let theirs = lock.clone();
        let held = lock.lock();
        machine.call("ended", || ());
        other.spawn("elsewhere", || thread::sleep(Duration::MAX));
        let line = line!();
        let applier = machine.spawn("applier", move || receiver.recv());
        let handler = machine.spawn("handler", move || drop(theirs.lock()));
        machine.spawn("ticker", || thread::sleep(Duration::MAX));
        while machine.thread_reports().iter().any(|report| report.waits.is_none()) {
            thread::sleep(Duration::from_millis(1));
        }

        let reports = machine.thread_reports();
        let seen: Vec<_> = reports.iter().map(|report| {
            let wait = report.waits.as_ref().expect("it waits");
            assert_eq!([report.spawned_at.file(), wait.place.file()], [file!(); 2]);
            (&*report.name, report.spawned_at.line() - line, wait.operation, wait.place.line() - line)
        }).collect();
        assert_eq!(seen, [
            ("applier", 1, Operation::Receive, 1),
            ("handler", 2, Operation::Lock, 2),
            ("ticker", 3, Operation::Sleep, 3),
        ]);

        drop((sender, held));
        assert!(applier.join().is_ok() && handler.join().is_ok(), "both return");
        assert_eq!(machine.thread_reports().len(), 1, "only the ticker is left");
    }
}
