//! Infers from each message how it changed the state of a server.

use lab_messages::Rpc;
use lab_picture::Kind;
use lab_trace::Call;

use crate::events::Drawing;
use crate::groups::number;
use crate::text::{Happening, Refusal, Span};

/// An event, and the entries that it is about.
type Effect = (Happening, Option<Span>);

impl Drawing<'_> {
    /// The effect of a request on its sender. Its type shows the sender's role: only candidates ask
    /// for votes.
    pub(crate) fn request(&mut self, call: &Call) -> Effect {
        let (mut what, span) = asked(call);
        if let Some(scripted_peer) = call.scripted_peer {
            let term = if let Rpc::Append { term, .. } = call.rpc { Some(term) } else { None };
            return (Happening::Scripted { scripted_peer, request: Box::new(what), term }, span);
        }
        let from = self.lane_of(call.from);
        let own = number(call.from);
        let lane = &mut self.lanes[from];
        lane.shown.record_request(call.rpc);
        match call.rpc {
            Rpc::Vote { term } => {
                lane.vote = Some((term, own));
                if lane.votes.0 != term {
                    lane.votes = (term, vec![own]);
                }
                if lane.last_entry() != call.entry {
                    lane.set_last_index(call.entry.index);
                }
            }
            Rpc::Append { term, prev, .. } => {
                if std::mem::replace(&mut lane.led, term) != term {
                    // If the voters can change, no message shows which of them the leader counts.
                    let fixed = call.from.group().filter(|it| !self.latest_voters.contains_key(it));
                    let voters = fixed.map(|it| self.trace.groups[it.0].len());
                    let votes = (lane.votes.0 == term).then_some(lane.votes.1.len());
                    what = Happening::Leads { term, votes: votes.zip(voters), sends: span };
                }
                self.add_leader_entries(from, prev, &call.terms());
            }
            Rpc::PreVote => lane.shown.deny_leading(),
            Rpc::Snapshot { .. } | Rpc::Other => {}
        }
        (what, span)
    }

    /// The effect of a request on the server that handled it, as the reply shows it. `None` if the
    /// reply shows nothing.
    pub(crate) fn answer(&mut self, call: &Call) -> Option<Effect> {
        let request = call.rpc;
        let reply = call.answer?;
        let accepts = reply.vote_granted.or(reply.success) == Some(true);
        let from = call.scripted_peer.unwrap_or(number(call.from));
        let server = self.lane_of(call.to);
        let lane = &mut self.lanes[server];
        lane.shown.record_reply(request, &reply);
        let refuses = |refusal| Happening::Refuses(refusal);
        let refused_in = if accepts { None } else { reply.term };
        let by_term =
            |term: u64| Some(refuses(Refusal::LaterTerm(refused_in.filter(|own| term < *own)?)));
        Some(match request {
            Rpc::Vote { term } => {
                let what = match lane.vote.filter(|(voted, _)| *voted == term) {
                    _ if accepts => {
                        lane.vote = Some((term, from));
                        Happening::Votes { candidate: from }
                    }
                    Some((_, other)) if other == number(call.to) => refuses(Refusal::OwnVote),
                    Some((_, other)) if other != from => refuses(Refusal::VotedFor(other)),
                    _ if call.entry.is_behind(lane.last_entry()) => refuses(Refusal::OlderLog),
                    _ => Happening::GivesNoVote { candidate: from },
                };
                (by_term(term).unwrap_or(what), None)
            }
            Rpc::PreVote => {
                (Happening::AnswersPreVote { candidate: from, is_granted: accepts }, None)
            }
            Rpc::Append { term, prev, last, .. } => {
                let terms = call.terms();
                let (_, span) = asked(call);
                if let Some(refusal) = by_term(term) {
                    return Some((refusal, span));
                } else if let Some(own) = refused_in.filter(|own| *own < term) {
                    return Some((refuses(Refusal::StaysInTerm(own)), span));
                } else if !accepts {
                    let why = if lane.lacks(call.entry) {
                        Refusal::LogDiffers
                    } else {
                        Refusal::Unexplained
                    };
                    return Some((refuses(why), Some((prev, last))));
                }
                let (is_new, dropped) = lane.add_entries(prev, &terms);
                let takes = if is_new { span } else { None };
                let commit = lane.new_commit();
                if takes.is_none() && dropped == 0 && commit.is_none() {
                    return Some((Happening::Agrees, span));
                }
                (Happening::Accepts { takes, has_conflict: dropped > 0, commit }, span)
            }
            Rpc::Snapshot { term, last } => {
                if let Some(refusal) = by_term(term) {
                    return Some((refusal, None));
                }
                lane.snapshot(last, Some(call.entry.term));
                let is_new = lane.new_commit().is_some();
                let what =
                    if is_new { Happening::TakesSnapshot { last } } else { Happening::Agrees };
                (what, Some((last, last)))
            }
            Rpc::Other => (Happening::AnswersClient(call.from.client()?), None),
        })
    }

    /// The effect of a reply on the caller, if the reply has a new term or a vote.
    pub(crate) fn hears(&mut self, call: &Call) -> Option<(Happening, Kind)> {
        let request = call.rpc;
        let reply = call.answer?;
        if call.from.group() != call.to.group() {
            return None;
        }
        let voter = number(call.to);
        let caller = self.lane_of(call.from);
        let lane = &mut self.lanes[caller];
        let told = reply.term.filter(|term| lane.shown.term.max(lane.heard) < *term);
        if let Some(term) = told {
            lane.heard = term;
            return Some((Happening::HearsOfTerm(term), Kind::Step));
        }
        let Rpc::Vote { term } = request else { return None };
        if reply.vote_granted != Some(true) || lane.votes.1.contains(&voter) {
            return None;
        } else if lane.votes.0 != term {
            return Some((Happening::GetsLateVote { voter, term }, Kind::Step));
        }
        lane.votes.1.push(voter);
        Some((Happening::GetsVote { voter }, Kind::Quiet))
    }
}

/// Describes the request itself, without regard to the state of any server.
fn asked(call: &Call) -> Effect {
    match call.rpc {
        Rpc::PreVote => (Happening::AsksForPreVotes, None),
        Rpc::Vote { term } => (Happening::StartsElection { term }, None),
        Rpc::Append { prev, last, .. } => {
            let span = (prev < last).then_some((prev + 1, last));
            (span.map_or(Happening::Heartbeat, Happening::Sends), span)
        }
        Rpc::Snapshot { last, .. } => (Happening::SendsSnapshot { last }, Some((last, last))),
        Rpc::Other => {
            let client = call.from.client();
            let method = call.method.to_owned();
            let server = call.to.group().is_some().then(|| number(call.to));
            (Happening::Calls { client, method, server }, None)
        }
    }
}
