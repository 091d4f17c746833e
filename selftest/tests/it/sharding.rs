//! The battery accepts the reference of part 4, and explains the failures of broken clerks.

use std::sync::Arc;

use lab_report::Verdict;
use lab_runner::TestRun;
use lab_tests::{Submission, TESTS, Test};
use labapi::{Config, Controller, CtrlerClerk, Directory, GroupId, Groups, ShardKvClerk};
use labrpc::ClientEnd;
use labrt_host::RunConfig;

use crate::common::{is_in_lab, run_test, runner};

fn with_clerks<A: CtrlerClerk, K: ShardKvClerk>() -> Submission {
    Submission::of::<::raft::Raft>()
        .with_ctrler::<shardctrler::CtrlerServer, A>()
        .with_shardkv::<shardkv::ShardKvServer, K>()
}

fn test(name: &str) -> &'static Test {
    TESTS.iter().find(|test| test.name == name).expect("a test of the table")
}

fn run(name: &str, submission: Submission) -> TestRun {
    run_test(test(name), submission, &RunConfig::virtual_time(1))
}

/// Sends each append of the first key twice, as two requests.
struct Doubling(shardkv::Clerk);

impl ShardKvClerk for Doubling {
    fn make(controller: Arc<dyn Controller>, directory: Arc<dyn Directory>) -> Self {
        Self(shardkv::Clerk::make(controller, directory))
    }

    fn get(&mut self, key: &str) -> String {
        self.0.get(key)
    }

    fn put(&mut self, key: &str, value: &str) {
        self.0.put(key, value);
    }

    fn append(&mut self, key: &str, value: &str) {
        (0..if key == "d0" { 2 } else { 1 }).for_each(|_| self.0.append(key, value));
    }
}

/// A controller clerk that drops each request to move a shard.
struct Immovable(shardctrler::Clerk);

impl CtrlerClerk for Immovable {
    fn make(servers: Vec<ClientEnd>) -> Self {
        Self(shardctrler::Clerk::make(servers))
    }

    fn query(&mut self, number: Option<u64>) -> Config {
        self.0.query(number)
    }

    fn join(&mut self, groups: Groups) {
        self.0.join(groups);
    }

    fn leave(&mut self, groups: &[GroupId]) {
        self.0.leave(groups);
    }

    fn move_shard(&mut self, _shard: usize, _group: GroupId) {}
}

#[test]
fn a_seed_repeats_a_run_of_several_groups() {
    for name in ["4B::unreliable2", "4X::repeated_transfers", "4R::controller"] {
        let runs = [(); 2].map(|()| run(name, with_clerks::<shardctrler::Clerk, shardkv::Clerk>()));
        assert_eq!(runs[0].verdict(), Verdict::Pass, "{}", runs[0].text());
        assert_eq!(runs[0].event_hash, runs[1].event_hash, "{name} took other steps");
    }
}

#[test]
fn a_mistake_in_the_controller_costs_nothing_in_the_groups() {
    let submission = with_clerks::<Immovable, shardkv::Clerk>();
    let failed = run("4A::moves", submission);
    let headline = "4A::moves FAIL  a query misses a change that had finished before it\n";
    assert!(failed.text().starts_with(headline), "{}", failed.text());
    assert_eq!(run("4B::join_leave", submission).verdict(), Verdict::Pass);
}

#[test]
fn a_submission_without_part_4_passes_none_of_its_tests() {
    for test in TESTS.iter().filter(|test| is_in_lab(test, '4')) {
        let run = run(test.name, Submission::of::<::raft::Raft>());
        assert_eq!(run.verdict(), Verdict::Fail, "{}", run.text());
        assert!(run.text().contains("this battery was built without a shard"), "{}", run.text());
    }
}

#[test]
fn the_text_and_the_picture_of_a_doubled_value_show_the_path_of_its_shard() {
    let (run, picture) = runner(
        test("4B::join_leave"),
        with_clerks::<shardctrler::Clerk, Doubling>(),
        &RunConfig::virtual_time(1),
    )
    .run_with_picture();
    assert!(
        run.text().starts_with("4B::join_leave FAIL  a write takes effect twice\n"),
        "{}",
        run.text()
    );
    assert_eq!(run.guesses(), ["M7"], "the clerk has changed its request");

    let names: Vec<&str> = picture.groups.iter().map(|group| group.name.as_str()).collect();
    assert_eq!(names, ["group 100", "group 101"]);
    assert!(picture.events.iter().any(|event| event.between_groups), "no transfer is shown");
    let path = picture.shards.and_then(|shards| shards.path).expect("a path");
    assert_eq!((path.shard, path.key.as_str()), (0, "d0"));
    let has = |text: &str| path.steps.iter().any(|step| step.words.contains(text));
    assert!(has("group 100 answers append `x 0 10 y` of client 0"), "{path:?}");
    assert!(has("configuration 3 moves it from group 100 to group 101"), "{path:?}");
    assert!(path.lines().iter().all(|line| run.text().contains(line)), "{}", run.text());
}
