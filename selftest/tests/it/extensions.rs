//! Lab 5 passes its reference, and fails unwritten work. `../builds/mutants.rs` tests its mutants.

use std::collections::BTreeSet;
use std::sync::Arc;

use lab_extensions::TESTS;
use lab_harness::Approach;
use lab_harness::rules::Breach;
use lab_picture::Kind;
use lab_report::Verdict;
use lab_runner::TestRun;
use lab_tests::{Submission, Test};
use labapi::extensions::Declined;
use labapi::{ApplyMsg, NotLeader, Persister, Raft, Started, State};
use labrpc::{ClientEnd, Service};
use labrt::channel::Sender;
use labrt_host::RunConfig;

use crate::common::{control, run_test};

fn tests_of(part: &str) -> impl Iterator<Item = &'static Test> {
    TESTS.iter().filter(move |test| test.part == part)
}

fn run<R: Raft>(test: &Test) -> TestRun {
    run_test(test, Submission::of::<R>(), &RunConfig::virtual_time(1))
}

#[test]
fn the_extended_reference_passes_with_its_invariants_and_without_a_note() {
    for test in TESTS {
        let test = match test.approach {
            Approach::Random { .. } => test.with_approach(Approach::Random { trials: 2 }),
            _ => *test,
        };
        let run = run::<extended_raft::Raft>(&test);
        assert_eq!((run.verdict(), &run.notes), (Verdict::Pass, &vec![]), "{}", run.text());
    }
}

#[test]
fn a_raft_of_lab_2_fails_each_test_of_5a_and_learns_why() {
    for run in tests_of("5A").map(run::<raft::Raft>) {
        assert_eq!(
            (run.verdict(), run.guesses().first()),
            (Verdict::Fail, Some(&"Q1")),
            "{}",
            run.text()
        );
        assert!(run.text().contains("a higher term deposes the leader"), "{}", run.text());
    }
}

#[test]
fn a_raft_of_lab_2_has_not_written_5b_yet() {
    for run in tests_of("5B").map(run::<raft::Raft>) {
        assert_eq!(run.verdict(), Verdict::Fail, "{}", run.text());
        assert!(
            run.text().contains("not written yet") && run.guesses().is_empty(),
            "{}",
            run.text()
        );
    }
}

#[test]
fn an_unwritten_method_follows_from_no_other_mistake() {
    let runs: Vec<_> = tests_of("5A").chain(tests_of("5B")).map(run::<raft::Raft>).collect();
    let failures: Vec<_> = runs.iter().filter_map(|run| run.failure()).collect();
    let causes = lab_report::causes(&failures, |_| ());
    assert_eq!(causes.iter().map(|cause| cause.members.len()).collect::<Vec<_>>(), [4, 5]);
}

/// A Raft of part 5A that only pretends to have the methods of 5B. Each read returns `INDEX`.
struct Pretender<const INDEX: u64>(extended_raft::Raft);

/// With this `INDEX`, each read is declined.
const DECLINES: u64 = 1;

impl<const INDEX: u64> Raft for Pretender<INDEX> {
    fn make(
        peers: Vec<ClientEnd>,
        me: usize,
        persister: Arc<Persister>,
        apply: Sender<ApplyMsg>,
    ) -> Self {
        Self(Raft::make(peers, me, persister, apply))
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

    fn transfer_leadership(&self, _: usize) -> Result<(), Declined> {
        Ok(())
    }

    fn confirm_read(&self) -> Result<u64, Declined> {
        if INDEX == DECLINES { Err(Declined::Busy) } else { Ok(INDEX) }
    }
}

#[test]
fn constant_answers_pass_no_test_of_5b() {
    for test in tests_of("5B") {
        for (run, read_breach) in [
            (run::<Pretender<0>>(test), Breach::STALE_READ_INDEX),
            (run::<Pretender<DECLINES>>(test), Breach::READ_NOT_CONFIRMED),
            (run::<Pretender<{ u64::MAX }>>(test), Breach::READ_INDEX_NOT_DELIVERED),
        ] {
            let breach =
                if test.rules[0].starts_with('T') { Breach::TRANSFER_FAILS } else { read_breach };
            assert_eq!(run.breach(), Some(breach), "{}", run.text());
        }
    }
}

#[test]
fn the_picture_shows_pre_votes_transfers_and_reads() {
    let test = TESTS.iter().find(|test| test.name == "5B::deposed_reader").expect("a test");
    let config = RunConfig::virtual_time(1);
    let submission = Submission::of::<extended_raft::Raft>();
    let (_, picture) = control(test, submission, &config).run_with_picture();
    let is_shown = |text: &str| {
        picture.events.iter().any(|it| it.kind == Kind::Step && it.words.starts_with(text))
    };
    for text in [
        "asks for pre-votes",
        "would not vote",
        "is asked to hand over",
        "calls timeout_now",
        "gets a read",
        "confirms a read",
    ] {
        assert!(is_shown(text), "the picture hides `{text}`");
    }
    assert!(!is_shown("declines a read"), "these would crowd out the other events");
    assert!(!is_shown("says: leads"), "its messages have always shown that before");
}

#[test]
fn each_part_has_a_points_file_with_exactly_its_tests() {
    for part in TESTS.iter().map(|test| test.part).collect::<BTreeSet<_>>() {
        let path = format!("{}/../tests/extensions/points/{part}.toml", env!("CARGO_MANIFEST_DIR"));
        let file: toml::Table = std::fs::read_to_string(&path).expect(&path).parse().expect("TOML");
        let listed = file["part"][part]["tests"].as_table().expect("tests").keys();
        assert_eq!(
            listed.map(|test| format!("{part}::{test}")).collect::<BTreeSet<_>>(),
            tests_of(part).map(|test| test.name.to_owned()).collect()
        );
    }
}
