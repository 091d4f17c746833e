//! Pauses a controller in the middle of its work, by holding its calls back.

use std::collections::BTreeSet;
use std::sync::Arc;

use lab_cluster::{Pending, discard};
use labapi::GroupId;
use labrpc_host::{Direction, Hold};
use parking_lot::Mutex;

use super::controller::Controller;
use super::links::STORE;
use super::service::{LIMIT, Service};

/// The calls of a controller so far. A request to a group counts once, however many servers get it.
#[derive(Default)]
struct Calls {
    count: usize,
    /// The count before the first call to a group.
    count_before_moves: Option<usize>,
    to_groups: BTreeSet<(GroupId, &'static str, Vec<u8>)>,
}

impl Calls {
    fn add(&mut self, group: GroupId, method: &'static str, request: &[u8]) {
        if group != STORE {
            self.count_before_moves.get_or_insert(self.count);
        }
        if group == STORE || self.to_groups.insert((group, method, request.to_vec())) {
            self.count += 1;
        }
    }

    fn have_reached(&self, point: Point) -> bool {
        match point {
            Point::Call(nth) => nth <= self.count,
            Point::Move(nth) => nth <= self.to_groups.len(),
        }
    }
}

/// The call at which a controller pauses. The first one has the number 1.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Point {
    Call(usize),
    /// Only the calls to groups count, however often the controller asks the store in between.
    Move(usize),
}

/// How a pause ends.
#[derive(Clone, Copy)]
pub(super) enum Resumption {
    /// The held calls arrive late.
    Late,
    /// They are lost, so a put of the controller's clerk may end as `ErrMaybe`.
    Lost,
}

/// Holds all calls of a controller, from some point on.
pub(super) struct Pause {
    service: Service,
    pub(super) client: usize,
    hold: Hold,
    calls: Arc<Mutex<Calls>>,
}

impl Pause {
    /// Counts the calls of `controller` from now on.
    pub(super) fn at(service: &Service, controller: &Controller, point: Point) -> Self {
        let calls = Arc::new(Mutex::new(Calls::default()));
        let counted = calls.clone();
        let hold = service.hold(controller.number, move |group, message| {
            if message.direction() == Direction::Reply {
                return false;
            }
            let mut calls = counted.lock();
            calls.add(group, message.method().method, message.bytes());
            calls.have_reached(point)
        });
        Self { service: service.clone(), client: controller.number, hold, calls }
    }

    /// Only counts the calls.
    pub(super) fn never(service: &Service, controller: &Controller) -> Self {
        Self::at(service, controller, Point::Call(usize::MAX))
    }

    pub(super) fn call_count(&self) -> usize {
        self.calls.lock().count
    }

    pub(super) fn move_count(&self) -> usize {
        self.calls.lock().to_groups.len()
    }

    /// The number of calls before the first one to a group.
    pub(super) fn count_before_moves(&self) -> usize {
        let calls = self.calls.lock();
        calls.count_before_moves.unwrap_or(calls.count)
    }

    /// Waits until the controller is paused, or until its `work` has ended.
    pub(super) fn reach(&self, work: &Pending<()>) {
        while !work.is_done() && self.hold.list().is_empty() {
            self.service.check_in_time(work, LIMIT);
            self.service.sleep_ms(2);
        }
        if let Some(call) = self.hold.list().first() {
            self.service.tell(format!(
                "the controller on client {} pauses before its {} to {}",
                self.client,
                call.method().method,
                call.called()
            ));
        }
    }

    /// Ends the pause without a word, and loses the held calls.
    pub(super) fn discard(self) {
        discard(self.hold);
    }

    pub(super) fn end(self, resumption: Resumption) {
        if !self.hold.list().is_empty() {
            let loss = match resumption {
                Resumption::Late => "",
                Resumption::Lost => ", and its last request is lost",
            };
            self.service.tell(format!("the controller on client {} goes on{loss}", self.client));
        }
        if let Resumption::Lost = resumption {
            self.discard();
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_repeated_request_counts_only_at_the_store() {
        let mut calls = Calls::default();
        for (group, request) in [(STORE, b"a"), (1, b"a"), (1, b"a"), (2, b"a"), (STORE, b"a")] {
            calls.add(group, "Call", request);
        }
        assert_eq!((calls.count, calls.count_before_moves), (4, Some(1)));
        let points = [Point::Call(4), Point::Call(5), Point::Move(2), Point::Move(3)];
        assert_eq!(points.map(|it| calls.have_reached(it)), [true, false, true, false]);
    }
}
