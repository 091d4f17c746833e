//! Fills the record while the run goes on.

use lab_record::places::line_of;
use labapi::Config;
use labgob::Value;
use labrpc_host::{Event, Stage};
use labrt_host::now;
use labrt_host::watch::{JournalEntry, position};

use super::record::{Action, Call, Deed, Operation, Query, Record, Rpc, SentEntry};
use super::threads::{Context, News};
use crate::linearizability::KvInput;
use crate::messages::{AppendArgs, Request, in_brief};
use crate::party::{Parties, Party};

/// A record with more bytes of messages ends early, and gives no evidence.
const BYTES_MAX: usize = 48 << 20;
const KEPT_BYTES_MAX: usize = 2000;

impl Record {
    pub(crate) fn is_whole(&self) -> bool {
        self.byte_count <= BYTES_MAX
    }

    pub(crate) fn read(&mut self, entry: &JournalEntry) {
        if !self.is_whole() {
            return;
        }
        match self.threads.read(entry) {
            Some(News::Handler(call, thread)) => self.calls[call].handler = Some(thread),
            Some(News::Resumed(call, place)) => self.calls[call].resumed_at = Some(place),
            None => {}
        }
    }

    pub(crate) fn add_machine(&mut self, machine: u32, party: Party) {
        self.machines.insert(machine, party);
    }

    /// The party on this machine, if it is known yet.
    pub(crate) fn party_on(&self, machine: u32) -> Option<Party> {
        self.machines.get(&machine).copied()
    }

    /// The first line of the submission that the calling thread has passed.
    pub(crate) fn first_line(&self) -> Option<String> {
        self.line_of_thread(position()?.thread)
    }

    pub(crate) fn line_of_thread(&self, thread: u64) -> Option<String> {
        self.threads.all.get(&thread)?.places.iter().find_map(|place| line_of(place))
    }

    /// The line at which a Raft has sent the message that the calling thread has just received.
    pub(crate) fn line_of_delivery(&self) -> Option<String> {
        line_of(self.delivering()?.place)
    }

    fn delivering(&self) -> Option<Context> {
        self.threads.all.get(&position()?.thread)?.sender
    }

    /// The server `by` acts now.
    pub(crate) fn add(&mut self, by: Party, action: Action) {
        let context = match action {
            Action::Delivers(_) | Action::DeliversSnapshot(_) => self.delivering(),
            Action::Sends(call) => self.calls[call].sender,
            Action::Answers(_) | Action::Saves(_) => self.context(),
            Action::Accepts(_) | Action::Tells(_) | Action::Restarts => None,
        };
        if self.is_whole() {
            self.deeds.push(Deed { at: now(), by, action, context });
        }
    }

    fn context(&self) -> Option<Context> {
        self.threads.context(position()?)
    }

    pub(crate) fn see(&mut self, event: &Event<'_>, parties: &Parties) {
        if !self.is_whole() {
            return;
        }
        if event.stage == Stage::RequestSent {
            return self.sends(event, parties);
        }
        let Some(places) = self.numbers.get_mut(&event.message.call().0) else { return };
        let first = places[0];
        match event.stage {
            Stage::RequestDispatched => self.arrives(first, event),
            Stage::DuplicateDispatched => {
                places.push(self.calls.len());
                let original = &self.calls[first];
                self.byte_count += original.request.len();
                self.calls.push(Call {
                    request: original.request.clone(),
                    summary: original.summary.clone(),
                    is_copy: true,
                    handler: None,
                    reply: None,
                    delivered: None,
                    resumed_at: None,
                    ..*original
                });
                self.arrives(self.calls.len() - 1, event);
            }
            Stage::ReplySent => {
                let thread = position().map(|it| it.thread);
                let mut places = places.iter().copied();
                let place = places.find(|it| self.calls[*it].handler == thread).unwrap_or(first);
                self.byte_count += event.message.bytes().len();
                self.calls[place].reply = Some((event.at, event.message.bytes().to_vec()));
                self.add(self.calls[place].to, Action::Answers(place));
            }
            Stage::ReplyDelivered => {
                self.calls[first].delivered = Some(event.at);
                if let Some(sender) = self.calls[first].sender {
                    self.threads.ends_call(sender.thread);
                }
            }
            Stage::RequestSent | Stage::RequestDropped(_) | Stage::ReplyDropped(_) => {}
        }
    }

    fn arrives(&mut self, place: usize, event: &Event<'_>) {
        self.calls[place].arrived = Some(event.at);
        self.threads.arriving = Some((place, event.message.method().method));
    }

    fn sends(&mut self, event: &Event<'_>, parties: &Parties) {
        let (message, place) = (&event.message, self.calls.len());
        let (from, to) = (parties.party(message.caller()), parties.party(message.called()));
        let method = message.method().method;
        let is_of_raft = from == Party::Test || from.group() == to.group();
        let rpc = match is_of_raft.then(|| Request::read(method, message.bytes())) {
            Some(Request::Vote { term, .. }) => Rpc::Vote { term },
            Some(Request::Append(args)) => self.appends(from, &args),
            Some(Request::Snapshot(args)) => {
                Rpc::Snapshot { term: args.term, last: args.last.index }
            }
            Some(Request::PreVote { .. } | Request::Other(_)) | None => Rpc::Other,
        };
        let sender = self.context().map(|it| Context { place: message.place(), ..it });
        if let Some(sender) = sender {
            self.threads.begins_call(sender.thread, place);
        }
        if let Some(machine) = message.caller_machine() {
            self.machines.insert(machine, from);
        }
        let is_long =
            from != Party::Test && rpc.last().is_some() && KEPT_BYTES_MAX < message.bytes().len();
        let request = if is_long { Vec::new() } else { message.bytes().to_vec() };
        self.byte_count += size_of::<Call>() + request.len();
        self.numbers.insert(message.call().0, [place].into());
        self.calls.push(Call {
            from,
            to,
            method,
            rpc,
            request,
            summary: is_long.then(|| in_brief(Value::new(message.bytes()))),
            request_bytes: message.bytes().len(),
            sent: event.at,
            sender,
            arrived: None,
            is_copy: false,
            handler: None,
            reply: None,
            delivered: None,
            resumed_at: None,
        });
        self.add(from, Action::Sends(place));
    }

    fn appends(&mut self, by: Party, args: &AppendArgs<'_>) -> Rpc {
        let (term, prev) = (args.term, args.prev.index);
        for (index, entry) in (prev + 1..).zip(&args.entries) {
            let (Some(group), Some(entry)) = (by.group(), entry) else { continue };
            let new = || SentEntry {
                at: now(),
                by,
                command: entry.command.bytes().to_vec(),
                latest_term: 0,
            };
            if !self.entries.contains_key(&(group, index, entry.term)) {
                self.byte_count += entry.command.bytes().len();
            }
            let known = self.entries.entry((group, index, entry.term)).or_insert_with(new);
            known.latest_term = known.latest_term.max(term);
        }
        let last = prev + args.entries.len() as u64;
        Rpc::Append { term, prev, last, commit: args.leader_commit }
    }

    pub(crate) fn begins_operation(&mut self, client: usize, words: &str, input: Option<&KvInput>) {
        let (words, input) = (words.to_owned(), input.cloned());
        self.operations.push(Operation { client, words, input, called: now(), returned: None });
    }

    /// The operations of a lock consist of those of its clerk, so the innermost one ends.
    pub(crate) fn ends_operation(&mut self, client: usize) {
        let is_open = |it: &&mut Operation| it.client == client && it.returned.is_none();
        if let Some(operation) = self.operations.iter_mut().rfind(is_open) {
            operation.returned = Some(now());
        }
    }

    pub(crate) fn configured(&mut self, config: &Config) {
        self.configs.push((now(), config.clone()));
    }

    pub(crate) fn queried(&mut self, by: Party, asked: Option<u64>, got: u64) {
        self.queries.push(Query { at: now(), by, asked, got });
    }
}
