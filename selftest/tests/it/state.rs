//! The real state of the servers in a report and in a picture.

use std::fmt::{self, Debug};

use lab_harness::cluster::{Lab, Net};
use lab_harness::{Submission, Test};
use lab_picture::{Picture, UpdateKind};
use lab_report::{Failure, FieldChange};
use lab_runner::TestRun;
use lab_tests::TESTS;
use labrt_host::RunConfig;

use crate::broken::{DeliversNothing, Extra, Shows, StartsForEver, submission};
use crate::common::{run_test, runner};

fn named(name: &str) -> &'static Test {
    TESTS.iter().find(|test| test.name == name).expect("a test of the table")
}

fn drawn(test: &Test, submission: Submission) -> (TestRun, Picture) {
    runner(test, submission, &RunConfig::virtual_time(7)).run_with_picture()
}

fn with_extra<T: Extra>() -> (TestRun, Picture) {
    drawn(named("2B::basic_agree"), submission::<Shows<T>>())
}

fn failure(run: &TestRun) -> &Failure {
    run.failure().as_ref().expect("the test fails")
}

fn change<'a>(run: &'a TestRun, field: &str) -> Option<&'a FieldChange> {
    failure(run).trail.iter().flat_map(|step| &step.changes).find(|it| it.name == field)
}

#[derive(Debug, Default)]
struct Plain;
impl Extra for Plain {}

#[test]
fn a_step_has_the_fields_that_it_has_changed_each_with_its_line() {
    let (run, picture) = with_extra::<Plain>();
    let commit = change(&run, "commit_index").unwrap_or_else(|| panic!("{}", run.text()));
    assert_eq!([&commit.before, &commit.after], ["0", "1"]);
    let (file, line) = commit.source.as_ref().and_then(|it| it.split_once(':')).expect("a line");
    let source = std::fs::read_to_string(format!("{}/../{file}", env!("CARGO_MANIFEST_DIR")));
    let source = source.expect("a file of the reference");
    let line = source.lines().nth(line.parse::<usize>().expect("a number") - 1);
    assert!(line.is_some_and(|it| it.contains("follow_commit_index")), "{line:?}");
    assert_eq!(failure(&run).state_gaps, [""; 0]);
    let is_election = |(name, value): &(String, String)| name == "role" && value == "Leader";
    assert!(picture.states.iter().any(|it| it.fields.iter().any(is_election)));
}

#[test]
fn the_picture_of_a_run_that_passes_has_real_state() {
    let (run, picture) = drawn(named("2B::basic_agree"), Submission::of::<raft::Raft>());
    assert!(run.failure().is_none(), "{}", run.text());
    let mut fields = picture.states.iter().flat_map(|it| &it.fields);
    assert!(fields.any(|(name, value)| name == "commit_index" && value == "3"));
}

#[derive(Default)]
struct Panics;
impl Extra for Panics {}
impl Debug for Panics {
    fn fmt(&self, _: &mut fmt::Formatter<'_>) -> fmt::Result {
        panic!("no text")
    }
}

#[derive(Default)]
struct DrawsNumbers;
impl Extra for DrawsNumbers {}
impl Debug for DrawsNumbers {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}", labrt::rand::random::<u64>())
    }
}

#[test]
fn no_debug_changes_the_verdict_or_the_hash_and_the_report_says_what_it_lacks() {
    let (plain, _) = with_extra::<Plain>();
    let (panics, _) = with_extra::<Panics>();
    let (draws, picture) = with_extra::<DrawsNumbers>();
    for run in [&panics, &draws] {
        assert_eq!(
            (run.event_hash, &run.findings.violation),
            (plain.event_hash, &plain.findings.violation)
        );
        assert_eq!(
            failure(run).trail.len(),
            failure(&plain).trail.len(),
            "{}{}",
            run.text(),
            plain.text()
        );
    }
    assert!(panics.text().contains("its `Debug` panics or waits"), "{}", panics.text());
    assert!(change(&panics, "commit_index").is_some(), "the other state is still there");
    assert!(draws.text().contains("to format it changes the run"), "{}", draws.text());
    assert!(picture.states.is_empty(), "they would be those of another run");
}

#[derive(Default)]
struct OwnForm(u32);
impl Extra for OwnForm {
    fn change(&mut self) {
        self.0 += 1;
    }
}
impl Debug for OwnForm {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "</script>\u{1b}[2J {{ count {}", self.0)
    }
}

#[test]
fn a_form_of_its_own_is_plain_text() {
    let (_, picture) = with_extra::<OwnForm>();
    let expected = ("state".to_owned(), "</script>\\u{1b}[2J { count 1".to_owned());
    assert!(picture.states.iter().any(|update| update.fields.contains(&expected)));
    assert_eq!(Picture::from_page(&lab_picture::page(&picture)), Some(picture));
}

/// A state whose term decreases. That violates an invariant, but does no harm.
#[derive(Debug)]
struct FallingTerm {
    current_term: u64,
}
impl Default for FallingTerm {
    fn default() -> Self {
        Self { current_term: 1 }
    }
}
impl Extra for FallingTerm {
    fn change(&mut self) {
        self.current_term = 0;
    }
}

#[test]
fn a_violated_invariant_neither_fails_a_test_nor_explains_an_unrelated_failure() {
    let shows = submission::<Shows<FallingTerm>>();
    let passed = run_test(named("2A::initial_election"), shows, &RunConfig::virtual_time(7));
    assert!(passed.failure().is_none(), "{}", passed.text());
    let (run, _) = with_extra::<FallingTerm>();
    assert_eq!(failure(&run).wrong_write, None, "{}", run.text());
}

#[test]
fn large_logs_keep_the_steps_of_the_trail_and_say_what_is_left_out() {
    fn scenario(lab: &Lab) {
        let cluster = lab.cluster(3, Net::Reliable);
        let leader = cluster.check_one_leader();
        for number in 0..300_u32 {
            cluster.start(leader, &number.to_le_bytes().repeat(50).into());
            labrt::thread::sleep(labrt::time::Duration::from_millis(5));
        }
        cluster.agree(3);
    }
    let test = Test::new("my::large", "large", &[], scenario);
    let (run, picture) = drawn(&test, submission::<DeliversNothing<false>>());
    assert!(change(&run, "commit_index").is_some(), "{}", run.text());
    assert!(run.text().contains("too large to record in full"), "{}", run.text());
    assert!(lab_picture::page(&picture).len() < 2_000_000);
    assert!(picture.states.iter().any(|update| update.kind == UpdateKind::Unknown));
    assert_ne!(picture.states.last().map(|update| update.kind), Some(UpdateKind::Unknown));
}

#[test]
fn a_stuck_call_begins_with_the_line_where_it_waits() {
    let (run, _) = drawn(named("2B::basic_agree"), submission::<StartsForEver>());
    let first = failure(&run).trail.first().unwrap_or_else(|| panic!("{}", run.text()));
    assert!(first.words.starts_with("`start` of server"), "{}", run.text());
    assert!(first.source.as_ref().is_some_and(|it| it.contains("broken/mod.rs")), "{}", run.text());
    assert_eq!(failure(&run).focus.first(), first.source.as_ref());
}
