//! The clients of a key/value service under extreme parameters, and their keys and values.

use std::sync::Arc;
use std::sync::atomic::{AtomicU32, Ordering};
use std::time::Duration;

use lab_cluster::{Background, Client, Flag, Lab};
use lab_rules::counted;
use lab_rules::k_service::marker;
use labrt::thread;
use rand::seq::IndexedRandom;
use rand::{RngExt, SeedableRng};

use super::dimensions::{BATCH, CLERKS, KEYS, SIZE, TEXT};
use super::limits::{draw_count, has_budget, has_large_requests, round_trip};
use super::subject::{Clerk, Request, Work};
use crate::draw::{Random, millis_up_to, pick};

/// The keys that all clients share. In a sharded service they are in three shards.
const PLAIN_KEYS: [&str; 3] = ["h4", "i5", "m9"];
const UNUSUAL_KEYS: [&str; 3] = ["", "h:\"ключ\", 🔑 ", "ü"];
const UNUSUAL_VALUES: [&str; 6] = ["", "", " ", "a,b;c:d=e|f\\", "größe 🙂", "one\r\ntwo\n"];

/// The number of *regular* clients. They live through the whole trial, so they remember old leaders
/// and old configurations.
const REGULAR_COUNT: usize = 2;
const WORK_OPERATIONS_MAX: u32 = 12;
/// Above this round trip, a batch has at most `SLOW_CLERKS_MAX` clerks. A Raft may send only a few
/// dozen entries per round trip. More clerks would retry faster than that, and no operation would
/// finish.
const FAST_ROUND_TRIP_MAX: Duration = Duration::from_millis(20);
const SLOW_CLERKS_MAX: usize = 40;
const LARGE_VALUES_MAX: u32 = 1;
/// The final check reads a random sample of at most this many keys of the batches.
const READ_KEYS_MAX: usize = 24;

/// Generates the keys and values. Clones share the counter that makes each value unique.
#[derive(Clone)]
struct Texts {
    shared_keys: [&'static str; 3],
    is_unusual: bool,
    write_count: Arc<AtomicU32>,
}

impl Texts {
    fn unique_value(&self, client: &Client) -> String {
        marker(client.number as u32, self.write_count.fetch_add(1, Ordering::Relaxed))
    }

    /// The batch key with this `number`. It is in the same shard as a shared key. Long keys differ
    /// only at their ends.
    fn batch_key(&self, number: usize) -> String {
        let shared = self.shared_keys[number % self.shared_keys.len()];
        let head = if shared.is_empty() { "d" } else { shared };
        let middle = if self.is_unusual && number < 6 { "-".repeat(300) } else { String::new() };
        format!("{head}{middle}/{number}")
    }

    fn operate(&self, client: &mut Client, random: &mut Random) {
        let key = pick(random, &self.shared_keys);
        let is_unusual = self.is_unusual && random.random_bool(0.5);
        let unusual = pick(random, &UNUSUAL_VALUES).to_owned();
        let value = if is_unusual { unusual } else { self.unique_value(client) };
        match random.random_range(0..10) {
            0..3 => drop(client.get(key)),
            3 => {
                // Write back the value just read: a put that changes nothing is still a write.
                let read = client.get(key);
                client.put(key, &read);
            }
            4 | 5 => client.put(key, &value),
            _ => client.append(key, &value),
        }
    }
}

/// The clients of one trial.
pub(super) struct Clients {
    lab: Lab,
    make: Box<dyn Fn() -> Client>,
    texts: Texts,
    /// The key that the clients of a fault schedule mostly use.
    focus: &'static str,
    regulars: Vec<Client>,
    working: Vec<Background>,
    stop: Flag,
    /// The number of keys that the batches have written.
    key_count: usize,
    large_count: u32,
}

impl Clients {
    pub(super) fn new(lab: &Lab, make: impl Fn() -> Client + 'static) -> Self {
        lab.draw(&SIZE);
        let is_unusual = lab.draw(&TEXT) == 1;
        let shared_keys = if is_unusual { UNUSUAL_KEYS } else { PLAIN_KEYS };
        Self {
            lab: lab.clone(),
            make: Box::new(make),
            texts: Texts { shared_keys, is_unusual, write_count: Arc::default() },
            focus: shared_keys[0],
            regulars: Vec::new(),
            working: Vec::new(),
            stop: Flag::default(),
            key_count: 0,
            large_count: 0,
        }
    }

    pub(super) fn shared_keys(&self) -> [&'static str; 3] {
        self.texts.shared_keys
    }

    pub(super) fn key_count(&self) -> usize {
        self.key_count
    }

    /// The numbers of the clients that work in the background.
    pub(super) fn working_numbers(&self) -> Vec<usize> {
        self.working.iter().map(|work| work.client).collect()
    }

    /// Takes a regular client if one is free, or else creates a new one.
    pub(super) fn take(&mut self) -> Client {
        self.regulars.pop().unwrap_or_else(&self.make)
    }

    /// Waits for the `jobs`, each of whose operations must finish within `limit`. Keeps their
    /// clients as regular ones, up to `REGULAR_COUNT`.
    pub(super) fn finish(&mut self, jobs: Vec<Background>, limit: Duration) {
        for job in jobs {
            let client = job.finish(limit);
            if self.regulars.len() < REGULAR_COUNT {
                self.regulars.push(client);
            }
        }
    }

    /// Starts background work by a regular client and a new one. The new client starts a little
    /// later.
    pub(super) fn begin_work(&mut self, random: &mut Random) {
        self.stop = Flag::default();
        for (client, delay_ms) in [(self.take(), 0), ((self.make)(), 1000)] {
            let texts = self.texts.clone();
            let stop = self.stop.clone();
            let mut random = Random::seed_from_u64(random.random());
            let pause_ms = pick(&mut random, &[60, 400, 2000]);
            let count = pick(&mut random, &[1, WORK_OPERATIONS_MAX, WORK_OPERATIONS_MAX]);
            self.working.push(Background::start(client, "the operation", move |client| {
                thread::sleep(millis_up_to(&mut random, delay_ms));
                for _ in (0..count).take_while(|_| !stop.is_set()) {
                    texts.operate(client, &mut random);
                    thread::sleep(millis_up_to(&mut random, pause_ms));
                }
            }));
        }
    }

    pub(super) fn end_work(&mut self, limit: Duration) {
        self.stop.set();
        let working = std::mem::take(&mut self.working);
        self.finish(working, limit);
    }

    pub(super) fn focus_on(&mut self, key: &'static str) {
        self.focus = key;
    }

    /// Starts a client of a fault schedule, and returns its number.
    pub(super) fn start(&mut self, clerk: Clerk, work: Work) -> usize {
        let client = if clerk == Clerk::Regular { self.take() } else { (self.make)() };
        let number = client.number;
        let texts = self.texts.clone();
        let lab = self.lab.clone();
        let other = lab.with_random(|random| pick(random, &texts.shared_keys));
        let key = if lab.chance(900) { self.focus } else { other };
        self.working.push(Background::start(client, "the operation", move |client| {
            work(&mut |request| match request {
                Request::Read => drop(client.get(key)),
                // A put hides the writes before it, but keeps the value short.
                Request::Write if lab.chance(50) => client.put(key, &texts.unique_value(client)),
                Request::Write => client.append(key, &texts.unique_value(client)),
            });
        }));
        number
    }

    /// Collects the clients that have finished, and returns the number that are still working.
    pub(super) fn busy_count(&mut self, limit: Duration) -> usize {
        let done = self.working.extract_if(.., |work| work.is_done()).collect();
        self.finish(done, limit);
        self.working.len()
    }

    /// Starts an append of `client` to `key`, and then a read.
    pub(super) fn start_append(&self, client: Client, key: &'static str) -> Background {
        let texts = self.texts.clone();
        Background::start(client, "the operation", move |client| {
            client.append(key, &texts.unique_value(client));
            client.get(key);
        })
    }

    /// Starts a job in which `client` puts to `key` `count` times, or until `stop` is set.
    pub(super) fn start_puts(
        &self,
        client: Client,
        key: &'static str,
        count: u64,
        stop: &Flag,
    ) -> Background {
        let texts = self.texts.clone();
        let stop = stop.clone();
        Background::start(client, "the operation", move |client| {
            for _ in (0..count).take_while(|_| !stop.is_set()) {
                client.put(key, &texts.unique_value(client));
            }
        })
    }

    /// Checks that an append and a read succeed on each shared key. At least one of the clients is
    /// new.
    pub(super) fn check_progress(&mut self, limit: Duration, random: &mut Random) {
        let mut keys = self.shared_keys();
        keys.rotate_left(random.random_range(0..3));
        let clients = [self.take(), self.take(), (self.make)()];
        let jobs =
            clients.into_iter().zip(keys).map(|(client, key)| self.start_append(client, key));
        self.finish(jobs.collect(), limit);
    }

    /// Checks that a batch of writes by many clerks succeeds, each write within `limit`. It uses at
    /// most `keys_max` keys, unless the number of clerks requires more.
    pub(super) fn check_batch(&mut self, keys_max: usize, limit: Duration) {
        let lab = self.lab.clone();
        let clerk_count = if has_budget(&lab) { draw_count(&lab, &CLERKS) as usize } else { 1 };
        let is_slow = round_trip(&lab) > FAST_ROUND_TRIP_MAX;
        let clerk_count = if is_slow { clerk_count.min(SLOW_CLERKS_MAX) } else { clerk_count };
        let count = (draw_count(&lab, &BATCH) as usize).max(clerk_count);
        // Few clerks share a key, because the cost of checking linearizability grows quickly with
        // their number.
        let key_count =
            (draw_count(&lab, &KEYS) as usize).min(keys_max).max(clerk_count.div_ceil(3));
        let clerks = counted(clerk_count, "clerk", "clerks");
        lab.describe_phase(&format!("a batch of {count} writes by {clerks} begins"));
        let large_count =
            if has_large_requests(&lab) { LARGE_VALUES_MAX - self.large_count } else { 0 };
        self.large_count += large_count;
        let padded_count = if has_large_requests(&lab) { large_count as usize } else { count };
        let bytes = lab.draw(&SIZE) as usize;
        self.key_count = self.key_count.max(key_count.min(count));

        let start = |me: usize| {
            let client = self.take();
            let texts = self.texts.clone();
            let lab = lab.clone();
            Background::start(client, "the operation", move |client| {
                for number in (me..count).step_by(clerk_count) {
                    let key = texts.batch_key(number % key_count);
                    let mut value = texts.unique_value(client);
                    if number < padded_count {
                        value += &".".repeat(bytes.saturating_sub(value.len()));
                    }
                    // An append exposes a write that is applied twice, but only a put keeps the
                    // value short.
                    if number < 2 * key_count.max(clerk_count) {
                        client.append(&key, &value);
                    } else if has_budget(&lab) {
                        client.put(&key, &value);
                    }
                }
            })
        };
        let jobs = (0..clerk_count).map(start).collect();
        self.finish(jobs, limit);
    }

    /// A new client reads the shared keys, and the first, the last and some other keys of the batches.
    pub(super) fn check_all(&mut self, limit: Duration, random: &mut Random) {
        let all: Vec<usize> = (0..self.key_count).collect();
        let mut numbers: Vec<usize> = all.sample(random, READ_KEYS_MAX).copied().collect();
        numbers.extend(all.iter().take(6).chain(all.iter().rev().take(3)));
        numbers.sort_unstable();
        numbers.dedup();
        let mut keys: Vec<String> = self.shared_keys().map(str::to_owned).into();
        keys.extend(numbers.into_iter().map(|number| self.texts.batch_key(number)));
        let read = move |client: &mut Client| keys.iter().for_each(|key| drop(client.get(key)));
        Background::start((self.make)(), "the last read", read).finish(limit);
    }
}
