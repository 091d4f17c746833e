//! Measures what each server keeps: its memory, its threads and its saved state.
//!
//! A server's threads also run the checkers, and pass messages to other servers, so counting their
//! allocations would not show what the server keeps. Instead, this file crashes the server, and
//! measures the bytes that the crash frees.

use lab_rules::{Breach, Violation, counted};
use labrt::thread;
use labrt::time::Duration;
use labrt_host::heap::{HeapMeter, Threads};
use labrt_host::{Clock, clock};

use super::group::{Group, GroupKind};

/// A server may grow by this much. That is 16 bytes for each of 4,000 operations.
const GROWTH_BYTES_MAX: usize = 64_000;
const GROWTH_THREADS_MAX: usize = 100;

/// The resources of one server.
#[derive(Clone, Copy, Debug, Default)]
struct Footprint {
    memory_bytes: usize,
    saved_bytes: usize,
    thread_count: usize,
}

impl<K: GroupKind> Group<K> {
    /// Calls `work` with a few operations, and then with many more. Fails the test if a server
    /// keeps much more after the second round. All servers restart after each round.
    pub fn check_no_growth(&self, few: usize, more: usize, mut work: impl FnMut(usize)) {
        work(few);
        let before = self.largest_footprint();
        work(few + more);
        let since = format!("{more} more operations");
        for (server, after) in self.footprints().into_iter().enumerate() {
            let sizes = [
                ("memory", before.memory_bytes, after.memory_bytes),
                ("saved state", before.saved_bytes, after.saved_bytes),
            ];
            for (what, before, after) in sizes {
                if before + GROWTH_BYTES_MAX < after {
                    self.report(Violation::new(Breach::SERVER_GROWS,
                        format!("at most {GROWTH_BYTES_MAX} more bytes of {what} after {since}"),
                        format!("server {server} had {after} when the test crashed it; before, none had over {before}"),));
                }
            }
            if before.thread_count + GROWTH_THREADS_MAX < after.thread_count {
                let threads = counted(after.thread_count, "thread", "threads");
                self.report(Violation::new(
                    Breach::SERVER_GROWS,
                    format!("at most {GROWTH_THREADS_MAX} more threads after {since}"),
                    format!("server {server} had {threads} when the test crashed it"),
                ));
            }
        }
    }

    /// The largest value of each resource. A leader keeps more than a follower, and any server may
    /// lead the next time.
    fn largest_footprint(&self) -> Footprint {
        self.footprints().into_iter().fold(Footprint::default(), |most, one| Footprint {
            memory_bytes: most.memory_bytes.max(one.memory_bytes),
            saved_bytes: most.saved_bytes.max(one.saved_bytes),
            thread_count: most.thread_count.max(one.thread_count),
        })
    }

    /// Crashes each server to measure it, and then restarts all.
    fn footprints(&self) -> Vec<Footprint> {
        // Let the followers catch up, and the waits of the last operations end.
        self.sleep_ms(5000);
        let footprints = self.all().map(|server| self.crash_and_measure(server)).collect();
        self.restart_servers(&self.everyone());
        footprints
    }

    fn crash_and_measure(&self, server: usize) -> Footprint {
        let Some(incarnation) = self.incarnation(server) else { return Footprint::default() };
        let machine = incarnation.machine.clone();
        let persister = incarnation.persister.clone();
        let saved_bytes = persister.raft_state_bytes() + persister.snapshot_bytes();
        let thread_count = machine.live_threads();

        let threads = if clock() == Some(Clock::Virtual) { Threads::Own } else { Threads::All };
        let meter = HeapMeter::start(threads);
        if meter.is_none() {
            let how = "make `lab_tests::CountingAllocator` its global allocator";
            self.remark(format!("this battery cannot measure memory; {how}"));
        }
        self.crash(server);
        self.network().drop_unused();
        self.wait_until(Duration::from_secs(1), 1, || machine.live_threads() == 0);
        thread::sleep(Duration::from_millis(1));
        let memory_bytes = meter.map_or(0, |meter| meter.freed_bytes());
        Footprint { memory_bytes, saved_bytes, thread_count }
    }
}
