//! Checks that clients move on from a server that cannot serve them (rule K7).

use std::collections::BTreeMap;
use std::sync::Arc;

use lab_rules::{Breach, Violation, seconds};
use labrpc_host::Stage;
use labrt::time::Duration;
use labrt_host::now;
use parking_lot::Mutex;

use super::cluster::KvCluster;

/// How long the clients are watched at most.
const WATCHED: Duration = Duration::from_secs(12);
/// A clerk may retry one server. It breaks K7 if it gets this many replies in a row from that
/// server, over at least `STAY_MAX`.
const REPLIES_MAX: u32 = 3;
const STAY_MAX: Duration = Duration::from_secs(5);

/// The replies that one client has got from the server that is cut off, since it last asked another.
#[derive(Clone, Copy)]
struct Stay {
    since: Duration,
    until: Duration,
    reply_count: u32,
}

impl KvCluster {
    /// Checks K7 until `is_over` returns true. Server `cut_off` must reach no majority, and all
    /// clients must reach all servers. A client that gets replies from `cut_off` must try another
    /// server. The server's handler may instead wait forever.
    pub fn check_clients_move_on(&self, cut_off: usize, is_over: impl Fn() -> bool) {
        let stays: Arc<Mutex<BTreeMap<usize, Stay>>> = Arc::default();
        let seen = stays.clone();
        self.tap(move |stage, message| {
            let Some(client) = message.client() else { return };
            let mut stays = seen.lock();
            if message.called() != Some(cut_off) {
                stays.remove(&client);
            } else if stage == Stage::ReplyDelivered {
                let first = Stay { since: now(), until: now(), reply_count: 0 };
                let stay = stays.entry(client).or_insert(first);
                *stay = Stay { until: now(), reply_count: stay.reply_count + 1, ..*stay };
            }
        });
        if self.wait_until(WATCHED, 50, is_over) {
            return;
        }
        let stays = stays.lock().clone();
        for (client, Stay { since, until, reply_count }) in stays {
            if reply_count >= REPLIES_MAX && until - since >= STAY_MAX {
                self.report(Violation::new(Breach::STAYS_WITH_SERVER,
                    format!("client {client} to try another server than server {cut_off}, which is cut off"),
                    format!("it has received {reply_count} replies from there since {}, and has asked no other", seconds(since)),));
            }
        }
    }
}
