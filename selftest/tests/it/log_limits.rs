//! The randomized tests with snapshots check the size of the logs after their faults have ended.

use std::sync::Arc;

use lab_harness::Approach;
use lab_harness::rules::Breach;
use lab_report::Verdict;
use lab_tests::{Submission, TESTS};
use labapi::{ApplyMsg, Controller, Directory, GroupId, NotLeader, Persister, Started, State};
use labrpc::{ClientEnd, Service};
use labrt::channel::Sender;
use labrt_host::RunConfig;

use crate::common::run_test;

/// The reference, but it makes no snapshot.
struct Untrimmed<S>(S);

impl labapi::Raft for Untrimmed<raft::Raft> {
    fn make(peers: Vec<ClientEnd>, me: usize, disk: Arc<Persister>, to: Sender<ApplyMsg>) -> Self {
        Self(raft::Raft::make(peers, me, disk, to))
    }
    fn services(&self) -> Vec<Service> {
        self.0.services()
    }
    fn start(&self, command: Vec<u8>) -> Result<Started, NotLeader> {
        self.0.start(command)
    }
    fn state(&self) -> State {
        self.0.state()
    }
    fn snapshot(&self, _: u64, _: Vec<u8>) {}
    fn kill(&self) {
        self.0.kill();
    }
}

impl labapi::KvServer for Untrimmed<kvraft::KvServer> {
    fn make(peers: Vec<ClientEnd>, me: usize, disk: Arc<Persister>, _: Option<usize>) -> Self {
        Self(kvraft::KvServer::make(peers, me, disk, None))
    }
    fn services(&self) -> Vec<Service> {
        self.0.services()
    }
    fn state(&self) -> State {
        self.0.state()
    }
    fn kill(&self) {
        self.0.kill();
    }
}

impl labapi::ShardKvServer for Untrimmed<shardkv::ShardKvServer> {
    fn make(
        peers: Vec<ClientEnd>,
        me: usize,
        disk: Arc<Persister>,
        _: Option<usize>,
        group: GroupId,
        controller: Arc<dyn Controller>,
        directory: Arc<dyn Directory>,
    ) -> Self {
        Self(shardkv::ShardKvServer::make(peers, me, disk, None, group, controller, directory))
    }
    fn services(&self) -> Vec<Service> {
        self.0.services()
    }
    fn state(&self) -> State {
        self.0.state()
    }
    fn kill(&self) {
        self.0.kill();
    }
}

fn reference() -> Submission {
    Submission::of::<raft::Raft>()
        .with_kv::<kvraft::KvServer, kvraft::Clerk>()
        .with_ctrler::<shardctrler::CtrlerServer, shardctrler::Clerk>()
        .with_shardkv::<shardkv::ShardKvServer, shardkv::Clerk>()
}

/// `untrimmed` must fail the test `name` with `breach`, and the reference must pass it.
#[track_caller]
fn assert_names(name: &str, untrimmed: Submission, breach: Breach) {
    let test = TESTS.iter().find(|test| test.name == name).expect("a test of the table");
    let run = |submission, trials| {
        let test = test.with_approach(Approach::Random { trials });
        run_test(&test, submission, &RunConfig::virtual_time(1))
    };
    let failed = run(untrimmed, 40);
    assert_eq!(failed.breach(), Some(breach), "{}", failed.text());
    let passed = run(reference(), 8);
    assert_eq!(passed.verdict(), Verdict::Pass, "{}", passed.text());
}

#[test]
fn a_raft_that_keeps_its_log_is_named() {
    let untrimmed = Submission::of::<Untrimmed<raft::Raft>>();
    assert_names("2R::faults_with_snapshots", untrimmed, Breach::LOG_TOO_LARGE);
}

#[test]
fn a_service_that_keeps_its_log_is_named() {
    let untrimmed = reference().with_kv::<Untrimmed<kvraft::KvServer>, kvraft::Clerk>();
    assert_names("3R::faults_with_snapshots", untrimmed, Breach::LOG_NOT_TRIMMED);
}

#[test]
fn a_group_that_keeps_its_log_is_named() {
    let untrimmed = reference().with_shardkv::<Untrimmed<shardkv::ShardKvServer>, shardkv::Clerk>();
    assert_names("4R::moves_with_snapshots", untrimmed, Breach::LOG_NOT_TRIMMED);
    assert_names("4R::whole_system", untrimmed, Breach::LOG_NOT_TRIMMED);
}
