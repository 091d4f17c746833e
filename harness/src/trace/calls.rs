//! The calls between servers and clients: requests, replies, and lost messages.

use lab_picture::{Kind, micros};
use labrpc_host::{Cause, Message, Stage};

use super::clients::client;
use super::events::{Call, Trace};
use super::lane::Round;
use crate::messages::{called, caller, in_one_line};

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
        let (message, number) = (&event.message, event.message.call().0);
        match event.stage {
            Stage::RequestSent => {
                let others = self.others();
                let from = caller(message).unwrap_or(others);
                let to = called(message).unwrap_or(others);
                let (sent, at) = (self.on_request(from, to, message), micros(event.at));
                let call = Call { sent, at, from, to, arrivals: 0, late: None, answered: None };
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
        self.reached.insert((place, lane), ());
        self.events[place].lost.retain(|lost| *lost != lane);
    }

    /// A message of the event at `place` to `lane` is lost. That matters only if no other message of
    /// this event arrives there.
    pub(super) fn loses(&mut self, place: usize, lane: usize) {
        let lost = &mut self.events[place].lost;
        if !lost.contains(&lane) && !self.reached.contains_key(&(place, lane)) {
            lost.push(lane);
        }
    }

    /// Records a request of `from` to `to`, and returns the place of its event. The same request to
    /// several servers is one event.
    fn on_request(&mut self, from: usize, to: usize, message: &Message<'_>) -> usize {
        let (words, index) = self.request(from, message);
        let (detail, at) = (detail(message), micros(labrt_host::now()));
        if let Some(round) = &mut self.lanes[from].round
            && at < round.until + ROUND
            && self.events[round.place].detail == detail
        {
            round.until = at;
            round.count += u32::from(round.to == to);
            let (place, event) = (round.place, &mut self.events[round.place]);
            if OFTEN <= round.count {
                let took = (at - event.at) / 1000;
                let (words, count) = (&round.words, round.count);
                event.words = match index {
                    None if words == "heartbeat" => format!("{count} heartbeats in {took} ms"),
                    None if words.starts_with("leads") => {
                        format!("{words}, {count} heartbeats in {took} ms")
                    }
                    _ => format!("{words}, {count} times in {took} ms"),
                };
                event.kind = Kind::Step;
            }
            self.touch(from, place);
            return place;
        }
        let is_turn = words.contains("stands") || words.contains("leads");
        let kind = if is_turn { Kind::Step } else { Kind::Quiet };
        let place = self.push(from, words.clone(), kind);
        self.lanes[from].round = Some(Round { place, words, to, count: 1, until: at });
        let event = &mut self.events[place];
        (event.detail, event.index, event.client) = (detail, index, client(message));
        place
    }

    /// A handler has returned. The request and the reply show what the server did.
    fn on_reply(&mut self, number: u64, message: &Message<'_>) {
        let Some(call) = self.calls.get(&number) else { return };
        let (server, sent) = (call.to, call.sent);
        let late = call.late.map(|late| format!(", sent {} ms before", late / 1000));
        let notes = late.unwrap_or_default() + if 1 < call.arrivals { ", again" } else { "" };
        let Some((words, index)) = self.answer(server, call.from, message) else { return };
        let client = client(message);
        let is_new = client.is_none() && words != "ok" || !notes.is_empty();
        let kind = if is_new { Kind::Step } else { Kind::Quiet };
        let asked = client.and_then(|client| self.operations.get(&client)).copied();
        let place = self.push_answer(server, words + &notes, kind, asked.unwrap_or(sent));
        let event = &mut self.events[place];
        (event.index, event.client, event.detail) = (index, client, detail(message));
        if let Some(client) = client {
            self.answers.insert(client, place);
        }
        if let Some(call) = self.calls.get_mut(&number) {
            call.answered = Some(place);
        }
    }

    /// A reply arrives. It is an event if it has a vote, or a term that is new to the caller.
    fn on_reply_delivered(&mut self, number: u64, message: &Message<'_>) {
        let Some(call) = self.calls.get(&number).copied() else { return };
        if let Some(answered) = call.answered {
            self.reaches(answered, call.from);
        }
        if call.from == self.others() {
            return;
        }
        if let Some((words, kind)) = self.hears(call.from, call.to, message) {
            let place = self.push(call.from, words, kind);
            self.events[place].cause = call.answered;
        }
    }
}

fn detail(message: &Message<'_>) -> String {
    let text = in_one_line(message.value());
    match text.char_indices().nth(DETAIL_CHARS_MAX) {
        Some((end, _)) => format!("{}...", &text[..end]),
        None => text,
    }
}
