//! `Drawing` builds the events of a picture, and tracks the state of each server.
//!
//! A *lane* is a column of the picture. A *place* is an index into `Drawing::events`.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use lab_messages::{GroupIndex, Party, ServerId};
use lab_picture::{Event, FORMAT, Kind, Picture, Standing, micros};
use lab_rules::voters::ServerSet;
use lab_rules::{Act, Violation};
use lab_trace::{Body, Trace};
use labapi::State;
use labrt_host::{RunError, RunErrorKind};

use crate::identifiers::Named;
use crate::lane::Lane;
use crate::links::Links;
use crate::text::{Description, Happening, Repeats};

/// Repetitions of a refusal within this time are merged into one event. In microseconds.
const REPEATS: u64 = 1_000_000;

/// A violation is attributed to a server's last event if it is found within this time after that
/// event. In microseconds.
const JUST_NOW: u64 = 2_000;

/// A picture under construction.
pub(crate) struct Drawing<'a> {
    pub(crate) trace: &'a Trace,
    /// The time of the current entry, in microseconds.
    pub(crate) now: u64,
    /// The same time, exactly.
    pub(crate) instant: Duration,
    /// The events. Their text is filled in last, by `picture`.
    pub(crate) events: Vec<Event>,
    /// The numbers of the trace's events and critical sections so far.
    pub(crate) event_count: usize,
    pub(crate) section_count: usize,
    pub(crate) named: Named,
    /// The last place that the current event of the trace has added or extended.
    pub(crate) touched: Option<usize>,
    /// The meaning of each event.
    pub(crate) meanings: Vec<Meaning>,
    /// The state of each server, and one more lane for clients and the harness.
    pub(crate) lanes: Vec<Lane>,
    /// The links of each group.
    pub(crate) links: Vec<Links>,
    /// The events of each call of the trace.
    pub(crate) arrows: Vec<Arrows>,
    /// Pairs of an event's place and a lane at which one of its messages has arrived.
    pub(crate) reached: BTreeSet<(usize, usize)>,
    /// The event with which each client began its operation.
    pub(crate) operations: BTreeMap<usize, usize>,
    /// The event with which a server last answered each client.
    pub(crate) answers: BTreeMap<usize, usize>,
    /// The requests between groups, each with the calling and the called group.
    pub(crate) sent_between_groups: BTreeSet<([Option<GroupIndex>; 2], &'a Body)>,
    pub(crate) cuts: Cuts,
    /// The last applied index of each group whose voters can change, and the servers that vote there.
    pub(crate) latest_voters: BTreeMap<GroupIndex, (u64, ServerSet)>,
}

pub(crate) struct Meaning {
    pub(crate) description: Description,
    pub(crate) repeats: Repeats,
    pub(crate) is_request: bool,
}

/// The events of a request and of its answer.
#[derive(Clone, Copy, Default)]
pub(crate) struct Arrows {
    pub(crate) sent: usize,
    pub(crate) answered: Option<usize>,
    /// The arrival of the answer, until the caller has reacted to it.
    pub(crate) delivered: Option<usize>,
}

/// The cuts of single links.
#[derive(Default)]
pub(crate) struct Cuts {
    /// For each party, the parties that it has been cut off from since the last event.
    pub(crate) new: BTreeMap<String, Vec<String>>,
    pub(crate) is_any: bool,
}

impl<'a> Drawing<'a> {
    pub(crate) fn new(trace: &'a Trace) -> Self {
        let servers = trace.groups.iter().map(|members| members.len()).sum::<usize>();
        Self {
            trace,
            now: 0,
            instant: Duration::ZERO,
            events: Vec::new(),
            event_count: 0,
            section_count: 0,
            named: Named::default(),
            touched: None,
            meanings: Vec::new(),
            lanes: vec![Lane::default(); servers + 1],
            links: trace.groups.iter().map(|members| Links::new(members.len())).collect(),
            arrows: vec![Arrows::default(); trace.calls.len()],
            reached: BTreeSet::new(),
            operations: BTreeMap::new(),
            answers: BTreeMap::new(),
            sent_between_groups: BTreeSet::new(),
            cuts: Cuts::default(),
            latest_voters: BTreeMap::new(),
        }
    }

    pub(crate) fn has_raft(&self) -> bool {
        self.trace.groups.iter().any(|members| members.has_raft)
    }

    pub(crate) fn lane_of(&self, party: Party) -> usize {
        match party {
            Party::Server(server) => self.trace.groups[server.group.0].offset + server.number,
            Party::Client(_) | Party::Test => self.others(),
        }
    }

    /// Adds an event that has only a text, and returns its place.
    pub(crate) fn say(&mut self, lane: usize, text: impl Into<String>, kind: Kind) -> usize {
        self.push(lane, Happening::Message(text.into()), kind)
    }

    /// The text of the event at `place`.
    pub(crate) fn describe(&self, place: usize) -> String {
        let Meaning { description, repeats, .. } = &self.meanings[place];
        description.describe(self.events[place].index, *repeats)
    }

    /// The lane after the servers, for clients and the harness.
    pub(crate) fn others(&self) -> usize {
        self.lanes.len() - 1
    }

    /// Adds an event that happens now, and returns its place.
    pub(crate) fn push(&mut self, lane: usize, what: impl Into<Description>, kind: Kind) -> usize {
        let at = self.now;
        let description = what.into();
        let is_refusal = matches!(description.what, Happening::Refuses(_));
        let event = Event { at, lane, kind, is_refusal, ..Event::default() };
        self.meanings.push(Meaning { description, repeats: Repeats::Once, is_request: false });
        self.events.push(Event { now: self.lanes[lane].take_change(self.now), ..event });
        self.touch(lane, self.events.len() - 1);
        if kind != Kind::Quiet {
            self.lanes[lane].last_event = Some(self.events.len() - 1);
        }
        self.events.len() - 1
    }

    /// Notes that the event at `place` is the latest activity of `lane`, as of now.
    pub(crate) fn touch(&mut self, lane: usize, place: usize) {
        self.lanes[lane].latest = Some((place, self.now));
        self.events[place].section_count = self.section_count;
        self.touched = Some(place);
    }

    /// Adds an event for each server whose links have changed.
    pub(crate) fn push_link_changes(&mut self) {
        for (group, members) in self.trace.groups.iter().enumerate() {
            let first = members.offset;
            let links = &mut self.links[group];
            let lanes = &self.lanes;
            let changes =
                links.changes(|server| lanes[first + server].standing != Standing::Crashed);
            for (server, text) in changes {
                let alone = self.links[group].is_alone(server);
                self.lanes[first + server].standing =
                    if alone { Standing::CutOff } else { Standing::Connected };
                self.say(first + server, text, Kind::Fault);
            }
        }
        self.push_cuts();
    }

    /// Adds one event for each party whose single links were cut.
    pub(crate) fn push_cuts(&mut self) {
        for (from, to) in std::mem::take(&mut self.cuts.new) {
            let lane = self.lane_of(self.trace.directory.party(&from));
            let to = to.join(", ");
            let subject = if lane == self.others() { format!("{from} ") } else { String::new() };
            self.say(lane, format!("{subject}does not reach {to}"), Kind::Fault);
        }
    }

    /// Adds an event about entry `index`. Events of one kind about consecutive entries are merged.
    pub(crate) fn push_entry(
        &mut self,
        lane: usize,
        what: Happening,
        index: u64,
        detail: String,
    ) -> usize {
        let change = self.lanes[lane].take_change(self.now);
        if let Some(place) = self.lanes[lane].last_event
            && let Some((first, last)) = self.events[place].index
            && last + 1 == index
            && self.may_join(place)
            && self.meanings[place].description.what == what
        {
            let event = &mut self.events[place];
            event.index = Some((first, index));
            event.now.then(change);
            self.touch(lane, place);
            return place;
        }
        let place = self.push(lane, what, Kind::Step);
        let event = &mut self.events[place];
        event.index = Some((index, index));
        event.detail = detail;
        event.now = change;
        place
    }

    /// Adds the answer of `lane` to the request of the event `cause`. A repeated refusal is merged
    /// into the first one, for up to `REPEATS`.
    pub(crate) fn push_answer(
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
                && self.now < event.at + REPEATS
                && self.may_join(*place)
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

    pub(crate) fn begins_incarnation(&mut self, id: ServerId) {
        let server = self.lane_of(Party::Server(id));
        if self.lanes[server].standing == Standing::Crashed {
            let alone = self.links[id.group.0].was_alone(id.number);
            self.lanes[server].restart(if alone { Standing::CutOff } else { Standing::Connected });
            let place = self.say(server, "restarts", Kind::Fault);
            let names = std::mem::take(&mut self.lanes[server].watched).into_keys();
            self.events[place].now.watched = names.map(|name| (name, String::new())).collect();
        }
    }

    /// Notes the `state` that `server` has returned to the harness, and adds an event if it is new.
    pub(crate) fn state_returned(&mut self, server: usize, state: State) {
        let shown = &mut self.lanes[server].shown;
        let before = *shown;
        shown.record_state(state);
        if !state.is_leader && state.term == shown.term {
            shown.deny_leading();
        }
        // A scenario may ask after every heartbeat, so only a change gets an event.
        if (before.role, before.term) != (shown.role, shown.term) {
            let leads = match state.is_leader {
                true => "leads",
                false if before.term == state.term => "no longer leads",
                false => "is in",
            };
            self.say(server, format!("says: {leads} term {}", state.term), Kind::Step);
        }
    }

    /// Notes that the log of the leader `server` has entries with these `terms` after index `prev`.
    pub(crate) fn add_leader_entries(&mut self, server: usize, prev: u64, terms: &[u64]) {
        let known = self.lanes[server].last_entry().index;
        for (index, term) in (prev + 1..).zip(terms) {
            self.lanes[server].add_entries(index - 1, &[*term]);
            if known < index {
                self.push_entry(server, Happening::NewEntries, index, String::new());
            }
        }
    }

    /// Ends the drawing with the violation that failed the run.
    pub(crate) fn broken(&mut self, violation: &Violation) {
        let act = violation.act_in_run();
        let cause = act.and_then(|act| self.event_of(act));
        let server = act.and_then(Act::server);
        self.fails(server, cause, violation.seen.lines().next().unwrap_or_default());
    }

    /// Adds a warning for a violation that did not end the run.
    pub(crate) fn warns(&mut self, violation: &Violation) {
        let server = violation.act_in_run().and_then(Act::server);
        let text = format!("warning: {}", violation.breach.symptom);
        self.say(server.unwrap_or(self.others()), text, Kind::Fault);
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
                (self.now < at + JUST_NOW).then_some(place)
            }
            Act::Request(server) => Some(self.lanes.get(server)?.round.as_ref()?.place),
            Act::Election(server) => last(&|event| {
                event.lane == server && event.now.role == Some(lab_picture::Role::Leader)
            }),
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

    /// Adds the failure as the last event. `cause` is the event that broke the rule.
    fn fails(&mut self, server: Option<usize>, cause: Option<usize>, fact: &str) {
        let lane = server.unwrap_or(usize::MAX).min(self.others());
        let place = self.say(lane, fact, Kind::Failure);
        self.events[place].cause = cause;
    }

    /// Ends the drawing with a failure that the runtime has found.
    pub(crate) fn ends(&mut self, failure: &RunError) {
        let message = failure.message.lines().next().unwrap_or_default();
        let fact = match failure.kind {
            RunErrorKind::Panic => format!("panics: {message}"),
            kind => format!("{}: {message}", kind.title()),
        };
        let stuck = failure.threads.iter().find(|it| !it.holds.is_empty() && it.waits.is_some());
        let machine = failure.machine.as_ref().or(stuck.and_then(|it| it.machine.as_ref()));
        let server = machine
            .map(|machine| self.lane_of(self.trace.directory.party(machine)))
            .filter(|lane| *lane != self.others());
        // The server's last event is only to blame if the server repeats it forever.
        let endless = if failure.kind == RunErrorKind::StepLimit { server } else { None };
        let latest = endless.and_then(|server| self.lanes.get(server)?.latest);
        self.fails(server, latest.map(|(place, _)| place), &fact);
    }

    /// Finishes the picture. A message that changed nothing stays quiet, unless a later event
    /// reacted to it.
    pub(crate) fn picture(mut self) -> Picture {
        for place in (0..self.events.len()).rev() {
            self.events[place].words = self.describe(place);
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
            is_without_raft: !self.has_raft(),
            others: if self.operations.is_empty() { "the test" } else { "clients" }.to_owned(),
            events: self.events,
            ..Picture::default()
        }
    }
}
