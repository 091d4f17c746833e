//! The events of a run, and the state of each server after them.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use lab_picture::{Event, FORMAT, Kind, Picture, Standing, Thread, micros};
use labapi::{Started, State};
use labrt_host::watch::Journal;
use labrt_host::{Failure, FailureKind, Stalls, now};

use super::lane::Lane;
use super::links::Links;
use super::prints::Prints;
use super::words::{Description, Happening, Repeats};
use crate::party::{GroupIndex, Label, Members, Parties, Party};
use crate::recording::{Action, Record};
use crate::role::Role;
use crate::rules::{Act, Violation, shown};

/// The same refusal is one event within this time, in microseconds.
const REPEATS: u64 = 1_000_000;

/// If a breach is found within this time after the last event of a server, the event shows it. In
/// microseconds.
const JUST_NOW: u64 = 2_000;

#[derive(Default)]
pub(crate) struct Trace {
    /// The events, without their words.
    pub(super) events: Vec<Event>,
    /// The meaning of each event.
    pub(super) meanings: Vec<Meaning>,
    /// The state of each server, and one more lane for clients and the harness.
    pub(super) lanes: Vec<Lane>,
    /// The first lane and the links of each group.
    pub(super) groups: Vec<(usize, Links)>,
    /// The names of the groups, if they have any.
    pub(super) labels: Vec<Option<Label>>,
    pub(super) has_raft: bool,
    pub(super) directory: Arc<Parties>,
    pub(super) calls: BTreeMap<u64, Call>,
    /// The place of an event, and a lane at which one of its messages has arrived.
    pub(super) reached: BTreeSet<(usize, usize)>,
    /// The event with which each client began its operation.
    pub(super) operations: BTreeMap<usize, usize>,
    /// The event with which a server last answered each client.
    pub(super) answers: BTreeMap<usize, usize>,
    pub(super) threads: Vec<Thread>,
    /// The output of the submission, if it can be caught.
    pub(super) prints: Option<Prints>,
    /// The requests between groups, each with the calling and the called group.
    pub(super) sent_between_groups: BTreeSet<([Option<GroupIndex>; 2], Vec<u8>)>,
    pub(super) cuts: Cuts,
    pub(super) journal: Journal,
    pub(super) record: Record,
    /// Whether it is for a picture.
    pub(super) is_drawn: bool,
    pub(super) is_over: bool,
}

pub(super) struct Meaning {
    pub(super) description: Description,
    pub(super) repeats: Repeats,
    pub(super) is_request: bool,
}

#[derive(Clone, Copy)]
pub(super) struct Call {
    /// The event of the request, and when this request was sent.
    pub(super) sent: usize,
    pub(super) at: u64,
    pub(super) from: usize,
    pub(super) to: usize,
    pub(super) client: Option<usize>,
    pub(super) arrivals: u32,
    /// How long the last request took to arrive, in microseconds, if it was late.
    pub(super) late: Option<u64>,
    /// The event of the answer.
    pub(super) answered: Option<usize>,
}

/// The cuts of single links.
#[derive(Default)]
pub(super) struct Cuts {
    /// The parties that each party cannot reach, since the last event.
    pub(super) new: BTreeMap<String, Vec<String>>,
    pub(super) is_any: bool,
}

impl Trace {
    pub(super) fn with_prints(prints: Option<Prints>) -> Self {
        Self { prints, is_drawn: true, lanes: vec![Lane::default()], ..Self::default() }
    }

    /// Adds a lane for each server of a new group. The lane of the clients stays the last one.
    pub(super) fn add_group(&mut self, members: &Members) {
        let first = self.others();
        let lanes = (0..members.len()).map(|number| Lane::of_server(members.group, number));
        self.lanes.splice(first..first, lanes);
        self.groups.push((first, Links::new(members.len())));
        self.labels.push(members.label);
        self.has_raft |= members.has_raft;
        let others = self.others();
        let of_events =
            self.events.iter_mut().flat_map(|it| it.lost.iter_mut().chain([&mut it.lane]));
        let of_calls = self.calls.values_mut().flat_map(|it| [&mut it.from, &mut it.to]);
        for lane in of_events.chain(of_calls).filter(|lane| **lane == first) {
            *lane = others;
        }
    }

    /// The lane of the party with this name.
    pub(super) fn lane_of(&self, name: &str) -> usize {
        self.lane_of_party(self.directory.party(name))
    }

    pub(super) fn lane_of_party(&self, party: Party) -> usize {
        match party {
            Party::Server(server) => self.groups[server.group.0].0 + server.number,
            Party::Client(_) | Party::Test => self.others(),
        }
    }

    /// Adds an action of the server in this lane to the record.
    pub(super) fn note(&mut self, server: usize, action: Action) {
        self.record.add(self.lanes[server].party(), action);
    }

    /// Adds an event that is only words, and returns its place.
    pub(super) fn say(&mut self, lane: usize, words: impl Into<String>, kind: Kind) -> usize {
        self.push(lane, Happening::Said(words.into()), kind)
    }

    /// The words of the event at `place`.
    pub(super) fn words(&self, place: usize) -> String {
        let Meaning { description, repeats, .. } = &self.meanings[place];
        description.words(self.events[place].index, *repeats)
    }

    /// The lane after the servers, for clients and the harness.
    pub(super) fn others(&self) -> usize {
        self.lanes.len() - 1
    }

    /// Adds an event that happens now, and returns its place.
    pub(super) fn push(&mut self, lane: usize, what: impl Into<Description>, kind: Kind) -> usize {
        // The runtime reports its own findings when the run is over and the clock is gone.
        let earliest = self.events.last().map_or(0, |event| event.at);
        let at = micros(now()).max(earliest);
        let description = what.into();
        let is_refusal = matches!(description.what, Happening::Refuses(_));
        let event = Event { at, lane, kind, is_refusal, ..Event::default() };
        self.meanings.push(Meaning { description, repeats: Repeats::Once, is_request: false });
        self.events.push(Event { now: self.lanes[lane].take_change(), ..event });
        self.touch(lane, self.events.len() - 1);
        if kind != Kind::Quiet {
            self.lanes[lane].last_event = Some(self.events.len() - 1);
        }
        self.events.len() - 1
    }

    /// The event at `place` goes on now, in `lane`.
    pub(super) fn touch(&mut self, lane: usize, place: usize) {
        self.lanes[lane].latest = Some((place, micros(now())));
    }

    /// Adds an event for each server whose links have changed.
    pub(super) fn push_link_changes(&mut self) {
        for group in 0..self.groups.len() {
            let (first, links) = &mut self.groups[group];
            let (first, lanes) = (*first, &self.lanes);
            let changes =
                links.changes(|server| lanes[first + server].standing != Standing::Crashed);
            for (server, words) in changes {
                let alone = self.groups[group].1.is_alone(server);
                self.lanes[first + server].standing =
                    if alone { Standing::CutOff } else { Standing::Connected };
                self.say(first + server, words, Kind::Fault);
            }
        }
    }

    /// Adds an event about entry `index`. Events about several entries in a row become one.
    fn push_entry(&mut self, lane: usize, what: Happening, index: u64, detail: String) {
        let change = self.lanes[lane].take_change();
        if let Some(place) = self.lanes[lane].last_event
            && let Some((first, last)) = self.events[place].index
            && last + 1 == index
            && self.meanings[place].description.what == what
        {
            let event = &mut self.events[place];
            event.index = Some((first, index));
            event.now.then(change);
            return self.touch(lane, place);
        }
        let place = self.push(lane, what, Kind::Step);
        let event = &mut self.events[place];
        (event.index, event.detail, event.now) = (Some((index, index)), detail, change);
    }

    /// Adds the answer of `lane` to the request of event `cause`. For a while, the same refusal is
    /// the same event.
    pub(super) fn push_answer(
        &mut self,
        lane: usize,
        answer: Description,
        kind: Kind,
        cause: usize,
    ) -> usize {
        let is_same = |place: &usize| {
            let event = &self.events[*place];
            let caller = |cause: usize| self.events[cause].lane;
            self.meanings[*place].description == answer
                && event.cause.map(caller) == Some(caller(cause))
                && micros(now()) < event.at + REPEATS
        };
        let may_repeat =
            matches!(answer.what, Happening::Refuses(_)) && !self.lanes[lane].has_new_term();
        if may_repeat && let Some(place) = self.lanes[lane].last_event.filter(is_same) {
            let repeats = &mut self.meanings[place].repeats;
            let before = if let Repeats::Answers { count } = *repeats { count } else { 1 };
            *repeats = Repeats::Answers { count: before + 1 };
            self.touch(lane, place);
            return place;
        }
        let place = self.push(lane, answer, kind);
        self.events[place].cause = Some(cause);
        place
    }

    pub(super) fn begins_incarnation(&mut self, server: usize, machine: u32) {
        self.record.add_machine(machine, self.lanes[server].party());
        if self.lanes[server].standing == Standing::Crashed {
            let Lane { group, number, .. } = self.lanes[server];
            let alone = group.is_some_and(|group| self.groups[group.0].1.was_alone(number));
            self.lanes[server].restart(if alone { Standing::CutOff } else { Standing::Connected });
            let place = self.say(server, "restarts", Kind::Fault);
            let names = std::mem::take(&mut self.lanes[server].watched).into_keys();
            self.events[place].now.watched = names.map(|name| (name, String::new())).collect();
            self.note(server, Action::Restarts);
        }
    }

    pub(super) fn crashes(&mut self, server: usize) {
        self.lanes[server].standing = Standing::Crashed;
        self.say(server, "crashes", Kind::Fault);
    }

    /// The threads of `server` are stalled from now on, or run freely again.
    pub(crate) fn stalls(&mut self, server: usize, stalls: Option<Stalls>) {
        let words = if stalls.is_some() { "threads stalled" } else { "threads run freely" };
        self.say(server, words, Kind::Fault);
    }

    /// `server` has returned its state to the harness.
    pub(crate) fn state_returned(&mut self, server: usize, state: State) {
        self.note(server, Action::Tells(state));
        let shown = &mut self.lanes[server].shown;
        let before = *shown;
        shown.tell(state);
        if before != *shown {
            let leads = if state.is_leader { "leads" } else { "is in" };
            self.say(server, format!("says: {leads} term {}", state.term), Kind::Step);
        }
    }

    /// `start` of `server` has accepted a command.
    pub(crate) fn started(&mut self, server: usize, started: Started) {
        let Started { index, term } = started;
        self.note(server, Action::Accepts(index));
        self.lanes[server].shown.act(Role::Leader, term);
        self.add_leader_entries(server, index.saturating_sub(1), &[term]);
    }

    /// The log of the leader `server` has these terms after `prev`.
    pub(super) fn add_leader_entries(&mut self, server: usize, prev: u64, terms: &[u64]) {
        let known = self.lanes[server].last_entry().index;
        for (index, term) in (prev + 1..).zip(terms) {
            self.lanes[server].add_entries(index - 1, &[*term]);
            if known < index {
                self.push_entry(server, Happening::NewEntries, index, String::new());
            }
        }
    }

    /// `server` has applied a command.
    pub(crate) fn applied(&mut self, server: usize, index: u64, command: &[u8]) {
        self.lanes[server].apply(index);
        self.push_entry(server, Happening::Applies, index, shown(command));
        self.note(server, Action::Delivers(index));
        if let Some((place, _)) = self.lanes[server].latest.filter(|_| self.is_drawn) {
            self.events[place].source = self.record.line_of_delivery().unwrap_or_default();
        }
    }

    /// `server` has delivered an index that no log can have.
    pub(crate) fn delivered_no_entry(&mut self, server: usize, index: u64) {
        self.note(server, Action::Delivers(index));
        self.say(server, format!("delivers index {index}"), Kind::Step);
    }

    pub(crate) fn snapshot_made(&mut self, server: usize, index: u64) {
        self.lanes[server].snapshot(index, None);
        self.say(server, format!("snapshot up to {index}"), Kind::Step);
    }

    /// The service calls `snapshot` with an index for which there may be a snapshot already.
    pub(crate) fn snapshot_called(&mut self, server: usize, index: u64) {
        self.say(server, format!("`snapshot` up to {index} again"), Kind::Step);
    }

    /// `server` has applied a snapshot.
    pub(crate) fn applied_snapshot(&mut self, server: usize, index: u64) {
        self.lanes[server].apply(index);
        self.note(server, Action::DeliversSnapshot(index));
        self.say(server, format!("applies snapshot up to {index}"), Kind::Step);
    }

    /// A rule is broken. The trace ends here.
    pub(crate) fn broken(&mut self, violation: &Violation) {
        let offset = violation.group.as_ref().map_or(0, |members| members.offset);
        let act = violation.act.as_deref().map(|act| act.shifted(offset));
        let cause = act.and_then(|act| self.event_of(act));
        let server = act.and_then(Act::server);
        self.fails(server, cause, violation.seen.lines().next().unwrap_or_default());
    }

    /// A random run takes a drawn step.
    pub(crate) fn step(&mut self, words: &str) {
        self.say(self.others(), words, Kind::Fault);
    }

    /// A rule is broken, and the run goes on.
    pub(crate) fn warns(&mut self, violation: &Violation) {
        let offset = violation.group.as_ref().map_or(0, |members| members.offset);
        let server = violation.act.as_deref().and_then(|act| act.shifted(offset).server());
        let words = format!("warning: {}", violation.breach.symptom);
        self.say(server.unwrap_or(self.others()), words, Kind::Fault);
    }

    /// The event that shows this act, if there is one.
    fn event_of(&self, act: Act) -> Option<usize> {
        let last = |is_it: &dyn Fn(&Event) -> bool| self.events.iter().rposition(is_it);
        let is_about = |event: &Event, wanted: u64| {
            event.index.is_some_and(|(first, last)| first <= wanted && wanted <= last)
        };
        match act {
            Act::Now(server) => {
                let (place, at) = self.lanes.get(server)?.latest?;
                (micros(now()) < at + JUST_NOW).then_some(place)
            }
            Act::Request(server) => Some(self.lanes.get(server)?.round.as_ref()?.place),
            Act::Election(server) => {
                last(&|event| event.lane == server && event.now.role == Some(Role::Leader.into()))
            }
            Act::Sent { server, index } => (0..self.events.len()).rfind(|place| {
                let event = &self.events[*place];
                event.lane == server && self.meanings[*place].is_request && is_about(event, index)
            }),
            Act::Applied { server, index } => last(&|event| {
                event.lane == server && event.now.applied.is_some() && is_about(event, index)
            }),
            Act::Snapshot(server) => {
                last(&|event| event.lane == server && event.now.snapshot.is_some())
            }
            Act::Answer { client, until } => last(&|event| {
                let is_answer = event.lane == self.others() && event.cause.is_some();
                is_answer && event.client == Some(client) && event.at <= micros(until)
            }),
            Act::Nothing(_) => None,
        }
    }

    /// Ends the trace with a failure. The first failure counts.
    fn fails(&mut self, server: Option<usize>, cause: Option<usize>, fact: &str) {
        let lane = server.unwrap_or(usize::MAX).min(self.others());
        let place = self.say(lane, fact, Kind::Failure);
        self.events[place].cause = cause;
        self.is_over = true;
    }

    /// The run has ended with a failure.
    pub(super) fn ends(&mut self, failure: &Failure) {
        let message = failure.message.lines().next().unwrap_or_default();
        let fact = match failure.kind {
            FailureKind::Panic => format!("panics: {message}"),
            kind => format!("{}: {message}", kind.title()),
        };
        let stuck = failure.threads.iter().find(|it| !it.holds.is_empty() && it.waits.is_some());
        let machine = failure.machine.as_ref().or(stuck.and_then(|it| it.machine.as_ref()));
        let server =
            machine.map(|machine| self.lane_of(machine)).filter(|lane| *lane != self.others());
        // The last event is innocent, unless the server repeats it without end.
        let endless = if failure.kind == FailureKind::StepLimit { server } else { None };
        let latest = endless.and_then(|server| self.lanes.get(server)?.latest);
        self.fails(server, latest.map(|(place, _)| place), &fact);
    }

    /// Adds new lines of the submission's output. A thread of `machine` printed them.
    pub(super) fn prints_of(&mut self, machine: Option<&str>) {
        let Some(prints) = self.prints.as_mut().filter(|_| self.is_drawn) else { return };
        let lines = prints.new_lines();
        let lane = machine.map_or(self.others(), |machine| self.lane_of(machine));
        for line in lines {
            self.say(lane, line, Kind::Print);
        }
    }

    /// The whole picture. A message that changed nothing stays quiet, unless a later event reacted
    /// to it.
    pub(super) fn picture(&mut self) -> Picture {
        self.prints = None;
        for place in (0..self.events.len()).rev() {
            self.events[place].words = self.words(place);
            let event = &self.events[place];
            if let (Kind::Step, Some(cause)) = (event.kind, event.cause) {
                let cause = &mut self.events[cause];
                cause.kind = if cause.kind == Kind::Quiet { Kind::Step } else { cause.kind };
            }
        }
        Picture {
            format: FORMAT,
            servers: self.others(),
            groups: self.named_groups(),
            is_without_raft: !self.has_raft,
            others: if self.operations.is_empty() { "the test" } else { "clients" }.to_owned(),
            events: std::mem::take(&mut self.events),
            threads: std::mem::take(&mut self.threads),
            ..Picture::default()
        }
    }
}
