//! Tests of the grouping into causes. No exit code and no cause may depend on the text of a
//! failure.

use std::sync::Arc;

use lab_harness::rules::Breach;
use lab_record::RunSummary;
use lab_report::{Minor, MinorKind, Verdict};
use lab_runner::{Battery, Runner, Settings};
use lab_tests::{Submission, TESTS};
use labapi::{ApplyMsg, NotLeader, Persister, Raft, Started, State};
use labrpc::{ClientEnd, Service};
use labrt::channel::Sender;
use labrt_host::RunConfig;

use super::*;

/// A server that sends nothing. With `LEADS`, it claims to lead and panics at its first command.
/// Otherwise it never leads.
struct Silent<const LEADS: bool>;

impl<const LEADS: bool> Raft for Silent<LEADS> {
    fn make(_: Vec<ClientEnd>, _: usize, _: Arc<Persister>, _: Sender<ApplyMsg>) -> Self {
        Self
    }

    fn services(&self) -> Vec<Service> {
        Vec::new()
    }

    fn start(&self, _: Vec<u8>) -> Result<Started, NotLeader> {
        assert!(!LEADS, "it has no log");
        Err(NotLeader)
    }

    fn state(&self) -> State {
        State { is_leader: LEADS, term: 1 }
    }

    fn snapshot(&self, _: u64, _: Vec<u8>) {}

    fn kill(&self) {}
}

type Run = (&'static Test, u64, Failure);

fn real_failures() -> Vec<Run> {
    let names =
        ["2A::re_election", "2B::basic_agree", "2R::single_server", "2R::faults", "2R::wide_world"];
    let submissions = [Submission::of::<Silent<false>>(), Submission::of::<Silent<true>>()];
    let mut runs = Vec::new();
    for test in TESTS.iter().filter(|test| names.contains(&test.name)) {
        for (seed, submission) in (1..=12).zip(submissions.into_iter().cycle()) {
            let config = &RunConfig::virtual_time(seed);
            let battery = Battery::new(TESTS);
            let run =
                Runner { battery, test, submission, config, settings: Settings::default() }.run();
            runs.push((test, seed, run.failure().expect("it fails each test").clone()));
        }
    }
    runs
}

/// The exit code, and each cause with its severity, its example and its members.
fn decisions(runs: &[Run]) -> (u8, Vec<(Severity, Vec<String>)>) {
    let mut tally = Tally::default();
    for (test, seed, failure) in runs {
        let summary = RunSummary::not_passed(failure.clone());
        tally.add(test, *seed, WorkerResult::Finished(Box::new(summary)));
    }
    let name =
        |run: &&FailedRun| format!("{}, seed {}, {} runs", run.test.name, run.seed, run.count);
    let mut causes = Vec::new();
    for Cause { severity, example, members, other_symptoms } in tally.causes() {
        let runs = [example].iter().chain(&members).chain(&other_symptoms).map(name).collect();
        causes.push((severity, runs));
    }
    (tally.exit_code(), causes)
}

#[test]
fn scrambled_sentences_change_no_exit_code_and_no_cause() {
    let runs = real_failures();
    let mut scrambled = runs.clone();
    let mut count = 0;
    for (.., failure) in &mut scrambled {
        failure.change_sentences(|sentence| {
            count += 1;
            *sentence = format!("{count} {}", "x".repeat(count % 89));
        });
    }
    assert_eq!(decisions(&runs), decisions(&scrambled));

    let mut exit_codes = BTreeSet::new();
    for (run, other) in runs.chunks(1).zip(scrambled.chunks(1)) {
        assert_eq!(decisions(run), decisions(other));
        exit_codes.insert(decisions(run).0);
    }
    assert!(exit_codes.contains(&PASSED) && exit_codes.len() > 1, "all are alike: {exit_codes:?}");
}

#[test]
fn a_defect_that_is_both_a_bug_and_a_risk_is_listed_once() {
    let cause_count = |line_of_risk: &str| {
        let harm = |line: &str| Failure {
            wrong_write: Some(line.to_owned()),
            ..Failure::new("", Verdict::Fail, "").with_kind(Breach::DIFFERENT_COMMANDS.kind())
        };
        let minor = Minor { kind: MinorKind::Scripted, rules: Vec::new(), risk: String::new() };
        let risk = Failure { minor: Some(minor), ..harm(line_of_risk) };
        let test = |name| TESTS.iter().find(|test| test.name == name).expect("a test");
        let runs = [(test("2B::rejoin"), 1, harm("raft/log.go:7")), (test("2X::vouched"), 1, risk)];
        decisions(&runs).1.len()
    };
    assert_eq!([cause_count("raft/log.go:7"), cause_count("raft/log.go:9")], [1, 2]);
}

#[test]
fn a_panic_among_real_servers_and_against_scripted_peers_is_listed_once() {
    let cause_count = |line_of_risk: &str| {
        let panic = |line: &str| Failure {
            panicked_at: Some(line.to_owned()),
            ..Failure::new("", Verdict::Fail, "").with_kind(FailureKind::Panic)
        };
        let minor = Minor { kind: MinorKind::Scripted, rules: Vec::new(), risk: String::new() };
        let risk = Failure { minor: Some(minor), ..panic(line_of_risk) };
        let test = |name| TESTS.iter().find(|test| test.name == name).expect("a test");
        let runs =
            [(test("2B::rejoin"), 1, panic("raft/log.go:7")), (test("2X::vouched"), 1, risk)];
        decisions(&runs).1.len()
    };
    assert_eq!([cause_count("raft/log.go:7"), cause_count("raft/log.go:9")], [1, 2]);
}

#[test]
fn a_risk_among_real_servers_comes_before_one_against_scripted_peers() {
    let risk = |name: &str, breach: Breach, kind| {
        let test = TESTS.iter().find(|test| test.name == name).expect("a test");
        let minor = Some(Minor { kind, rules: Vec::new(), risk: String::new() });
        let failure = Failure::new(name, Verdict::Fail, "").with_kind(breach.kind());
        (test, 1, Failure { minor, is_safety: true, ..failure })
    };
    let first = |vouched_case, storm_case| {
        let runs = [
            risk("2X::vouched", Breach::APPLIED_UNVERIFIED, vouched_case),
            risk("2X::storm", Breach::TWO_VOTES, storm_case),
        ];
        decisions(&runs).1[0].1[0].clone()
    };
    assert!(first(MinorKind::Scripted, MinorKind::Latent).starts_with("2X::storm"));
    assert!(first(MinorKind::Latent, MinorKind::Scripted).starts_with("2X::vouched"));
}
