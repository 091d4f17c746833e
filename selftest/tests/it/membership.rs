//! Part 5C fails unwritten work, and shows the voters. `../builds/mutants.rs` tests its mutants.

use std::collections::BTreeSet;
use std::sync::Arc;

use lab_extensions::TESTS;
use lab_harness::rules::Breach;
use lab_runner::TestRun;
use lab_tests::{Submission, Test};
use labapi::extensions::{Declined, Voters};
use labapi::{ApplyMsg, NotLeader, Persister, Raft, Started, State};
use labrpc::{ClientEnd, Service};
use labrt::channel::Sender;
use labrt_host::RunConfig;

use crate::common::{control, run_test, runner};

fn tests() -> impl Iterator<Item = &'static Test> {
    TESTS.iter().filter(|test| test.part == "5C" || test.name == "5R::changes")
}

fn run<R: Raft>(test: &Test) -> TestRun {
    run_test(test, Submission::of::<R>(), &RunConfig::virtual_time(1))
}

#[track_caller]
fn assert_each_test_finds<R: Raft>(breach: Breach) {
    for run in tests().map(run::<R>) {
        assert_eq!(run.breach(), Some(breach), "{}", run.text());
    }
}

/// The extended reference, with one piece missing. `GAP` is one of the constants below.
struct Unfinished<const GAP: u8>(extended_raft::Raft);

const NO_CHANGE_VOTERS: u8 = 0;
const IGNORES_TARGETS: u8 = 1;
const NO_VOTERS_AT: u8 = 2;
const IMPOSSIBLE_VOTERS: u8 = 3;

impl<const GAP: u8> Raft for Unfinished<GAP> {
    fn make(_: Vec<ClientEnd>, _: usize, _: Arc<Persister>, _: Sender<ApplyMsg>) -> Self {
        panic!("part 5C gives each server its founders")
    }

    fn make_with_voters(
        peers: Vec<ClientEnd>,
        me: usize,
        initial_voters: BTreeSet<usize>,
        persister: Arc<Persister>,
        apply: Sender<ApplyMsg>,
    ) -> Option<Self> {
        Raft::make_with_voters(peers, me, initial_voters, persister, apply).map(Self)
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

    fn snapshot(&self, index: u64, data: Vec<u8>) {
        self.0.snapshot(index, data);
    }

    fn kill(&self) {
        self.0.kill();
    }

    fn change_voters(&self, target: BTreeSet<usize>) -> Result<(), Declined> {
        match GAP {
            NO_CHANGE_VOTERS => Err(Declined::Unsupported),
            IGNORES_TARGETS => Ok(()),
            _ => self.0.change_voters(target),
        }
    }

    fn voters_at(&self, index: u64) -> Option<Voters> {
        match GAP {
            NO_VOTERS_AT => None,
            IMPOSSIBLE_VOTERS => Some((0..100).chain([usize::MAX]).collect::<BTreeSet<_>>().into()),
            _ => self.0.voters_at(index),
        }
    }
}

#[test]
fn each_missing_method_is_not_written_yet() {
    assert_each_test_finds::<raft::Raft>(Breach::NOT_WRITTEN);
    assert_each_test_finds::<Unfinished<NO_CHANGE_VOTERS>>(Breach::NOT_WRITTEN);
    assert_each_test_finds::<Unfinished<NO_VOTERS_AT>>(Breach::NOT_WRITTEN);
}

#[test]
fn a_leader_that_only_says_yes_passes_no_test() {
    assert_each_test_finds::<Unfinished<IGNORES_TARGETS>>(Breach::GOAL_NOT_SETTLED);
}

#[test]
fn servers_that_do_not_exist_get_a_failure_and_a_picture() {
    let test = tests().next().expect("a test");
    let config = RunConfig::virtual_time(1);
    let submission = Submission::of::<Unfinished<IMPOSSIBLE_VOTERS>>();
    let (run, picture) = runner(test, submission, &config).run_with_picture();
    assert_eq!(run.breach(), Some(Breach::VOTERS_UNKNOWN), "{}", run.text());
    assert!(picture.failure.contains("\nvoters  {0, 1, 2} at the start"), "{}", picture.failure);
}

#[test]
fn the_picture_shows_who_votes_at_each_moment() {
    let test = tests().find(|test| test.name == "5C::grow_and_shrink").expect("a test");
    let config = RunConfig::virtual_time(1);
    let submission = Submission::of::<extended_raft::Raft>();
    let (_, picture) = control(test, submission, &config).run_with_picture();
    let of = |lane| {
        picture.events.iter().filter(move |event| event.lane == lane).map(|event| &event.now)
    };
    let spare_times = |lane| of(lane).filter_map(|now| now.is_spare).collect::<Vec<_>>();
    assert_eq!(spare_times(0), [false, true], "a founder leaves");
    assert_eq!(spare_times(3), [true, false, true, false], "a spare joins twice");
    assert_eq!(of(4).filter_map(|now| now.voters.as_deref()).next_back(), Some("{2, 3, 4}"));
}
