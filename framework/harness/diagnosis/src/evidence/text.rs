//! Writes the sentences of a trail about parties, messages, actions, and the events that made a
//! thread run.

use std::time::Duration;

use lab_messages::{GroupIndex, Party, Rpc};
use lab_report::Link;
use lab_rules::voters::in_words;
use lab_rules::{VotersAnswer, seconds};
use lab_trace::{ActionKind, Call, ServerAction, Trigger, line_of};
use labapi::{SaveChange, State};

use super::failed_run::FailedRun;
use super::steps::Line;

/// A handler that answers within this time cannot have waited for a commit.
pub(super) const AT_ONCE: Duration = Duration::from_millis(1);

/// A message is late after this time. An unreliable network takes up to 27 ms.
const LATE: Duration = Duration::from_millis(40);

/// Formats a duration, such as "0.3 ms", "120 ms" or "2.500 s".
pub(super) fn span(time: Duration) -> String {
    match time.as_micros() {
        0..50 => "under 0.1 ms".to_owned(),
        micros @ 50..10_000 => format!("{:.1} ms", micros as f64 / 1e3),
        micros @ 10_000..1_000_000 => format!("{:.0} ms", micros as f64 / 1e3),
        _ => seconds(time),
    }
}

impl FailedRun<'_> {
    pub(super) fn name(&self, party: Party) -> String {
        match party {
            Party::Server(id) => self.findings.groups[id.group.0].names[id.number].clone(),
            Party::Client(number) => format!("client {number}"),
            Party::Test => "the test".to_owned(),
        }
    }

    pub(super) fn group_name(&self, group: GroupIndex) -> String {
        self.findings.groups[group.0].label.map_or("the cluster".to_owned(), |it| it.to_string())
    }

    pub(super) fn caller(&self, call: &Call) -> String {
        call.scripted_peer
            .map_or_else(|| self.name(call.from), |it| format!("the test as server {it}"))
    }

    /// The line at which the request was sent.
    pub(super) fn sending_line(&self, call: &Call) -> Option<String> {
        line_of(call.sender?.place)
    }

    /// The first line of the call's handler that called labrt. That line usually takes the lock.
    pub(super) fn handling_line(&self, call: &Call) -> Line {
        let Some(handler) = call.handler else { return Line::default() };
        // The handler of a service may ask its Raft something first.
        let mut places = self.trace.threads.all.get(&handler).into_iter().flat_map(|it| &it.places);
        let own = places.find(|it| call.rpc == Rpc::Other && self.is_of_service(**it));
        let line =
            Line::passed(own.and_then(|it| line_of(*it)).or(self.trace.line_of_thread(handler)));
        self.with_sections(line, handler, |trigger| {
            matches!(trigger, Trigger::Request(it) if self.trace.calls[it].handler == call.handler)
        })
    }

    /// Like `handling_line`. But if the handler of a service has waited, it answered after that wait,
    /// and its earlier changes are no part of the answer.
    pub(super) fn answering_line(&self, call: &Call) -> Line {
        let handler = call.handler.filter(|_| call.rpc == Rpc::Other);
        let waited_at = handler.and_then(|it| self.trace.threads.all.get(&it)?.waited_at);
        match handler.zip(waited_at.and_then(line_of)) {
            Some((handler, line)) => {
                Line { ran: self.lines_run(handler, |_| true), ..Line::passed(Some(line)) }
            }
            None => self.handling_line(call),
        }
    }

    /// The caller's first line that called labrt after the call had returned.
    pub(super) fn resuming_line(&self, call: &Call) -> Line {
        let line = Line { link: Link::Next, ..call.resumed_at.and_then(line_of).into() };
        let Some(sender) = call.sender else { return line };
        self.with_sections(line, sender.thread, |trigger| {
            matches!(trigger, Trigger::Reply(it) if std::ptr::eq(&self.trace.calls[it], call))
        })
    }

    /// Adds a request and its reply to the trail. `opening` is the beginning of the sentence.
    pub(super) fn add_exchange(&mut self, opening: &str, call: &Call) {
        let request = call.describe_request();
        let text = format!("{opening} {request}, sent at {}", seconds(call.sent));
        // If a Raft request was answered, the line that sent it is not to blame.
        let line = if call.raft_reply().is_some() { None } else { self.sending_line(call) };
        self.add_event(call.from, call.events.sent, text, line.clone());
        if call.from.client().is_some() && call.delivered.is_some() {
            self.timeline.acquit(line.as_deref());
        }
        if let Some((at, event)) = call.answered().zip(call.events.answered) {
            let server = self.name(call.to);
            let reply = call.describe_reply();
            let lost = if call.delivered.is_none() { "; this reply has not arrived" } else { "" };
            let text = format!("{server} answered {reply} at {}{lost}", seconds(at));
            // Neither is the handler of a follower that accepted the entries, since the trail
            // follows their sender.
            let is_taken = call.rpc.last().is_some() && call.is_accepted();
            let line = if is_taken { Line::default() } else { self.answering_line(call) };
            self.add_event(call.to, event, text, line);
        }
    }

    /// Adds the event that made a thread of `server` run to the trail.
    pub(super) fn add_trigger(&mut self, server: Party, trigger: Trigger) {
        self.add_trigger_at(server, trigger, None);
    }

    /// Like `add_trigger`, but uses the line `other`, if given, instead of the trigger's own line.
    pub(super) fn add_trigger_at(&mut self, server: Party, trigger: Trigger, other: Option<Line>) {
        let name = self.name(server);
        let (at, event, text, line) = match trigger {
            Trigger::Request(call) => {
                let call = &self.trace.calls[call];
                let at = call.arrived.unwrap_or(call.sent);
                let mut text =
                    format!("{name} got {} from {}", call.describe_request(), self.caller(call));
                if call.is_copy() {
                    text += " again";
                }
                if at - call.sent > LATE {
                    text += &format!(", {} after it was sent", span(at - call.sent));
                }
                (at, call.events.arrived, text, self.handling_line(call))
            }
            Trigger::Reply(call) => {
                let call = &self.trace.calls[call];
                let peer = self.name(call.to);
                let request = call.describe_request();
                let Some(at) = call.delivered else {
                    let text = format!(
                        "{name} got no reply from {peer} to {request}, sent at {}",
                        seconds(call.sent)
                    );
                    let line = other.unwrap_or_else(|| self.resuming_line(call));
                    return self.add_sentence(server, call.sent, text, line);
                };
                let reply = call.describe_reply();
                let age = span(at - call.sent);
                let text = format!(
                    "{name} got the reply {reply} from {peer}, {age} after it sent {request}"
                );
                (at, call.events.delivered, text, self.resuming_line(call))
            }
            Trigger::Timer(place, at) => {
                let line = self.with_first_sections(line_of(place).into(), |it| it == trigger);
                (at, None, format!("a timer of {name} ran out"), line)
            }
            Trigger::Test(thread) => {
                let called = self.trace.threads.all.get(&thread);
                let Some(called) = called.filter(|it| it.name != "make") else { return };
                let text = format!("the test called `{}` of {name}", called.name);
                let line = Line::passed(self.trace.line_of_thread(thread));
                let line =
                    other.unwrap_or_else(|| self.with_sections(line, thread, |it| it == trigger));
                return self.add_at(server, called.first_lock, None, text, line);
            }
        };
        let mut text = format!("at {}, {text}", seconds(at));
        let mut acted = at;
        // Other steps may overtake a stalled thread, so the trail orders steps by when they took
        // effect.
        if let Some(began) = self.first_write_after(trigger)
            && at + LATE < began
        {
            text += &format!(", and acted on it at {}", seconds(began));
            acted = began;
        }
        self.add_at(server, Some(acted), event, text, other.unwrap_or(line));
    }

    /// Whether all saves happen at one line. That line is then a shared helper, and reveals nothing
    /// about any one save.
    pub(super) fn saves_at_one_line(&self) -> bool {
        let saves =
            self.trace.actions.iter().filter(|action| matches!(action.kind, ActionKind::Saves(_)));
        let places = saves.filter_map(|action| Some(action.context?.place));
        places.clone().min() == places.max()
    }

    pub(super) fn add_action(&mut self, action: &ServerAction) {
        let mut line: Line = action.context.and_then(|context| line_of(context.place)).into();
        if matches!(action.kind, ActionKind::Saves(_)) && self.saves_at_one_line() {
            line = Line::default();
        }
        line = self.line_in(self.section_of(action), line);
        let text = match action.kind {
            ActionKind::Sends(call) => {
                let call = &self.trace.calls[call];
                format!("sent {} to {}", call.describe_request(), self.name(call.to))
            }
            ActionKind::Answers(call) => {
                let call = &self.trace.calls[call];
                line = self.answering_line(call);
                format!("answered {}", call.describe_reply())
            }
            ActionKind::Delivers(index) => format!("applied index {index}"),
            ActionKind::DeliversSnapshot(index) => {
                format!("applied a snapshot up to index {index}")
            }
            ActionKind::Saves(SaveChange::RaftState) => "saved a new state".to_owned(),
            ActionKind::Saves(SaveChange::Snapshot)
                if self.trace.snapshots.is_erased(action.by, action.at) =>
            {
                "erased its snapshot with a save that had none".to_owned()
            }
            ActionKind::Saves(SaveChange::Snapshot) => "saved a new snapshot".to_owned(),
            ActionKind::Accepts(index) => format!("accepted a command for index {index}"),
            ActionKind::Tells(State { term, is_leader }) => {
                if is_leader {
                    format!("claimed to lead term {term}")
                } else {
                    format!("told the test that it is in term {term}")
                }
            }
            ActionKind::Transfers(to) => format!("was asked to hand over to server {to}"),
            ActionKind::Reads(_, Ok(index)) => format!("confirmed a read with index {index}"),
            ActionKind::Reads(_, Err(why)) => format!("declined a read with {why:?}"),
            ActionKind::AnswersTarget(target, Ok(())) => {
                format!("accepted the target configuration {:?}", self.trace.targets[target])
            }
            ActionKind::AnswersTarget(target, Err(why)) => {
                format!(
                    "declined the target configuration {:?} with {why:?}",
                    self.trace.targets[target]
                )
            }
            ActionKind::NamesVoters(answer, _) => {
                let VotersAnswer { index, voters, .. } = &self.trace.voters[answer];
                format!("named the voters {} for index {index}", in_words(voters))
            }
            ActionKind::Restarts => return self.add_restart(action.by, action.at, None),
        };
        let text = format!("at {}, {} {text}", seconds(action.at), self.name(action.by));
        self.add_event(action.by, action.event, text, line);
    }
}
