//! Part 3X: the cost of waiting and of many operations. Rules K7, K11.

use super::*;

/// The most requests that a clerk may send in a second. A pause of 3 ms after each round of the
/// servers stays within this limit.
pub(super) const REQUESTS_MAX: u64 = 1000;
/// The memory tests measure a server after `FEW` operations, and with `MORE` operations on top.
pub(super) const FEW: usize = 200;
pub(super) const MORE: usize = 4000;

/// Heals all links and makes them so fast that latency cannot slow down a loop that has no pause.
pub(super) fn make_links_fast(world: &World) {
    let latency = Duration::from_micros(50);
    world.network().mend_all();
    world.network().set_latency(Delay::uniform(latency, latency));
}

/// Restarts the servers of `group`, and cuts them off from each other. So none leads, and all
/// refuse requests at once.
pub(super) fn restart_without_leader<K: GroupKind>(group: &Group<K>) {
    group.restart_servers(&group.everyone());
    group.divide(&group.everyone().chunks(1).collect::<Vec<_>>());
}

/// The number of requests that arrive at `group` from outside in the next second.
pub(super) fn count_requests<K: GroupKind>(group: &Group<K>) -> u64 {
    let count = || group.all().map(|server| group.network().server_count(group.name(server)));
    let before: u64 = count().sum();
    let began = now();
    group.sleep_ms(1000);
    // Under the real clock, the second may have taken longer.
    ((count().sum::<u64>() - before) as f64 / (now() - began).as_secs_f64()) as u64
}

/// Checks the request rate of the one clerk that waits for `group`, which has no leader.
pub(super) fn check_clerk_pauses<K: GroupKind>(group: &Group<K>) {
    let what = "requests of one clerk in a second, while no server leads";
    group.check(check_at_most(REQUESTS_MAX, count_requests(group), Breach::CLERK_FLOODS, what));
}

/// Goal: a clerk pauses while no server leads.
pub(crate) fn clerk_pauses(lab: &Lab) {
    let cluster = lab.kv_cluster(KvSetup::THREE);
    let mut client = cluster.client(&cluster.everyone());
    client.put("k", "before");
    make_links_fast(&cluster);
    restart_without_leader(&cluster);
    let waiting = Background::start(client, "the append", |client| client.append("k", " after"));
    check_clerk_pauses(&cluster);
    cluster.connect_all();
    waiting.finish(Duration::from_secs(10)).check_value("k", "before after");
}

/// Goal: with snapshots, a server keeps nothing for each operation.
pub(crate) fn steady_memory(lab: &Lab) {
    let cluster = lab.kv_cluster(KvSetup { snapshot_above: Some(1000), ..KvSetup::THREE });
    lab.lift_time_limits();
    let mut clients = [(); 4].map(|()| cluster.client(&cluster.everyone())).into();
    cluster.check_no_growth(FEW, MORE, |count| write_and_read(&mut clients, count));
}

/// The clients share `count` operations. Each puts and reads its own key, so the map stays small.
pub(super) fn write_and_read(clients: &mut Vec<Client>, count: usize) {
    let pair_count = (count / clients.len() / 2) as u32;
    let start = |client| {
        Background::start(client, "the operation", move |client| {
            let key = KEYS[client.number % KEYS.len()];
            let me = client.number as u32;
            for number in 0..pair_count {
                client.put(key, &marker(me, number));
                client.get(key);
            }
        })
    };
    let working: Vec<_> = clients.drain(..).map(start).collect();
    clients.extend(working.into_iter().map(|work| work.finish(Duration::from_secs(10))));
}
