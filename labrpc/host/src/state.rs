//! The state that all handles of one network share.

use std::sync::atomic::AtomicBool;
use std::sync::{Arc, OnceLock};

use labrpc::{MethodName, Place};
use labrt_host::event;
use parking_lot::{Mutex, RwLock};
use rand::rngs::ChaCha8Rng;

use crate::copies::Copies;
use crate::faults::Faults;
use crate::hold::HoldFilter;
use crate::in_flight::{Entry, first_look_after};
use crate::message::{CallId, Packet};
use crate::registry::{EndId, Registry};
use crate::tap::{Event, Stage, Taps};

/// See [`Network::watch_cuts`](crate::Network::watch_cuts).
type CutWatcher = dyn Fn(Option<(&str, &str)>) + Send + Sync;

#[derive(Default)]
pub(crate) struct Shared {
    pub(crate) state: Mutex<State>,
    pub(crate) taps: Taps,
    pub(crate) cut_watcher: OnceLock<Box<CutWatcher>>,
    /// The filters of the active holds, in order of creation.
    pub(crate) filters: RwLock<Vec<Arc<HoldFilter>>>,
    /// Whether the network has ever had a hold. Most networks never do, so their messages need not
    /// lock `filters`.
    pub(crate) has_held: AtomicBool,
}

/// The state of the network. One lock guards it, so all decisions are made in the order of the
/// calls. No code that can wait, and no code of a submission, runs under this lock.
pub(crate) struct State {
    pub(crate) registry: Registry,
    pub(crate) faults: Faults,
    pub(crate) copies: Copies,
    pub(crate) in_flight: Vec<Entry>,
    pub(crate) random: ChaCha8Rng,
    /// Calls made so far, including failed ones.
    pub(crate) calls: u64,
    /// Bytes of arguments sent and of replies delivered so far.
    pub(crate) bytes: u64,
}

impl Default for State {
    fn default() -> Self {
        Self {
            registry: Registry::default(),
            faults: Faults::default(),
            copies: Copies::default(),
            in_flight: Vec::new(),
            random: labrt_host::random::stream("network"),
            calls: 0,
            bytes: 0,
        }
    }
}

impl State {
    /// Counts a call on this end, and makes its packet.
    pub(crate) fn packet(
        &mut self,
        end: EndId,
        method: MethodName,
        request: Vec<u8>,
        place: Place,
    ) -> Packet {
        self.calls += 1;
        self.bytes += request.len() as u64;
        let from = self.registry.get_end(end);
        Packet {
            id: CallId(self.calls),
            end,
            method,
            place,
            source: from.source,
            destination: from.destination,
            machine: from.machine,
            reached: None,
            names: Arc::clone(&from.names),
            request,
            reply: None,
        }
    }
}

impl Shared {
    /// Changes settings, and then schedules a check for each running call whose reply can no longer
    /// arrive (see `in_flight.rs`).
    pub(crate) fn switch<T>(self: &Arc<Self>, change: impl FnOnce(&mut State) -> T) -> T {
        let now = labrt_host::now();
        let mut state = self.state.lock();
        let result = change(&mut state);
        let dead = state.in_flight.iter().filter(|entry| entry.is_dead(&state.registry));
        let looks: Vec<_> = dead.map(|it| (it.call, first_look_after(it.began, now))).collect();
        drop(state);
        for (call, at) in looks {
            let shared = Arc::clone(self);
            event::after(at - now, move || shared.fail_if_unanswerable(call));
        }
        result
    }

    /// Shows a message to all taps.
    pub(crate) fn show(&self, stage: Stage, packet: &Packet) {
        self.taps.show(&Event { stage, message: packet.message(), at: labrt_host::now() });
    }
}
