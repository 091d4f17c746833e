//! Goes through the timeline of a trace, and gives each entry its events in the picture.

use lab_cluster::{Event, ServerEvent};
use lab_messages::{Party, ServerId};
use lab_picture::{Kind, Picture, Standing, micros};
use lab_report::Failure;
use lab_rules::Role;
use lab_trace::{Entry, Trace, line_of};
use labapi::{SaveChange, Started};
use labrt_host::{Place, RunError};

use crate::events::Drawing;
use crate::identifiers::Named;
use crate::text::Happening;
use crate::threads::threads;

/// Draws the picture of `trace`, which must have been recorded with a timeline. `failure` is how
/// the run ended. Each fact and step of its `report` gets an event.
pub fn draw(trace: &Trace, failure: Option<&RunError>, report: Option<&Failure>) -> Picture {
    let mut drawing = Drawing { named: Named::new(report), ..Drawing::new(trace) };
    for (at, entry) in trace.timeline.iter().flatten() {
        drawing.now = micros(*at).max(drawing.now);
        drawing.instant = *at;
        drawing.touched = None;
        match entry {
            Entry::Section(id) => drawing.on_section(*id),
            Entry::Cluster(event, place) => drawing.on_event(event, *place),
            Entry::Message(call, stage) => drawing.on_message(*call, *stage),
            Entry::Journal(entry) => drawing.on_journal(entry),
            Entry::Print(party, line) => {
                drawing.say(drawing.lane_of(*party), line, Kind::Print);
            }
        }
        if matches!(entry, Entry::Cluster(..) | Entry::Message(..)) {
            drawing.end_event(Some(entry));
        }
    }
    // If a violation has already ended the trace, it remains the failure.
    if !trace.is_over
        && let Some(failure) = failure
    {
        drawing.ends(failure);
        drawing.end_event(None);
    }
    let states = if trace.timeline.is_some() { drawing.state_updates() } else { Vec::new() };
    Picture { threads: failure.map(threads).unwrap_or_default(), states, ..drawing.picture() }
}

impl Drawing<'_> {
    pub(crate) fn on_event(&mut self, event: &Event, place: Option<Place>) {
        use ServerEvent::{Crashes, Link, Starts};
        // A scenario changes many links in a row, so they are drawn together at the next event of
        // another kind.
        if !matches!(
            event,
            Event::Group(_)
                | Event::InitialVoters(..)
                | Event::Cut(..)
                | Event::CutsEnd
                | Event::Server(_, Starts(_) | Crashes | Link(..))
        ) {
            self.push_link_changes();
        }
        let others = self.others();
        match event {
            Event::Server(server, event) => self.on_server(*server, event, place),
            Event::Cut(from, to) => {
                self.cuts.new.entry(from.clone()).or_default().push(to.clone());
                self.cuts.is_any = true;
            }
            Event::CutsEnd if self.cuts.is_any => {
                self.cuts.is_any = false;
                self.push_cuts();
                self.say(others, "all cut links work again", Kind::Fault);
            }
            Event::Calls(client, request) => {
                let place = self.say(others, format!("client {client}: {request}"), Kind::Step);
                self.events[place].client = Some(*client);
                self.operations.insert(*client, place);
            }
            Event::Returns(client, text) => {
                let place = self.say(others, format!("client {client}: {text}"), Kind::Step);
                let answer = self.answers.remove(client);
                self.events[place].client = Some(*client);
                self.events[place].cause = answer.or(self.operations.get(client).copied());
            }
            Event::Configuration(config) => {
                let place =
                    self.say(others, format!("configuration {}", config.number), Kind::Fault);
                self.events[place].detail = format!("owners {:?}", config.shards);
            }
            Event::Step(text) => {
                self.say(others, text, Kind::Fault);
            }
            Event::InitialVoters(group, initial_voters) => self.founded(*group, initial_voters),
            Event::Warning(violation) => self.warns(violation),
            Event::Failure(violation) => self.broken(violation),
            Event::Group(_) | Event::CutsEnd | Event::Query { .. } => {}
        }
    }

    fn on_server(&mut self, id: ServerId, event: &ServerEvent, place: Option<Place>) {
        let server = self.lane_of(Party::Server(id));
        let lane = &mut self.lanes[server];
        let source = place.and_then(line_of).unwrap_or_default();
        let (text, kind) = match *event {
            ServerEvent::Starts(_) => return self.begins_incarnation(id),
            ServerEvent::Link(to, passes) => {
                return self.links[id.group.0].set(id.number, to, passes);
            }
            ServerEvent::Tells(state) => return self.state_returned(server, state),
            ServerEvent::Saves(change) => return self.saved(Party::Server(id), change, source),
            ServerEvent::Accepts(Started { index, term }) => {
                lane.shown.act(Role::Leader, term);
                return self.add_leader_entries(server, index.saturating_sub(1), &[term]);
            }
            ServerEvent::Delivers(index, ref command) => {
                lane.apply(index);
                let place = self.push_entry(server, Happening::Applies, index, command.clone());
                self.events[place].source = source;
                return;
            }
            ServerEvent::ReadBegins(called) => return self.read_begins(server, called),
            ServerEvent::ReadEnds(read, answer) => {
                return self.read_ends(server, read.called, answer, source);
            }
            ServerEvent::GetsTarget(ref target) => return self.gets_target(server, target),
            ServerEvent::AnswersTarget(_, answer) => {
                return self.answers_target(server, answer, source);
            }
            ServerEvent::NamesVoters(ref answer, _) => {
                return self.names_voters(id, answer, source);
            }
            ServerEvent::TransferBegins(to) => {
                lane.successor = Some(to);
                (format!("is asked to hand over to {to}"), Kind::Step)
            }
            ServerEvent::TransferDeclined(why) => {
                (format!("declines the transfer: {why:?}"), Kind::Step)
            }
            ServerEvent::Crashes => {
                lane.standing = Standing::Crashed;
                ("crashes".to_owned(), Kind::Fault)
            }
            ServerEvent::Stalls(true) => ("threads stalled".to_owned(), Kind::Fault),
            ServerEvent::Stalls(false) => ("threads run freely".to_owned(), Kind::Fault),
            ServerEvent::DeliversNoEntry(index) => (format!("applies index {index}"), Kind::Step),
            ServerEvent::DeliversSnapshot(index) => {
                lane.apply(index);
                (format!("applies snapshot up to {index}"), Kind::Step)
            }
            ServerEvent::Snapshots(index) => {
                lane.snapshot(index, None);
                (format!("snapshot up to {index}"), Kind::Step)
            }
            ServerEvent::SnapshotsAgain(index) => {
                (format!("`snapshot` up to {index} again"), Kind::Step)
            }
        };
        self.say(server, text, kind);
    }

    fn saved(&mut self, server: Party, change: SaveChange, source: String) {
        let text = match change {
            SaveChange::RaftState => "saves",
            SaveChange::Snapshot if self.trace.snapshots.is_erased(server, self.instant) => {
                "erases its snapshot"
            }
            SaveChange::Snapshot => "saves a snapshot",
        };
        let place = self.say_aside(self.lane_of(server), text, Kind::Quiet);
        self.events[place].source = source;
    }
}
