//! A server's place in the network, and the switches that cut it off.

use std::sync::atomic::{AtomicBool, Ordering::SeqCst};

use parking_lot::Mutex;

use super::membership::Membership;

pub(crate) struct Network {
    pub(super) me: u8,
    pub(super) membership: Membership,
    is_cut_off: AtomicBool,
    /// The servers on the other sides of a partition.
    apart: Mutex<Vec<u8>>,
}

impl Network {
    pub(crate) fn new(me: u8, membership: Membership) -> Self {
        Self { me, membership, is_cut_off: AtomicBool::new(false), apart: Mutex::default() }
    }

    /// From now on, all requests and replies between this server and the others are lost.
    pub(crate) fn cut_off(&self) {
        self.is_cut_off.store(true, SeqCst);
    }

    pub(crate) fn reconnect(&self) {
        self.is_cut_off.store(false, SeqCst);
    }

    /// From now on, all requests and replies between this server and exactly these are lost.
    pub(crate) fn keep_apart(&self, servers: Vec<u8>) {
        *self.apart.lock() = servers;
    }

    /// Whether messages pass between this server and `server`. A server that is cut off still hears
    /// its own clerks, which act like clients on its side of a partition.
    pub(super) fn reaches(&self, server: u8) -> bool {
        server == self.me || !self.is_cut_off.load(SeqCst) && !self.apart.lock().contains(&server)
    }
}
