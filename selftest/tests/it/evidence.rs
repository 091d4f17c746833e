//! The trail of a failure, the reasons for its guesses, and the tools with which students debug.

use std::sync::Arc;

use lab_harness::cluster::{Lab, Net};
use lab_harness::{Submission, Test};
use lab_picture::{Kind, Picture};
use lab_report::Failure;
use lab_rules::RULES;
use lab_runner::TestRun;
use lab_tests::TESTS;
use labapi::{ApplyMsg, KvClerk, NotLeader, Persister, Raft as _, Started, State};
use labrpc::{ClientEnd, Service};
use labrt::channel::Sender;
use labrt::sync::Mutex;
use labrt_host::RunConfig;

use crate::broken::{
    Behaviour, DeliversNothing, SleepsUnderALockOfItsOwn, VotesForAll, submission,
};
use crate::common::{run_test, runner};

fn run(name: &str, submission: Submission) -> TestRun {
    let test = TESTS.iter().find(|test| test.name == name).expect("a test of the table");
    run_test(test, submission, &RunConfig::virtual_time(7))
}

#[track_caller]
fn failure(name: &str, submission: Submission) -> Failure {
    let mut failure = run(name, submission).failure().expect("the test fails").clone();
    let root = std::path::Path::new(env!("CARGO_MANIFEST_DIR")).join("..");
    failure.quote(|file| std::fs::read_to_string(root.join(file)).ok());
    assert!(failure.guesses.iter().all(|guess| guess.reason.is_some()), "{failure}");
    failure
}

fn functions(failure: &Failure) -> Vec<&str> {
    failure.code.iter().filter_map(|excerpt| excerpt.function.as_deref()).collect()
}

#[test]
fn a_hang_is_followed_to_the_request_that_should_have_led_to_a_delivery() {
    let failure = failure("2B::basic_agree", submission::<DeliversNothing<false>>());
    assert!(
        failure.to_string().contains("with a commit beyond index 0, and has applied nothing"),
        "{failure}"
    );
    assert!(functions(&failure).contains(&"handle_append_entries"), "{failure}");
}

#[test]
fn a_wrong_answer_shows_its_request() {
    let failure = failure("2X::one_vote", submission::<VotesForAll<true>>());
    let text: Vec<&str> = failure.trail.iter().map(|fact| fact.words.as_str()).collect();
    let [.., request, answer] = text[..] else { panic!("{failure}") };
    assert!(request.contains("got request_vote {term: "), "{failure}");
    assert!(answer.contains("vote_granted: true"), "{failure}");
}

/// The reference, with a thread that drops all its apply messages. With `ENDS`, that thread exits
/// at the first message.
struct Swallows<const ENDS: bool>(raft::Raft, #[allow(dead_code)] Sender<ApplyMsg>);

impl<const ENDS: bool> Behaviour for Swallows<ENDS> {
    fn make(
        peers: Vec<ClientEnd>,
        me: usize,
        persister: Arc<Persister>,
        apply: Sender<ApplyMsg>,
    ) -> Self {
        let (sender, deliveries) = labrt::channel::unbounded();
        labrt::thread::spawn(move || while deliveries.recv().is_ok() && !ENDS {});
        Self(raft::Raft::make(peers, me, persister, sender), apply)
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
}

#[test]
fn a_hang_names_a_thread_only_if_it_has_ended() {
    let ended = failure("2B::basic_agree", submission::<Swallows<true>>());
    let last = ended.trail.last().expect("it has a trail");
    assert!(
        last.words.starts_with("thread 'evidence.rs:") && last.words.contains("has ended"),
        "{ended}"
    );
    let alive = failure("2B::basic_agree", submission::<Swallows<false>>());
    assert!(!alive.to_string().contains("has ended"), "{alive}");
}

/// A clerk that sends each append as two requests.
struct AppendsTwice(kvraft::Clerk);

impl KvClerk for AppendsTwice {
    fn make(servers: Vec<ClientEnd>) -> Self {
        Self(KvClerk::make(servers))
    }

    fn get(&mut self, key: &str) -> String {
        self.0.get(key)
    }

    fn put(&mut self, key: &str, value: &str) {
        self.0.put(key, value);
    }

    fn append(&mut self, key: &str, value: &str) {
        self.0.append(key, value);
        self.0.append(key, value);
    }
}

#[test]
fn a_doubled_write_is_followed_through_the_log_to_the_clerk() {
    let submission = Submission::of::<raft::Raft>().with_kv::<kvraft::KvServer, AppendsTwice>();
    let failure = failure("3A::basic", submission);
    assert!(failure.to_string().contains("write is committed again at index"), "{failure}");
    let guesses: Vec<&str> = failure.guesses.iter().map(|guess| guess.id.as_str()).collect();
    assert_eq!(guesses, ["K7"], "the service has applied each request once: {failure}");
}

#[test]
fn a_wait_under_a_lock_that_no_other_thread_takes_is_no_note() {
    let run = run("2A::initial_election", submission::<SleepsUnderALockOfItsOwn>());
    assert_eq!(run.notes, []);
    assert!(!run.guesses().contains(&"L4"), "{}", run.text());
}

#[test]
fn each_hint_names_the_page_with_its_rule() {
    for rule in RULES.iter() {
        let hint = lab_report::Hint { rule: Some(rule.id.to_owned()), ..Default::default() };
        let hint = hint.to_string().replace("student guide", "docs/student-guide.md");
        let page = hint.split(['(', ',']).nth(1).expect("it names a page");
        let text = std::fs::read_to_string(format!("{}/../{page}", env!("CARGO_MANIFEST_DIR")));
        assert!(text.expect(page).contains(&format!("<a id=\"{}\">", rule.id)), "{hint}");
    }
}

/// The reference with a log message and a watched variable. Evaluating the message's arguments
/// takes a lock.
struct Talks(raft::Raft, Mutex<u32>);

impl Behaviour for Talks {
    fn make(
        peers: Vec<ClientEnd>,
        me: usize,
        persister: Arc<Persister>,
        apply: Sender<ApplyMsg>,
    ) -> Self {
        Self(raft::Raft::make(peers, me, persister, apply), Mutex::new(0))
    }

    fn services(&self) -> Vec<Service> {
        self.0.services()
    }

    fn start(&self, command: Vec<u8>) -> Result<Started, NotLeader> {
        let started = self.0.start(command)?;
        *self.1.lock() += 1;
        log::debug!("command number {}", self.1.lock());
        labrt::watch!(started.index);
        Ok(started)
    }

    fn state(&self) -> State {
        self.0.state()
    }
}

#[test]
fn the_picture_has_logs_variables_saves_replies_and_cuts_and_the_run_stays_the_same() {
    fn scenario(lab: &Lab) {
        let cluster = lab.cluster(3, Net::Reliable);
        cluster.agree(3);
        cluster.cut(0, 1);
        cluster.network().mend_all();
    }
    let test = Test::new("my::talks", "talks", &[], scenario);
    let config = RunConfig::virtual_time(7);
    let (run, picture) = runner(&test, submission::<Talks>(), &config).run_with_picture();
    assert_eq!(run.event_hash, run_test(&test, submission::<Talks>(), &config).event_hash);
    let Picture { events, .. } = &picture;
    let event = |text: &str| events.iter().find(|it| it.words.starts_with(text)).expect(text);
    let leader = event("leads term").lane;
    // RUST_LOG may filter the line.
    if std::env::var_os("RUST_LOG").is_none() {
        let line = event("DEBUG command number 1");
        assert_eq!((line.lane, line.kind), (leader, Kind::Print));
        assert!(line.source.contains("evidence.rs:"), "{line:?}");
    }
    let watched = event("index = 1");
    assert_eq!((watched.lane, watched.now.watched["index"].as_str()), (leader, "1"));
    assert!(event("saves").source.starts_with("raft/src/"));
    assert!(event("gets a reply from").cause.is_some(), "an arrow leads to it");
    assert_eq!(event("does not reach server 1").lane, 0);
    assert_eq!(event("all cut links work again").kind, Kind::Fault);
}
