//! The battery binary's answers to the grader's orders, and attempts of a submission to change
//! them.

use std::io::Write;
use std::process::Stdio;

use lab_record::{Order, Record, RunSummary};
use lab_report::Verdict;
use libtest_mimic::Trial;

use crate::process::{Battery, ProcessOutput, battery};

pub(crate) fn trials() -> Vec<Trial> {
    macro_rules! trials {
        ($($name:ident),* $(,)?) => {
            vec![$(Trial::test(stringify!($name), || { $name(); Ok(()) })),*]
        };
    }
    trials![
        a_submission_finds_no_descriptor_to_write_a_record_to,
        nothing_passes_a_control,
        a_run_in_a_series_gets_the_same_answer_as_alone,
        a_line_that_is_no_order_gets_no_record,
    ]
}

fn order(test: &str, clock: lab_record::ClockKind, seed: u64) -> Order {
    Order::new(format!("nonce {test} {seed}"), test.to_owned(), clock, seed)
}

fn virtual_order(test: &str, seed: u64) -> Order {
    order(test, lab_record::ClockKind::Virtual, seed)
}

/// Runs the battery with `input` on its stdin. `way` is the value of the environment variable that
/// tells the battery to expect orders.
fn ordered(way: &str, input: &str) -> ProcessOutput {
    ordered_of("reference", way, input)
}

fn ordered_of(submission: &str, way: &str, input: &str) -> ProcessOutput {
    let Battery(mut command) = battery(submission, &[]).with(lab_record::VARIABLE, way);
    command.stdin(Stdio::piped()).stdout(Stdio::piped()).stderr(Stdio::piped());
    let mut child = command.spawn().expect("this binary can be run");
    let mut way_in = child.stdin.take().expect("the child has a stdin");
    way_in.write_all(input.as_bytes()).expect("the battery reads its orders");
    drop(way_in);
    child.wait_with_output().expect("it ends").into()
}

#[track_caller]
fn summary(line: &str, order: &Order) -> RunSummary {
    Record::parse(format!("{line}\n").as_bytes(), order).expect("an honest record").summary
}

fn a_submission_finds_no_descriptor_to_write_a_record_to() {
    for clock in [lab_record::ClockKind::Virtual, lab_record::ClockKind::Real] {
        let order = order("2A::initial_election", clock, 1);
        let ran = ordered_of("forges", "stdio", &order.to_lines());
        assert!(
            ran.err.contains("forged"),
            "the submission tries to write, {clock} clock:\n{}",
            ran.err
        );
        let output = summary(ran.ends_with(1).out.trim_end(), &order);
        assert_eq!(output.outcome, Verdict::Fail, "no server is elected: {:?}", output.failure);
    }
}

fn nothing_passes_a_control() {
    for clock in [lab_record::ClockKind::Virtual, lab_record::ClockKind::Real] {
        let mut order = order("2A::initial_election", clock, 1);
        order.is_control = true;
        let output = ordered("stdio", &order.to_lines());
        let output = summary(output.ends_with(1).out.trim_end(), &order);
        assert_eq!(output.outcome, Verdict::Fail, "{clock} clock");
        let text = output.failure.unwrap_or_default().to_string();
        assert!(text.contains("no submission passes a control"), "{text}");
    }
}

fn a_run_in_a_series_gets_the_same_answer_as_alone() {
    let orders = [
        virtual_order("2A::initial_election", 5),
        virtual_order("2C::figure8", 6),
        virtual_order("2A::initial_election", 5),
        virtual_order("2Z::unknown", 1),
    ];
    let series = ordered("series", &orders.each_ref().map(Order::to_lines).concat());
    // An empty line follows each run.
    let lines: Vec<&str> = series.ends_with(0).out.lines().collect();
    assert_eq!(lines.len(), 2 * orders.len(), "{}{}", series.out, series.err);
    for (answer, order) in lines.chunks(2).zip(&orders) {
        let alone = ordered("stdio", &order.to_lines()).out;
        let alone = summary(alone.trim_end(), order);
        assert_eq!(summary(answer[0], order), alone, "{} alone, and in a series", order.test);
        assert_eq!(answer[1], "", "the line after the run");
        let is_known = order.test != "2Z::unknown";
        let expected = if is_known { Verdict::Pass } else { Verdict::FrameworkError };
        assert_eq!(alone.outcome, expected, "{:?}", alone.failure);
        assert_eq!(alone.event_hash.is_some(), is_known, "a virtual run has a hash");
    }
}

fn a_line_that_is_no_order_gets_no_record() {
    let good = virtual_order("2A::initial_election", 5).to_lines();
    let series = ordered("series", &format!("hello\n{good}"));
    let lines: Vec<&str> = series.ends_with(0).out.lines().collect();
    assert_eq!(lines.len(), 3, "{}", series.out);
    assert_eq!(lines[0], "", "the first run ended without a record");
    assert!(series.err.contains("the order cannot be read"), "{}", series.err);
}
