//! Public histories with published answers. `fixtures/porcupine/` names their authors.

use std::collections::BTreeMap;
use std::time::Duration;

use lab_history::{Budget, Conclusion, KvInput, Operation, check};

/// One line: the client, the kind of event, the operation, and the rest of the line.
type Line<'t> = (usize, &'t str, &'t str, &'t str);

/// Joins calls and returns. The number of a line is its time. An operation that ended with `info`
/// may still be running, and one that ended with `fail` has changed nothing.
fn history(
    lines: impl Iterator<Item = Line<'static>>,
    input: impl Fn(&str, &str) -> KvInput,
    read: impl Fn(&str) -> &str,
) -> Vec<Operation> {
    let mut operations: Vec<Operation> = Vec::new();
    let mut open = BTreeMap::new();
    for (number, (client, event, what, rest)) in lines.enumerate() {
        let now = Duration::from_millis(number as u64);
        if event == ":invoke" {
            let previous = open.insert(client, operations.len());
            assert_eq!(previous, None, "client {client} makes one operation at a time");
            let input = input(what, rest);
            operations.push(Operation { client, call: now, returned: None, input, output: None });
            continue;
        }
        let operation = open.remove(&client).expect("an operation is called before it ends");
        let operation = &mut operations[operation];
        match event {
            ":info" => {}
            ":fail" => operation.input = KvInput::get("any"),
            _ => {
                operation.returned = Some(now);
                operation.output = Some(read(rest).to_owned());
            }
        }
    }
    operations
}

/// Checks a Jepsen log of a register. A successful compare-and-set counts as a put of its new
/// value. If even that history is not linearizable, neither is the real one.
fn jepsen(log: &'static str) -> Conclusion {
    let lines = log.lines().map(|line| {
        let line = line.strip_prefix("INFO  jepsen.util - ").expect("a line of this log");
        let fields: Vec<&str> = line.split('\t').collect();
        (fields[0].parse().expect("a number"), fields[1], fields[2], fields[3])
    });
    let input = |what: &str, text: &str| match what {
        ":read" => KvInput::get("register"),
        ":write" => KvInput::put("register", text),
        _ => {
            let (_, new) = text.trim_matches(['[', ']']).split_once(' ').expect("two numbers");
            KvInput::put("register", new)
        }
    };
    let history = history(lines, input, |text| if text == "nil" { "" } else { text });
    assert!(history.len() > 50, "the log was read: {} operations", history.len());
    check(&history, Budget::default()).0
}

fn kv(log: &'static str) -> Conclusion {
    /// The text between two marks.
    fn between(line: &'static str, from: &str, to: &str) -> &'static str {
        let (_, rest) = line.split_once(from).expect("a line of this log");
        rest.split_once(to).expect("a line of this log").0
    }
    let lines = log.lines().map(|line| {
        let (_, rest) = line.split_once(":key \"").expect("a line of this log");
        let client = between(line, ":process ", ",").parse().expect("a number");
        (client, between(line, ":type ", ","), between(line, ":f ", ","), rest)
    });
    fn value(rest: &str) -> &str {
        let (_, value) = rest.split_once(":value ").expect("a line of this log");
        value.trim_end_matches('}').trim_matches('"')
    }
    let input = |what: &str, rest: &str| {
        let (key, _) = rest.split_once('"').expect("a key in quotes");
        match what {
            ":get" => KvInput::get(key),
            ":put" => KvInput::put(key, value(rest)),
            _ => KvInput::append(key, value(rest)),
        }
    };
    let history = history(lines, input, value);
    assert!(history.len() > 30, "the log was read: {} operations", history.len());
    check(&history, Budget::default()).0
}

#[test]
fn etcd_000_is_not_linearizable() {
    let verdict = jepsen(include_str!("fixtures/porcupine/etcd_000.log"));
    let Conclusion::NotLinearizable(evidence) = verdict else { panic!("{verdict:?}") };
    insta::assert_snapshot!(evidence);
}

#[test]
fn etcd_002_is_linearizable() {
    let verdict = jepsen(include_str!("fixtures/porcupine/etcd_002.log"));
    assert_eq!(verdict, Conclusion::Linearizable, "as porcupine's tests expect");
}

#[test]
fn kv_c01_ok_is_linearizable() {
    let verdict = kv(include_str!("fixtures/porcupine/c01-ok.txt"));
    assert_eq!(verdict, Conclusion::Linearizable, "as porcupine's tests expect");
}

#[test]
fn kv_c01_bad_is_not_linearizable() {
    let verdict = kv(include_str!("fixtures/porcupine/c01-bad.txt"));
    let Conclusion::NotLinearizable(evidence) = verdict else { panic!("{verdict:?}") };
    // Append "x 0 3 y" to key 7 had returned when key 7 was read as "x 0 0 y".
    insta::assert_snapshot!(evidence);
}
