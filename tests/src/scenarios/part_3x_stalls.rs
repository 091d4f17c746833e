//! Part 3X: threads that are stalled between two critical sections.

use super::*;

/// Goal: a client gets its answer even if the operation was applied before its handler began to
/// wait. Other operations also end, wherever a thread is stalled. A snapshot that is made meanwhile
/// has all applied operations.
pub(crate) fn stalled_handlers(lab: &Lab) {
    const CLIENTS: u32 = 3;
    const APPENDS: u32 = 20;
    /// Several times as long as all stalls that one operation can meet.
    const LIMIT: Duration = Duration::from_secs(40);
    let cluster =
        lab.kv_cluster(KvSetup { snapshot_above: Some(300), clients: CLIENTS, ..KvSetup::THREE });
    let mut main = cluster.client(&cluster.everyone());
    main.put("k", "");

    // The stalls are longer than an agreement, and much shorter than any election timeout.
    cluster.stall_all(Some(Stalls { one_in: 4, longest: Duration::from_millis(40) }));
    let appends = |me| {
        let client = cluster.client(&cluster.everyone());
        Background::start(client, "the appends", move |client| {
            (0..APPENDS).for_each(|number| client.append("k", &marker(me, number)));
        })
    };
    let appending: Vec<_> = (0..CLIENTS).map(appends).collect();
    appending.iter().for_each(|appends| appends.check_ends(LIMIT));
    cluster.stall_all(None);

    // Checks the current value, and then the one from the snapshots.
    for _ in 0..2 {
        main.check_all_appends(0..CLIENTS, APPENDS);
        if !lab.allows_restarts() {
            break;
        }
        cluster.all().for_each(|server| cluster.start_server(server));
        cluster.connect_all();
    }
}
