//! Gives each event and critical section that a report names an event in the picture.

use lab_cluster::{Event, ServerEvent};
use lab_messages::Party;
use lab_picture::Kind;
use lab_report::SectionId;
use lab_rules::voters::in_words;
use lab_trace::{Call, Entry, Trigger, line_of};
use labrpc_host::Stage;

use crate::events::Drawing;

impl Drawing<'_> {
    /// Whether the report names the event that is being drawn.
    pub(crate) fn is_named(&self) -> bool {
        self.named.events.contains_key(&self.event_count)
    }

    /// Whether the event that is being drawn can become a part of the one at `place`.
    pub(crate) fn may_join(&self, place: usize) -> bool {
        !self.is_named() && !self.events[place].is_named()
    }

    /// Ends the drawing of an event. `entry` is `None` for a failure that the runtime has found.
    pub(crate) fn end_event(&mut self, entry: Option<&Entry>) {
        let id = self.event_count;
        if let Some(&section) = self.named.events.get(&id)
            && let Some(place) = entry.and_then(|it| self.draw_silent(it)).or(self.touched)
        {
            self.events[place].ids.push(id);
            self.events[place].section = self.events[place].section.or(section);
        }
        self.event_count += 1;
    }

    /// Draws an event that has changed nothing, and so has no place in the picture yet.
    fn draw_silent(&mut self, entry: &Entry) -> Option<usize> {
        let (party, text, call) = match entry {
            Entry::Message(number, stage) => {
                let call = &self.trace.calls[*number];
                let (party, text) = self.describe_stage(call, *stage)?;
                (party, text, Some((call.original.unwrap_or(*number), call, *stage)))
            }
            Entry::Cluster(event, _) => match &**event {
                Event::Server(id, event) => (Party::Server(*id), describe(event)?, None),
                Event::Query { by, got, .. } => {
                    (self.trace.directory.party(by), format!("gets configuration {got}"), None)
                }
                _ => return None,
            },
            _ => return None,
        };
        let lane = self.lane_of(party);
        if self.touched.is_some_and(|place| self.is_drawing_of(place, lane)) {
            return None;
        }
        let place = self.say_aside(lane, text, Kind::Quiet);
        self.events[place].client = party.client();
        if let Some((number, call, stage)) = call {
            let arrows = self.arrows[number];
            let is_reply = matches!(stage, Stage::ReplySent | Stage::ReplyDelivered);
            let body = call.reply.as_ref().filter(|_| is_reply).map_or(&call.request, |it| &it.1);
            let event = &mut self.events[place];
            event.client = call.from.client();
            event.detail = body.detail();
            event.cause =
                if stage == Stage::ReplyDelivered { arrows.answered } else { Some(arrows.sent) };
        }
        Some(place)
    }

    /// Whether the event at `place` shows an act in `lane`, and not a change of its links.
    fn is_drawing_of(&self, place: usize, lane: usize) -> bool {
        self.events[place].lane == lane && self.events[place].kind != Kind::Fault
    }

    fn describe_stage(&self, call: &Call, stage: Stage) -> Option<(Party, String)> {
        let method = call.method;
        Some(match stage {
            Stage::RequestDispatched => (call.to, format!("gets {method}")),
            Stage::DuplicateDispatched => (call.to, format!("gets {method} again")),
            Stage::ReplySent => (call.to, format!("answers {method}")),
            Stage::ReplyDelivered => {
                (call.from, format!("gets a reply from {}", self.peer_name(call)))
            }
            _ => return None,
        })
    }

    pub(crate) fn on_section(&mut self, id: SectionId) {
        self.section_count = id + 1;
        let Some(history) = &self.trace.states else { return };
        let section = &history.sections[id];
        if let Some(Trigger::Reply(call)) = section.trigger
            && self.trace.calls[call].sender.is_some_and(|it| it.thread == section.thread)
            && let Some(place) = self.arrows[call].delivered.take()
        {
            self.events[place].section_count = id + 1;
        }
        if self.named.sections.contains(&id)
            && let Some(party) = self.trace.party_on(history.states[section.state].machine)
        {
            let changes = section.before().zip(section.after());
            let fields: Vec<_> =
                changes.iter().flat_map(|(old, new)| new.changed_since(old)).collect();
            let text = match &fields[..] {
                [] => "runs a critical section".to_owned(),
                fields => format!("changes {}", fields.join(", ")),
            };
            let place = self.say_aside(self.lane_of(party), text, Kind::Quiet);
            self.events[place].section = Some(id);
            self.events[place].source = line_of(section.place).unwrap_or_default();
        }
    }
}

/// Describes the events of a server that are drawn only if they change something.
fn describe(event: &ServerEvent) -> Option<String> {
    Some(match event {
        ServerEvent::Tells(state) if state.is_leader => format!("says: leads term {}", state.term),
        ServerEvent::Tells(state) => format!("says: is in term {}", state.term),
        ServerEvent::Accepts(started) => format!("accepts a command for index {}", started.index),
        ServerEvent::AnswersTarget(_, Ok(())) => "accepts the target".to_owned(),
        ServerEvent::AnswersTarget(_, Err(why)) => format!("declines the target: {why:?}"),
        ServerEvent::NamesVoters(answer, _) => {
            format!("voters at {}: {}", answer.index, in_words(&answer.voters))
        }
        _ => return None,
    })
}
