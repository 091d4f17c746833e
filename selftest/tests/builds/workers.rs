//! A stress run does the same runs as `cargo test`, although it has another build and shares processes.

use std::io::Write;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};

use lab_record::{ClockKind, Order, Record, RunSummary, VARIABLE};
use serde_json::Value;

fn root() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("..")
}

fn output_of(command: &mut Command) -> String {
    let output = command.current_dir(root()).output().expect("it starts");
    assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
    String::from_utf8_lossy(&[output.stdout, output.stderr].concat()).into_owned()
}

fn battery(profile: &str) -> PathBuf {
    let mut cargo = Command::new(env!("CARGO"));
    cargo.args(["test", "--no-run", "--test", "battery", "--message-format=json"]);
    let messages = output_of(cargo.args(["--profile", profile]));
    let mut messages = messages.lines().filter_map(|it| serde_json::from_str::<Value>(it).ok());
    let battery = messages.find(|it| it["target"]["name"] == "battery").expect("a battery");
    battery["executable"].as_str().expect("a program").into()
}

/// Gives all `orders` to one process.
fn summaries(battery: &Path, way: &str, orders: &[Order]) -> Vec<RunSummary> {
    let mut process = Command::new(battery);
    process.env(VARIABLE, way).stdin(Stdio::piped()).stdout(Stdio::piped());
    let mut process = process.spawn().expect("it starts");
    let mut input = process.stdin.take().expect("a pipe");
    let text: String = orders.iter().map(Order::to_lines).collect();
    std::thread::spawn(move || input.write_all(text.as_bytes()));
    let output = process.wait_with_output().expect("it ends").stdout;
    let records = output.split_inclusive(|byte| *byte == b'\n').filter(|line| *line != b"\n");
    let parse = |(line, order)| Record::parse(line, order).expect("a record").summary;
    records.zip(orders).map(parse).collect()
}

#[test]
fn a_worker_gives_each_test_the_result_of_a_new_process() {
    let dev = battery("dev");
    let list = output_of(Command::new(&dev).args(["--list", "--format", "terse"]));
    let tests = list.lines().filter_map(|line| line.strip_suffix(": test"));
    let order = |test: &str| Order::new("nonce".to_owned(), test.to_owned(), ClockKind::Virtual, 7);
    let orders: Vec<Order> = tests.map(order).collect();
    assert!(orders.len() > 200, "{list}");

    let shared = summaries(&battery("stress"), "worker", &orders);
    assert_eq!(shared.len(), orders.len(), "the worker has done all runs");
    for (order, shared) in orders.iter().zip(shared) {
        assert!(shared.event_hash.is_some(), "{}", order.test);
        let alone = summaries(&dev, "stdio", std::slice::from_ref(order));
        assert_eq!(alone, [shared], "{}", order.test);
    }
}

/// A new dependency with a static would make every stress run slower.
#[test]
fn the_reference_gets_workers() {
    for profile in ["dev", "stress"] {
        let out = tempfile::tempdir().expect("a folder");
        let mut stress = Command::new(root().join("grade.sh"));
        stress.args(["stress", "2A", "--runs", "2", "--profile", profile, "--out"]).arg(out.path());
        let output = output_of(&mut stress);
        assert!(output.contains("6 passed") && !output.contains("a new process"), "{output}");
    }
}
