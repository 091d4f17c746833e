//! Follows the events of a trial, and notes the facts about a server at each of its events.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use lab_cluster::{ClientRequest, Event, Observer, ServerEvent};
use lab_history::Action;
use lab_messages::{Label, Parties, Party, Rpc, ServerId, Transit};
use lab_record::coverage::{Coverage, CoverageFact, CoveragePoint};
use labrpc_host::Stage;
use parking_lot::Mutex;

use crate::group::Group;
use crate::moves::Moves;

/// The observer of one trial.
#[derive(Default)]
pub struct Meter(Mutex<Observed>);

#[derive(Default)]
struct Observed {
    directory: Arc<Parties>,
    groups: Vec<Group>,
    moves: Moves,
    /// The clients with a pending operation, and whether that is a read. `None` in a trial without
    /// clients.
    waiting: Option<BTreeMap<usize, bool>>,
    /// For each event so far, the set of facts that held then.
    moments: BTreeSet<CoveragePoint>,
}

impl Meter {
    /// The pairs and triples of facts that have held together.
    pub fn coverage(&self) -> Coverage {
        let mut points = Vec::new();
        for moment in &self.0.lock().moments {
            let all: Vec<CoverageFact> = moment.facts().collect();
            for (third, last) in all.iter().enumerate() {
                for (second, middle) in all[..third].iter().enumerate() {
                    let pair = CoveragePoint::default().with(*middle).with(*last);
                    points.push(pair);
                    points.extend(all[..second].iter().map(|first| pair.with(*first)));
                }
            }
        }
        points.sort_unstable();
        points.dedup();
        Coverage { trial_count: 1, reached: points.into_iter().map(|it| (it, 1)).collect() }
    }
}

impl Observer for Meter {
    fn begin(&self, directory: &Arc<Parties>) {
        self.0.lock().directory = directory.clone();
    }

    fn see(&self, event: Event) {
        self.0.lock().see(event);
    }

    fn see_message(&self, transit: &Transit<'_>) {
        if !matches!(transit.event.stage, Stage::RequestDropped(_) | Stage::ReplyDropped(_)) {
            self.0.lock().see_message(transit);
        }
    }
}

impl Observed {
    fn see(&mut self, event: Event) {
        match event {
            Event::Group(members) => self.groups.push(Group::new(members)),
            Event::Server(server, event) => {
                if matches!(event, ServerEvent::Crashes) {
                    self.add_moment(server, CoverageFact::Crash);
                }
                let extensions = &self.groups[server.group.0].extensions;
                if let Some(call) = extensions.call_of(server.number, &event) {
                    self.add_moment(server, call);
                }
                self.groups[server.group.0].see(server.number, &event);
            }
            Event::Cut(from, to) => {
                if let Party::Server(from) = self.directory.party(&from)
                    && let Some(to) = self.directory.party(&to).number_in(from.group)
                {
                    self.groups[from.group.0].cut(from.number, to);
                }
            }
            Event::CutsEnd => self.groups.iter_mut().for_each(Group::mend),
            Event::Calls(client, request) => {
                self.waiting.get_or_insert_default().insert(client, is_read(&request));
            }
            Event::Returns(client, _) => {
                self.waiting.get_or_insert_default().remove(&client);
            }
            Event::Configuration(config) => {
                self.moves.add(&config);
                self.groups.iter_mut().for_each(Group::see_configuration);
            }
            Event::InitialVoters(group, voters) => {
                self.groups[group.0].extensions.begin_with(voters.into())
            }
            Event::Query { .. } | Event::Step(_) | Event::Warning(_) | Event::Failure(_) => {}
        }
    }

    fn see_message(&mut self, transit: &Transit<'_>) {
        let (from, Party::Server(to)) = transit.parties() else { return };
        match (transit.event.stage, from) {
            (_, Party::Server(from)) if from.group == to.group => {
                self.see_raft(transit, Some(from), to);
            }
            (_, Party::Test) => self.see_raft(transit, None, to),
            (Stage::DuplicateDispatched, _) => self.add_moment(to, CoverageFact::RepeatedRequest),
            (Stage::RequestDispatched, Party::Client(_)) => {
                self.add_moment(to, CoverageFact::ClientRequest);
            }
            (Stage::RequestDispatched, _) => self.add_moment(to, CoverageFact::GroupRequest),
            (Stage::ReplyDelivered, Party::Server(from)) => {
                self.add_moment(from, CoverageFact::GroupReply);
                if let [Some(one), Some(other)] = [from, to].map(|it| self.shard_group(it)) {
                    self.moves.see_reply(one, other);
                }
            }
            _ => {}
        }
    }

    /// Handles a message within a group. `from` is `None` if the peers are scripted.
    fn see_raft(&mut self, transit: &Transit<'_>, from: Option<ServerId>, to: ServerId) {
        let rpc = transit.request().map_or(Rpc::Other, Rpc::from_request);
        let group = &mut self.groups[to.group.0];
        match (transit.event.stage, from) {
            (Stage::RequestSent, Some(from)) => group.see_request(from.number, rpc),
            (Stage::ReplySent, _) => group.see_reply(to.number, rpc, &transit.reply()),
            (Stage::ReplyDelivered, Some(from)) if group.is_old_for(from.number, rpc) => {
                self.add_moment(from, CoverageFact::OldReply);
            }
            (Stage::ReplyDelivered, Some(from)) if rpc == Rpc::PreVote => {
                self.add_moment(from, CoverageFact::PreVoteReply);
            }
            (Stage::ReplyDelivered, Some(from)) => self.add_moment(from, CoverageFact::Reply),
            (Stage::RequestDispatched | Stage::DuplicateDispatched, _) => {
                let event = match rpc {
                    _ if group.is_old_for(to.number, rpc) => CoverageFact::OldRequest,
                    _ if rpc.is_heartbeat() => CoverageFact::Heartbeat,
                    Rpc::Append { .. } => CoverageFact::Entries,
                    Rpc::Snapshot { .. } => CoverageFact::Snapshot,
                    Rpc::Vote { .. } | Rpc::PreVote => CoverageFact::VoteRequest,
                    Rpc::Other => return,
                };
                self.add_moment(to, event);
            }
            _ => {}
        }
    }

    fn shard_group(&self, server: ServerId) -> Option<labapi::GroupId> {
        match self.groups[server.group.0].members.label {
            Some(Label::Shards(id)) => Some(id),
            _ => None,
        }
    }

    fn add_moment(&mut self, server: ServerId, event: CoverageFact) {
        let mut moment = self.groups[server.group.0].facts_of(server.number, event);
        if let Some(waiting) = &self.waiting {
            let waits = |is_read| waiting.values().any(|reads| *reads == is_read);
            moment = moment.with(match (waits(true), waits(false)) {
                (false, false) => CoverageFact::NoClient,
                (true, false) => CoverageFact::Readers,
                (false, true) => CoverageFact::Writers,
                (true, true) => CoverageFact::ReadersAndWriters,
            });
        }
        if let Some(id) = self.shard_group(server) {
            moment = self.moves.add_facts(id, moment);
        }
        self.moments.insert(moment);
    }
}

fn is_read(request: &ClientRequest) -> bool {
    match request {
        ClientRequest::Kv(input) => input.action == Action::Get,
        ClientRequest::Versioned(_, request) => *request == lab_history::versions::Request::Get,
        ClientRequest::Query(_) => true,
        ClientRequest::Other(_) => false,
    }
}
