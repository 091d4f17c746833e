//! A run reports only the coverage points that it reaches, and fault schedules reach the rare ones.

use lab_harness::Approach;
use lab_harness::cluster::{Lab, Net};
use lab_harness::random::wide::{self, TrialKind};
use lab_record::coverage::CoverageFact::{self, *};
use lab_record::coverage::{Coverage, CoveragePoint};
use lab_report::Verdict;
use lab_runner::{Runner, Settings, TestRun};
use lab_tests::{Submission, TESTS, Test};
use labrt_host::RunConfig;

use crate::common::runner;

const LAB_5_PHASES: &[CoverageFact] = &[
    ReadWaits,
    HandsOver,
    TakesOver,
    AddsVoter,
    RemovesPeer,
    RemovesItself,
    NonVoter,
    OutdatedVoters,
];

fn run_measuring(test: &Test, submission: Submission, measures_coverage: bool) -> TestRun {
    let settings = Settings { measures_coverage, ..Settings::default() };
    Runner { settings, ..runner(test, submission, &RunConfig::virtual_time(1)) }.run()
}

fn run(scenario: fn(&Lab), trials: u32, measures_coverage: bool) -> TestRun {
    let reference = Submission::of::<raft::Raft>()
        .with_kv::<kvraft::KvServer, kvraft::Clerk>()
        .with_shardkv::<shardkv::ShardKvServer, shardkv::Clerk>();
    let wide =
        TESTS.iter().find(|test| test.name == "4R::wide_world").expect("a test of the table");
    let test = Test { scenario, crates: &[], ..*wide };
    let test = test.with_approach(Approach::Random { trials });
    let run = run_measuring(&test, reference, measures_coverage);
    assert_eq!(run.verdict(), Verdict::Pass, "{}", run.text());
    run
}

fn measure(scenario: fn(&Lab), trials: u32) -> Coverage {
    run(scenario, trials, true).coverage.expect("the test measures its situations")
}

fn count(coverage: &Coverage, point: &[CoverageFact]) -> u64 {
    let point = CoveragePoint::from_iter(point.iter().copied());
    coverage.reached.get(&point).copied().unwrap_or_default()
}

fn has(coverage: &Coverage, fact: CoverageFact) -> bool {
    coverage.reached.keys().any(|point| point.facts().any(|other| other == fact))
}

fn calm(lab: &Lab) {
    lab.cluster(3, Net::Reliable).agree_times(2, 3);
}

fn one_cut_and_a_restart(lab: &Lab) {
    let cluster = lab.cluster(3, Net::Reliable);
    cluster.agree(3);
    let leader = cluster.check_one_leader();
    let [cut_off, other] = cluster.next_servers(leader);
    cluster.cut(leader, cut_off);
    cluster.cut(cut_off, leader);
    cluster.agree(2);
    cluster.network().mend_all();
    cluster.restart(other);
    cluster.agree(3);
}

#[test]
fn a_calm_run_has_no_fault_among_its_coverage_points() {
    let coverage = measure(calm, 3);
    assert_eq!((coverage.trial_count, count(&coverage, &[Entries, Follows, Connected])), (3, 3));
    for fault in [Crash, Restarted, PartlyCut, OthersCut, PeerDown, Isolated, Snapshot, NoClient] {
        assert!(!has(&coverage, fault), "a calm run says that {}", fault.words());
    }
    for phase in LAB_5_PHASES.iter().chain(&[PreVoting, Voter]) {
        assert!(!has(&coverage, *phase), "a run of lab 2 says that {}", phase.words());
    }
}

#[test]
fn each_server_has_its_own_view_of_a_fault() {
    let coverage = measure(one_cut_and_a_restart, 1);
    assert_eq!(count(&coverage, &[Reply, Leads, PartlyCut]), 1);
    assert_eq!(count(&coverage, &[Entries, Follows, OthersCut]), 1);
    assert_eq!(count(&coverage, &[Follows, Restarted, Connected]), 1);
    assert!(!has(&coverage, Isolated));
    let missed = coverage.missed_pairs();
    assert!(missed.contains(&CoveragePoint::from_iter([Restarted, PartlyCut])));
    assert!(!missed.contains(&CoveragePoint::from_iter([Leads, PartlyCut])));
}

#[test]
fn the_meter_changes_no_step() {
    let [plain, measured] = [false, true].map(|measures| run(wide::run_service, 3, measures));
    assert!(plain.coverage.is_none() && measured.coverage.is_some());
    assert_eq!(plain.event_hash, measured.event_hash);
}

/// Checks that each coverage point occurs in at least as many of the `trials` as `floors` demands.
#[track_caller]
fn assert_reaches(scenario: fn(&Lab), trials: u32, floors: &[(&[CoverageFact], u64)]) {
    let coverage = measure(scenario, trials);
    for (point, floor) in floors {
        let count = count(&coverage, point);
        assert!(*floor <= count, "{count} of {trials} trials reach {point:?}");
    }
}

fn scenario_of(name: &str) -> fn(&Lab) {
    TESTS.iter().find(|test| test.name == name).expect("a test of the table").scenario
}

#[test]
fn clusters_reach_the_rare_states_of_raft() {
    assert_reaches(
        scenario_of("2R::faults_with_snapshots"),
        100,
        &[
            (&[Leads, LeadsAgain], 50),
            (&[VoteRequest, Deposed], 30),
            (&[OldReply, Campaigns], 7),
            (&[OldReply, LeadsAgain], 9),
            (&[Reply, LeadsWithoutCommit, UncommittedOfOldTerm], 35),
            (&[Entries, UncommittedOfOldTerm], 40),
            (&[OldRequest, Follows], 30),
            (&[Entries, Installed], 40),
            (&[Snapshot, UncommittedOfOldTerm], 15),
            (&[Restarted, RecentSnapshot], 40),
        ],
    );
}

#[test]
fn scripted_peers_reach_the_rare_states_of_a_follower() {
    assert_reaches(
        scenario_of("2R::scripted_with_snapshots"),
        100,
        &[
            (&[VoteRequest, Restarted], 35),
            (&[OldRequest, Follows], 70),
            (&[Entries, Installed], 50),
        ],
    );
}

#[test]
fn clients_reach_the_rare_states_of_a_service() {
    assert_reaches(
        scenario_of("3R::faults"),
        100,
        &[
            (&[LeadsAgain, Uncommitted, Writers], 25),
            (&[ClientRequest, LeadsInVain], 20),
            (&[RepeatedRequest, Leads], 8),
        ],
    );
}

#[test]
fn schedules_bring_clients_to_former_leaders() {
    assert_reaches(
        |lab| wide::run_service_as(lab, TrialKind::Schedules),
        60,
        &[
            (&[ClientRequest, LeadsInVain, PartlyCut], 8),
            (&[RepeatedRequest, Leads, Uncommitted], 20),
            (&[ClientRequest, LeadsWithoutCommit, Installed], 2),
        ],
    );
}

#[test]
fn schedules_bring_faults_to_open_moves() {
    assert_reaches(
        |lab| wide::run_shards_as(lab, TrialKind::Schedules),
        30,
        &[
            (&[ClientRequest, LeadsWithoutCommit, GetsBack], 4),
            (&[Restarted, SnapshotBeforeConfig, GetsBack], 7),
            (&[NoClient, Gives, FurtherConfig], 9),
        ],
    );
}

#[test]
fn each_phase_of_lab_5_meets_the_events_of_the_other_features() {
    const TRIALS: u32 = 48;
    let changes = lab_extensions::TESTS.iter().find(|test| test.name == "5R::changes");
    let test = changes.expect("a test of the table");
    let test = test.with_approach(Approach::Random { trials: TRIALS });
    let run = run_measuring(&test, Submission::of::<extended_raft::Raft>(), true);
    assert_eq!(run.verdict(), Verdict::Pass, "{}", run.text());
    let coverage = run.coverage.expect("the test measures its coverage");

    let events = [ReadCall, TransferCall, ChangeCall, VoteRequest, Snapshot, Crash];
    let pairs = LAB_5_PHASES.iter().flat_map(|phase| events.map(|event| vec![*phase, event]));
    // These two are not demanded. The reference sends a heartbeat before a snapshot, and that ends
    // the waiting reads. Only leaders are given a target configuration.
    let unlikely = [vec![ReadWaits, Snapshot], vec![NonVoter, ChangeCall]];
    let further = [
        vec![PreVoting, Snapshot],
        vec![PreVoting, ReadCall],
        vec![PreVoting, TakesOver],
        vec![ReadCall, LeadsInVain, RemovesItself],
        vec![ReadCall, LeadsInVain, HandsOver],
    ];
    let mut missed: Vec<_> = pairs.chain(further).collect();
    missed.retain(|point| !unlikely.contains(point) && count(&coverage, point) == 0);
    assert!(missed.is_empty(), "none of {TRIALS} trials reaches {missed:?}");
}
