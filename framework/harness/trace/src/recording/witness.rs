//! Adds events and messages to the trace during the run.

use std::time::Duration;

use lab_cluster::{ClientRequest, Event, ServerEvent};
use lab_history::{KvInput, versions};
use lab_messages::{AppendArgs, EntryId, Party, Request, Rpc, Transit, sender};
use lab_record::Variables;
use lab_report::EventId;
use labrpc_host::Stage;
use labrt_host::watch::{self, JournalEntry, position};
use labrt_host::{Place, guest, now};
use smallvec::SmallVec;

use super::call::{Body, Call, CallEvents};
use super::threads::{Context, News};
use super::trace::{ActionKind, Entry, Operation, Query, SentEntry, ServerAction, Trace};
use crate::lines::line_of;

/// After this many bytes of messages, the trace keeps only what a picture needs, and later events
/// get no trail.
const BYTES_MAX: usize = 64 << 20;

impl Trace {
    /// Whether the trace is within its size limit, and so has everything that a trail needs.
    pub fn is_whole(&self) -> bool {
        self.byte_count <= BYTES_MAX
    }

    /// Whether the trace has everything that a trail needs up to the time `at`.
    pub fn is_whole_until(&self, at: Duration) -> bool {
        self.is_whole() || self.actions.last().is_some_and(|last| at < last.at)
    }

    pub(super) fn push(&mut self, entry: Entry) {
        if let Some(timeline) = &mut self.timeline {
            timeline.push((now(), entry));
        }
    }

    /// The identifier of the event that is being recorded.
    fn this_event(&self) -> EventId {
        self.events.len()
    }

    fn push_event(&mut self, party: Party, entry: Entry) {
        self.events.push((now(), party));
        self.push(entry);
    }

    pub(super) fn read(&mut self, entry: JournalEntry) {
        if let Some(watched) = &mut self.watched {
            watched.read(&entry);
        }
        if let watch::Action::Logs { .. } | watch::Action::Watches(..) = entry.action {
            // The lines and variables that an audit adds stay out of the picture that it checks.
            if self.watched.is_none() {
                self.push(Entry::Journal(Box::new(entry)));
            }
            return;
        }
        if !self.is_whole() {
            return;
        }
        match self.threads.read(&entry) {
            Some(News::Handler(call, thread)) => self.calls[call].handler = Some(thread),
            Some(News::Resumed(call, place)) => self.calls[call].resumed_at = Some(place),
            None => {}
        }
    }

    /// The party on this machine, if it is known yet.
    pub fn party_on(&self, machine: u32) -> Option<Party> {
        self.machines.get(&machine).copied()
    }

    /// The watched variables. `None` unless the run was recorded for them.
    pub fn into_variables(mut self) -> Option<Variables> {
        Some(self.watched.take()?.into_variables(|machine| {
            let Party::Server(id) = self.party_on(machine)? else { return None };
            Some(self.groups[id.group.0].names[id.number].clone())
        }))
    }

    /// The machine of the last incarnation of `party`.
    pub fn machine_of(&self, party: Party) -> Option<u32> {
        self.machines.iter().rfind(|(_, known)| **known == party).map(|(machine, _)| *machine)
    }

    /// The first line of the submission that this thread has passed.
    pub fn line_of_thread(&self, thread: u64) -> Option<String> {
        self.threads.all.get(&thread)?.places.iter().find_map(|place| line_of(*place))
    }

    pub(crate) fn see(&mut self, event: Event) {
        let mut place = None;
        match &event {
            Event::Group(members) => self.groups.push(members.clone()),
            Event::Server(server, event) => place = self.see_server(Party::Server(*server), event),
            Event::Calls(client, request) => {
                let client = *client;
                let request = request.clone();
                self.operations.push(Operation {
                    client,
                    input: self.input_of(&request),
                    request,
                    called: now(),
                    event: self.this_event(),
                    end: None,
                    returned: None,
                    answer: String::new(),
                });
            }
            Event::Returns(client, answer) => self.ends_operation(*client, answer),
            Event::Configuration(config) => self.configs.push((self.this_event(), config.clone())),
            &Event::Query { ref by, asked, got } => {
                let by = self.directory.party(by);
                self.queries.push(Query { at: now(), event: self.this_event(), by, asked, got });
            }
            Event::Failure(_) => self.is_over = true,
            Event::InitialVoters(..)
            | Event::Cut(..)
            | Event::CutsEnd
            | Event::Step(_)
            | Event::Warning(_) => {}
        }
        let party = match &event {
            Event::Server(server, _) => Party::Server(*server),
            Event::Calls(client, _) | Event::Returns(client, _) => Party::Client(*client),
            _ => Party::Test,
        };
        self.push_event(party, Entry::Cluster(Box::new(event), place));
    }

    /// The request as a read or a write of a service with a log, whatever version it names.
    fn input_of(&self, request: &ClientRequest) -> Option<KvInput> {
        match request {
            ClientRequest::Kv(input) => Some(input.clone()),
            ClientRequest::Versioned(key, request) if self.groups.iter().any(|it| it.has_raft) => {
                Some(match request {
                    versions::Request::Get => KvInput::get(key),
                    versions::Request::Put { value, .. } => KvInput::put(key, value),
                })
            }
            _ => None,
        }
    }

    pub(super) fn see_snapshot(&mut self, bytes: &[u8]) {
        if let Some(position) = position()
            && let Some(server) = position.machine.and_then(|machine| self.party_on(machine))
        {
            self.snapshots.add(now(), server, self.threads.context_at_home(position), bytes);
        }
    }

    /// Records an event of `server`. Returns the source line of the event, if that is known.
    fn see_server(&mut self, server: Party, event: &ServerEvent) -> Option<Place> {
        // The thread of a service has just received the apply message.
        let delivering = || self.threads.all.get(&position()?.thread)?.sender;
        let (kind, context) = match *event {
            ServerEvent::Starts(machine) => {
                let is_first = !self.machines.values().any(|known| *known == server);
                self.machines.insert(machine, server);
                if is_first {
                    return None;
                }
                (ActionKind::Restarts, None)
            }
            ServerEvent::Tells(state) => (ActionKind::Tells(state), None),
            ServerEvent::Accepts(started) => (ActionKind::Accepts(started.index), None),
            ServerEvent::Saves(change) => (ActionKind::Saves(change), self.context()),
            ServerEvent::Delivers(index, _) | ServerEvent::DeliversNoEntry(index) => {
                (ActionKind::Delivers(index), delivering())
            }
            ServerEvent::DeliversSnapshot(index) => {
                (ActionKind::DeliversSnapshot(index), delivering())
            }
            ServerEvent::TransferBegins(to) => (ActionKind::Transfers(to), self.context()),
            ServerEvent::ReadEnds(read, answer) => {
                (ActionKind::Reads(read, answer), self.context())
            }
            ServerEvent::AnswersTarget(ref target, answer) => {
                self.targets.push(target.clone());
                (ActionKind::AnswersTarget(self.targets.len() - 1, answer), self.context())
            }
            ServerEvent::NamesVoters(ref answer, asked_for) => {
                self.voters.push(answer.clone());
                (ActionKind::NamesVoters(self.voters.len() - 1, asked_for), self.context())
            }
            _ => return None,
        };
        self.add(server, kind, context);
        Some(context?.place)
    }

    fn add(&mut self, by: Party, kind: ActionKind, context: Option<Context>) {
        if self.is_whole() {
            let event = self.this_event();
            self.actions.push(ServerAction { at: now(), event, by, kind, context });
        }
    }

    fn context(&self) -> Option<Context> {
        self.threads.context(position()?)
    }

    pub(super) fn see_message(&mut self, transit: &Transit<'_>) {
        let labrpc_host::Event { stage, ref message, at } = *transit.event;
        if stage == Stage::RequestSent {
            self.sends(transit);
        }
        let Some(places) = self.numbers.get_mut(&message.call().0) else { return };
        let mut place = places[0];
        match stage {
            Stage::RequestDispatched => self.arrives(place, at),
            Stage::DuplicateDispatched => {
                let copy = Call {
                    original: Some(place),
                    handler: None,
                    reply: None,
                    answer: None,
                    delivered: None,
                    resumed_at: None,
                    events: CallEvents::new(self.calls[place].events.sent),
                    ..self.calls[place].clone()
                };
                place = self.calls.len();
                places.push(place);
                self.byte_count += copy.request.len();
                self.calls.push(copy);
                self.arrives(place, at);
            }
            Stage::ReplySent => {
                let thread = position().map(|it| it.thread);
                place =
                    *places.iter().find(|it| self.calls[**it].handler == thread).unwrap_or(&place);
                self.answers(place, transit);
            }
            Stage::ReplyDelivered => {
                self.calls[place].delivered = Some(at);
                self.calls[place].events.delivered = Some(self.this_event());
                if let Some(sender) = self.calls[place].sender {
                    self.threads.ends_call(sender.thread);
                }
            }
            Stage::RequestSent | Stage::RequestDropped(_) | Stage::ReplyDropped(_) => {}
        }
        let call = &self.calls[place];
        let is_at_caller = matches!(stage, Stage::RequestSent | Stage::ReplyDelivered);
        let party = if is_at_caller { call.from } else { call.to };
        self.push_event(party, Entry::Message(place, stage));
    }

    fn arrives(&mut self, place: usize, at: Duration) {
        self.calls[place].arrived = Some(at);
        self.calls[place].events.arrived = Some(self.this_event());
        self.threads.arriving = Some((place, self.calls[place].method));
    }

    fn answers(&mut self, place: usize, transit: &Transit<'_>) {
        let body = Body::whole(transit.event.message.bytes());
        let body = if self.is_whole() { body } else { body.shortened() };
        self.byte_count += body.len();
        self.calls[place].reply = Some((transit.event.at, body));
        self.calls[place].events.answered = Some(self.this_event());
        self.calls[place].answer = Some(transit.reply());
        self.add(self.calls[place].to, ActionKind::Answers(place), self.context());
    }

    fn sends(&mut self, transit: &Transit<'_>) {
        let message = &transit.event.message;
        let place = self.calls.len();
        let (from, to) = transit.parties();
        let mut rpc = transit.request().map_or(Rpc::Other, Rpc::from_request);
        let mut terms = SmallVec::new();
        let entry = match transit.request() {
            Some(
                &(Request::Vote { term, last }
                | Request::PreVote { may_be_vote: Some((term, last)) }),
            ) => {
                rpc = Rpc::Vote { term };
                last
            }
            Some(Request::Append(args)) => {
                terms = self.appends(from, args);
                args.prev
            }
            Some(Request::Snapshot(args)) => args.last,
            _ => EntryId::default(),
        };
        let scripted_peer = if from == Party::Test { sender(message.bytes()) } else { None };
        let sender =
            self.context().map(|it| Context { place: guest::place_of(message.place()), ..it });
        if let Some(sender) = sender {
            self.threads.begins_call(sender.thread, place);
        }
        if let Some(machine) = message.caller_machine() {
            self.machines.insert(machine, from);
        }
        let mut request = Body::whole(message.bytes());
        if rpc.last().is_some() || !self.is_whole() {
            request = request.shortened();
        }
        self.byte_count += size_of::<Call>() + request.len();
        self.numbers.insert(message.call().0, [place].into());
        self.calls.push(Call {
            from,
            to,
            scripted_peer,
            method: message.method().method,
            rpc,
            entry,
            terms,
            request,
            sent: transit.event.at,
            place: guest::place_of(message.place()),
            sender,
            arrived: None,
            original: None,
            handler: None,
            reply: None,
            answer: None,
            delivered: None,
            resumed_at: None,
            events: CallEvents::new(self.this_event()),
        });
        self.add(from, ActionKind::Sends(place), sender);
    }

    /// Records the entries of a request, and returns their terms in the form that a [`Call`]
    /// stores.
    fn appends(&mut self, by: Party, args: &AppendArgs<'_>) -> SmallVec<(u64, usize), 1> {
        let event = self.this_event();
        for (index, entry) in (args.prev.index + 1..).zip(&args.entries) {
            let (Some(group), Some(entry)) = (by.group(), entry) else { continue };
            let known = self.entries.entry((group, index, entry.term)).or_insert_with(|| {
                let command = entry.command.bytes().to_vec();
                self.byte_count += command.len();
                SentEntry { at: now(), event, by, command, latest_term: 0 }
            });
            known.latest_term = known.latest_term.max(args.term);
        }
        let runs = args
            .entries
            .chunk_by(|one, next| one.map(|entry| entry.term) == next.map(|entry| entry.term));
        runs.map(|run| (run[0].map_or(0, |entry| entry.term), run.len())).collect()
    }

    /// Ends the client's innermost open operation. Operations nest, because those of a distributed
    /// lock consist of those of its clerk.
    fn ends_operation(&mut self, client: usize, answer: &str) {
        let event = self.this_event();
        let is_open = |it: &&mut Operation| it.client == client && it.returned.is_none();
        if let Some(operation) = self.operations.iter_mut().rfind(is_open) {
            operation.returned = Some(now());
            operation.end = Some(event);
            answer.clone_into(&mut operation.answer);
        }
    }
}
