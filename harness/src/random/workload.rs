//! Draws the work of the clients of a key/value service.

use std::fmt;
use std::time::Duration;

use labrt::thread;
use rand::{RngExt, SeedableRng};

use super::draw::{Random, millis_up_to, pick};
use crate::cluster::{Background, Client, Flag};
use crate::rules::k_service::marker;

/// A client does at most this many operations, so that a fast service does not cost more.
const OPERATIONS_MAX: u32 = 150;

/// The clients of a run, and their keys.
#[derive(Clone, Debug)]
pub struct Workload {
    client_count: u32,
    keys: Vec<&'static str>,
    /// Whether all clients write the same text. Then only its request tells two operations apart.
    has_equal_values: bool,
    has_puts: bool,
}

impl Workload {
    /// Draws some clients that work on the first ones of these `keys`.
    pub fn draw(random: &mut Random, keys: &[&'static str]) -> Self {
        let key_count =
            if random.random_bool(0.5) { 1 } else { random.random_range(1..=keys.len()) };
        Self {
            client_count: pick(random, &[1, 2, 2, 3, 3, 4, 5]),
            keys: keys[..key_count].to_vec(),
            has_equal_values: random.random_bool(0.25),
            has_puts: random.random_bool(0.3),
        }
    }

    /// The keys that the clients write.
    pub fn keys(&self) -> &[&'static str] {
        &self.keys
    }

    /// Starts the clients that `make` makes. They work until `stop` is set.
    pub fn start(
        &self,
        random: &mut Random,
        stop: &Flag,
        make: impl Fn() -> Client,
    ) -> Vec<Background> {
        let start = |me| {
            let (workload, stop) = (self.clone(), stop.clone());
            let mut random = Random::seed_from_u64(random.random());
            Background::start(make(), "the last operation", move |client| {
                workload.work(client, me, &mut random, &stop)
            })
        };
        (0..self.client_count).map(start).collect()
    }

    /// Each client has its own habits: it reads or writes mostly, in bursts or with long pauses.
    fn work(&self, client: &mut Client, me: u32, random: &mut Random, stop: &Flag) {
        let reads = pick(random, &[0.1, 0.5, 0.5, 0.9]);
        let pause_ms = pick(random, &[100, 400, 400, 1500]);
        for count in 0..OPERATIONS_MAX {
            let key = pick(random, &self.keys);
            let value = if self.has_equal_values { "x".to_owned() } else { marker(me, count) };
            if random.random_bool(reads) {
                client.get(if random.random_bool(0.05) { "never written" } else { key });
            } else if self.has_puts && random.random_bool(0.15) {
                client.put(key, &value);
            } else {
                client.append(key, &value);
            }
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
        let equal = if self.has_equal_values { " that all write the same text" } else { "" };
        write!(f, "{} clients on {} keys{equal}", self.client_count, self.keys.len())
    }
}
