//! The effect of each message on a server, in words.

use lab_picture::Kind;
use labrpc_host::Message;

use super::clients::client;
use super::events::Trace;
use crate::messages::{AppendArgs, Entry, Reply, Request, called, sender};
use crate::rules::Question;

/// The words, and the first and last log index that they are about.
type Description = (String, Option<(u64, u64)>);

impl Trace {
    /// Describes a request of `from`. Its type shows the role of `from`: only candidates ask for
    /// votes.
    pub(super) fn request(&mut self, from: usize, message: &Message<'_>) -> Description {
        let request = Request::read(message.method().method, message.bytes());
        if let (true, Some(player)) = (from == self.others(), sender(message.bytes())) {
            return played(player, &request);
        }
        let servers = self.others();
        let lane = &mut self.lanes[from];
        lane.shown.ask(&request);
        match request {
            Request::Vote { term, last } => {
                lane.vote = Some((term, from));
                if lane.votes.0 != term {
                    lane.votes = (term, vec![from]);
                }
                if lane.last_entry() != last {
                    lane.set_last_index(last.index);
                }
                (format!("stands for term {term}"), None)
            }
            Request::PreVote(_) => ("asks who would vote for it".to_owned(), None),
            Request::Append(args) => {
                let is_first = lane.led != args.term;
                lane.led = args.term;
                let leads = is_first.then(|| match &lane.votes {
                    (term, votes) if *term == args.term => {
                        format!("leads term {term}: {} of {servers} votes", votes.len())
                    }
                    _ => format!("leads term {}", args.term),
                });
                let (terms, index) = entries(&args);
                self.add_leader_entries(from, args.prev.index, &terms);
                let sends = index.map(|index| format!("sends {}", range(index)));
                let parts: Vec<String> = leads.into_iter().chain(sends).collect();
                (if parts.is_empty() { "heartbeat".to_owned() } else { parts.join(", ") }, index)
            }
            Request::Snapshot(args) => {
                let last = args.last.index;
                (format!("sends snapshot up to {last}"), Some((last, last)))
            }
            Request::Other(method) => {
                let caller = client(message).map(|client| format!("client {client} "));
                let to = called(message).map(|server| format!(" of {server}")).unwrap_or_default();
                (format!("{}calls {method}{to}", caller.unwrap_or_default()), None)
            }
        }
    }

    /// Describes how `server` handled the request of `from`; its reply shows that. `None` if it
    /// shows nothing.
    pub(super) fn answer(
        &mut self,
        server: usize,
        from: usize,
        message: &Message<'_>,
    ) -> Option<Description> {
        let reply = Reply::read(message.bytes());
        let accepts = reply.vote_granted.or(reply.success) == Some(true);
        let request_bytes = message.request_value().bytes();
        let request = Request::read(message.method().method, request_bytes);
        // A scenario may ask in the name of a server.
        let from = if from == self.others() { sender(request_bytes).unwrap_or(from) } else { from };
        let lane = &mut self.lanes[server];
        if let Some(question) = Question::of(&request) {
            lane.shown.answer(question, &reply);
        }
        let refusal = |term: u64| {
            let own_term = reply.term.filter(|own| !accepts && term < *own)?;
            Some(format!("refuses: term {own_term}"))
        };
        Some(match request {
            Request::Vote { term, last } => {
                let words = match lane.vote.filter(|(voted, _)| *voted == term) {
                    _ if accepts => {
                        lane.vote = Some((term, from));
                        format!("votes for {from}")
                    }
                    Some((_, other)) if other == server => "refuses: own vote".to_owned(),
                    Some((_, other)) if other != from => format!("refuses: voted for {other}"),
                    _ if last.is_behind(lane.last_entry()) => "refuses: older log".to_owned(),
                    _ => format!("no vote for {from}"),
                };
                (refusal(term).unwrap_or(words), None)
            }
            Request::PreVote(_) if accepts => (format!("would vote for {from}"), None),
            Request::PreVote(_) => (format!("would not vote for {from}"), None),
            Request::Append(args) => {
                let (terms, index) = entries(&args);
                let (prev, last) = (args.prev.index, args.prev.index + terms.len() as u64);
                if let Some(refusal) = refusal(args.term) {
                    return Some((refusal, index));
                } else if let Some(own) = reply.term.filter(|own| !accepts && *own < args.term) {
                    return Some((format!("refuses, and stays in term {own}"), index));
                } else if !accepts {
                    return Some(("refuses: log differs".to_owned(), Some((prev, last))));
                }
                let (is_new, dropped) = lane.add_entries(prev, &terms);
                let takes = index.filter(|_| is_new).map(|index| format!("takes {}", range(index)));
                let drops = (0 < dropped).then(|| format!("drops {dropped}"));
                let commits = lane.new_commit().map(|commit| format!("commit {commit}"));
                let parts: Vec<String> = [takes, drops, commits].into_iter().flatten().collect();
                (if parts.is_empty() { "ok".to_owned() } else { parts.join(", ") }, index)
            }
            Request::Snapshot(args) => {
                if let Some(refusal) = refusal(args.term) {
                    return Some((refusal, None));
                }
                let last = args.last.index;
                lane.snapshot(last, Some(args.last.term));
                let words = format!("takes snapshot up to {last}");
                let is_new = lane.new_commit().is_some();
                (if is_new { words } else { "ok".to_owned() }, Some((last, last)))
            }
            Request::Other(_) => (format!("answers client {}", client(message)?), None),
        })
    }

    /// Describes the reply of `from` that has reached `server`, and says whether it matters: a term
    /// that is new to the server, or a vote.
    pub(super) fn hears(
        &mut self,
        server: usize,
        from: usize,
        message: &Message<'_>,
    ) -> Option<(String, Kind)> {
        let reply = Reply::read(message.bytes());
        let lane = &mut self.lanes[server];
        let told = reply.term.filter(|term| lane.shown.term.max(lane.heard) < *term);
        if let Some(term) = told {
            lane.heard = term;
            return Some((format!("hears of term {term}"), Kind::Step));
        }
        let request = Request::read(message.method().method, message.request_value().bytes());
        let Request::Vote { term, .. } = request else { return None };
        if reply.vote_granted != Some(true) || lane.votes.1.contains(&from) {
            return None;
        } else if lane.votes.0 != term {
            return Some((format!("gets a vote of {from} for term {term}, too late"), Kind::Step));
        }
        lane.votes.1.push(from);
        Some((format!("gets the vote of {from}"), Kind::Quiet))
    }
}

/// Describes a request that the scenario sends in the name of server `player`.
fn played(player: usize, request: &Request<'_>) -> Description {
    let (words, index) = match request {
        Request::Vote { term, .. } => (format!("stands for term {term}"), None),
        Request::Append(args) => {
            let (_, index) = entries(args);
            let what =
                index.map_or("heartbeat".to_owned(), |index| format!("sends {}", range(index)));
            (format!("{what} of term {}", args.term), index)
        }
        Request::Snapshot(args) => {
            let last = args.last.index;
            (format!("sends snapshot up to {last}"), Some((last, last)))
        }
        Request::PreVote(method) | Request::Other(method) => (format!("calls {method}"), None),
    };
    (format!("as server {player}: {words}"), index)
}

/// The terms of the entries in a request, and the first and last index.
fn entries(args: &AppendArgs<'_>) -> (Vec<u64>, Option<(u64, u64)>) {
    let term = |entry: &Option<Entry<'_>>| entry.map_or(0, |entry| entry.term);
    let terms: Vec<u64> = args.entries.iter().map(term).collect();
    let prev = args.prev.index;
    let index = (!terms.is_empty()).then_some((prev + 1, prev + terms.len() as u64));
    (terms, index)
}

/// "4" or "4-7".
fn range((first, last): (u64, u64)) -> String {
    if first == last { first.to_string() } else { format!("{first}-{last}") }
}
