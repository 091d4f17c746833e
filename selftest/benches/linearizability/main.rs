//! Measures the linearizability checker: CPU time of one thread, steps and memory.
//!
//! Run `cargo bench -p lab-selftest --bench linearizability`. With `--profile dev` it measures the
//! battery as students build it. With `-- --json`, each result is a line of JSON.

#[path = "workload.rs"]
mod workload;

use std::time::Duration;

use lab_history::{Budget, Conclusion, KvInput, Operation, check};
use serde_json::json;
use workload::{FIFTY_CLIENTS, Fault, Workload};

const SEEDS: u64 = 20;
/// The number of seeds for histories that take long to create or to check.
const FEW_SEEDS: u64 = 5;

fn main() {
    let lab = Workload { clients: 15, keys: 15, ..FIFTY_CLIENTS };
    let one_key = Workload { clients: 15, keys: 1, puts_percent: 0, ..FIFTY_CLIENTS };
    let many_keys = Workload { operations: 100_000, keys: 1_000, ..FIFTY_CLIENTS };
    remark(&format!("CPU time of one thread, {SEEDS} or {FEW_SEEDS} seeds: median, worst\n"));
    row(
        "50 clients, 10 keys, 2,000 operations, stale read",
        SEEDS,
        Fault::StaleRead,
        FIFTY_CLIENTS,
    );
    remark("          limit 50 ms");
    let fitting = Workload { operations: 1_700, ..FIFTY_CLIENTS };
    row("50 clients, 10 keys, 1,700 operations, linearizable", SEEDS, Fault::None, fitting);
    remark("          limit 200 ms");
    row("15 clients, 15 keys, 2,000 operations, linearizable", SEEDS, Fault::None, lab);
    row("15 clients, 15 keys, 2,000 operations, stale read", SEEDS, Fault::StaleRead, lab);
    row("15 clients, 1 key, 2,000 operations, no puts, linearizable", SEEDS, Fault::None, one_key);
    row(
        "15 clients, 1 key, 2,000 operations, no puts, stale read",
        SEEDS,
        Fault::StaleRead,
        one_key,
    );
    // This case is the hardest: no client saw the appends that a put has overwritten.
    let hardest = Workload { puts_percent: 10, ..one_key };
    for operations in [250, 500, 1_000] {
        let title = format!("15 clients, 1 key, {operations} operations, 10% puts, linearizable");
        row(&title, FEW_SEEDS, Fault::None, Workload { operations, ..hardest });
    }
    row(
        "50 clients, 1,000 keys, 100,000 operations, linearizable",
        FEW_SEEDS,
        Fault::None,
        many_keys,
    );
    row(
        "50 clients, 1,000 keys, 100,000 operations, stale read",
        FEW_SEEDS,
        Fault::StaleRead,
        many_keys,
    );
    one("1 client, 1 key, 20,000 operations, 90% appends, linearizable", &long_value(20_000));
    one("2 clients, 1 key, 45,000 operations on 2 values, linearizable", &two_values(15_000));
    if is_json() {
        println!("{}", json!({ "peak_memory": peak_memory() }));
    }
    remark(&format!("\nresident memory at its peak, of this process: {}", peak_memory()));
}

fn is_json() -> bool {
    std::env::args().any(|it| it == "--json")
}

fn remark(text: &str) {
    if !is_json() {
        println!("{text}");
    }
}

/// One client's appends to one key, so that values grow to 200 kB.
fn long_value(appends: u64) -> Vec<Operation> {
    let mut value = String::new();
    let mut history = Vec::new();
    for number in 0..appends {
        let at = Duration::from_micros(10 * number);
        let piece = format!("x 0 {number} y");
        value.push_str(&piece);
        let (input, output) = match number % 10 {
            9 => (KvInput::get("k"), Some(value.clone())),
            _ => (KvInput::append("k", piece.as_str()), None),
        };
        if output.is_some() {
            value.truncate(value.len() - piece.len());
        }
        let output = output.map(|_| value.clone());
        history.push(Operation { client: 0, call: at, returned: Some(at), input, output });
    }
    history
}

/// Two clients put the same two values again and again, with a read after each pair. Half of all
/// puts could explain each read.
fn two_values(rounds: u64) -> Vec<Operation> {
    let mut history = Vec::new();
    for round in 0..rounds {
        let at = |step| Duration::from_micros(10 * round + step);
        let mut push = |client, call, returned, input, output| {
            let returned = Some(at(returned));
            history.push(Operation { client, call: at(call), returned, input, output });
        };
        push(0, 0, 4, KvInput::put("k", "0"), None);
        push(1, 0, 4, KvInput::put("k", "1"), None);
        push(0, 5, 6, KvInput::get("k"), Some("0".to_owned()));
    }
    history
}

fn row(title: &str, seeds: u64, fault: Fault, workload: Workload) {
    let mut runs: Vec<Run> =
        (0..seeds).map(|seed| measured(&workload.history(fault, seed))).collect();
    runs.sort_by_key(|run| run.cpu);
    print(title, &runs);
}

fn one(title: &str, history: &[Operation]) {
    print(title, &[measured(history)]);
}

struct Run {
    cpu: Duration,
    steps: u64,
    answer: &'static str,
}

fn measured(history: &[Operation]) -> Run {
    let begin = cpu_time();
    let (verdict, steps) = check(history, Budget::default());
    let cpu = cpu_time() - begin;
    let answer = match verdict {
        Conclusion::Linearizable => "yes",
        Conclusion::NotLinearizable(_) => "no",
        Conclusion::GaveUp(_) => "gave up",
    };
    Run { cpu, steps, answer }
}

fn print(title: &str, runs: &[Run]) {
    let median = &runs[runs.len() / 2];
    let worst = &runs[runs.len() - 1];
    if is_json() {
        let row = json!({
            "history": title,
            "median_ms": 1e3 * median.cpu.as_secs_f64(),
            "worst_ms": 1e3 * worst.cpu.as_secs_f64(),
            "steps": worst.steps,
            "gave_up": runs.iter().any(|run| run.answer == "gave up"),
        });
        return println!("{row}");
    }
    println!(
        "{title:<62} {:>9.2} ms {:>9.2} ms  {:>9} steps",
        1e3 * median.cpu.as_secs_f64(),
        1e3 * worst.cpu.as_secs_f64(),
        worst.steps
    );
    for answer in ["yes", "no", "gave up"] {
        let count = runs.iter().filter(|run| run.answer == answer).count();
        if count > 0 {
            println!("{:>10}{answer}: {count}", "");
        }
    }
}

#[cfg(unix)]
fn cpu_time() -> Duration {
    let time = rustix::time::clock_gettime(rustix::time::ClockId::ThreadCPUTime);
    Duration::new(time.tv_sec as u64, time.tv_nsec as u32)
}

/// On platforms without the CPU time of a thread, this measures wall time.
#[cfg(not(unix))]
fn cpu_time() -> Duration {
    static BEGIN: std::sync::OnceLock<std::time::Instant> = std::sync::OnceLock::new();
    BEGIN.get_or_init(std::time::Instant::now).elapsed()
}

fn peak_memory() -> String {
    let status = std::fs::read_to_string("/proc/self/status").unwrap_or_default();
    let line = status.lines().find_map(|line| line.strip_prefix("VmHWM:"));
    line.map_or("unknown on this platform".to_owned(), |size| size.trim().to_owned())
}
