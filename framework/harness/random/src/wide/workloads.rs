//! The workloads of clients in a fault schedule. They are the same for every lab.

use std::time::Duration;

use lab_cluster::{Group, GroupKind};
use lab_rules::Occasion;
use labrt::channel::unbounded;
use labrt::thread;
use labrt_host::now;
use rand::{RngExt, SeedableRng};

use super::subject::{Clerk, Request, Subject};
use crate::draw::{Random, pick};

/// No new clients start while this many are busy, because a waiting client keeps retrying, which
/// costs CPU time.
const WAITING_MAX: usize = 3;
/// A client waits at most this long for a new leader.
const ELECTION_TIME: Duration = Duration::from_millis(1500);
/// The length of a quiet time. It is long enough for a steadily growing log to exceed its limit.
pub(super) const LULL: Duration = Duration::from_secs(10);

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum ClientWorkload {
    Nobody,
    /// One write.
    Writer,
    /// Writes without a pause.
    Burst,
    /// Two clients read and write without a pause.
    Rivals,
    /// Reads and writes with pauses, for as long as an election takes.
    Steady,
    /// Like `Steady`, but with reads only.
    Reader,
    /// A new client writes to the next leader. Then a client that knew the previous leader reads at
    /// once.
    Handover,
    /// The replies to a write are lost, while another client writes.
    Unanswered,
    /// Reads through a whole quiet time.
    Poller,
}

pub(super) const WORKLOADS: &[ClientWorkload] = &[
    ClientWorkload::Nobody,
    ClientWorkload::Writer,
    ClientWorkload::Writer,
    ClientWorkload::Burst,
    ClientWorkload::Burst,
    ClientWorkload::Rivals,
    ClientWorkload::Steady,
    ClientWorkload::Reader,
    ClientWorkload::Handover,
    ClientWorkload::Handover,
    ClientWorkload::Handover,
    ClientWorkload::Unanswered,
];

/// Starts clients with `workload`. Each client stops after its last request.
pub(super) fn begin<S: Subject>(
    workload: ClientWorkload,
    subject: &mut S,
    group: &Group<S::Kind>,
    random: &mut Random,
) {
    if workload == ClientWorkload::Nobody || subject.busy_count() >= WAITING_MAX {
        return;
    }
    let count = pick(random, &[2, 4, 8, 24]);
    let clerk = pick(random, &[Clerk::Regular, Clerk::New]);
    let mut start = |clerk, text: &str, pace: Pace| {
        let random = Random::seed_from_u64(random.random());
        let number = subject.start_client(clerk, Box::new(move |ask| pace.keep(ask, random)));
        describe(group, number, text);
        number
    };
    let at_once = Pace { count, reads: 0.0, pause_ms: 0, time: Duration::from_secs(1) };
    match workload {
        ClientWorkload::Nobody => {}
        ClientWorkload::Writer => drop(start(clerk, "writes once", Pace { count: 1, ..at_once })),
        ClientWorkload::Burst => drop(start(clerk, "writes without a pause", at_once)),
        ClientWorkload::Rivals => {
            for clerk in [Clerk::Regular, clerk] {
                let pace = Pace { count: count.min(8), reads: 0.4, ..at_once };
                start(clerk, "reads and writes without a pause", pace);
            }
        }
        ClientWorkload::Steady => {
            start(
                clerk,
                "reads and writes",
                Pace { count: 12, reads: 0.4, pause_ms: 200, ..at_once },
            );
        }
        ClientWorkload::Reader => {
            start(clerk, "only reads", Pace { count: 12, reads: 1.0, pause_ms: 200, ..at_once });
        }
        ClientWorkload::Poller => {
            let pace = Pace { count: 300, reads: 1.0, pause_ms: 60, time: LULL };
            start(clerk, "only reads", pace);
        }
        ClientWorkload::Unanswered => {
            if let Some(number) = start(clerk, "writes once", Pace { count: 1, ..at_once }) {
                group.describe_step("the replies of the group to it are lost");
                let name = format!("client {number}");
                group.all().for_each(|server| group.network().cut(group.name(server), &name));
            }
            let pace = Pace { count: 3, reads: 0.3, pause_ms: 200, ..at_once };
            start(Clerk::Regular, "reads and writes", pace);
        }
        ClientWorkload::Handover => hand_over(subject, group),
    }
}

#[derive(Clone, Copy)]
struct Pace {
    /// The client ends after this many requests, or after `time`.
    count: u32,
    time: Duration,
    /// The share of reads.
    reads: f64,
    /// The longest pause between two requests.
    pause_ms: u64,
}

impl Pace {
    fn keep(self, ask: &mut dyn FnMut(Request), mut random: Random) {
        let end = now() + self.time;
        for _ in (0..self.count).take_while(|_| now() < end) {
            ask(if random.random_bool(self.reads) { Request::Read } else { Request::Write });
            if self.pause_ms > 0 {
                thread::sleep(Duration::from_millis(random.random_range(0..self.pause_ms)));
            }
        }
    }
}

fn hand_over<S: Subject>(subject: &mut S, group: &Group<S::Kind>) {
    let (written, has_written) = unbounded();
    let watched = group.clone();
    let read = move |ask: &mut dyn FnMut(Request)| {
        ask(Request::Read);
        if has_written.recv_timeout(2 * ELECTION_TIME).is_ok() {
            ask(Request::Read);
        }
    };
    let write = move |ask: &mut dyn FnMut(Request)| {
        if watched.wait_for_occasion(Occasion::NewLeader, None, ELECTION_TIME).is_some() {
            ask(Request::Write);
            let _ = written.send(());
        }
    };
    let reader = subject.start_client(Clerk::Regular, Box::new(read));
    let writer = subject.start_client(Clerk::New, Box::new(write));
    describe(group, writer, "will write when there is a new leader");
    if reader.is_some() {
        describe(group, reader, "reads now, and again after that write");
    }
}

fn describe<K: GroupKind>(group: &Group<K>, client: Option<usize>, text: &str) {
    let who = client.map_or("the service".to_owned(), |number| format!("client {number}"));
    group.describe_step(&format!("{who} {text}"));
}
