//! The phases of lab 5's features in one group: pre-votes, reads, transfers and configuration changes.
//!
//! A feature that a trial does not use adds no fact.

use std::time::Duration;

use lab_cluster::ServerEvent;
use lab_messages::Rpc;
use lab_record::coverage::{CoverageFact, CoveragePoint};
use lab_rules::voters::{ServerSet, members};
use labapi::extensions::Voters;
use labrt_host::now;

/// How long a leadership transfer counts as in progress. No message shows that a transfer has
/// failed, so this is the time that T1 gives it.
const TRANSFER_TIME: Duration = Duration::from_secs(1);

pub(crate) struct Extensions {
    servers: Vec<Server>,
    /// The highest applied index, and its configuration. `None` if the voters are fixed.
    latest: Option<(u64, Voters)>,
}

#[derive(Clone, Default)]
struct Server {
    is_pre_voting: bool,
    read_count: usize,
    /// The successor in a leadership transfer, and the time of the call.
    transfer: Option<(usize, Duration)>,
    /// The target configuration that the server last accepted.
    target: Option<ServerSet>,
    /// The configuration that the server last applied.
    applied: Option<Voters>,
}

impl Extensions {
    pub(crate) fn new(server_count: usize) -> Self {
        Self { servers: vec![Server::default(); server_count], latest: None }
    }

    pub(crate) fn begin_with(&mut self, voters: Voters) {
        self.servers.iter_mut().for_each(|server| server.applied = Some(voters.clone()));
        self.latest = Some((0, voters));
    }

    /// The fact for a call of lab 5. The tests repeat `change_voters`, so only a new target counts.
    pub(crate) fn call_of(&self, number: usize, event: &ServerEvent) -> Option<CoverageFact> {
        match event {
            ServerEvent::ReadBegins(_) => Some(CoverageFact::ReadCall),
            ServerEvent::TransferBegins(_) => Some(CoverageFact::TransferCall),
            ServerEvent::GetsTarget(new) if self.servers[number].target.as_ref() != Some(new) => {
                Some(CoverageFact::ChangeCall)
            }
            _ => None,
        }
    }

    pub(crate) fn see(&mut self, number: usize, event: &ServerEvent) {
        let server = &mut self.servers[number];
        match event {
            ServerEvent::Starts(_) => {
                *server = Server { applied: server.applied.take(), ..Server::default() };
            }
            ServerEvent::ReadBegins(_) => server.read_count += 1,
            ServerEvent::ReadEnds(..) => server.read_count = server.read_count.saturating_sub(1),
            ServerEvent::TransferBegins(to) if *to != number => {
                server.transfer = Some((*to, now()))
            }
            ServerEvent::TransferDeclined(_) => server.transfer = None,
            ServerEvent::AnswersTarget(target, Ok(())) => server.target = Some(target.clone()),
            ServerEvent::NamesVoters(answer, _) => {
                server.applied = Some(answer.voters.clone());
                if self.latest.as_ref().is_some_and(|(index, _)| *index < answer.index) {
                    self.latest = Some((answer.index, answer.voters.clone()));
                }
            }
            _ => {}
        }
    }

    pub(crate) fn see_request(&mut self, number: usize, rpc: Rpc) {
        if rpc != Rpc::Other {
            self.servers[number].is_pre_voting = rpc == Rpc::PreVote;
        }
    }

    /// Records that the server has accepted a leader's request. That ends its own pre-vote,
    /// transfer and configuration change.
    pub(crate) fn follows(&mut self, number: usize) {
        let server = &mut self.servers[number];
        server.is_pre_voting = false;
        server.transfer = None;
        server.target = None;
    }

    pub(crate) fn add_facts(&self, number: usize, moment: CoveragePoint) -> CoveragePoint {
        let server = &self.servers[number];
        let phases = [
            server.is_pre_voting.then_some(CoverageFact::PreVoting),
            (server.read_count > 0).then_some(CoverageFact::ReadWaits),
            self.transfer_of(number),
            self.change_of(number),
            self.membership_of(number),
        ];
        phases.into_iter().flatten().fold(moment, CoveragePoint::with)
    }

    fn transfer_of(&self, number: usize) -> Option<CoverageFact> {
        let successor_of = |server: &Server| {
            let (successor, called) = server.transfer?;
            (now() < called + TRANSFER_TIME).then_some(successor)
        };
        if successor_of(&self.servers[number]).is_some() {
            return Some(CoverageFact::HandsOver);
        }
        let is_successor = self.servers.iter().any(|it| successor_of(it) == Some(number));
        is_successor.then_some(CoverageFact::TakesOver)
    }

    fn change_of(&self, number: usize) -> Option<CoverageFact> {
        let server = &self.servers[number];
        let target = server.target.as_ref()?;
        let voters = members(server.applied.as_ref()?);
        if *target == voters {
            None
        } else if !target.is_subset(&voters) {
            Some(CoverageFact::AddsVoter)
        } else if target.contains(&number) {
            Some(CoverageFact::RemovesPeer)
        } else {
            Some(CoverageFact::RemovesItself)
        }
    }

    fn membership_of(&self, number: usize) -> Option<CoverageFact> {
        let (_, latest) = self.latest.as_ref()?;
        let voters = members(latest);
        Some(if self.servers[number].applied.as_ref() != Some(latest) {
            CoverageFact::OutdatedVoters
        } else if !voters.contains(&number) {
            CoverageFact::NonVoter
        } else if voters.len() == 1 {
            CoverageFact::OnlyVoter
        } else if *latest == Voters::from(voters) {
            CoverageFact::Voter
        } else {
            CoverageFact::JointVoter
        })
    }
}
