//! Decodes a message once, for both the checkers and the recorder.

use std::cell::OnceCell;

use labrpc_host::{Event, Stage};

use crate::fields::Fields;
use crate::figure2::{Reply, Request};
use crate::party::{Parties, Party};

/// A message at one stage of its delivery. The first reader decodes it, and later readers get the
/// cached result.
pub struct Transit<'a> {
    /// The message and its stage.
    pub event: &'a Event<'a>,
    directory: &'a Parties,
    parties: OnceCell<(Party, Party)>,
    request: OnceCell<Option<Request<'a>>>,
    reply: OnceCell<Reply>,
}

impl<'a> Transit<'a> {
    /// Wraps `event` without decoding it, because most stages need no contents.
    pub fn new(event: &'a Event<'a>, directory: &'a Parties) -> Self {
        let (parties, request, reply) = Default::default();
        Self { event, directory, parties, request, reply }
    }

    /// The calling and the called party.
    pub fn parties(&self) -> (Party, Party) {
        let message = &self.event.message;
        let party = |name| self.directory.party(name);
        *self.parties.get_or_init(|| (party(message.caller()), party(message.called())))
    }

    /// The decoded request, if it can be one of Raft's: it stays within a group, or comes from the
    /// scenario.
    pub fn request(&self) -> Option<&Request<'a>> {
        self.request.get_or_init(|| self.read_request()).as_ref()
    }

    fn read_request(&self) -> Option<Request<'a>> {
        let (from, Party::Server(to)) = self.parties() else { return None };
        let peer = from.number_in(to.group);
        if peer.is_none() && from != Party::Test {
            return None;
        }
        let Event { stage, message, .. } = self.event;
        let method = message.method().method;
        let bytes = message.request_value().bytes();
        let sender = if *stage == Stage::RequestSent { peer } else { None };
        let mut fields = Fields::parse(bytes);
        if sender.is_some() {
            self.directory.detector.learn(&fields);
        }
        fields.numbering = self.directory.numbering();
        let mut pre_votes = self.directory.pre_votes(to.group);
        Some(match sender {
            Some(sender) => pre_votes.read_sent(sender, to.number, method, &fields),
            None => pre_votes.read(method, &fields),
        })
    }

    /// Whether the harness may read the indexes in this run's messages off by one.
    pub fn has_unsure_indexes(&self) -> bool {
        self.directory.numbering().is_guess()
    }

    /// The message as a reply of Raft.
    pub fn reply(&self) -> Reply {
        *self.reply.get_or_init(|| {
            let mut fields = Fields::parse(self.event.message.bytes());
            fields.numbering = self.directory.numbering();
            Reply::of(&fields)
        })
    }
}
