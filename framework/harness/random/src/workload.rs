//! Generates random operations for the clients of a key/value service.

use std::fmt;
use std::time::Duration;

use lab_cluster::{Background, Client, Flag};
use lab_rules::counted;
use lab_rules::k_service::marker;
use labrt::thread::{self, JoinHandle};
use rand::{RngExt, SeedableRng};

use crate::draw::{Random, millis_up_to, pick};

/// A client does at most this many operations, so that a fast service does not cost more.
const OPERATIONS_MAX: u32 = 150;

/// Limits on short-lived clients (*visitors*): their total number, and how many may wait at once.
const VISITORS_MAX: u32 = 120;
const WAITING_MAX: usize = 6;

/// The clients of a run, and their keys.
#[derive(Clone, Debug)]
pub struct Workload {
    client_count: u32,
    keys: Vec<&'static str>,
    /// Whether all clients write the same value. A service then cannot tell two operations apart by
    /// their contents.
    has_equal_values: bool,
    has_puts: bool,
    /// The longest time between two visitors, if there are any.
    visitor_pause_ms: Option<u64>,
}

impl Workload {
    /// Draws a few clients that work on a prefix of `keys`.
    pub fn draw(random: &mut Random, keys: &[&'static str]) -> Self {
        let key_count =
            if random.random_bool(0.5) { 1 } else { random.random_range(1..=keys.len()) };
        Self {
            client_count: pick(random, &[1, 1, 2, 2, 3, 4]),
            keys: keys[..key_count].to_vec(),
            has_equal_values: random.random_bool(0.25),
            has_puts: random.random_bool(0.3),
            visitor_pause_ms: pick(random, &[None, Some(200), Some(200), Some(600)]),
        }
    }

    /// The keys that the clients write.
    pub fn keys(&self) -> &[&'static str] {
        &self.keys
    }

    /// Starts the clients, each created by `make`. They work until `stop` is set.
    pub fn start(
        &self,
        random: &mut Random,
        stop: &Flag,
        make: impl Fn() -> Client,
    ) -> Vec<Background> {
        let start = |me| {
            let workload = self.clone();
            let stop = stop.clone();
            let mut random = Random::seed_from_u64(random.random());
            Background::start(make(), "the last operation", move |client| {
                workload.work(client, me, &mut random, &stop)
            })
        };
        (0..self.client_count).map(start).collect()
    }

    /// Until `stop` is set, starts visitors: new clients that do one operation each. They do not
    /// know the leader, so they also reach stale leaders. The thread returns the visitors that may
    /// still be waiting.
    pub fn start_visitors(
        &self,
        random: &mut Random,
        stop: &Flag,
        make: impl Fn() -> Client + Send + 'static,
    ) -> JoinHandle<Vec<Background>> {
        let workload = self.clone();
        let stop = stop.clone();
        let mut random = Random::seed_from_u64(random.random());
        thread::spawn(move || {
            let mut waiting: Vec<Background> = Vec::new();
            let Some(pause_ms) = workload.visitor_pause_ms else { return waiting };
            let reads = pick(&mut random, &[0.3, 0.8]);
            for me in workload.client_count..workload.client_count + VISITORS_MAX {
                thread::sleep(Duration::from_millis(random.random_range(0..pause_ms)));
                if stop.is_set() {
                    break;
                }
                waiting.retain(|visitor| !visitor.is_done());
                let workload = workload.clone();
                let mut own = Random::seed_from_u64(random.random());
                if waiting.len() < WAITING_MAX {
                    let visit = move |client: &mut Client| {
                        workload.operate(client, &marker(me, 0), reads, &mut own)
                    };
                    waiting.push(Background::start(make(), "the operation", visit));
                }
            }
            waiting
        })
    }

    /// Does one operation: a read with probability `reads`, and otherwise a write. `marker` is a
    /// value that no other operation writes.
    fn operate(&self, client: &mut Client, marker: &str, reads: f64, random: &mut Random) {
        let key = pick(random, &self.keys);
        let value = if self.has_equal_values { "x" } else { marker };
        if random.random_bool(reads) {
            client.get(if random.random_bool(0.05) { "never written" } else { key });
        } else if self.has_puts && random.random_bool(0.15) {
            client.put(key, value);
        } else {
            client.append(key, value);
        }
    }

    /// Runs the operations of one client, which draws its own share of reads and its own pauses.
    fn work(&self, client: &mut Client, me: u32, random: &mut Random, stop: &Flag) {
        let reads = pick(random, &[0.1, 0.5, 0.5, 0.9]);
        let pause_ms = pick(random, &[100, 400, 400, 1500]);
        for count in 0..OPERATIONS_MAX {
            self.operate(client, &marker(me, count), reads, random);
            let is_burst = random.random_bool(0.3);
            let pause = if is_burst {
                millis_up_to(random, 4)
            } else {
                Duration::from_millis(random.random_range(0..pause_ms))
            };
            thread::sleep(pause);
            if stop.is_set() {
                break;
            }
        }
    }
}

impl fmt::Display for Workload {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let equal =
            if self.has_equal_values { ", where all writes have the same text" } else { "" };
        let visitors =
            if self.visitor_pause_ms.is_some() { " and short-lived clients" } else { "" };
        let clients = counted(self.client_count, "client", "clients");
        let keys = counted(self.keys.len(), "key", "keys");
        write!(f, "{clients}{visitors} on {keys}{equal}")
    }
}
