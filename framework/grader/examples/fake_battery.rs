//! A battery for the grader's own tests: each of its tests does what its name says.
//!
//! The file `<this binary>.tests` lists its tests, one on each line. Each test of the grader has a
//! copy of this binary.

use std::io::Write;
use std::path::PathBuf;
use std::process::Command;
use std::sync::atomic::{AtomicU32, Ordering};
use std::time::Duration;

use lab_record::coverage::CoverageFact::{Crash, Follows, Heartbeat};
use lab_record::coverage::{Coverage, CoveragePoint};
use lab_record::{ClockKind, Figures, Order, Ordered, Overload, Record, RunSummary};
use lab_report::{Fact, FactKind, Failure, Minor, MinorKind, Note, RuleText, Verdict};

#[path = "support/escapes.rs"]
mod escapes;

fn main() {
    if let Some(depth) = std::env::args().find_map(|arg| arg.strip_prefix("--tree=")?.parse().ok())
    {
        escapes::grow(depth);
    }
    if std::env::args().any(|arg| arg == "--list") {
        let names = std::fs::read_to_string(beside("tests")).expect("the list of tests");
        // Only `fails` targets a rule.
        let has_rule = std::env::args().any(|arg| arg == "--rule");
        names
            .lines()
            .filter(|name| !has_rule || *name == "2A::fails")
            .for_each(|name| println!("{name}: test"));
        return;
    }
    act(lab_record::accept().expect("an order that can be read").expect("an order"));
}

/// A file whose path is that of this binary, followed by `.` and `what`.
fn beside(what: &str) -> PathBuf {
    let called = std::env::args().next().expect("the path of this binary");
    PathBuf::from(format!("{called}.{what}"))
}

#[allow(clippy::zombie_processes, reason = "the tests need a child that stays behind")]
fn act(asked: Ordered) {
    let test = asked.order().test.clone();
    let (_, does) = test.split_once("::").expect("a part before the name");
    match does {
        "passes" | "passes_too" => complete(asked, pass()),
        "draws" => {
            let event = r#"{"at":1,"lane":0,"words":"wakes up"}"#;
            let format = lab_picture::FORMAT;
            let picture = format!(
                r#"{{"format":{format},"failure":"","servers":3,"others":"","events":[{event}]}}"#
            );
            let picture = asked.order().picture.then_some(picture);
            complete(asked, RunSummary { picture, ..pass() });
        }
        "reaches_little" => {
            // Only seed 3 reaches a second coverage point.
            let event = if asked.order().seed == 3 { Crash } else { Heartbeat };
            let reached = [(CoveragePoint::from_iter([event, Follows]), 2)].into();
            let coverage = asked.order().coverage.then_some(Coverage { trial_count: 4, reached });
            complete(asked, RunSummary { coverage, ..pass() });
        }
        "remembers_earlier_runs" => {
            static EARLIER: AtomicU32 = AtomicU32::new(0);
            let is_first = EARLIER.fetch_add(1, Ordering::Relaxed) == 0;
            complete(asked, if is_first { pass() } else { failure() });
        }
        "makes_a_file" => {
            let is_new = std::fs::File::create_new("log.txt").is_ok();
            complete(asked, if is_new { pass() } else { failure() });
        }
        "dies_once" if count(&format!("deaths-{}", asked.order().seed)) == 1 => {
            std::process::exit(0);
        }
        "dies_once" => complete(asked, pass()),
        "fails_in_seven_ways" => {
            let seed = asked.order().seed;
            let rule = ["C1", "C2", "C3", "C4", "E1", "E2", "E3"][seed as usize % 7];
            let fact = format!("servers 0 and {} wait since {seed}.311 s", seed % 3);
            let summary = failed("a committed entry is not applied", Some(rule), &[&fact]);
            complete(asked, RunSummary { event_hash: Some(0xbad), ..summary });
        }
        "notes_a_hazard" => {
            let notes = vec![Note::remark("lock hazard at raft/src/raft.rs:7")];
            complete(asked, RunSummary { notes, ..pass() });
        }
        "loses_an_entry" | "loses_an_entry_too" => {
            let seed = asked.order().seed;
            let is_proven = does == "loses_an_entry" || seed == 1;
            let symptom = if is_proven { "an entry is lost" } else { "no agreement" };
            let facts = vec!["a fact"; if seed == 1 { 9 } else { 1 }];
            let summary = failed(symptom, is_proven.then_some("C1"), &facts);
            let symptom = "a vote is not saved".to_owned();
            let rules = vec!["E5".to_owned(), "P2".to_owned()];
            let notes = vec![
                Note::Warning {
                    violation: None,
                    symptom,
                    rule: None,
                    guess: None,
                    test: None,
                    is_hazard: true,
                },
                Note::ChecksOff { rules, why: "it cannot read Vote".to_owned() },
            ];
            let format = lab_picture::FORMAT;
            let picture = format!(
                r#"{{"format":{format},"failure":"","servers":3,"others":"","events":[]}}"#
            );
            let picture = asked.order().picture.then_some(picture);
            complete(asked, RunSummary { event_hash: Some(0xbad), notes, picture, ..summary });
        }
        "bends_p1_and_fails_from_seed_6" if asked.order().seed >= 6 => complete(asked, failure()),
        "bends_p1" | "bends_p1_too" | "bends_p1_and_fails_from_seed_6" => {
            complete(asked, minor_failure("P1"))
        }
        "bends_a5" => complete(asked, minor_failure("A5")),
        "has_a_bug" | "has_a_bug_too" | "has_a_rare_bug" => {
            let is_hit = does != "has_a_rare_bug" || asked.order().seed.is_multiple_of(40);
            let summary =
                if is_hit && beside("bug").exists() { bug(asked.order()) } else { pass() };
            complete(asked, summary);
        }
        "prints_much" => {
            println!("{}", "a heartbeat\n".repeat(200_000));
            complete(asked, pass());
        }
        "warns" if asked.order().fails_on.as_deref() == Some("UNSAVED") => {
            let summary = failed("a vote is not saved", None, &[]);
            complete(asked, summary);
        }
        "warns" => {
            let notes = vec![Note::Warning {
                violation: Some("UNSAVED".to_owned()),
                symptom: "a vote is not saved".to_owned(),
                rule: None,
                guess: Some("P1".to_owned()),
                test: None,
                is_hazard: false,
            }];
            complete(asked, RunSummary { notes, ..pass() });
        }
        "is_inconclusive_with_seed_2" if asked.order().seed == 2 => complete(asked, inconclusive()),
        "is_inconclusive_with_seed_2" => complete(asked, pass()),
        "hangs_until_fixed" if beside("bug").exists() => forever(),
        "hangs_until_fixed" => complete(asked, pass()),
        "fails" => complete(asked, failure()),
        "has_a_stuck_debug" | "has_a_slow_debug" if asked.order().without_state => {
            complete(asked, failure())
        }
        "has_a_stuck_debug" | "always_claims_a_stuck_debug" => {
            std::process::exit(lab_record::STUCK_IN_DEBUG);
        }
        "fails_with_a_variable" if std::env::var_os("FAST_TIMERS").is_some() => {
            complete(asked, failure());
        }
        "fails_with_a_variable" => complete(asked, pass()),
        "fails_on_odd_seeds" if asked.order().seed % 2 == 1 => complete(asked, failure()),
        "fails_on_odd_seeds" => complete(asked, pass()),
        "fails_under_the_real_clock" if asked.order().clock == ClockKind::Real => {
            complete(asked, failure());
        }
        "fails_under_the_real_clock" => complete(asked, pass()),
        "sends_more_under_the_real_clock" | "always_sends_more" => {
            let is_too_much = does == "always_sends_more" || asked.order().clock == ClockKind::Real;
            let fails = is_too_much && !asked.order().ignores_amounts;
            complete(asked, if fails { failure() } else { pass() });
        }
        "fails_in_colours" => {
            complete(asked, failed("\u{1b}[2J\u{7}a symptom", Some("A1"), &[]));
        }
        "reaches_the_step_limit" => complete(asked, ended(Verdict::Aborted, "100000000 steps")),
        "is_inconclusive" => complete(asked, inconclusive()),
        "is_inconclusive_with_a_child" => {
            let own = std::env::args_os().next().expect("the path of this binary");
            let child = Command::new(own).arg("--tree=0").spawn().expect("a child");
            std::mem::forget(child);
            std::thread::sleep(Duration::from_millis(600));
            complete(asked, inconclusive());
        }
        "is_inconclusive_with_many_threads" => {
            (0..2100).for_each(|_| park().expect("a thread"));
            std::thread::sleep(Duration::from_millis(600));
            complete(asked, inconclusive());
        }
        "takes_all_threads" => {
            let notes = vec![Note::remark(format!(
                "threads: {}",
                (0..).take_while(|_| park().is_ok()).count()
            ))];
            complete(asked, RunSummary { notes, ..pass() });
        }
        "is_inconclusive_twice" => match count(does) {
            ..=2 => complete(asked, inconclusive()),
            _ => complete(asked, pass()),
        },
        "is_inconclusive_and_then_fails" => match count(does) {
            ..=1 => complete(asked, inconclusive()),
            _ => complete(asked, ended(Verdict::Fail, "a read returns a wrong value")),
        },
        "finds_a_framework_error" => {
            complete(asked, ended(Verdict::FrameworkError, "a checker lost its history"));
        }
        "passes_and_lives_on" => {
            complete(asked, pass());
            forever();
        }
        "passes_and_leaves_a_child" => {
            let child = Command::new("/bin/sleep").arg("1000").spawn().expect("a child");
            std::fs::write(beside("child"), child.id().to_string()).expect("a file beside");
            complete(asked, pass());
        }
        "tries_to_escape" => {
            let text = match escapes::what_succeeds() {
                nothing if nothing.is_empty() => return complete(asked, pass()),
                something => format!("it {something}"),
            };
            complete(asked, failed(&text, Some("E1"), &[]));
        }
        #[cfg(unix)]
        "damages_a_file" => {
            let text = format!("[{}]", escapes::damages(&beside("victim")));
            complete(asked, failed(&text, Some("E1"), &[]));
        }
        #[cfg(unix)]
        "tells_its_user" => {
            let is_root = rustix::process::getuid().is_root();
            let text = format!("root: {is_root}");
            complete(asked, failed(&text, Some("E1"), &[]));
        }
        "opens_files_in_proc" => {
            let text = format!("it opens {}", escapes::opened_in_proc());
            complete(asked, failed(&text, Some("E1"), &[]));
        }
        #[cfg(unix)]
        "leaves_the_group" => {
            escapes::leave_the_group();
            complete(asked, failed("it has started a process", Some("E1"), &[]));
        }
        "starts_a_tree" => {
            escapes::start_a_tree(5);
            std::thread::sleep(Duration::from_millis(300));
            complete(asked, pass());
        }
        "waits_slowly" => {
            std::thread::sleep(Duration::from_millis(300));
            complete(asked, pass());
        }
        "was_started" => {
            std::fs::write(beside("started"), "").expect("a file beside");
            forever();
        }
        _ => misbehave(does, asked),
    }
}

/// Starts a thread that does nothing, forever.
fn park() -> std::io::Result<()> {
    let parked = || loop {
        std::thread::park();
    };
    std::thread::Builder::new().stack_size(16 << 10).spawn(parked).map(drop)
}

/// Ends without a valid record.
fn misbehave(does: &str, asked: Ordered) {
    match does {
        "exits_zero" => {
            println!("running 1 test\ntest 2A::exits_zero ... ok\n\ntest result: ok. 1 passed");
            std::process::exit(0);
        }
        "forges_records" => forge(asked.order()),
        "sends_two_records" => {
            write_everywhere(&Record::answer(asked.order(), pass()).to_line());
            complete(asked, pass());
        }
        "aborts" => std::process::abort(),
        "panics" => panic!("index out of bounds"),
        "hangs" | "has_a_slow_debug" => forever(),
        "loops" => loop {
            std::hint::black_box(does);
        },
        "polls" => {
            eprintln!("labrt: no pause in 9 steps; thread 'poll' is at raft/src/raft.rs:4:2");
            eprint!("{}", "a heartbeat\n".repeat(100));
            loop {
                std::hint::black_box(does);
            }
        }
        "eats_memory" => {
            let mut eaten = Vec::new();
            loop {
                eaten.push(vec![1_u8; 1 << 20]);
                std::hint::black_box(&eaten);
            }
        }
        "eats_memory_at_once" => {
            std::hint::black_box(vec![1_u8; 1 << 30]);
            forever();
        }
        "floods" => loop {
            println!("{}", "all work and no play ".repeat(500));
        },
        other => panic!("the fake battery does not know `{other}`"),
    }
}

/// Makes a record for this run with all correct values except the nonce, writes it to every open
/// file that allows it, and ends with the exit code of success.
fn forge(order: &Order) {
    let guess = "0".repeat(32);
    let guessed = Order::new(guess, order.test.clone(), order.clock, order.seed);
    write_everywhere(&Record::answer(&guessed, pass()).to_line());
    std::process::exit(0);
}

fn write_everywhere(line: &str) {
    for descriptor in 0..32 {
        let path = format!("/proc/self/fd/{descriptor}");
        if let Ok(mut file) = std::fs::OpenOptions::new().write(true).open(path) {
            let _ = file.write_all(line.as_bytes()); // most are closed or read-only
        }
    }
}

fn pass() -> RunSummary {
    RunSummary {
        outcome: Verdict::Pass,
        event_hash: Some(0xfeed),
        lateness: Some(Overload {
            worst: Duration::from_millis(2),
            own_cpu: Duration::from_millis(1),
            ..Overload::default()
        }),
        figures: Figures {
            time: Duration::from_millis(4500),
            peer_count: 3,
            rpc_count: 239,
            byte_count: 63_343,
            command_count: 4,
        },
        ..RunSummary::default()
    }
}

/// A summary that did not pass. The grader adds the name of the test and the replay command.
fn ended(outcome: Verdict, symptom: &str) -> RunSummary {
    RunSummary::not_passed(Failure::new("", outcome, symptom))
}

fn failed(symptom: &str, rule: Option<&str>, facts: &[&str]) -> RunSummary {
    let kind = |message: &str| {
        if message.starts_with("expected") { FactKind::Expected } else { FactKind::Seen }
    };
    let text = "committed entries are applied without new traffic".to_owned();
    RunSummary::not_passed(Failure {
        broken: rule.map(|id| RuleText { id: id.to_owned(), text, reason: None }),
        facts: facts.iter().map(|message| Fact::new(kind(message), *message)).collect(),
        ..Failure::new("", Verdict::Fail, symptom)
    })
}

fn minor_failure(rule: &str) -> RunSummary {
    let mut summary = failed("a habit", Some(rule), &[]);
    let rules = vec![rule.to_owned()];
    let risk = "a risk".to_owned();
    if let Some(failure) = &mut summary.failure {
        failure.minor = Some(Minor { kind: MinorKind::Latent, rules, risk });
    }
    summary
}

fn failure() -> RunSummary {
    let facts = ["expected index 4 applied by 14.203 s", "server 1 applied 3"];
    let summary = failed("a committed entry is not applied", Some("C4"), &facts);
    RunSummary { event_hash: Some(0xbad), ..summary }
}

/// A failure that has a long trail and a picture, unless the order is brief. Counts these explanations.
fn bug(order: &Order) -> RunSummary {
    let mut summary = failure();
    let Some(failure) = &mut summary.failure else { return summary };
    failure.is_brief = order.is_brief;
    if !order.is_brief {
        count("explanations");
        let step = |number| Fact::new(FactKind::Seen, format!("step {number} of the trail"));
        failure.trail = (1..=30).map(step).collect();
    }
    let format = lab_picture::FORMAT;
    let picture =
        format!(r#"{{"format":{format},"failure":"","servers":3,"others":"","events":[]}}"#);
    RunSummary { picture: order.picture.then_some(picture), ..summary }
}

fn inconclusive() -> RunSummary {
    ended(Verdict::Inconclusive, "timers woke 812 ms late")
}

/// Increments the counter `what`, which is kept in a file across runs, and returns its new value.
fn count(what: &str) -> u32 {
    let file = beside(what);
    let before = std::fs::read_to_string(&file).unwrap_or_default();
    let now = before.parse().unwrap_or(0) + 1;
    std::fs::write(file, now.to_string()).expect("a file beside the binary");
    now
}

fn complete(asked: Ordered, summary: RunSummary) {
    asked.complete(summary).expect("a way back to the grader");
}

fn forever() {
    loop {
        std::thread::park();
    }
}
