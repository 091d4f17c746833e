//! Copies of requests that the network keeps, so that a test can replay them much later.

use labrpc::MethodName;

use crate::faults::Delay;
use crate::message::Packet;
use crate::network::Network;
use crate::state::State;

#[derive(Default)]
pub(crate) struct Copies {
    packets: Vec<Packet>,
    /// The number of requests to keep for each method.
    wanted_count: usize,
    /// How many requests of each method were kept since the last call of [`Network::keep_copies`].
    kept_counts: Vec<(MethodName, usize)>,
}

impl Copies {
    /// Keeps a copy of a request that has arrived, unless its method has enough copies.
    pub(crate) fn see(&mut self, packet: &Packet) {
        if self.wanted_count == 0 {
            return;
        }
        match self.kept_counts.iter_mut().find(|(method, _)| *method == packet.method) {
            Some((_, count)) if self.wanted_count <= *count => return,
            Some((_, count)) => *count += 1,
            None => self.kept_counts.push((packet.method, 1)),
        }
        self.packets.push(packet.clone());
    }
}

impl Network {
    /// Keeps copies of the next `count` requests of each method that arrive. Each method has its own
    /// count, because heartbeats would crowd out the rare requests. Earlier copies stay.
    pub fn keep_copies(&self, count: usize) {
        self.set(|State { copies, .. }| {
            copies.wanted_count = count;
            copies.kept_counts.clear();
        });
    }

    /// Lets each kept request arrive again after `delay`, as a [duplicate](crate::Duplicates).
    /// Returns their number.
    pub fn repeat_copies(&self, delay: Delay) -> usize {
        let due: Vec<_> = self.set(|State { copies, random, .. }| {
            copies.packets.iter().map(|packet| (delay.sample(random), packet.clone())).collect()
        });
        let count = due.len();
        for (after, packet) in due {
            self.shared.duplicate(after, Box::new(packet));
        }
        count
    }
}
