//! Follows a command to the first step that did not happen. A command is accepted, sent to a follower,
//! acknowledged, committed, announced, and applied.

use std::time::Duration;

use lab_messages::{GroupIndex, Party, Rpc};
use lab_rules::{counted, seconds};
use lab_trace::{ActionKind, Call, ServerAction, Trigger, line_of};
use labrt_host::watch::ThreadReport;

use super::failed_run::{FailedRun, Strength};
use crate::rule_id::RuleId::*;

/// A server that has known of a commit for this long should have applied it.
const TIMEOUT: Duration = Duration::from_millis(400);

/// An entry on its way through a cluster.
#[derive(Clone, Copy)]
struct Journey {
    leader: Party,
    term: u64,
    index: u64,
    /// The time since which the leader has had the entry.
    since: Duration,
}

impl<'a> FailedRun<'a> {
    pub(super) fn follow_entry(&mut self, group: GroupIndex) {
        let mut servers = self.servers(group);
        servers.retain(|server| self.findings.setup.is_scripted || self.is_connected(*server));
        // Inside a service, the harness cannot see the apply channel.
        if !self.findings.setup.has_clients
            && servers.iter().any(|server| self.explain_undelivered(*server))
        {
            return;
        }
        let Some((leader, term)) = self.leader(group) else {
            return self.follow_election(group, None);
        };
        servers.retain(|server| *server != leader);
        // The leader is too new to be blamed, so explain why there was an election.
        let Some(journey) = self.journey(leader, term) else {
            return self.explain_candidacy(group);
        };
        let index = journey.index;
        let name = self.name(leader);
        let (holders, lacking): (Vec<Party>, Vec<Party>) =
            servers.iter().partition(|it| self.acknowledgement(journey, **it).is_some());
        let text = format!(
            "{name} acts as the leader of term {term}, with {}; index {index} has {}",
            counted(servers.len(), "connected follower", "connected followers"),
            counted(holders.len(), "acknowledgement", "acknowledgements")
        );
        self.add_timeless_sentence(leader, text, None);
        let announced = self.commit_of(group);
        let has_majority = self.quorum(group).is_reached_by(holders.len() + 1);
        if has_majority && announced < index {
            self.explain_uncommitted(journey, &holders, announced);
        } else if let Some(follower) = lacking.first() {
            self.explain_unacknowledged(journey, *follower);
        } else if let Some(follower) = servers.iter().find(|it| self.delivered(**it) < index) {
            if let Some(last) = self.requests(journey, *follower).pop() {
                let name = self.name(*follower);
                self.add_exchange(&format!("{name} has not applied it; its last request is"), last);
            }
        } else if !self.findings.setup.has_clients && self.delivered(leader) < index {
            let text = format!(
                "{name} has announced commit index {announced}, and has not applied index {index}"
            );
            self.add_timeless_sentence(leader, text, None);
            self.add_applier(leader);
        }
    }

    /// The newest entry of the leader that has had enough time to be applied.
    fn journey(&self, leader: Party, term: u64) -> Option<Journey> {
        let requests =
            self.calls().filter(|call| call.from == leader && call.rpc.term() == Some(term));
        let elected = requests.clone().find(|call| call.rpc.last().is_some())?.sent;
        let accepted = self.actions(leader).filter_map(|action| match action.kind {
            ActionKind::Accepts(index) if elected < action.at => Some((index, action.at)),
            _ => None,
        });
        let sent = requests.filter_map(|call| Some((call.rpc.last()?, call.sent)));
        // The very last command may just not have had enough time.
        let settled = accepted.chain(sent).filter(|(_, at)| *at + TIMEOUT < self.at);
        let (index, since) = settled.min_by_key(|(index, at)| (std::cmp::Reverse(*index), *at))?;
        Some(Journey { leader, term, index, since })
    }

    /// The number of servers that have acknowledged `index` to `leader` by the time `until`,
    /// including the leader.
    pub(super) fn holder_count(&self, leader: Party, index: u64, until: Duration) -> usize {
        let acknowledges = |call: &&Call| {
            call.from == leader
                && Some(index) <= call.rpc.last()
                && call.delivered.is_some_and(|at| at <= until)
                && call.is_accepted()
        };
        let mut holders: Vec<Party> = self.calls().filter(acknowledges).map(|it| it.to).collect();
        holders.sort();
        holders.dedup();
        holders.len() + 1
    }

    /// The highest commit index that a leader of the group has sent.
    pub(super) fn commit_of(&self, group: GroupIndex) -> u64 {
        let commit = |call: &Call| match call.rpc {
            Rpc::Append { commit, .. } if call.from.group() == Some(group) => Some(commit),
            _ => None,
        };
        self.calls().filter_map(commit).max().unwrap_or(0)
    }

    fn requests(&self, journey: Journey, follower: Party) -> Vec<&'a Call> {
        let is_it = |call: &&Call| {
            (call.from, call.to, call.rpc.term()) == (journey.leader, follower, Some(journey.term))
                && call.rpc.last().is_some()
        };
        self.calls().filter(is_it).collect()
    }

    fn acknowledgement(&self, journey: Journey, follower: Party) -> Option<&'a Call> {
        let has_it = |call: &&Call| {
            Some(journey.index) <= call.rpc.last() && call.is_accepted() && call.delivered.is_some()
        };
        self.requests(journey, follower).into_iter().find(has_it)
    }

    /// The last entry or snapshot that `server` applied since its restart.
    fn last_delivery(&self, server: Party) -> Option<&'a ServerAction> {
        let actions =
            self.actions(server).rev().take_while(|action| action.kind != ActionKind::Restarts);
        actions.into_iter().find(|action| index_of(action).is_some())
    }

    fn delivered(&self, server: Party) -> u64 {
        if self.findings.setup.has_clients {
            return u64::MAX;
        }
        self.last_delivery(server).and_then(index_of).unwrap_or(0)
    }

    /// Reports it if `server` has long known of a commit that it has not applied. Returns whether
    /// that is the case.
    fn explain_undelivered(&mut self, server: Party) -> bool {
        let restart = self.last_restart(server);
        // A service may have read its snapshot itself, so the first index after a restart is not known.
        let before_restart =
            |action: &&ServerAction| Some(action.at) < restart && self.findings.has_snapshots;
        let known = self.actions(server).filter(before_restart).filter_map(index_of).max();
        let delivered = self.last_delivery(server).and_then(index_of).or(known).unwrap_or(0);
        let announces = |(_, call): &(usize, &Call)| {
            call.to == server
                && restart < call.arrived
                && delivered < call.rpc.confirmed()
                && call.is_accepted()
        };
        let news: Vec<(usize, &Call)> =
            self.trace.calls.iter().enumerate().filter(announces).collect();
        let Some(&(place, first)) = news.first().filter(|(_, it)| it.sent + TIMEOUT < self.at)
        else {
            return false;
        };
        match (self.last_delivery(server), restart) {
            (Some(last), _) => self.add_action(&ServerAction { context: None, ..*last }),
            (None, Some(at)) => self.add_restart(server, at, None),
            (None, None) => {}
        }
        self.add_applier(server);
        self.add_trigger(server, Trigger::Request(place));
        // The paper's reply to a snapshot has no field that says whether the follower has taken it.
        let verb = if first.rpc.is_snapshot() { "answered" } else { "accepted" };
        let count = news.iter().filter(|(_, call)| call.method == first.method).count();
        let text = format!(
            "it has {verb} {} of {} with a commit beyond index {delivered}, and has applied nothing beyond it",
            counted(count, "call", "calls"),
            first.method
        );
        self.add_timeless_sentence(server, text, None);
        if news.iter().all(|(_, call)| call.rpc.is_heartbeat()) {
            self.advise(
                C4,
                "a heartbeat must advance commit_index too, and that must wake the applier",
            );
        }
        true
    }

    /// Reports where the applier thread waits.
    fn add_applier(&mut self, server: Party) {
        // All servers run the same code, so an entry that any of them applies shows which thread
        // that is.
        let delivery = self.trace.actions.iter().rfind(|action| index_of(action).is_some());
        let thread = delivery.and_then(|it| self.trace.threads.all.get(&it.context?.thread));
        let delivers = |report: &&ThreadReport| match thread {
            Some(thread) => thread.spawned_at == report.spawned_at,
            None => report.waits.as_ref().is_some_and(|wait| {
                Self::waits_for_news(wait.operation) && wait.since + TIMEOUT < self.at
            }),
        };
        let Some(report) = self.waiting_threads(server).into_iter().find(delivers) else {
            return;
        };
        let Some(wait) = &report.waits else { return };
        let name = self.name(server);
        let verb = wait.verb();
        let text =
            format!("thread '{}' of {name} {verb} since {}", report.name, seconds(wait.since));
        self.add_final_sentence(server, text, line_of(wait.place));
    }

    /// Explains why the leader does not commit an entry that a majority has.
    fn explain_uncommitted(&mut self, journey: Journey, holders: &[Party], announced: u64) {
        let acknowledgements = holders.iter().filter_map(|it| self.acknowledgement(journey, *it));
        let Some(last) = acknowledgements.max_by_key(|call| call.delivered) else { return };
        self.add_exchange("the last acknowledgement came for", last);
        let name = self.name(journey.leader);
        let text = format!("{name} got that reply, and has sent no commit index above {announced}");
        self.add_timeless_sentence(journey.leader, text, self.resuming_line(last));
    }

    fn explain_unacknowledged(&mut self, journey: Journey, follower: Party) {
        let leader = self.name(journey.leader);
        let name = self.name(follower);
        let all = self.requests(journey, follower);
        let recent: Vec<&Call> =
            all.iter().copied().filter(|it| journey.since <= it.sent).collect();
        let answered: Vec<&Call> =
            all.iter().copied().filter(|it| it.delivered.is_some()).collect();
        let refusals: Vec<&Call> =
            answered.iter().rev().copied().take_while(|it| !it.is_accepted()).collect();
        let Some(last) = recent.last().filter(|last| self.at < last.sent + 2 * TIMEOUT) else {
            let text =
                format!("{leader} has recently sent no AppendEntries and no snapshot to {name}");
            return match all.last() {
                Some(last) => {
                    self.add_exchange(&format!("the last request of {leader} to {name} is"), last);
                    self.add_timeless_sentence(journey.leader, text, self.sending_line(last));
                }
                None => self.add_timeless_sentence(
                    journey.leader,
                    format!("{leader} has sent no AppendEntries to {name} in that term"),
                    None,
                ),
            };
        };
        if Some(journey.index) <= last.rpc.last() && recent.len() > 1 {
            self.evidence.obeyed.push(R3);
        }
        if !refusals.is_empty() {
            self.evidence.has_wrong_step = self.at < refusals[0].sent + 2 * TIMEOUT;
            return self.explain_refusals(journey, &refusals);
        }
        let count = recent.iter().filter(|call| Some(journey.index) <= call.rpc.last()).count();
        let text = format!(
            "since {}, {leader} has sent {} to {name}, {count} of them with index {}",
            seconds(journey.since),
            counted(recent.len(), "request", "requests"),
            journey.index
        );
        if let Some(answered) = answered.last() {
            self.add_exchange("the last answered request is", answered);
        }
        self.add_timeless_sentence(journey.leader, text, self.sending_line(last));
        // A leader that repeats entries which the follower has accepted has learned nothing from the reply.
        if let [.., earlier, latest] = answered[..]
            && earlier.rpc.last() == latest.rpc.last()
            && !latest.rpc.is_heartbeat()
        {
            let text = format!("{leader} got that reply, and one for the same index before it");
            self.add_timeless_sentence(journey.leader, text, self.resuming_line(latest));
        }
    }

    /// Explains why a follower keeps refusing. `refusals` are its last replies, the newest first.
    fn explain_refusals(&mut self, journey: Journey, refusals: &[&Call]) {
        let last = refusals[0];
        let leader = self.name(journey.leader);
        let name = self.name(last.to);
        self.add_exchange(&format!("the last request that {name} refused is"), last);
        if self.explain_changed_term(journey, last) {
            return;
        }
        let prev = |call: &&Call| match call.rpc {
            Rpc::Append { prev, .. } => Some(prev),
            _ => None,
        };
        let mut tried: Vec<u64> = refusals.iter().filter_map(prev).collect();
        tried.dedup();
        let later_term =
            last.raft_reply().and_then(|it| it.term).filter(|term| journey.term < *term);
        let has_snapshot = self.trace.snapshots.last(last.to, self.at).is_some();
        let text = match (later_term, &tried[..]) {
            (Some(term), _) => {
                format!("{leader} got a reply of term {term}, and has not shown that term")
            }
            (_, [0, ..]) if !has_snapshot => {
                let reason = format!("{name} refuses previous index 0, which every log has");
                self.advise(A4, "index 0 with term 0 matches every log, also an empty one");
                return self.clue(&[A4], Strength::Strong, &reason);
            }
            (_, [third, second, first, ..]) if *first == second + 1 && *second == third + 1 => {
                format!("{leader} goes back one index for each refusal")
            }
            (_, [newest, ..]) if refusals.get(3).and_then(prev) == Some(*newest) => {
                format!("{leader} tries previous index {newest} again after each refusal")
            }
            _ => return,
        };
        self.add_timeless_sentence(journey.leader, text, self.resuming_line(last));
    }

    /// Reports it if the follower has accepted the previous entry of `refused` with another term.
    /// A leader never changes its own entries, so the follower is then not to blame. Returns whether
    /// that is the case.
    fn explain_changed_term(&mut self, journey: Journey, refused: &Call) -> bool {
        // A correct heartbeat may have a stand-in for a term that the leader has compacted.
        if refused.rpc.is_snapshot() || refused.rpc.is_heartbeat() {
            return false;
        }
        let differs = |call: &&Call| {
            !call.rpc.is_snapshot()
                && call.is_accepted()
                && call.entry.index == refused.entry.index
                && call.entry.term != refused.entry.term
        };
        let Some(earlier) = self.requests(journey, refused.to).into_iter().find(differs) else {
            return false;
        };
        let text = format!(
            "{} gives that previous entry term {}, but gave it term {} in its request of {}",
            self.name(journey.leader),
            refused.entry.term,
            earlier.entry.term,
            seconds(earlier.sent)
        );
        self.add_timeless_sentence(journey.leader, text, self.sending_line(refused));
        self.blame_line(
            "PREVIOUS_TERM_CHANGES",
            "send the term of the entry at the previous index; it never changes while you lead",
        );
        true
    }
}

fn index_of(action: &ServerAction) -> Option<u64> {
    match action.kind {
        ActionKind::Delivers(index) | ActionKind::DeliversSnapshot(index) => Some(index),
        _ => None,
    }
}
