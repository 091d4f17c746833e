//! The faults of the network: partitions, cut links, and held, repeated and lost messages.

use std::time::Duration;

use lab_cluster::{Capability, Group, GroupKind};
use lab_messages::{Envelope, Kind};
use lab_rules::{Occasion, seconds, servers};
use labrpc_host::{Delay, Duplicates};
use labrt::thread;
use rand::RngExt;

use crate::conditions::Loss;
use crate::delays::{Delays, Release};
use crate::draw::{Random, millis_up_to, other_than, pick};

/// The calls whose messages a hold catches.
#[derive(Clone, Copy)]
enum Calls {
    All,
    Of(Kind),
    /// Calls from clients and from other groups.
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

/// The faults of the links of one group.
pub(crate) struct NetworkFaults<K: GroupKind> {
    group: Group<K>,
    /// The servers on the other side of the partition.
    apart: Vec<usize>,
    delays: Delays,
    /// The loss that goes on when the network heals.
    pub(crate) lasting_loss: Option<Loss>,
}

impl<K: GroupKind> NetworkFaults<K> {
    pub(crate) fn new(group: &Group<K>) -> Self {
        Self {
            group: group.clone(),
            apart: Vec::new(),
            delays: Delays::default(),
            lasting_loss: None,
        }
    }

    fn say(&self, text: String) {
        self.group.describe_step(&self.group.with_label(&text));
    }

    /// Restores all links, and ends all loss except the lasting one. Held messages stay held.
    pub(crate) fn heal(&mut self) {
        self.group.network().mend_all();
        self.set_loss(self.lasting_loss);
        self.apart.clear();
        self.apply_partition();
    }

    pub(crate) fn apply_partition(&self) {
        let rest: Vec<_> = self.group.all().filter(|server| !self.apart.contains(server)).collect();
        self.group.divide(&[&rest, &self.apart]);
    }

    pub(crate) fn partition(&mut self, mut apart: Vec<usize>) {
        apart.sort_unstable();
        apart.dedup();
        self.say(format!("a new partition cuts off {}", servers(&apart)));
        self.apart = apart;
        self.apply_partition();
    }

    pub(crate) fn isolate_with_late_replies(
        &mut self,
        server: usize,
        occasions: &[Occasion],
        random: &mut Random,
    ) {
        let window = Duration::from_millis(random.random_range(10..200));
        // The others need about this long to elect another leader.
        let release = Release::draw(random, window + Duration::from_millis(700), server, occasions);
        self.say(format!("the last replies to server {server} are held {}", release.describe()));
        self.delays.add(&self.group, window, release, move |it| {
            !it.is_request() && it.caller() == Some(server)
        });
        thread::sleep(window);
        self.partition(vec![server]);
    }

    pub(crate) fn cut_links(&mut self, server: usize, random: &mut Random) {
        let peers = if random.random_bool(0.5) {
            self.group.all_but(server)
        } else {
            vec![other_than(random, server, self.group.len())]
        };
        let (is_deaf, is_mute, text) = pick(
            random,
            &[
                (true, false, "hears nothing of"),
                (false, true, "does not reach"),
                (true, true, "is cut off from"),
            ],
        );
        self.say(format!("server {server} {text} {}", servers(&peers)));
        for peer in peers {
            if is_deaf {
                self.group.cut(peer, server);
            }
            if is_mute {
                self.group.cut(server, peer);
            }
        }
    }

    pub(crate) fn cut_link(&mut self, server: usize, random: &mut Random) {
        let peer = other_than(random, server, self.group.len());
        self.say(format!("the link between servers {server} and {peer} is cut"));
        self.group.cut(server, peer);
        self.group.cut(peer, server);
    }

    pub(crate) fn slow_down(&mut self, random: &mut Random) {
        let longest = Duration::from_millis(pick(random, &[10, 40, 100]));
        self.say(format!("messages between servers take up to {}", seconds(longest)));
        for one in self.group.all() {
            for other in 0..one {
                let one = self.group.name(one);
                let other = self.group.name(other);
                self.group.set_latency(one, other, Delay::uniform(longest / 4, longest));
            }
        }
    }

    pub(crate) fn hold(&mut self, server: usize, occasions: &[Occasion], random: &mut Random) {
        let (calls, description) = pick(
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
        let window = Duration::from_millis(pick(random, &[30, 150, 600, 1500]));
        let release = Release::draw(random, window, server, occasions);
        let messages = if are_requests { "requests" } else { "replies" };
        let way = if are_requests == is_caller { "from" } else { "to" };
        self.say(format!(
            "the next {} of {messages}{description} {way} server {server} are held {}",
            seconds(window),
            release.describe()
        ));
        self.delays.add(&self.group, window, release, move |it| {
            let end = || if is_caller { it.caller() } else { it.called() };
            it.is_request() == are_requests && end() == Some(server) && calls.include(it)
        });
    }

    /// Holds the vote requests of all other servers for a while, so that `server` is likely to win.
    pub(crate) fn favor(&mut self, server: usize, occasions: &[Occasion], random: &mut Random) {
        let window = Duration::from_millis(random.random_range(500..2000));
        let release = Release::draw(random, window, server, occasions);
        self.say(format!(
            "vote requests of all but server {server} are held {}",
            release.describe()
        ));
        self.delays.add(&self.group, window, release, move |it| {
            let is_of_rival = it.is_request() && it.caller().is_some_and(|other| other != server);
            is_of_rival && matches!(it.kind(), Some(Kind::RequestVote | Kind::PreVote))
        });
    }

    pub(crate) fn release(&mut self) {
        self.delays.release_all();
    }

    /// Makes the network duplicate requests. Duplicates do not hinder progress, so `heal` does not
    /// end them.
    pub(crate) fn duplicate(&mut self, random: &mut Random) {
        if !self.group.supports(Capability::Duplicates) {
            return;
        }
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

    pub(crate) fn lose(&mut self, random: &mut Random) {
        let loss = Loss::draw(random);
        self.say(loss.describe());
        self.set_loss(Some(loss));
    }

    pub(crate) fn set_loss(&self, loss: Option<Loss>) {
        self.group.network().set_reliable(loss.is_none());
        self.group.network().set_long_reordering(loss.is_some_and(|it| it.delays_replies));
    }
}
