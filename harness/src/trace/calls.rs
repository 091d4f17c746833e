//! The calls between servers and clients: requests, replies, and lost messages.

use lab_picture::{Kind, micros};
use lab_record::places::line_of;
use labrpc_host::{Cause, Message, Stage};
use labrt_host::now;

use super::events::{Call, Trace};
use super::lane::Round;
use super::words::{Description, Happening, Repeats};
use crate::messages::in_one_line;

/// Requests with the same content are one event if less than this time lies between them, in
/// microseconds.
const ROUND: u64 = 30_000;
/// If a server gets the same request at least this many times, the words give the number.
const OFTEN: u32 = 5;
/// A message is late after this time, in microseconds. An unreliable network takes up to 27 ms.
const LATE: u64 = 40_000;
const DETAIL_CHARS_MAX: usize = 240;

impl Trace {
    /// Records what the network did with a message.
    pub(super) fn on_message(&mut self, event: &labrpc_host::Event<'_>) {
        self.record.see(event, &self.directory);
        if !self.is_drawn {
            return;
        }
        let (message, number) = (&event.message, event.message.call().0);
        match event.stage {
            Stage::RequestSent => {
                let call = Call {
                    sent: 0,
                    at: micros(event.at),
                    from: self.lane_of(message.caller()),
                    to: self.lane_of(message.called()),
                    client: self.directory.party(message.caller()).client(),
                    arrivals: 0,
                    late: None,
                    answered: None,
                };
                let call = Call { sent: self.on_request(&call, message), ..call };
                self.calls.insert(number, call);
            }
            Stage::RequestDispatched | Stage::DuplicateDispatched => {
                let Some(call) = self.calls.get_mut(&number) else { return };
                let took = micros(event.at).saturating_sub(call.at);
                call.arrivals += 1;
                call.late = (LATE < took).then_some(took);
                let (sent, to) = (call.sent, call.to);
                self.reaches(sent, to);
            }
            Stage::ReplySent => self.on_reply(number, message),
            Stage::ReplyDelivered => self.on_reply_delivered(number, message),
            Stage::ReplyDropped(Cause::Duplicate) => {}
            // The lane of the server already shows that it is down or cut off.
            Stage::RequestDropped(Cause::Unreachable | Cause::Crashed)
            | Stage::ReplyDropped(Cause::Unreachable | Cause::Crashed) => {}
            Stage::RequestDropped(_) => {
                if let Some(Call { sent, to, .. }) = self.calls.get(&number).copied() {
                    self.loses(sent, to);
                }
            }
            Stage::ReplyDropped(_) => {
                if let Some(&Call { answered: Some(place), from, .. }) = self.calls.get(&number) {
                    self.loses(place, from);
                }
            }
        }
    }

    /// A message of the event at `place` has arrived at `lane`.
    pub(super) fn reaches(&mut self, place: usize, lane: usize) {
        self.reached.insert((place, lane));
        self.events[place].lost.retain(|lost| *lost != lane);
    }

    /// A message of the event at `place` to `lane` is lost. That matters only if no other message of
    /// this event arrives there.
    pub(super) fn loses(&mut self, place: usize, lane: usize) {
        let lost = &mut self.events[place].lost;
        if !lost.contains(&lane) && !self.reached.contains(&(place, lane)) {
            lost.push(lane);
        }
        // Without Raft, lost messages are the main events of a run.
        if !self.has_raft {
            self.events[place].kind = Kind::Step;
        }
    }

    /// Records the request of a call, and returns the place of its event. The same request to
    /// several servers is one event.
    fn on_request(&mut self, call: &Call, message: &Message<'_>) -> usize {
        let Call { from, to, at, client, .. } = *call;
        let (what, index) = match self.call_to_group(call, message) {
            Some(what) => (what, None),
            None => self.request(call, message),
        };
        let between_groups = self.is_between_groups(call);
        let detail = detail(message);
        if let Some(round) = &mut self.lanes[from].round
            && at < round.until + ROUND
            && self.events[round.place].detail == detail
        {
            round.until = at;
            round.count += u32::from(round.to == to);
            let (place, count) = (round.place, round.count);
            if OFTEN <= count {
                let millis = (at - self.events[place].at) / 1000;
                self.meanings[place].repeats = Repeats::Requests { count, millis };
                self.events[place].kind = Kind::Step;
            }
            self.touch(from, place);
            return place;
        }
        // The first call to another group shows even if it never gets an answer.
        let is_first = between_groups && self.is_first_call(call, message);
        let kind = if is_first || is_turning_point(&what) { Kind::Step } else { Kind::Quiet };
        let place = self.push(from, what, kind);
        self.meanings[place].is_request = true;
        self.lanes[from].round = Some(Round { place, to, count: 1, until: at });
        let event = &mut self.events[place];
        (event.detail, event.index, event.client) = (detail, index, client);
        event.between_groups = between_groups;
        event.source = line_of(message.place()).unwrap_or_default();
        place
    }

    /// A handler has returned. The request and the reply show what the server did.
    fn on_reply(&mut self, number: u64, message: &Message<'_>) {
        let Some(call) = self.calls.get(&number).copied() else { return };
        let Call { to: server, sent, client, late, .. } = call;
        if let Some((what, kind)) = self.answer_to_group(&call, message) {
            let description = Description { what, late, is_again: 1 < call.arrivals };
            let place = self.push_answer(server, description, kind, sent);
            (self.events[place].between_groups, self.events[place].detail) =
                (true, detail(message));
            self.events[place].source = self.record.first_line().unwrap_or_default();
            self.calls.insert(number, Call { answered: Some(place), ..call });
            return;
        }
        let Some((what, index)) = self.answer(&call, message) else { return };
        let is_again = 1 < call.arrivals;
        let is_new = client.is_none() && what != Happening::Agrees;
        let kind = if is_new || late.is_some() || is_again { Kind::Step } else { Kind::Quiet };
        let asked = client.and_then(|client| self.operations.get(&client)).copied();
        let description = Description { what, late, is_again };
        let place = self.push_answer(server, description, kind, asked.unwrap_or(sent));
        let event = &mut self.events[place];
        (event.index, event.client, event.detail) = (index, client, detail(message));
        event.source = self.record.first_line().unwrap_or_default();
        if let Some(client) = client {
            self.answers.insert(client, place);
        }
        self.calls.insert(number, Call { answered: Some(place), ..call });
    }

    /// A reply arrives. It is quiet, unless it is late, or has a term that is new to the caller.
    fn on_reply_delivered(&mut self, number: u64, message: &Message<'_>) {
        let Some(call) = self.calls.get(&number).copied() else { return };
        if let Some(answered) = call.answered {
            self.reaches(answered, call.from);
        }
        if call.from == self.others() {
            return;
        }
        let place = match self.hears(&call, message) {
            Some((what, kind)) => self.push(call.from, what, kind),
            None => {
                let (peer, age) = (self.peer_name(&call), micros(now()).saturating_sub(call.at));
                let is_late = 2 * LATE < age && !self.is_between_groups(&call);
                if is_late {
                    let words =
                        format!("gets a reply of {peer}, {} ms after its request", age / 1000);
                    self.say_aside(call.from, words, Kind::Step)
                } else {
                    self.say_aside(call.from, format!("gets a reply of {peer}"), Kind::Quiet)
                }
            }
        };
        let event = &mut self.events[place];
        (event.cause, event.detail) = (call.answered, detail(message));
    }
}

/// Whether a server changes its role with this request.
fn is_turning_point(request: &Happening) -> bool {
    match request {
        Happening::Played { request, .. } => is_turning_point(request),
        other => matches!(other, Happening::Stands { .. } | Happening::Leads { .. }),
    }
}

fn detail(message: &Message<'_>) -> String {
    let text = in_one_line(message.value());
    match text.char_indices().nth(DETAIL_CHARS_MAX) {
        Some((end, _)) => format!("{}...", &text[..end]),
        None => text,
    }
}
