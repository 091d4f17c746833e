//! Part 3A: a key/value service without snapshots.

use super::*;

/// The number of operations in the speed tests.
const SPEED_OPERATIONS: u32 = 1000;

/// Goal: five clients append to one key over a network that loses messages. Each append is in the
/// value once.
pub(crate) fn unreliable_one_key(lab: &Lab) {
    const APPENDS: u32 = 10;
    let cluster = lab.kv_cluster(KvSetup { net: Net::Unreliable, clients: 5, ..KvSetup::THREE });
    let mut main = cluster.client(&cluster.everyone());
    main.put("k", "");

    join_all(cluster.append_at_once(5, APPENDS));
    main.check_all_appends(0..5, APPENDS);
}

/// Goal: a majority continues without its leader, and a minority completes no operation. The
/// operations that wait there end soon after all servers are connected again.
///
/// Unlike in the classic test, the waiting read also has a limit of three seconds.
pub(crate) fn one_partition(lab: &Lab) {
    const TIMEOUT: Duration = Duration::from_secs(1);
    const AFTER_HEALING: Duration = Duration::from_secs(3);
    let cluster = lab.kv_cluster(KvSetup::BASIC);
    let mut main = cluster.client(&cluster.everyone());
    main.put("1", "13");

    // The majority continues.
    let leader = cluster.leader_now(&cluster.everyone()).unwrap_or(0);
    let mut majority: Vec<_> = cluster.all().filter(|server| *server != leader).collect();
    let minority = [majority.split_off(cluster.quorum().size()), vec![leader]].concat();
    cluster.divide(&[&majority, &minority]);
    let mut majority_client = cluster.client(&majority);
    majority_client.put("1", "14");
    majority_client.check_value("1", "14");

    // The minority completes nothing.
    let put = Background::start(cluster.client(&minority), "the put", |client| {
        client.put("1", "15");
    });
    let get = Background::start(cluster.client(&minority), "the get", |client| {
        client.get("1");
    });
    let why = "it reaches two servers of five";
    put.check_waits(TIMEOUT, why);
    get.check_waits(Duration::ZERO, why);
    majority_client.check_value("1", "14");
    majority_client.put("1", "16");
    majority_client.check_value("1", "16");

    // The operations end after healing.
    cluster.connect_all();
    for operation in [&put, &get] {
        cluster.connect_client(operation.client, &cluster.everyone());
    }
    cluster.sleep_ms(1000);
    put.check_ends(AFTER_HEALING);
    get.check_ends(AFTER_HEALING);
    main.check_value("1", "15");
}

/// Checks the average time of a thousand appends of one client.
pub(super) fn check_speed(lab: &Lab, snapshot_above: Option<usize>) {
    let cluster = lab.kv_cluster(KvSetup { snapshot_above, ..KvSetup::THREE });
    let mut client = cluster.client(&cluster.everyone());
    client.get("x"); // This waits for the first leader.

    let begin = Instant::now();
    (0..SPEED_OPERATIONS).for_each(|number| client.append("x", &marker(0, number)));
    let all = begin.elapsed();
    // Under the virtual clock, a request and its reply take 10 ms on average.
    let travels = Duration::from_millis(if clock() == Some(Clock::Virtual) { 10 } else { 0 });

    let value = client.get("x");
    client.check_appends("x", &value, 0, SPEED_OPERATIONS);
    cluster.check(k_service::check_speed(SPEED_OPERATIONS, all, travels));
}

/// Five clients, and servers that all crash three times.
const CRASHES: KvSetup = KvSetup { clients: 5, crashes: true, ..KvSetup::BASIC };

/// Fifteen clients on random keys, seven servers, and all faults.
pub(super) const ALL_FAULTS: KvSetup = KvSetup {
    clients: 15,
    servers: 7,
    net: Net::Unreliable,
    partitions: true,
    keys: Keys::Random,
    ..CRASHES
};

/// Goal: an operation takes a small fraction of a heartbeat interval.
pub(crate) fn speed(lab: &Lab) {
    check_speed(lab, None);
}

/// Goal: one client reads the values that it has written.
pub(crate) fn basic(lab: &Lab) {
    KvSetup::BASIC.run(lab);
}

/// Goal: five clients work at the same time, each with its own key.
pub(crate) fn concurrent(lab: &Lab) {
    KvSetup { clients: 5, ..KvSetup::BASIC }.run(lab);
}

/// Goal: the same over a network that loses requests and replies.
pub(crate) fn unreliable(lab: &Lab) {
    KvSetup { clients: 5, net: Net::Unreliable, ..KvSetup::BASIC }.run(lab);
}

/// Goal: one client works while the partitions change every second.
pub(crate) fn many_partitions_one_client(lab: &Lab) {
    KvSetup { partitions: true, ..KvSetup::BASIC }.run(lab);
}

/// Goal: five clients work while the partitions change every second.
pub(crate) fn many_partitions_many_clients(lab: &Lab) {
    KvSetup { clients: 5, partitions: true, ..KvSetup::BASIC }.run(lab);
}

/// Goal: the values of one client survive when all servers crash.
pub(crate) fn persist_one_client(lab: &Lab) {
    KvSetup { clients: 1, ..CRASHES }.run(lab);
}

/// Goal: the same with five clients.
pub(crate) fn persist_concurrent(lab: &Lab) {
    CRASHES.run(lab);
}

/// Goal: the same over a network that loses messages.
pub(crate) fn persist_concurrent_unreliable(lab: &Lab) {
    KvSetup { net: Net::Unreliable, ..CRASHES }.run(lab);
}

/// Goal: partitions before each crash.
pub(crate) fn persist_partition(lab: &Lab) {
    KvSetup { partitions: true, ..CRASHES }.run(lab);
}

/// Goal: partitions before each crash, over a network that loses messages.
pub(crate) fn persist_partition_unreliable(lab: &Lab) {
    KvSetup { partitions: true, net: Net::Unreliable, ..CRASHES }.run(lab);
}

/// Goal: all of this at the same time. Fifteen clients work with seven servers on fifteen keys, and
/// their history is linearizable.
pub(crate) fn persist_partition_unreliable_linearizable(lab: &Lab) {
    ALL_FAULTS.run(lab);
}
