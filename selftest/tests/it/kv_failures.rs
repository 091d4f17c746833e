//! The texts of failing tests of part 3. Small broken key/value services cause the failures. The
//! same service without the bug must pass the same test.

use crate::broken::NeverReturns;
use crate::broken_kv::{
    Bug, Clerk, NoRaft, Nothing, Repeats, SeparateMaps, Server, Slow, Stale, submission,
};
use crate::common::run_test;
use lab_harness::rules::Breach;
use lab_report::Verdict;
use lab_runner::TestRun;
use lab_tests::{Submission, TESTS};
use labapi::KvClerk;
use labrpc::ClientEnd;
use labrt::time::{Duration, Instant};
use labrt_host::RunConfig;

fn run<M: Bug>(name: &str, seed: u64) -> TestRun {
    let test = TESTS.iter().find(|test| test.name == name).expect("a test of the table");
    let submission = submission::<NoRaft>().with_kv::<Server<M>, Clerk>();
    run_test(test, submission, &RunConfig::virtual_time(seed))
}

/// `M` must fail the test `name` by breaking `broken`, and the service without a bug must pass
/// it.
#[track_caller]
fn fails<M: Bug>(name: &str, broken: Breach) -> TestRun {
    let run_of_mistake = run::<M>(name, 7);
    assert_eq!(run_of_mistake.verdict(), Verdict::Fail, "{}", run_of_mistake.text());
    let found = run_of_mistake.breach();
    assert_eq!(found, Some(broken), "{}", run_of_mistake.text());
    let run_of_nothing = run::<Nothing>(name, 7);
    assert_eq!(run_of_nothing.verdict(), Verdict::Pass, "{}", run_of_nothing.text());
    run_of_mistake
}

/// The text without times, numbers and other parts that depend on the number of steps.
fn shape(run: &TestRun) -> String {
    let digits = |line: &str| {
        let mut shape = String::new();
        for c in line.chars() {
            let c = if c.is_ascii_digit() { '#' } else { c };
            if c != '#' || !shape.ends_with('#') {
                shape.push(c);
            }
        }
        shape
    };
    // Join wrapped lines, because the place of a line break depends on the numbers in the line.
    let mut lines: Vec<String> = Vec::new();
    for line in run.text().lines() {
        match (line.len() - line.trim_start().len(), lines.last_mut()) {
            (6 | 12, Some(last)) => *last += &format!(" {}", line.trim_start()),
            _ => lines.push(line.to_owned()),
        }
    }
    lines.iter().take(4).map(|line| digits(line)).collect::<Vec<_>>().join("\n")
}

#[test]
fn an_append_is_applied_twice() {
    let run = fails::<Repeats>("3A::unreliable_one_key", Breach::APPLIED_TWICE);
    insta::assert_snapshot!(shape(&run));
    assert!(run.text().contains("hint K3 "), "the hint must belong to the rule: {}", run.text());
}

#[test]
fn a_read_of_an_old_value_is_called_that() {
    let run = fails::<Stale>("3X::hot_key", Breach::STALE_READ);
    assert!(run.text().contains("look at K1 "), "{}", run.text());
    assert!(run.text().contains("hot"), "the evidence names the key: {}", run.text());
    let evidence = run.findings.evidence.as_ref().expect("not linearizable, and why");
    assert_eq!(evidence.key, "hot", "{}", run.text());
    let violation = run.findings.violation.expect("the battery found it");
    assert!(violation.breach.is_safety(), "a slow machine is no excuse");
}

#[test]
fn a_minority_serves() {
    let run = run::<SeparateMaps>("3A::one_partition", 7);
    assert_eq!(run.verdict(), Verdict::Fail, "{}", run.text());
    let found = run.breach();
    assert_eq!(found, Some(Breach::MINORITY_SERVES), "{}", run.text());
    assert_eq!((run.rule(), run.guesses()[0]), (None, "K1"), "{}", run.text());
}

#[test]
fn operations_take_too_long() {
    let run = fails::<Slow>("3A::speed", Breach::OPERATIONS_TOO_SLOW);
    insta::assert_snapshot!(shape(&run));
}

/// The fake service's clerk always begins with the first server, and then tries one after another.
#[test]
fn clients_do_not_remember_the_leader() {
    let run = run::<Nothing>("3X::remembered_leader", 7);
    assert_eq!(run.verdict(), Verdict::Fail, "{}", run.text());
    let found = run.breach();
    assert_eq!(found, Some(Breach::LEADER_NOT_REMEMBERED), "{}", run.text());
    assert_eq!(run.rule(), Some("K7"), "{}", run.text());
}

/// Two operations wait at the same server. If the first one returns, the server evidently does
/// answer.
#[test]
fn an_operation_at_a_reused_index_is_told_from_a_server_that_never_answers() {
    fn run<const CLIENT: u32>() -> TestRun {
        let test = TESTS.iter().find(|test| test.name == "3X::reused_index");
        let submission = submission::<NoRaft>().with_kv::<kvraft::KvServer, NeverReturns<CLIENT>>();
        run_test(test.expect("a test of the table"), submission, &RunConfig::virtual_time(7))
    }
    let hangs = Breach::OPERATION_HANGS;
    let is_reused = Breach::REUSED_INDEX_HANGS;
    for (run, breach) in [(run::<1>(), hangs), (run::<2>(), is_reused), (run::<3>(), hangs)] {
        let found = run.breach();
        assert_eq!((run.verdict(), found), (Verdict::Fail, Some(breach)), "{}", run.text());
        let trail = &run.failure().expect("a failure").trail;
        let ends_at_clerk = trail.last().is_some_and(|fact| fact.client.is_some());
        assert!(ends_at_clerk, "it is the clerk that never returns: {}", run.text());
    }
}

/// A clerk that asks its first server forever.
struct Stubborn(kvraft::Clerk);

impl KvClerk for Stubborn {
    fn make(servers: Vec<ClientEnd>) -> Self {
        Self(KvClerk::make(servers[..1].to_vec()))
    }

    fn get(&mut self, key: &str) -> String {
        self.0.get(key)
    }

    fn put(&mut self, key: &str, value: &str) {
        self.0.put(key, value);
    }

    fn append(&mut self, key: &str, value: &str) {
        self.0.append(key, value);
    }
}

#[test]
fn a_hang_shows_whom_the_client_has_asked_and_what_it_got() {
    let test =
        TESTS.iter().find(|test| test.name == "3A::concurrent").expect("a test of the table");
    let submission = Submission::of::<raft::Raft>().with_kv::<kvraft::KvServer, Stubborn>();
    let run = run_test(test, submission, &RunConfig::virtual_time(7));
    for text in ["has asked only one server:", "replies, each \"Retry\""] {
        assert!(run.text().contains(text), "{text}: {}", run.text());
    }
    assert!(run.guesses().len() <= 3, "{}", run.text());
}

/// A clerk that panics if a leader that it knows takes `MS` milliseconds for an append.
struct Impatient<const MS: u64>(kvraft::Clerk);

impl<const MS: u64> KvClerk for Impatient<MS> {
    fn make(servers: Vec<ClientEnd>) -> Self {
        Self(KvClerk::make(servers))
    }

    fn get(&mut self, key: &str) -> String {
        self.0.get(key)
    }

    // Each client of the test begins with a put, which finds the leader.
    fn put(&mut self, key: &str, value: &str) {
        self.0.put(key, value);
    }

    fn append(&mut self, key: &str, value: &str) {
        let begin = Instant::now();
        self.0.append(key, value);
        assert!(begin.elapsed() < Duration::from_millis(MS), "the timeout has expired");
    }
}

#[test]
fn other_clients_do_not_make_a_short_timeout_of_a_clerk_expire() {
    fn run<const MS: u64>() -> TestRun {
        let test = TESTS.iter().find(|test| test.name == "3A::concurrent");
        let submission =
            Submission::of::<raft::Raft>().with_kv::<kvraft::KvServer, Impatient<MS>>();
        run_test(test.expect("a test of the table"), submission, &RunConfig::virtual_time(7))
    }
    let [short, too_short] = [run::<30>(), run::<4>()];
    assert_eq!(short.verdict(), Verdict::Pass, "{}", short.text());
    assert!(too_short.text().contains("the timeout has expired"), "{}", too_short.text());
}

#[test]
fn a_battery_without_a_service_says_so() {
    let test = TESTS.iter().find(|test| test.name == "3A::basic").expect("a test of the table");
    let config = RunConfig::virtual_time(7);
    let run = run_test(test, submission::<NoRaft>(), &config);
    assert_eq!(run.verdict(), Verdict::Fail, "{}", run.text());
    assert!(
        run.text().contains("`Submission::with_kv`"),
        "the text says what to do: {}",
        run.text()
    );
}
