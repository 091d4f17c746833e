//! Part 1R: randomized tests of the single server, and of the lock. The seed chooses the clients,
//! their workload and the faults.

use lab_harness::random::{Random, disturb_single_server, millis_up_to, pick};
use rand::{RngExt, SeedableRng};

use super::*;

/// Upper limits for the pauses of a client, in milliseconds. Each client picks one of them.
const PAUSES_MS: [u64; 3] = [10, 50, 300];

fn generator(lab: &Lab) -> Random {
    Random::seed_from_u64(lab.random(0..u64::MAX))
}

/// Goal: every history of gets and puts is linearizable, and all operations end when the faults do.
pub(crate) fn clerks(lab: &Lab) {
    let random = &mut generator(lab);
    let count = random.random_range(1..=5);
    let keys = &["a", "b", ""][..pick(random, &[1, 1, 2, 3])];
    let clients = counted(count, "client", "clients");
    let key_count = counted(keys.len(), "key", "keys");
    lab.describe_setup(format!("this run has {clients} and {key_count}"));

    let server = lab.kvsrv(Net::Reliable);
    let stop = Flag::default();
    let start = |me| {
        let client = server.client();
        let stop = stop.clone();
        let random = generator(lab);
        thread::spawn(move || read_and_write(client, me, keys, &stop, random))
    };
    let working = (0..count).map(start).collect();
    disturb_single_server(&server, count as usize, random);
    stop.set();
    join_all(working);
    let mut reader = server.client();
    keys.iter().for_each(|key| drop(reader.get(key)));
}

/// Writes with the version that the client read last, and sometimes with a wrong one.
fn read_and_write(
    mut client: VersionedClient,
    me: u32,
    keys: &[&str],
    stop: &Flag,
    mut random: Random,
) {
    /// No key reaches this version, so a late copy of such a put cannot take effect.
    const FAR_AHEAD: u64 = 1_000_000;
    let random = &mut random;
    let pause_ms = pick(random, &PAUSES_MS);
    let shares_values = random.random_bool(0.5);
    for round in (0..).take_while(|_| !stop.is_set()) {
        let key = pick(random, keys);
        let read = client.version(key);
        thread::sleep(millis_up_to(random, pause_ms));
        let version = match random.random_range(0..10) {
            0 => 0,
            1 => read.saturating_sub(1),
            2 => FAR_AHEAD,
            _ => read,
        };
        let own = marker(me, round);
        let value = if shares_values { pick(random, &["", "same"]) } else { &own };
        client.put(key, value, version);
    }
}

/// Goal: no fault gives a lock two holders, and every client gets its turn when the faults end.
pub(crate) fn locks(lab: &Lab) {
    let random = &mut generator(lab);
    let count = random.random_range(1..=5);
    let names = &["a", "b"][..pick(random, &[1, 1, 2])];
    let locks = lab.locks(Net::Reliable);
    let stop = Flag::default();
    lab.describe_setup(format!(
        "this run has {} and {}; the store is a fake, so your server and clerk do not run",
        counted(count, "client", "clients"),
        counted(names.len(), "lock", "locks"),
    ));

    let start = |me: usize| {
        let lock = locks.lock(names[me % names.len()]);
        let stop = stop.clone();
        let random = generator(lab);
        thread::spawn(move || acquire_and_release(lock, &stop, random))
    };
    let working = (0..count).map(start).collect();
    disturb_single_server(&locks, count, random);
    // This client comes while others may hold the lock.
    let mut newcomer = locks.lock(names[0]);
    stop.set();
    newcomer.acquire();
    newcomer.release();
    join_all(working);
}

fn acquire_and_release(mut lock: LockClient, stop: &Flag, mut random: Random) {
    let random = &mut random;
    let hold_ms = pick(random, &PAUSES_MS);
    let pause_ms = pick(random, &PAUSES_MS);
    while !stop.is_set() {
        lock.acquire();
        thread::sleep(millis_up_to(random, hold_ms));
        lock.release();
        thread::sleep(millis_up_to(random, pause_ms));
    }
}
