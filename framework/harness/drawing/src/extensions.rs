//! The events of lab 5: transfers of the leadership, and reads.

use std::time::Duration;

use lab_messages::Rpc;
use lab_picture::{Kind, micros};
use lab_trace::Call;
use labapi::extensions::Declined;

use crate::events::Drawing;
use crate::groups::number;

impl Drawing<'_> {
    /// Adds a quiet event for the start of a read. Most reads go to servers that decline them, so a
    /// read becomes visible only if it is confirmed.
    pub(crate) fn read_begins(&mut self, server: usize, called: Duration) {
        let place = self.say(server, "gets a read", Kind::Quiet);
        self.lanes[server].reads.insert(called, place);
    }

    pub(crate) fn read_ends(
        &mut self,
        server: usize,
        called: Duration,
        answer: Result<u64, Declined>,
        source: String,
    ) {
        let millis = self.now.saturating_sub(micros(called)) / 1000;
        let (text, kind) = match answer {
            Ok(index) => (format!("confirms a read: index {index}, after {millis} ms"), Kind::Step),
            Err(why) => (format!("declines a read: {why:?}"), Kind::Quiet),
        };
        let place = self.say(server, text, kind);
        self.events[place].cause = self.lanes[server].reads.get(&called).copied();
        self.events[place].source = source;
    }

    /// Whether `call` may tell a successor to start an election: it is the first request to the
    /// target of a transfer that is not one of the paper's RPCs.
    pub(crate) fn hands_over(&mut self, call: &Call) -> bool {
        let from = self.lane_of(call.from);
        let is_it = |target: &mut usize| call.rpc == Rpc::Other && *target == number(call.to);
        self.lanes[from].successor.take_if(is_it).is_some()
    }
}
