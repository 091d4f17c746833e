//! The effect of each message on a server.

use lab_picture::Kind;
use labrpc_host::Message;

use super::events::{Call, Trace};
use super::words::{Happening, Refusal, Span};
use crate::messages::{AppendArgs, Entry, OtherArgs, Reach, Reply, Request, sender};
use crate::rules::Question;

/// An event, and the entries that it is about.
type Effect = (Happening, Option<Span>);

impl Trace {
    /// The request of this call. Only a request within a group, or one of the scenario, is Raft's.
    fn read<'a>(&self, call: &Call, message: &'a Message<'_>) -> Request<'a> {
        let method = message.method().method;
        let is_played = call.from == self.others() && call.client.is_none();
        if is_played || self.lanes[call.from].group == self.lanes[call.to].group {
            Request::read(method, message.request_value().bytes())
        } else {
            Request::Other(OtherArgs { method, term: None, index_max: 0, reach: Reach::Numbers })
        }
    }

    /// The effect of a request on its sender. Its type shows the sender's role: only candidates ask
    /// for votes.
    pub(super) fn request(&mut self, call: &Call, message: &Message<'_>) -> Effect {
        let (request, from) = (self.read(call, message), call.from);
        let is_played = from == self.others() && call.client.is_none();
        if let (true, Some(player)) = (is_played, sender(message.bytes())) {
            return played(player, &request);
        }
        let called = (call.to != self.others()).then(|| self.lanes[call.to].number);
        let group = self.lanes[from].group;
        let servers = self.lanes.iter().filter(|lane| lane.group == group).count();
        let lane = &mut self.lanes[from];
        lane.shown.ask(&request);
        match request {
            Request::Vote { term, last } => {
                lane.vote = Some((term, lane.number));
                if lane.votes.0 != term {
                    lane.votes = (term, vec![lane.number]);
                }
                if lane.last_entry() != last {
                    lane.set_last_index(last.index);
                }
                (Happening::Stands { term }, None)
            }
            Request::PreVote { .. } => (Happening::AsksForPreVotes, None),
            Request::Append(args) => {
                let (terms, sends) = entries(&args);
                let term = args.term;
                let what = if std::mem::replace(&mut lane.led, term) == term {
                    sends.map_or(Happening::Heartbeat, Happening::Sends)
                } else {
                    let votes = (lane.votes.0 == term).then_some((lane.votes.1.len(), servers));
                    Happening::Leads { term, votes, sends }
                };
                self.add_leader_entries(from, args.prev.index, &terms);
                (what, sends)
            }
            Request::Snapshot(args) => {
                let last = args.last.index;
                (Happening::SendsSnapshot { last }, Some((last, last)))
            }
            Request::Other(OtherArgs { method, .. }) => (
                Happening::Calls { client: call.client, method: method.to_owned(), server: called },
                None,
            ),
        }
    }

    /// The effect of a request on the server that has handled it; its reply shows that. `None` if it
    /// shows nothing.
    pub(super) fn answer(&mut self, call: &Call, message: &Message<'_>) -> Option<Effect> {
        let (request, reply) = (self.read(call, message), Reply::read(message.bytes()));
        let accepts = reply.vote_granted.or(reply.success) == Some(true);
        let mut from = self.lanes[call.from].number;
        if call.from == self.others() {
            // A scenario may ask in the name of a server.
            from = sender(message.request_value().bytes()).unwrap_or(from);
        }
        let lane = &mut self.lanes[call.to];
        if let Some(question) = Question::of(&request) {
            lane.shown.answer(question, &reply);
        }
        let refuses = |refusal| Happening::Refuses(refusal);
        let refused_in = if accepts { None } else { reply.term };
        let by_term =
            |term: u64| Some(refuses(Refusal::LaterTerm(refused_in.filter(|own| term < *own)?)));
        Some(match request {
            Request::Vote { term, last } => {
                let what = match lane.vote.filter(|(voted, _)| *voted == term) {
                    _ if accepts => {
                        lane.vote = Some((term, from));
                        Happening::Votes { candidate: from }
                    }
                    Some((_, other)) if other == lane.number => refuses(Refusal::OwnVote),
                    Some((_, other)) if other != from => refuses(Refusal::VotedFor(other)),
                    _ if last.is_behind(lane.last_entry()) => refuses(Refusal::OlderLog),
                    _ => Happening::GivesNoVote { candidate: from },
                };
                (by_term(term).unwrap_or(what), None)
            }
            Request::PreVote { .. } => {
                (Happening::AnswersPreVote { candidate: from, is_granted: accepts }, None)
            }
            Request::Append(args) => {
                let (terms, span) = entries(&args);
                let (prev, last) = (args.prev.index, args.prev.index + terms.len() as u64);
                if let Some(refusal) = by_term(args.term) {
                    return Some((refusal, span));
                } else if let Some(own) = refused_in.filter(|own| *own < args.term) {
                    return Some((refuses(Refusal::StaysInTerm(own)), span));
                } else if !accepts {
                    let why = if lane.lacks(args.prev) {
                        Refusal::LogDiffers
                    } else {
                        Refusal::Unexplained
                    };
                    return Some((refuses(why), Some((prev, last))));
                }
                let (is_new, dropped) = lane.add_entries(prev, &terms);
                let (takes, commit) = (if is_new { span } else { None }, lane.new_commit());
                if takes.is_none() && dropped == 0 && commit.is_none() {
                    return Some((Happening::Agrees, span));
                }
                (Happening::Accepts { takes, dropped, commit }, span)
            }
            Request::Snapshot(args) => {
                if let Some(refusal) = by_term(args.term) {
                    return Some((refusal, None));
                }
                let last = args.last.index;
                lane.snapshot(last, Some(args.last.term));
                let is_new = lane.new_commit().is_some();
                let what =
                    if is_new { Happening::TakesSnapshot { last } } else { Happening::Agrees };
                (what, Some((last, last)))
            }
            Request::Other(_) => (Happening::AnswersClient(call.client?), None),
        })
    }

    /// The effect of a reply on the server that has called, if it matters: a term that is new to the
    /// server, or a vote.
    pub(super) fn hears(
        &mut self,
        call: &Call,
        message: &Message<'_>,
    ) -> Option<(Happening, Kind)> {
        let (request, reply) = (self.read(call, message), Reply::read(message.bytes()));
        if self.lanes[call.from].group != self.lanes[call.to].group {
            return None;
        }
        let voter = self.lanes[call.to].number;
        let lane = &mut self.lanes[call.from];
        let told = reply.term.filter(|term| lane.shown.term.max(lane.heard) < *term);
        if let Some(term) = told {
            lane.heard = term;
            return Some((Happening::HearsOfTerm(term), Kind::Step));
        }
        let Request::Vote { term, .. } = request else { return None };
        if reply.vote_granted != Some(true) || lane.votes.1.contains(&voter) {
            return None;
        } else if lane.votes.0 != term {
            return Some((Happening::GetsLateVote { voter, term }, Kind::Step));
        }
        lane.votes.1.push(voter);
        Some((Happening::GetsVote { voter }, Kind::Quiet))
    }
}

/// A request that the scenario sends in the name of server `player`.
fn played(player: usize, request: &Request<'_>) -> Effect {
    let (what, span, term) = match request {
        Request::Vote { term, .. } => (Happening::Stands { term: *term }, None, None),
        Request::Append(args) => {
            let (_, span) = entries(args);
            (span.map_or(Happening::Heartbeat, Happening::Sends), span, Some(args.term))
        }
        Request::Snapshot(args) => {
            let last = args.last.index;
            (Happening::SendsSnapshot { last }, Some((last, last)), None)
        }
        Request::PreVote { .. } => (Happening::AsksForPreVotes, None, None),
        Request::Other(OtherArgs { method, .. }) => (
            Happening::Calls { client: None, method: (*method).to_owned(), server: None },
            None,
            None,
        ),
    };
    (Happening::Played { player, request: Box::new(what), term }, span)
}

/// The terms of the entries in a request, and their indexes.
fn entries(args: &AppendArgs<'_>) -> (Vec<u64>, Option<Span>) {
    let term = |entry: &Option<Entry<'_>>| entry.map_or(0, |entry| entry.term);
    let terms: Vec<u64> = args.entries.iter().map(term).collect();
    let prev = args.prev.index;
    let span = (!terms.is_empty()).then_some((prev + 1, prev + terms.len() as u64));
    (terms, span)
}
