//! A client of the controller: a clerk on its own machine.

use std::time::Duration;

use lab_rules::g_controller::Change;
use lab_rules::{Act, Breach, Moment, Violation, seconds};
use labapi::{Config, CtrlerClerk, GroupId, Groups};
use labrpc::ClientEnd;
use labrt::channel::bounded;
use labrt_host::{Machine, now};
use rand::seq::SliceRandom;

use super::cluster::CtrlerCluster;
use crate::core::events::{ClientRequest, Event};

/// The default time limit for one request. A test that denies the controller a majority for half
/// this time sets another limit.
const REQUEST_LIMIT: Duration = Duration::from_secs(30);

/// A client of the controller. It records each request, and checks each answer.
pub struct Admin {
    /// The number by which failure messages name the client.
    pub number: usize,
    /// The limit for each request.
    #[doc(hidden)]
    pub limit: Duration,
    machine: Machine,
    /// `None` only during a request.
    clerk: Option<Box<dyn CtrlerClerk>>,
    cluster: CtrlerCluster,
    join_count: usize,
}

impl CtrlerCluster {
    /// Makes a client that reaches all servers. Its clerk gets their ends in random order.
    pub fn admin(&self) -> Admin {
        let (number, machine) = self.add_client();
        let end = |server| {
            let name = self.admin_end_name(number, server);
            self.network().make_end_on(&machine, &name, self.name(server))
        };
        let mut ends: Vec<ClientEnd> = self.all().map(end).collect();
        self.with_random(|random| ends.shuffle(random));
        let make_clerk = self.shared.kind.submission.make_clerk;
        let clerk = Some(self.construct(&machine, move || make_clerk(ends)));
        self.connect_admin(number, &self.everyone());
        Admin { number, limit: REQUEST_LIMIT, machine, clerk, cluster: self.clone(), join_count: 0 }
    }

    fn admin_end_name(&self, client: usize, server: usize) -> String {
        format!("client {client} -> {}", self.name(server))
    }

    /// Lets client `number` reach only these servers.
    pub fn connect_admin(&self, number: usize, to: &[usize]) {
        for server in self.all() {
            self.network().enable(&self.admin_end_name(number, server), to.contains(&server));
        }
    }

    /// Reads all configurations again, and checks them. The changes so far must explain them, and
    /// each join and leave must have balanced the shards with the fewest moves.
    pub fn check_configs(&self) {
        let mut admin = self.admin();
        let latest = admin.query(None).number;
        for number in 0..=latest {
            admin.query(Some(number));
        }
        let violations = self.shared.kind.history.lock().violations();
        violations.into_iter().for_each(|violation| self.check(Err(violation)));
    }
}

impl Admin {
    /// Reads the configuration with this number, or the latest one.
    pub fn query(&mut self, number: Option<u64>) -> Config {
        let called = self.cluster.shared.kind.history.lock().next_moment();
        let config = self.request(ClientRequest::Query(number), move |clerk| clerk.query(number));
        self.record_answer(&format!("got configuration {}", config.number));
        let history = &self.cluster.shared.kind.history;
        let check = history.lock().end_query(called, number, &config, now());
        let answer = Act::Answer { client: self.number, until: now() };
        self.cluster.check(check.map_err(|violation| violation.by(answer)));
        config
    }

    /// Adds groups with made-up server names. A group that joins again gets different names.
    pub fn join(&mut self, groups: &[GroupId]) {
        self.join_count += 1;
        let names = |group| ["z", "a", "m"].map(|it| format!("{it}{group}.{}", self.join_count));
        let groups = groups.iter().map(|group| (*group, names(group).to_vec()));
        self.join_with(groups.collect());
    }

    /// Adds groups with these servers.
    pub fn join_with(&mut self, groups: Groups) {
        self.change(Change::Join(groups));
    }

    /// Removes groups.
    pub fn leave(&mut self, groups: &[GroupId]) {
        self.change(Change::Leave(groups.to_vec()));
    }

    /// Gives a shard to a group.
    pub fn move_shard(&mut self, shard: usize, group: GroupId) {
        self.change(Change::Move { shard, group });
    }

    fn change(&mut self, change: Change) {
        let place = self.cluster.shared.kind.history.lock().begin_change(change.clone());
        self.request(ClientRequest::Other(change.to_string()), move |clerk| match change {
            Change::Join(groups) => clerk.join(groups),
            Change::Leave(groups) => clerk.leave(&groups),
            Change::Move { shard, group } => clerk.move_shard(shard, group),
        });
        self.record_answer("done");
        let answer = Act::Answer { client: self.number, until: now() };
        self.cluster.shared.kind.history.lock().end_change(place, answer);
    }

    fn request<T: Send + 'static>(
        &mut self,
        request: ClientRequest,
        call: impl FnOnce(&mut dyn CtrlerClerk) -> T + Send + 'static,
    ) -> T {
        let mut clerk = self.clerk.take().expect("a client makes one request at a time");
        self.cluster.referee().emit(|| Event::Calls(self.number, request.clone()));
        // Keep one sender here, so that the channel stays open. If the clerk panics, this thread
        // then waits until the run ends.
        let (sender, done) = bounded(1);
        let clerk_sender = sender.clone();
        let called = now();
        self.cluster.referee.attempts.lock().begin(self.number, self.machine.id(), called);
        self.machine.dispatch("operation", move || {
            let answer = call(&mut *clerk);
            let _ = clerk_sender.send((clerk, answer));
        });
        let Ok((clerk, answer)) = done.recv_timeout(self.limit) else {
            let hangs = Violation::new(
                Breach::CONTROLLER_HANGS,
                format!("every request to end in under {}", seconds(self.limit)),
                format!(
                    "client {} has waited since {} for `{request}`",
                    self.number,
                    seconds(called)
                ),
            );
            let hangs = hangs.recalling([Moment::Client(self.number, called)]);
            self.cluster.fail_with(hangs.within(self.limit))
        };
        self.clerk = Some(clerk);
        answer
    }

    fn record_answer(&self, text: &str) {
        self.cluster.referee().emit(|| Event::Returns(self.number, text.to_owned()));
    }
}
