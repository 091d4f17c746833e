//! The roles, logs, snapshots and links of one group, as its messages show them.

use std::sync::Arc;
use std::time::Duration;

use lab_cluster::ServerEvent;
use lab_messages::{Members, Reply, Rpc};
use lab_record::coverage::{CoverageFact, CoveragePoint};
use lab_rules::{Role, ShownState};
use labapi::SaveChange;
use labrt_host::now;

use crate::extensions::Extensions;

/// How long a change, such as a restart, counts as recent. That is enough for an election and the
/// first commits after it.
const RECENT: Duration = Duration::from_secs(2);

pub(crate) struct Group {
    pub(crate) members: Arc<Members>,
    pub(crate) extensions: Extensions,
    servers: Vec<Server>,
    /// The latest term with a leader, and the highest commit index that a leader has announced.
    led_term: u64,
    commit: u64,
}

#[derive(Clone, Default)]
struct Server {
    shown: ShownState,
    is_up: bool,
    has_started: bool,
    /// The last term that the server has led in this incarnation, and its last index when that term
    /// began.
    leadership: Option<(u64, u64)>,
    change: Option<(CoverageFact, Duration)>,
    last_index: u64,
    /// The term of the last request that changed `last_index`, which the server sent as a leader or
    /// accepted as a follower.
    entries_term: u64,
    snapshot: Option<CoverageFact>,
    /// For each peer: whether the `ClientEnd` to it is enabled, and whether the link to it is cut.
    is_enabled: Vec<bool>,
    is_cut: Vec<bool>,
}

impl Group {
    pub(crate) fn new(members: Arc<Members>) -> Self {
        let flags = vec![false; members.len()];
        let server = Server { is_enabled: flags.clone(), is_cut: flags, ..Server::default() };
        let extensions = Extensions::new(members.len());
        Self { servers: vec![server; members.len()], members, extensions, led_term: 0, commit: 0 }
    }

    pub(crate) fn see(&mut self, number: usize, event: &ServerEvent) {
        self.extensions.see(number, event);
        let server = &mut self.servers[number];
        match *event {
            ServerEvent::Starts(_) => {
                server.change = server.has_started.then(|| (CoverageFact::Restarted, now()));
                server.is_up = true;
                server.has_started = true;
                server.leadership = None;
                server.shown.restart(0);
                server.is_enabled.fill(false);
            }
            ServerEvent::Crashes => server.is_up = false,
            ServerEvent::Link(peer, is_enabled) => server.is_enabled[peer] = is_enabled,
            ServerEvent::Saves(SaveChange::Snapshot) => {
                server.snapshot = Some(CoverageFact::RecentSnapshot);
            }
            _ => {}
        }
    }

    pub(crate) fn see_configuration(&mut self) {
        for server in &mut self.servers {
            server.snapshot = server.snapshot.and(Some(CoverageFact::SnapshotBeforeConfig));
        }
    }

    pub(crate) fn cut(&mut self, from: usize, to: usize) {
        self.servers[from].is_cut[to] = true;
    }

    pub(crate) fn mend(&mut self) {
        self.servers.iter_mut().for_each(|server| server.is_cut.fill(false));
    }

    pub(crate) fn see_request(&mut self, number: usize, rpc: Rpc) {
        self.extensions.see_request(number, rpc);
        let server = &mut self.servers[number];
        server.update(|shown| shown.record_request(rpc));
        let (Some(term), Some(last)) = (rpc.term(), rpc.last()) else { return };
        if server.leadership.is_none_or(|(led, _)| led < term) {
            if server.leadership.is_some() {
                server.change = Some((CoverageFact::LeadsAgain, now()));
            }
            server.leadership = Some((term, server.last_index));
        }
        if server.last_index < last {
            server.last_index = last;
            server.entries_term = term;
        }
        self.led_term = self.led_term.max(term);
        self.commit = self.commit.max(server.shown.commit);
    }

    pub(crate) fn see_reply(&mut self, number: usize, rpc: Rpc, reply: &Reply) {
        let is_old = self.is_old_for(number, rpc);
        let server = &mut self.servers[number];
        server.update(|shown| shown.record_reply(rpc, reply));
        let (Some(term), Some(last)) = (rpc.term(), rpc.last()) else { return };
        if is_old || reply.success == Some(false) {
            return;
        }
        self.extensions.follows(number);
        if rpc.is_snapshot() {
            server.change = Some((CoverageFact::Installed, now()));
        }
        if server.last_index < last || (server.entries_term < term && !rpc.is_heartbeat()) {
            server.last_index = last;
            server.entries_term = term;
        }
        self.commit = self.commit.max(rpc.confirmed());
    }

    pub(crate) fn is_old_for(&self, number: usize, rpc: Rpc) -> bool {
        rpc.term().is_some_and(|term| term < self.servers[number].shown.term)
    }

    pub(crate) fn facts_of(&self, number: usize, event: CoverageFact) -> CoveragePoint {
        let moment = CoveragePoint::default().with(event);
        if !self.members.has_raft {
            return moment;
        }
        let server = &self.servers[number];
        let change = server.change.filter(|(_, at)| now() < *at + RECENT);
        let moment = moment
            .with(self.role_of(server))
            .with(change.map_or(CoverageFact::Unchanged, |(change, _)| change))
            .with(self.log_of(server))
            .with(server.snapshot.unwrap_or(CoverageFact::NoSnapshot));
        let moment = self.extensions.add_facts(number, moment);
        // A scenario disconnects a server just before it crashes it, so its links mean nothing at a
        // crash.
        if event == CoverageFact::Crash { moment } else { moment.with(self.links_of(number)) }
    }

    fn role_of(&self, server: &Server) -> CoverageFact {
        let has_committed = server.leadership.is_some_and(|(_, first)| first < server.shown.commit);
        match server.shown.role {
            Role::Follower => CoverageFact::Follows,
            Role::Candidate => CoverageFact::Campaigns,
            Role::Leader if server.shown.term < self.led_term => CoverageFact::LeadsInVain,
            Role::Leader if has_committed => CoverageFact::Leads,
            Role::Leader => CoverageFact::LeadsWithoutCommit,
        }
    }

    fn log_of(&self, server: &Server) -> CoverageFact {
        match server.last_index.cmp(&self.commit) {
            std::cmp::Ordering::Less => CoverageFact::Behind,
            std::cmp::Ordering::Equal => CoverageFact::Committed,
            _ if server.entries_term < self.led_term => CoverageFact::UncommittedOfOldTerm,
            _ => CoverageFact::Uncommitted,
        }
    }

    fn passes(&self, from: usize, to: usize) -> bool {
        self.servers[from].is_enabled[to] && !self.servers[from].is_cut[to]
    }

    fn links_of(&self, me: usize) -> CoverageFact {
        let peers = || (0..self.servers.len()).filter(|it| *it != me && self.servers[*it].is_up);
        let is_cut = |peer: usize| !self.passes(me, peer) && !self.passes(peer, me);
        if peers().any(|peer| self.passes(me, peer) != self.passes(peer, me)) {
            CoverageFact::OneWay
        } else if peers().any(is_cut) {
            if peers().all(is_cut) { CoverageFact::Isolated } else { CoverageFact::PartlyCut }
        } else if peers().count() + 1 < self.servers.len() {
            CoverageFact::PeerDown
        } else if peers().any(|one| peers().any(|other| one != other && !self.passes(one, other))) {
            CoverageFact::OthersCut
        } else {
            CoverageFact::Connected
        }
    }
}

impl Server {
    fn update(&mut self, act: impl FnOnce(&mut ShownState)) {
        let has_led = self.shown.role == Role::Leader;
        act(&mut self.shown);
        if has_led && self.shown.role != Role::Leader {
            self.change = Some((CoverageFact::Deposed, now()));
        }
    }
}
