//! How much an RPC costs: `cargo bench -p labrpc-host --bench echo`.
//!
//! Under the virtual clock it measures echo calls per second of CPU time. Under the real clock it
//! makes 100,000 calls on one end, one after another. For comparison, two OS threads pass a number
//! back and forth as often. It measures both on all cores, and on one core. CPU time is that of the
//! process.

use std::process::Command;
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::thread::Thread;
use std::time::{Duration, Instant};

use labrpc_host::{Network, Server};
use labrt_host::{Limits, Machine, RunConfig};
use serde::{Deserialize, Serialize};

const VIRTUAL_CALLS: u64 = 1_000_000;
const REAL_CALLS: u64 = 100_000;

#[derive(Serialize, Deserialize)]
struct Ping {
    number: u64,
}

labrpc::service! {
    /// Returns its argument.
    trait Echo {
        /// Returns its argument.
        fn echo(&self, args: Ping) -> Ping;
    }
    /// Calls an [`Echo`] server.
    client EchoClient;
}

struct Echoing;

impl Echo for Echoing {
    fn echo(&self, args: Ping) -> Ping {
        args
    }
}

/// The CPU time and wall time of some work.
#[derive(Clone, Copy)]
struct Cost {
    wall: Duration,
    cpu: Option<Duration>,
}

impl Cost {
    fn of(work: impl FnOnce()) -> Self {
        let begun = Instant::now();
        let cpu = cpu_time();
        work();
        Self {
            wall: begun.elapsed(),
            cpu: cpu_time().zip(cpu).map(|(after, before)| after - before),
        }
    }

    fn per(self, count: u64) -> String {
        let micros = |time: Duration| time.as_secs_f64() * 1e6 / count as f64;
        let cpu = self.cpu.map_or("?".to_owned(), |cpu| format!("{:.2}", micros(cpu)));
        format!("{cpu:>7} us CPU {:>7.2} us wall", micros(self.wall))
    }

    /// The smaller value of each time.
    fn least(self, other: Self) -> Self {
        let cpu = self.cpu.zip(other.cpu).map(|(one, other)| one.min(other));
        Self { wall: self.wall.min(other.wall), cpu }
    }

    /// The factors by which its CPU time and its wall time are larger than the other's.
    fn ratio(self, other: Self) -> (f64, f64) {
        let wall = self.wall.as_secs_f64() / other.wall.as_secs_f64();
        let cpu = self
            .cpu
            .zip(other.cpu)
            .map_or(wall, |(one, other)| one.as_secs_f64() / other.as_secs_f64());
        (cpu, wall)
    }
}

/// With this argument, the program measures on one core only.
const PINNED: &str = "pinned";

fn main() {
    if std::env::args().any(|argument| argument == PINNED) {
        return if pin_to_one_core() {
            real_clock("pinned to one core")
        } else {
            println!("  pinned to one core: not on this platform")
        };
    }
    virtual_clock();
    println!("real clock, {REAL_CALLS} sequential calls on one end; limit: 1.3 times a hand-off");
    real_clock("free");
    // This needs a process of its own, because the pool's threads keep the cores that they started
    // with.
    let program = std::env::current_exe().expect("this program has a path");
    let status = Command::new(program).arg(PINNED).status().expect("this program runs");
    assert!(status.success(), "the measurement on one core failed");
}

fn virtual_clock() {
    let limits = Limits { steps: u64::MAX, virtual_time: Duration::MAX, ..Limits::default() };
    let best = (0..5)
        .map(|seed| {
            let config = RunConfig { limits: limits.clone(), ..RunConfig::virtual_time(seed) };
            Cost::of(|| calls(&config, VIRTUAL_CALLS))
        })
        .min_by_key(|cost| cost.cpu.unwrap_or(cost.wall))
        .expect("there are five seeds");
    let per_second = VIRTUAL_CALLS as f64 / best.cpu.unwrap_or(best.wall).as_secs_f64();
    println!(
        "virtual clock, {VIRTUAL_CALLS} sequential calls, best of 5 seeds: {}",
        best.per(VIRTUAL_CALLS)
    );
    println!("  {per_second:.0} per CPU second; limit: at least 500000");
}

fn real_clock(how: &str) {
    // Measure both in turn, so that a busy machine slows both down.
    let mut best: Option<(Cost, Cost)> = None;
    for _ in 0..5 {
        let hand_off = Cost::of(|| hand_offs(REAL_CALLS));
        let rpc = Cost::of(|| calls(&RunConfig::real_time(1), REAL_CALLS));
        let (least_hand_off, least_rpc) = best.unwrap_or((hand_off, rpc));
        best = Some((hand_off.least(least_hand_off), rpc.least(least_rpc)));
    }
    let (hand_off, rpc) = best.expect("there are five rounds");
    let (cpu, wall) = rpc.ratio(hand_off);
    println!("  {how}, best of 5 each");
    println!("    bare hand-off and back {}", hand_off.per(REAL_CALLS));
    println!(
        "    echo RPC               {}   {cpu:.2} times the CPU, {wall:.2} times the wall",
        rpc.per(REAL_CALLS)
    );
}

/// One caller makes calls to one server, one after another.
fn calls(config: &RunConfig, count: u64) {
    let outcome = labrt_host::run(config, move || {
        let network = Network::new();
        let machine = Machine::new("server");
        network.add_server("server", Server::new(&machine, [Arc::new(Echoing).into_service()]));
        let end = network.make_end("client", "server");
        network.enable("client", true);
        let client = EchoClient::new(end);
        for number in 0..count {
            let reply = client.echo(&Ping { number }).expect("a reliable network");
            assert_eq!(reply.number, number, "the reply belongs to another call");
        }
        assert_eq!(network.server_count("server"), count);
    });
    outcome.unwrap();
}

/// The least work for two OS threads: one passes a number to the other, and gets it back.
fn hand_offs(count: u64) {
    let turn = Arc::new(AtomicUsize::new(0));
    let main = std::thread::current();
    let theirs = Arc::clone(&turn);
    let other = std::thread::spawn(move || {
        for _ in 0..count {
            await_turn(&theirs, 1);
            pass(&theirs, 0, &main);
        }
    });
    for _ in 0..count {
        pass(&turn, 1, other.thread());
        await_turn(&turn, 0);
    }
    other.join().expect("the thread does not panic");
}

fn await_turn(turn: &AtomicUsize, mine: usize) {
    while turn.load(Ordering::Acquire) != mine {
        std::thread::park();
    }
}

fn pass(turn: &AtomicUsize, to: usize, thread: &Thread) {
    turn.store(to, Ordering::Release);
    thread.unpark();
}

/// User and system time of the process.
#[cfg(unix)]
fn cpu_time() -> Option<Duration> {
    let mut usage = std::mem::MaybeUninit::<libc::rusage>::uninit();
    // SAFETY: `usage` is large enough for the result.
    let usage = unsafe {
        if libc::getrusage(libc::RUSAGE_SELF, usage.as_mut_ptr()) != 0 {
            return None;
        }
        usage.assume_init()
    };
    let time = |t: libc::timeval| Duration::new(t.tv_sec as u64, t.tv_usec as u32 * 1000);
    Some(time(usage.ru_utime) + time(usage.ru_stime))
}

#[cfg(not(unix))]
fn cpu_time() -> Option<Duration> {
    None
}

/// From now on, this thread and the threads that it starts share one core.
#[cfg(target_os = "linux")]
fn pin_to_one_core() -> bool {
    let mut cores = rustix::thread::CpuSet::new();
    cores.set(rustix::thread::sched_getcpu());
    rustix::thread::sched_setaffinity(None, &cores).is_ok()
}

#[cfg(not(target_os = "linux"))]
fn pin_to_one_core() -> bool {
    false
}
