//! Part 2C: many clients, and servers that crash and restart.

use std::collections::HashSet;

use super::*;

/// A client of the churn tests submits at most one command per `PACE`, on average. On a real
/// machine a long log slows the servers down, but under the virtual clock nothing else limits the
/// rate.
const PACE: Duration = Duration::from_millis(25);

/// Goal: five clients submit commands at the same time, and the cluster agrees over a network that
/// loses messages.
pub(crate) fn unreliable_agree(lab: &Lab) {
    let cluster = lab.cluster(5, Net::Unreliable);
    let mut clients = Vec::new();

    for round in 1..50 {
        for client in 0..4 {
            let cluster = cluster.clone();
            clients.push(thread::spawn(move || {
                cluster.one_with_retry(&command(100 * round + client), 1);
            }));
        }
        cluster.one_with_retry(&command(round), 1);
    }

    cluster.network().set_reliable(true);
    join_all(clients);
    cluster.one_with_retry(&command(100), 5);
}

/// Goal: no committed entry is lost while servers crash, restart and are disconnected.
pub(crate) fn reliable_churn(lab: &Lab) {
    churn(&lab.cluster(5, Net::Reliable));
}

/// Goal: the same over a network that loses messages.
pub(crate) fn unreliable_churn(lab: &Lab) {
    churn(&lab.cluster(5, Net::Unreliable));
}

fn churn(cluster: &Cluster) {
    let stop = Flag::default();
    let clients: Vec<_> = (0..3).map(|me| spawn_client(cluster, me, &stop)).collect();
    let bring_back = |server| {
        if !cluster.is_up(server) {
            cluster.start_server(server);
        }
        cluster.connect(server);
    };

    for _ in 0..20 {
        if cluster.chance(200) {
            cluster.disconnect(cluster.random(cluster.all()));
        }
        if cluster.chance(500) {
            bring_back(cluster.random(cluster.all()));
        }
        if cluster.chance(200) {
            cluster.crash(cluster.random(cluster.all()));
        }
        // This is sometimes long enough for an agreement, but not for all servers to catch up.
        cluster.sleep_ms(700);
    }

    cluster.sleep_ms(1000);
    cluster.network().set_reliable(true);
    cluster.all().for_each(bring_back);
    stop.set();
    let seen_committed: Vec<Command> = join_all(clients).concat();
    cluster.sleep_ms(1000);

    let last = cluster.agree(5);
    let log: HashSet<Command> =
        (1..=last).filter_map(|index| cluster.wait(index, 5, None)).collect();
    if let Some(lost) = seen_committed.iter().find(|command| !log.contains(*command)) {
        cluster.fail(
            Breach::COMMAND_LOST,
            format!("command {} in the log, since a server applied it", shown(lost)),
            format!("all servers have applied indexes 1 to {last}, and it is at none of them"),
        );
    }
}

/// A client that gives commands to all servers until `stop` is set. Returns the commands that were
/// applied at the index that `start` returned.
fn spawn_client(cluster: &Cluster, me: u64, stop: &Flag) -> JoinHandle<Vec<Command>> {
    let cluster = cluster.clone();
    let stop = stop.clone();
    thread::spawn(move || {
        let mut committed = Vec::new();
        let mut due = now();
        while !stop.is_set() {
            let command = cluster.random_command();
            let accepted: Vec<_> =
                cluster.all().filter_map(|server| cluster.start(server, &command)).collect();
            let Some(started) = accepted.last() else {
                cluster.sleep_ms(79 + 17 * me);
                continue;
            };
            for pause_ms in [10, 20, 50, 100, 200] {
                if let Some(applied) = cluster.committed(started.index).command {
                    if applied == command {
                        committed.push(command);
                    }
                    break;
                }
                cluster.sleep_ms(pause_ms);
            }
            due += PACE;
            if now() < due {
                thread::sleep(due.saturating_sub(now()));
            }
        }
        committed
    })
}
