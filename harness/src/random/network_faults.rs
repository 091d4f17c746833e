//! The faults of the network: partitions, cut links, and held, repeated and lost messages.

use std::sync::Arc;
use std::time::Duration;

use labrpc_host::{Delay, Duplicates, Hold};
use labrt::thread;
use parking_lot::Mutex;
use rand::RngExt;

use super::draw::{Random, millis_up_to, pick};
use super::nemesis::Nemesis;
use crate::cluster::GroupKind;
use crate::messages::{Envelope, Kind};
use crate::rules::{seconds, servers};

/// The holds that have not ended. Each ends after its own time at the latest.
#[derive(Default)]
pub(super) struct Holds(Vec<Arc<Mutex<Option<Hold>>>>);

impl Holds {
    pub(super) fn add(&mut self, hold: Hold, time: Duration) {
        let hold = Arc::new(Mutex::new(Some(hold)));
        self.0.push(hold.clone());
        thread::spawn(move || {
            thread::sleep(time);
            end(&hold);
        });
    }

    pub(super) fn end_all(&mut self) {
        self.0.drain(..).for_each(|hold| end(&hold));
    }
}

/// Releases the held messages, without the lock.
fn end(hold: &Mutex<Option<Hold>>) {
    let ended = hold.lock().take();
    drop(ended);
}

pub(super) fn hold_time(random: &mut Random) -> Duration {
    let most = pick(random, &[300, 1500, 4000]);
    Duration::from_millis(random.random_range(0..most))
}

/// The calls that a hold is about.
#[derive(Clone, Copy)]
enum Calls {
    All,
    Of(Kind),
    /// Those of clients and of other groups.
    FromOutside,
}

impl Calls {
    fn include(self, message: &Envelope<'_>) -> bool {
        match self {
            Self::All => true,
            Self::Of(kind) => message.kind() == Some(kind),
            Self::FromOutside => message.caller().is_none(),
        }
    }
}

impl<K: GroupKind> Nemesis<K> {
    pub(super) fn heal_network(&mut self) {
        let network = self.group.network();
        network.mend_all();
        network.set_reliable(true);
        network.set_long_reordering(false);
        self.apart.clear();
        self.apply_partition();
        self.holds.end_all();
    }

    pub(super) fn apply_partition(&self) {
        let rest: Vec<_> = self.group.all().filter(|server| !self.apart.contains(server)).collect();
        self.group.divide(&[&rest, &self.apart]);
    }

    pub(super) fn partition(&mut self, mut apart: Vec<usize>) {
        apart.sort_unstable();
        apart.dedup();
        self.say(format!("a new partition cuts off {}", servers(&apart)));
        self.apart = apart;
        self.apply_partition();
    }

    pub(super) fn isolate_with_late_replies(&mut self, server: usize, random: &mut Random) {
        let time = Duration::from_millis(random.random_range(500..3000));
        self.say(format!("replies to server {server} are held for {}", seconds(time)));
        let replies = self.group.hold(move |it| !it.is_request() && it.caller() == Some(server));
        self.holds.add(replies, time);
        thread::sleep(Duration::from_millis(random.random_range(0..200)));
        self.partition(vec![server]);
    }

    pub(super) fn cut_links(&mut self, server: usize, random: &mut Random) {
        let peers = if random.random_bool(0.5) {
            self.group.all_but(server)
        } else {
            vec![self.peer_of(server, random)]
        };
        let (is_deaf, is_mute, words) = pick(
            random,
            &[
                (true, false, "hears nothing of"),
                (false, true, "does not reach"),
                (true, true, "is cut off from"),
            ],
        );
        self.say(format!("server {server} {words} {}", servers(&peers)));
        for peer in peers {
            if is_deaf {
                self.group.cut(peer, server);
            }
            if is_mute {
                self.group.cut(server, peer);
            }
        }
    }

    pub(super) fn hold(&mut self, server: usize, random: &mut Random) {
        let (calls, of_calls) = pick(
            random,
            &[
                (Calls::All, ""),
                (Calls::All, ""),
                (Calls::Of(Kind::RequestVote), " of RequestVote"),
                (Calls::Of(Kind::AppendEntries), " of AppendEntries"),
                (Calls::Of(Kind::InstallSnapshot), " of InstallSnapshot"),
                (Calls::FromOutside, " of clients' calls"),
            ],
        );
        let are_requests = random.random_bool(0.5);
        let is_caller = random.random_bool(0.5) && !matches!(calls, Calls::FromOutside);
        let time = hold_time(random);
        let messages = if are_requests { "requests" } else { "replies" };
        let way = if are_requests == is_caller { "from" } else { "to" };
        self.say(format!(
            "{messages}{of_calls} {way} server {server} are held for {}",
            seconds(time)
        ));
        let hold = self.group.hold(move |it| {
            let end = || if is_caller { it.caller() } else { it.called() };
            it.is_request() == are_requests && end() == Some(server) && calls.include(it)
        });
        self.holds.add(hold, time);
    }

    pub(super) fn favor(&mut self, server: usize, random: &mut Random) {
        let time = Duration::from_millis(random.random_range(500..3000));
        self.say(format!(
            "vote requests of all but server {server} are held for {}",
            seconds(time)
        ));
        self.holds.add(self.group.only_candidate(server), time);
    }

    pub(super) fn hold_snapshots_to(&self, server: usize) -> Hold {
        self.group.hold(move |it| {
            it.is_request()
                && it.called() == Some(server)
                && it.kind() == Some(Kind::InstallSnapshot)
        })
    }

    pub(super) fn release(&mut self) {
        self.say("all held messages arrive");
        self.holds.end_all();
    }

    /// Repeated requests do not hinder progress, so they go on after the network has healed.
    pub(super) fn duplicate(&mut self, random: &mut Random) {
        let per_mille = pick(random, &[100, 400, 1000]);
        let longest = millis_up_to(random, 4000).max(Duration::from_millis(5));
        self.say(format!(
            "{} % of all requests arrive again, up to {} later",
            per_mille / 10,
            seconds(longest)
        ));
        let delay = Delay::uniform(Duration::ZERO, longest);
        self.group.network().set_duplicates(Some(Duplicates { per_mille, delay }));
    }

    pub(super) fn lose(&mut self, random: &mut Random) {
        let delays_replies = random.random_bool(0.4);
        let delays = if delays_replies { ", and delays replies by seconds" } else { "" };
        self.say(format!("the network loses messages{delays}"));
        self.group.network().set_reliable(false);
        self.group.network().set_long_reordering(delays_replies);
    }
}
