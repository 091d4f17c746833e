//! Draws the calls between servers and clients: requests, replies, and lost messages.

use lab_picture::{Kind, micros};
use lab_trace::{Call, line_of};
use labrpc_host::{Cause, Stage};

use crate::events::{Arrows, Drawing};
use crate::lane::Round;
use crate::text::{Description, Happening, Repeats};

/// Requests with the same content are one event if less than this time lies between them, in
/// microseconds.
const ROUND: u64 = 30_000;
/// The requests of one broadcast leave within this time, in microseconds.
const TOGETHER: u64 = 500;
/// If a server gets the same request at least this many times, the event's text includes the count.
const OFTEN: u32 = 5;
/// A message is late after this time, in microseconds. An unreliable network takes up to 27 ms.
const LATE: u64 = 40_000;

impl<'a> Drawing<'a> {
    /// Draws what the network did with a message of the trace's call `number`.
    pub(crate) fn on_message(&mut self, number: usize, stage: Stage) {
        self.push_link_changes();
        let call = &self.trace.calls[number];
        let Arrows { sent, answered, .. } = self.arrows[call.original.unwrap_or(number)];
        match stage {
            Stage::RequestSent => self.arrows[number].sent = self.on_request(call),
            Stage::RequestDispatched | Stage::DuplicateDispatched => {
                self.reaches(sent, self.lane_of(call.to))
            }
            Stage::ReplySent => self.arrows[number].answered = self.on_reply(call, sent),
            Stage::ReplyDelivered => {
                self.arrows[number].delivered = self.on_reply_delivered(call, answered);
            }
            Stage::ReplyDropped(Cause::Duplicate) => {}
            // The lane of the server already shows that it is down or cut off.
            Stage::RequestDropped(Cause::Unreachable | Cause::Crashed)
            | Stage::ReplyDropped(Cause::Unreachable | Cause::Crashed) => {}
            Stage::RequestDropped(_) => self.loses(sent, self.lane_of(call.to)),
            Stage::ReplyDropped(_) => {
                if let Some(place) = answered {
                    self.loses(place, self.lane_of(call.from));
                }
            }
        }
    }

    /// Notes that a message of the event at `place` has arrived at `lane`.
    pub(crate) fn reaches(&mut self, place: usize, lane: usize) {
        self.reached.insert((place, lane));
        self.events[place].lost.retain(|lost| *lost != lane);
    }

    /// Notes that a message of the event at `place` to `lane` is lost, unless another message of
    /// that event has arrived there.
    pub(crate) fn loses(&mut self, place: usize, lane: usize) {
        let lost = &mut self.events[place].lost;
        if !lost.contains(&lane) && !self.reached.contains(&(place, lane)) {
            lost.push(lane);
        }
        // Without Raft, lost messages are the main events of a run.
        if !self.has_raft() {
            self.events[place].kind = Kind::Step;
        }
    }

    /// Draws the request of a call, and returns the index of its event. The same request to several
    /// servers is one event.
    fn on_request(&mut self, call: &'a Call) -> usize {
        let from = self.lane_of(call.from);
        let to = self.lane_of(call.to);
        let at = micros(call.sent);
        let client = call.from.client();
        let (what, index) = match self.call_to_group(call) {
            Some(what) => (what, None),
            None => self.request(call),
        };
        let between_groups = self.is_between_groups(call);
        let detail = call.request.detail();
        // A request that the report names joins only the requests that leave together with it.
        let is_apart = self.lanes[from]
            .round
            .as_ref()
            .is_some_and(|round| self.is_named() && self.events[round.place].at + TOGETHER < at);
        if let Some(round) = &mut self.lanes[from].round
            && !is_apart
            && at < round.until + ROUND
            && self.events[round.place].detail == detail
        {
            round.until = at;
            round.count += u32::from(round.to == to);
            let place = round.place;
            let count = round.count;
            if count >= OFTEN {
                let millis = (at - self.events[place].at) / 1000;
                self.meanings[place].repeats = Repeats::Requests { count, millis };
                self.events[place].kind = Kind::Step;
            }
            self.touch(from, place);
            return place;
        }
        // The first call to another group shows even if it never gets an answer.
        let is_first = between_groups && self.is_first_call(call);
        let matters = is_first || is_turning_point(&what) || self.hands_over(call);
        let kind = if matters { Kind::Step } else { Kind::Quiet };
        let place = self.push(from, what, kind);
        self.meanings[place].is_request = true;
        self.lanes[from].round = Some(Round { place, to, count: 1, until: at });
        let event = &mut self.events[place];
        event.detail = detail;
        event.index = index;
        event.client = client;
        event.between_groups = between_groups;
        event.source = line_of(call.place).unwrap_or_default();
        place
    }

    /// Draws a server's answer to the request of the event `sent`, once the handler has returned.
    /// Returns the index of the answer's event.
    fn on_reply(&mut self, call: &Call, sent: usize) -> Option<usize> {
        let client = call.from.client();
        let is_again = call.is_copy();
        let took = micros(call.arrived?).saturating_sub(micros(call.sent));
        let late = (took > LATE).then_some(took);
        let (what, index, kind) = match self.answer_to_group(call) {
            Some((what, kind)) => (what, None, kind),
            None => {
                let (what, index) = self.answer(call)?;
                let is_new = client.is_none() && what != Happening::Agrees;
                let kind =
                    if is_new || late.is_some() || is_again { Kind::Step } else { Kind::Quiet };
                (what, index, kind)
            }
        };
        let cause = *client.and_then(|client| self.operations.get(&client)).unwrap_or(&sent);
        let description = Description { what, late, is_again };
        let place = self.push_answer(self.lane_of(call.to), description, kind, cause);
        self.events[place].between_groups = self.is_between_groups(call);
        let event = &mut self.events[place];
        event.index = index;
        event.client = client;
        event.detail = detail_of_reply(call);
        event.source =
            call.handler.and_then(|it| self.trace.line_of_thread(it)).unwrap_or_default();
        self.answers.extend(client.map(|client| (client, place)));
        Some(place)
    }

    /// Draws the arrival of a reply. The event is quiet unless the reply is late, or has a term
    /// that is new to the caller.
    fn on_reply_delivered(&mut self, call: &Call, answered: Option<usize>) -> Option<usize> {
        let caller = self.lane_of(call.from);
        if let Some(answered) = answered {
            self.reaches(answered, caller);
        }
        if caller == self.others() {
            return None;
        }
        let place = match self.hears(call) {
            Some((what, kind)) => self.push(caller, what, kind),
            None => {
                let peer = self.peer_name(call);
                let age = self.now.saturating_sub(micros(call.sent));
                let is_late = 2 * LATE < age && !self.is_between_groups(call);
                if is_late {
                    let text =
                        format!("gets a reply from {peer}, {} ms after its request", age / 1000);
                    self.say_aside(caller, text, Kind::Step)
                } else {
                    self.say_aside(caller, format!("gets a reply from {peer}"), Kind::Quiet)
                }
            }
        };
        let event = &mut self.events[place];
        event.cause = answered;
        event.detail = detail_of_reply(call);
        Some(place)
    }
}

/// Whether a server changes its role with this request.
fn is_turning_point(request: &Happening) -> bool {
    match request {
        Happening::Scripted { request, .. } => is_turning_point(request),
        other => matches!(
            other,
            Happening::AsksForPreVotes | Happening::StartsElection { .. } | Happening::Leads { .. }
        ),
    }
}

fn detail_of_reply(call: &Call) -> String {
    call.reply.as_ref().map(|(_, body)| body.detail()).unwrap_or_default()
}
