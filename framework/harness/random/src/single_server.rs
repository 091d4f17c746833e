//! Random faults between a single server and its clients (lab 1).

use std::time::Duration;

use lab_cluster::{Omission, SingleServer};
use labrpc_host::{Delay, Direction};
use labrt::thread;
use labrt_host::Stalls;
use rand::RngExt;

use crate::draw::{Random, millis_up_to, pick, some};

const STEP_COUNT: usize = 12;

#[derive(Clone, Copy)]
enum Fault {
    /// All messages of one client in this direction are lost.
    Lost(Direction),
    /// All messages of all clients in this direction are lost.
    AllLost(Direction),
    /// The messages of one client are delayed.
    Slow,
    Unreliable,
    Repeats,
    Stalls,
}

const FAULTS: [Fault; 8] = [
    Fault::Lost(Direction::Request),
    Fault::Lost(Direction::Reply),
    Fault::AllLost(Direction::Request),
    Fault::AllLost(Direction::Reply),
    Fault::Slow,
    Fault::Unreliable,
    Fault::Repeats,
    Fault::Stalls,
];

struct Step {
    pause: Duration,
    fault: Fault,
    client: usize,
    length: Duration,
}

/// Draws faults for the clients with numbers below `client_count`, and applies them one at a time.
/// Together they last less than 15 s. Afterwards the network is reliable again.
pub fn disturb_single_server(server: &SingleServer, client_count: usize, random: &mut Random) {
    let kinds = some(random, &FAULTS, 3);
    let mut draw = |_| Step {
        pause: millis_up_to(random, 100),
        fault: pick(random, &kinds),
        client: random.random_range(0..client_count),
        length: millis_up_to(random, 400),
    };
    let mut steps: Vec<Step> = (0..STEP_COUNT).map(&mut draw).collect();
    if random.random_bool(0.05) {
        steps[random.random_range(0..STEP_COUNT)].length = Duration::from_secs(8);
    }
    for step in &steps {
        let omission = server.begin_step();
        if omission == Some(Omission::Whole) {
            continue;
        }
        thread::sleep(step.pause);
        if omission.is_none() {
            begin(server, client_count, step);
        }
        thread::sleep(step.length);
        server.network().mend_all();
        server.network().set_reliable(true);
        if matches!(step.fault, Fault::Stalls) && omission.is_none() {
            server.stall_all(None);
        }
    }
}

fn begin(server: &SingleServer, client_count: usize, step: &Step) {
    let Step { fault, client, length, .. } = *step;
    let describe = |text: &str| {
        server.describe_step(&format!("for {} ms, {text}", length.as_millis()));
    };
    let messages = |direction| match direction {
        Direction::Request => "requests of",
        Direction::Reply => "replies to",
    };
    match fault {
        Fault::Lost(direction) => {
            describe(&format!("the {} client {client} are lost", messages(direction)));
            server.lose_all(client, direction);
        }
        Fault::AllLost(direction) => {
            describe(&format!("the {} all clients are lost", messages(direction)));
            (0..client_count).for_each(|client| server.lose_all(client, direction));
        }
        Fault::Slow => {
            describe(&format!("the messages of client {client} take up to 300 ms"));
            let latency = Delay::uniform(Duration::ZERO, Duration::from_millis(300));
            server.set_latency(&format!("client {client}"), server.name(0), latency);
        }
        Fault::Unreliable => {
            describe("the network is unreliable");
            server.network().set_reliable(false);
        }
        Fault::Repeats => {
            server.describe_step("the requests of finished puts arrive again");
            server.repeat_old_requests(5);
        }
        Fault::Stalls => {
            describe("the threads of the server are stalled");
            server.stall_all(Some(Stalls { one_in: 2, longest: Duration::from_millis(20) }));
        }
    }
}
