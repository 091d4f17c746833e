//! Cuts, holds and repeats the messages between groups, and between groups and clients.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::Duration;

use lab_rules::seconds;
use labapi::GroupId;
use labrpc::MethodName;
use labrpc_host::{Delay, Hold, Stage};
use labrt::thread;
use labrt_host::now;
use parking_lot::Mutex;

use super::cluster::{ShardedCluster, roster_of};
use super::roster::Crossing;
use super::script::ScriptFaults;

/// A recording keeps at most this many different requests.
const RECORDED_MAX: usize = 300;

/// Records the requests between groups from its creation on. Equal requests count once.
#[derive(Clone, Default)]
pub struct Recording {
    requests: Arc<Mutex<Vec<RecordedRequest>>>,
    /// The ends through which requests were repeated.
    ends: Arc<Mutex<BTreeSet<String>>>,
}

impl Recording {
    /// Forgets the requests so far, and goes on recording.
    pub fn clear(&self) {
        self.requests.lock().clear();
    }

    /// A copy that gets no later requests.
    pub fn so_far(&self) -> Self {
        let requests = Arc::new(Mutex::new(self.requests.lock().clone()));
        Self { requests, ends: self.ends.clone() }
    }
}

#[derive(Clone, PartialEq)]
struct RecordedRequest {
    /// This field comes first so that it is compared first: most requests already differ in length.
    bytes: Vec<u8>,
    caller: String,
    called: String,
    method: MethodName,
}

impl ShardedCluster {
    /// Stops all messages from one group to another, until [`mend`](Self::mend).
    pub fn cut(&self, from: GroupId, to: GroupId) {
        for source in &self.group(from).shared.members.names {
            for destination in &self.group(to).shared.members.names {
                self.network().cut(source, destination);
            }
        }
    }

    /// Stops all messages between two groups, until [`mend`](Self::mend).
    pub fn separate(&self, one: GroupId, other: GroupId) {
        self.tell(format!("groups {one} and {other} are cut off from each other"));
        self.cut(one, other);
        self.cut(other, one);
    }

    /// Stops all messages between these servers of group `id` and the group `other`, until
    /// [`mend`](Self::mend).
    pub fn cut_servers(&self, id: GroupId, servers: &[usize], other: GroupId) {
        for name in servers.iter().map(|server| self.group(id).name(*server)) {
            for partner in &self.group(other).shared.members.names {
                self.network().cut(name, partner);
                self.network().cut(partner, name);
            }
        }
    }

    /// Cuts these servers of group `id` off from all other groups and all clients, also later ones,
    /// until [`mend_links`](Self::mend_links). They look crashed, but keep their memory.
    pub fn hide(&self, id: GroupId, servers: &[usize]) {
        for other in self.groups().iter().filter(|other| other.gid() != id) {
            self.cut_servers(id, servers, other.gid());
        }
        for client in 0..self.client_count.load(Ordering::Relaxed) {
            self.cut_client(client, id, servers);
        }
        self.wiring.hidden.lock().push((id, servers.to_vec()));
    }

    /// Loses the replies of group `id` to this client, until [`mend`](Self::mend). The group still
    /// handles the client's requests.
    pub fn lose_replies(&self, id: GroupId, client: usize) {
        for server in &self.group(id).shared.members.names {
            self.network().cut(server, &format!("client {client}"));
        }
    }

    /// Stops the messages of the client to these servers of a group, until [`mend`](Self::mend).
    pub fn cut_client(&self, client: usize, id: GroupId, servers: &[usize]) {
        for server in servers {
            self.network().cut(&format!("client {client}"), self.group(id).name(*server));
        }
    }

    /// Delays the messages within a group by `latency`, until [`mend`](Self::mend). An entry then
    /// stays uncommitted long enough for a fault to hit it.
    pub fn slow_down(&self, id: GroupId, latency: Duration) {
        let group = self.group(id);
        for one in group.all() {
            for other in 0..one {
                self.set_latency(
                    group.name(one),
                    group.name(other),
                    Delay::uniform(latency, latency),
                );
            }
        }
    }

    /// Delays the messages between two groups by `latency`, until [`mend`](Self::mend).
    pub fn slow_down_between(&self, one: GroupId, other: GroupId, latency: Duration) {
        self.tell(format!("a message between groups {one} and {other} takes {}", seconds(latency)));
        for source in &self.group(one).shared.members.names {
            for destination in &self.group(other).shared.members.names {
                self.set_latency(source, destination, Delay::uniform(latency, latency));
            }
        }
    }

    /// Heals all cut and delayed links, and ends all faults of the scripted controller.
    /// Partitions within groups stay.
    pub fn mend(&self) {
        self.mend_links();
        self.wiring.script.lock().faults = ScriptFaults::default();
    }

    /// Like [`mend`](Self::mend), but the faults of the scripted controller stay.
    pub fn mend_links(&self) {
        self.network().mend_all();
        self.wiring.hidden.lock().clear();
    }

    /// Holds back the messages between groups for which `is_held` is true.
    #[must_use = "dropping the hold ends it"]
    pub fn hold_between(&self, is_held: impl Fn(Crossing) -> bool + Send + Sync + 'static) -> Hold {
        let roster = roster_of(self.groups());
        self.network().hold(move |message| roster.crossing(message).is_some_and(&is_held))
    }

    /// Waits until a request from one group reaches another, at most for `limit`.
    pub fn wait_for_transfer(&self, limit: Duration) {
        let begin = now();
        self.wait_until(limit, 1, || begin < self.shard_notes.last_crossing());
    }

    /// Waits until no group has called another for half a second, at most for three seconds.
    pub(crate) fn wait_for_silence(&self) {
        const SILENCE: Duration = Duration::from_millis(500);
        let begin = now();
        let is_silent = || begin.max(self.shard_notes.last_crossing()) + SILENCE <= now();
        self.wait_until(Duration::from_secs(3), 50, is_silent);
    }

    /// Records the requests between groups from now on.
    pub fn record(&self) -> Recording {
        let recording = Recording::default();
        let roster = roster_of(self.groups());
        let Recording { requests, ends } = recording.clone();
        self.network().tap(move |event| {
            let message = &event.message;
            if event.stage != Stage::RequestSent || roster.crossing(message).is_none() {
                return;
            }
            let request = RecordedRequest {
                caller: message.caller().to_owned(),
                called: message.called().to_owned(),
                method: message.method(),
                bytes: message.bytes().to_vec(),
            };
            let mut requests = requests.lock();
            let is_new = !ends.lock().contains(&request.caller) && !requests.contains(&request);
            if is_new && requests.len() < RECORDED_MAX {
                requests.push(request);
            }
        });
        recording
    }

    /// Delivers all recorded requests again, as a network may, and discards their replies. A cut
    /// does not stop them, because they were sent before it.
    pub fn repeat(&self, recording: &Recording) {
        let requests = recording.requests.lock().clone();
        for RecordedRequest { caller, called, method, bytes } in requests {
            let end = format!("{caller}, long ago -> {called}");
            let is_new = recording.ends.lock().insert(end.clone());
            if is_new {
                self.directory.add(end.clone(), self.directory.party(&caller));
                self.network().make_end(&end, &called);
                self.network().enable(&end, true);
            }
            let network = self.network().clone();
            thread::spawn(move || network.call(&end, method, bytes));
        }
    }
}
