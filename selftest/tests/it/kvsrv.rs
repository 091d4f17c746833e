//! Lab 1 must accept the reference, name the bugs of other clerks and locks, and repeat its runs.

use std::sync::Arc;
use std::time::Duration;

use kvsrv::{KvClient, PutArgs, PutReply};
use lab_harness::rules::Breach;
use lab_report::Verdict;
use lab_runner::TestRun;
use lab_tests::{CountingAllocator, Submission, TESTS, Test};
use labapi::{NamedLock, PutOutcome, Versioned, VersionedClerk, VersionedServer, VersionedStore};
use labrpc::{ClientEnd, Service};
use labrt_host::RunConfig;
use parking_lot::Mutex;

use crate::common::{is_in_lab, run_test, runner};

#[global_allocator]
static ALLOCATOR: CountingAllocator = CountingAllocator;

fn test(name: &str) -> &'static Test {
    TESTS.iter().find(|test| test.name == name).expect("a test of the table")
}

fn of<S: VersionedServer, C: VersionedClerk, L: NamedLock>() -> Submission {
    Submission::without_raft().with_kvsrv::<S, C, L>()
}

fn run(name: &str, submission: Submission) -> TestRun {
    run_test(test(name), submission, &RunConfig::virtual_time(1))
}

#[track_caller]
fn assert_breach(run: &TestRun, breach: Breach) {
    assert_eq!(run.breach(), Some(breach), "{}", run.text());
}

/// The reference's clerk, which reports the outcome `OUTCOMES[FROM]` as `OUTCOMES[TO]`.
struct Misreporting<const FROM: usize, const TO: usize>(kvsrv::Clerk);

const OUTCOMES: [PutOutcome; 3] = [PutOutcome::Done, PutOutcome::WrongVersion, PutOutcome::Maybe];
const DONE: usize = 0;
const WRONG_VERSION: usize = 1;
const MAYBE: usize = 2;

impl<const FROM: usize, const TO: usize> VersionedClerk for Misreporting<FROM, TO> {
    fn make(server: ClientEnd) -> Self {
        Self(kvsrv::Clerk::make(server))
    }
}

impl<const FROM: usize, const TO: usize> VersionedStore for Misreporting<FROM, TO> {
    fn get(&mut self, key: &str) -> Option<Versioned> {
        self.0.get(key)
    }

    fn put(&mut self, key: &str, value: &str, version: u64) -> PutOutcome {
        let outcome = self.0.put(key, value, version);
        if outcome == OUTCOMES[FROM] { OUTCOMES[TO] } else { outcome }
    }
}

fn misreporting<const FROM: usize, const TO: usize>() -> Submission {
    of::<kvsrv::Server, Misreporting<FROM, TO>, kvsrv::Lock>()
}

/// The reference's server, which keeps four bytes for each request.
struct Remembering(kvsrv::Server);

impl VersionedServer for Remembering {
    fn make() -> Self {
        Self(kvsrv::Server::make())
    }

    fn services(&self) -> Vec<Service> {
        let remembering = |service: Service| {
            let sizes = Arc::new(Mutex::new(Vec::new()));
            Service::__new(service.name(), service.methods(), move |method, args| {
                sizes.lock().push(args.len() as u32);
                service.dispatch(method, args)
            })
        };
        self.0.services().into_iter().map(remembering).collect()
    }
}

/// A lock that never waits.
struct Open;

impl NamedLock for Open {
    fn make(_: Box<dyn VersionedStore>, _: &str) -> Self {
        Self
    }

    fn acquire(&mut self) {}

    fn release(&mut self) {}
}

#[test]
fn the_reference_passes_without_a_raft_and_repeats_its_runs() {
    let reference = of::<kvsrv::Server, kvsrv::Clerk, kvsrv::Lock>();
    for test in TESTS.iter().filter(|test| is_in_lab(test, '1')) {
        let [first, second] = [(); 2].map(|()| run(test.name, reference));
        assert_eq!((first.verdict(), &first.notes), (Verdict::Pass, &vec![]), "{}", first.text());
        assert_eq!(first.event_hash, second.event_hash, "{}", test.name);
    }
    let without = run("2A::initial_election", reference);
    assert!(without.text().contains("built without a Raft"), "{}", without.text());
}

#[test]
fn a_wrong_clerk_costs_nothing_in_the_tests_of_the_lock() {
    for test in TESTS.iter().filter(|test| is_in_lab(test, '1') && test.rules[0].starts_with('D')) {
        let run = run(test.name, misreporting::<DONE, WRONG_VERSION>());
        assert_eq!(run.verdict(), Verdict::Pass, "{}", run.text());
    }
}

#[test]
fn a_clerk_must_say_maybe_if_and_only_if_it_cannot_know() {
    let needless = run("1A::racing_puts", misreporting::<WRONG_VERSION, MAYBE>());
    assert_breach(&needless, Breach::NEEDLESS_MAYBE);
    let refused = run("1X::lost_reply", misreporting::<MAYBE, WRONG_VERSION>());
    assert_breach(&refused, Breach::REFUSED_BUT_APPLIED);
    assert_breach(&run("1X::same_value", misreporting::<MAYBE, DONE>()), Breach::WRONG_OUTCOME);
}

/// The reference's clerk, but it returns `Maybe` for each slow put, such as one that was retried.
struct Cautious(kvsrv::Clerk);

impl VersionedClerk for Cautious {
    fn make(server: ClientEnd) -> Self {
        Self(kvsrv::Clerk::make(server))
    }
}

impl VersionedStore for Cautious {
    fn get(&mut self, key: &str) -> Option<Versioned> {
        self.0.get(key)
    }

    fn put(&mut self, key: &str, value: &str, version: u64) -> PutOutcome {
        let began = labrt::time::Instant::now();
        let outcome = self.0.put(key, value, version);
        if began.elapsed() < Duration::from_millis(100) { outcome } else { PutOutcome::Maybe }
    }
}

#[test]
fn maybe_after_any_retry_fails_only_the_test_that_targets_it() {
    let cautious = of::<kvsrv::Server, Cautious, kvsrv::Lock>();
    assert_breach(&run("1X::lost_request", cautious), Breach::CAUTIOUS_MAYBE);
    for name in ["1A::lost_messages", "1X::long_outage"] {
        let run = run(name, cautious);
        assert_eq!(run.verdict(), Verdict::Pass, "{}", run.text());
    }
}

#[test]
fn a_history_that_is_not_linearizable_has_a_picture_without_raft() {
    let test = test("1A::racing_puts");
    let config = RunConfig::virtual_time(1);
    let submission = misreporting::<WRONG_VERSION, DONE>();
    let (run, picture) = runner(test, submission, &config).run_with_picture();
    assert_breach(&run, Breach::VERSIONS_NOT_LINEARIZABLE);
    assert!(!run.text().contains("follower"), "{}", run.text());
    assert!(picture.is_without_raft, "the page shows no logs");
    assert!(picture.events.iter().all(|event| event.words != "cut off"), "it has no peers");
    assert_eq!(picture.history.map(|history| history.key).as_deref(), Some("k"));
}

#[test]
fn the_seed_repeats_the_measure_of_memory() {
    let submission = of::<Remembering, kvsrv::Clerk, kvsrv::Lock>();
    let [first, second] = [(); 2].map(|()| run("1A::many_clerks", submission));
    assert_breach(&first, Breach::MEMORY_GROWS);
    assert_eq!(first.text(), second.text());
}

#[test]
fn a_lock_that_never_waits_gets_two_holders() {
    let submission = of::<kvsrv::Server, kvsrv::Clerk, Open>();
    assert_breach(&run("1B::many_lockers", submission), Breach::TWO_HOLDERS);
}

/// A clerk that stops waiting for the reply to a put after 50 ms, and then pauses.
struct Impatient(kvsrv::Clerk, KvClient);

impl VersionedClerk for Impatient {
    fn make(server: ClientEnd) -> Self {
        Self(kvsrv::Clerk::make(server.clone()), KvClient::new(server))
    }
}

impl VersionedStore for Impatient {
    fn get(&mut self, key: &str) -> Option<Versioned> {
        self.0.get(key)
    }

    fn put(&mut self, key: &str, value: &str, version: u64) -> PutOutcome {
        let args = PutArgs { key: key.to_owned(), value: value.to_owned(), version };
        let server = self.1.clone();
        let (sender, reply) = labrt::channel::bounded(1);
        labrt::thread::spawn(move || drop(sender.send(server.put(&args))));
        match reply.recv_timeout(Duration::from_millis(50)) {
            Ok(Ok(PutReply::Done)) => return PutOutcome::Done,
            Ok(Ok(PutReply::NoKey)) => return PutOutcome::NoKey,
            Ok(Ok(PutReply::WrongVersion)) => return PutOutcome::WrongVersion,
            _ => labrt::thread::sleep(Duration::from_millis(100)),
        }
        let outcome = self.0.put(key, value, version);
        if outcome == PutOutcome::WrongVersion { PutOutcome::Maybe } else { outcome }
    }
}

#[test]
fn a_clerk_may_have_a_timeout_of_its_own() {
    let submission = of::<kvsrv::Server, Impatient, kvsrv::Lock>();
    let random = (1..=10).map(|seed| ("1R::clerks", seed));
    for (name, seed) in random.chain([("1A::many_clerks", 1)]) {
        let run = run_test(test(name), submission, &RunConfig::virtual_time(seed));
        assert_eq!(run.verdict(), Verdict::Pass, "{}", run.text());
    }
}
