//! The clients of a sharded service, and their workloads. Each written value is unique, so a read
//! shows which write was lost or duplicated.

use std::sync::atomic::Ordering;
use std::time::Duration;

use lab_rules::k_service::marker;
use labapi::SHARD_COUNT;

use super::cluster::ShardedCluster;
use crate::core::flag::Flag;
use crate::kv::{Background, Clerk, Client, Keys};

/// One key for each shard. Each key ends with the number of its shard.
pub const KEYS: [&str; SHARD_COUNT] = ["d0", "e1", "f2", "g3", "h4", "i5", "j6", "k7", "l8", "m9"];

/// After the last fault, the groups have this time to work through all configurations.
const CATCH_UP_LIMIT: Duration = Duration::from_secs(25);

/// Clients that work in the background.
#[must_use = "a scenario stops its writers before it ends"]
pub struct Writers {
    stop: Flag,
    clients: Vec<Background>,
}

impl Writers {
    /// Lets each client finish its operation. All faults must have ended.
    pub fn stop(self) {
        self.stop.set();
        self.clients.iter().for_each(|client| client.check_ends(CATCH_UP_LIMIT));
    }
}

impl ShardedCluster {
    /// Makes a client that reaches the controller and all groups.
    pub fn client(&self) -> Client {
        let (number, machine) = self.add_client();
        let wiring = self.wiring.clone();
        let network = self.network().clone();
        let make_clerk = self.submission.make_clerk;
        let clerk = self.construct(&machine, move || make_clerk(wiring.handles(&network)));
        for (id, servers) in self.wiring.hidden.lock().clone() {
            self.cut_client(number, id, &servers);
        }
        let clerk = Clerk::Sharded(clerk, self.shard_notes.clone());
        Client::new(self.world.clone(), number, machine, clerk)
    }

    fn new_value(&self, client: &Client) -> String {
        marker(client.number as u32, self.write_count.fetch_add(1, Ordering::Relaxed))
    }

    /// Appends a new value to `key`.
    pub fn append(&self, client: &mut Client, key: &str) {
        client.append(key, &self.new_value(client));
    }

    /// Puts a new value into `key`.
    pub(crate) fn put(&self, client: &mut Client, key: &str) {
        client.put(key, &self.new_value(client));
    }

    /// Puts a new value into each of the [`KEYS`].
    pub fn put_all(&self, client: &mut Client) {
        KEYS.iter().for_each(|key| self.put(client, key));
    }

    /// Reads each of the [`KEYS`]. The linearizability check judges the values later.
    pub fn read_all(&self, client: &mut Client) {
        KEYS.iter().for_each(|key| drop(client.get(key)));
    }

    /// Reads each of the [`KEYS`], and appends to it.
    pub fn round(&self, client: &mut Client) {
        for key in KEYS {
            client.get(key);
            self.append(client, key);
        }
    }

    /// Waits until all moves have finished, and checks the history so far. All groups must be up.
    ///
    /// A new client knows only the latest configuration, so its reads prove that the shards have
    /// arrived. Then the groups get time for their confirmations.
    pub fn settle(&self) {
        let mut client = self.client();
        self.read_all(&mut client);
        self.wait_for_silence();
        self.read_all(&mut client);
        self.check_linearizable();
    }

    /// Starts an append of `client` to `key`, followed by a read.
    pub fn start_append(&self, client: Client, key: &'static str) -> Background {
        let cluster = self.clone();
        Background::start(client, "the append", move |client| {
            cluster.append(client, key);
            client.get(key);
        })
    }

    /// Starts a read of `key`.
    pub fn start_get(&self, client: Client, key: &'static str) -> Background {
        Background::start(client, "the get", move |client| drop(client.get(key)))
    }

    /// Starts a client for each shard. A client pauses for about `pause_ms` after each operation.
    /// With its own key, it appends in two of three cases, and otherwise reads. With random keys,
    /// it does 50 % appends, 5 % puts and 45 % gets.
    pub fn start_writers(&self, keys: Keys, pause_ms: u64) -> Writers {
        let stop = Flag::default();
        let start = |own: &'static str| {
            let cluster = self.clone();
            let stop = stop.clone();
            Background::start(self.client(), "the last operation", move |client| {
                while !stop.is_set() {
                    match keys {
                        Keys::Own if cluster.chance(667) => cluster.append(client, own),
                        Keys::Own => drop(client.get(own)),
                        Keys::Random => cluster.operate_at_random(client),
                    }
                    cluster.sleep_ms(cluster.random(0..=2 * pause_ms));
                }
            })
        };
        Writers { clients: KEYS.map(start).into(), stop }
    }

    fn operate_at_random(&self, client: &mut Client) {
        let key = KEYS[self.random(0..SHARD_COUNT)];
        match self.random(0..100) {
            0..50 => self.append(client, key),
            50..55 => self.put(client, key),
            _ => drop(client.get(key)),
        }
    }
}

#[cfg(test)]
mod tests {
    #[test]
    fn each_key_is_in_the_shard_that_it_names() {
        for (shard, key) in super::KEYS.iter().enumerate() {
            assert_eq!((labapi::shard_of(key), &key[1..]), (shard, &*shard.to_string()));
        }
    }
}
