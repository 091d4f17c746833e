//! The limits of a check, and its result when it reaches them.

use std::time::Duration;

use lab_history::{Action, Budget, Conclusion, KvInput, Operation, check};
use labrt_host::{Limits, RunConfig};

/// Concurrent puts, then a get of a value that no client wrote. Each put writes a prefix of that
/// value, so the search must try every order.
fn hard(puts: usize) -> Vec<Operation> {
    let mut history = Vec::new();
    for client in 0..puts {
        history.push(Operation {
            client,
            call: Duration::from_millis(client as u64),
            returned: Some(Duration::from_millis(100)),
            input: KvInput::put("hard", "a".repeat(client + 1)),
            output: None,
        });
    }
    history.push(Operation {
        client: 0,
        call: Duration::from_millis(200),
        returned: Some(Duration::from_millis(201)),
        input: KvInput::get("hard"),
        output: Some("a".repeat(puts + 1)),
    });
    history
}

#[test]
fn a_check_that_ran_out_of_steps_gives_up() {
    let few = Budget { steps: 1_000, ..Budget::default() };
    let Conclusion::GaveUp(gave_up) = check(&hard(12), few).0 else {
        panic!("a thousand steps are not enough for twelve concurrent puts")
    };
    insta::assert_snapshot!(gave_up, @r#"
    linearizability is not decided: 1 of 1 keys are open after 1000 steps
      key "hard": 13 operations
    "#);
    let verdict = check(&hard(12), Budget::default()).0;
    assert!(
        matches!(verdict, Conclusion::NotLinearizable(_)),
        "more steps give a result: {verdict:?}"
    );
}

#[test]
fn a_check_with_little_memory_is_slower_but_correct() {
    let (verdict, with) = check(&hard(7), Budget::default());
    assert!(matches!(verdict, Conclusion::NotLinearizable(_)), "{verdict:?}");
    let tight = Budget { states: 100, ..Budget::default() };
    let (verdict, without) = check(&hard(7), tight);
    assert!(matches!(verdict, Conclusion::NotLinearizable(_)), "{verdict:?}");
    assert!(with < without, "memory must save steps: {with}, {without}");

    let none = Budget { steps: 5_000, states: 0 };
    let Conclusion::GaveUp(gave_up) = check(&hard(12), none).0 else {
        panic!("five thousand steps are not enough")
    };
    assert!(gave_up.contains("memory for visited states is full"), "{gave_up}");
}

#[test]
fn a_violation_on_an_easy_key_is_found_while_a_hard_one_waits() {
    let at = Duration::from_millis;
    let mut history = Vec::new();
    let mut push = |client, call, returned, input, output: Option<&str>| {
        let output = output.map(str::to_owned);
        history.push(Operation {
            client,
            call: at(call),
            returned: Some(at(returned)),
            input,
            output,
        });
    };
    // Twenty concurrent puts, each of a prefix of a value that nobody wrote. There are more orders
    // than the budget has steps.
    for client in 0..20 {
        push(client, 0, 100, KvInput::put("hard", "a".repeat(client + 1)), None);
    }
    let nobody_wrote_this = "a".repeat(21);
    push(0, 200, 201, KvInput::get("hard"), Some(&nobody_wrote_this));
    push(0, 300, 301, KvInput::put("simple", "1"), None);
    push(0, 400, 401, KvInput::get("simple"), Some(""));

    let (verdict, steps) = check(&history, Budget::default());
    let Conclusion::NotLinearizable(evidence) = verdict else { panic!("{verdict:?}") };
    assert_eq!(evidence.key, "simple", "the evidence names the easy key");
    assert!(steps <= 2_000, "in the first round: {steps}");

    let on_key = |key: &str| -> Vec<Operation> {
        let operations = history.iter();
        let on_key = operations.filter(|Operation { input, .. }| {
            input.key == key && !matches!(input.action, Action::Append(_))
        });
        on_key.cloned().collect()
    };
    let few = Budget { steps: 100_000, ..Budget::default() };
    let verdict = check(&on_key("hard"), few).0;
    assert!(
        matches!(verdict, Conclusion::GaveUp(_)),
        "the check of the hard key alone gives up: {verdict:?}"
    );
}

#[test]
fn the_same_history_costs_the_same_steps() {
    let first = check(&hard(10), Budget::default());
    let second = check(&hard(10), Budget::default());
    assert_eq!(first, second, "steps, rounds, memory and evidence are the same");
}

/// Many appends wait during a partition. They take effect and a put overwrites them, so no client
/// sees in which of half a billion orders they ran.
#[test]
fn the_order_of_overwritten_appends_costs_few_steps() {
    let operation = |call, returned, input, output: Option<&str>| Operation {
        client: 0,
        call: Duration::from_millis(call),
        returned: Some(Duration::from_millis(returned)),
        input,
        output: output.map(str::to_owned),
    };
    for (read, is_linearizable) in [("put, late", true), ("put, never", false)] {
        // The search tries this append first, although it took effect last.
        let mut history = vec![operation(0, 500, KvInput::append("k", ", late"), None)];
        let append = |number| KvInput::append("k", format!("<{number}>"));
        history.extend((1..=12).map(|number| operation(number, 100, append(number), None)));
        history.push(operation(200, 201, KvInput::put("k", "put"), None));
        history.push(operation(600, 601, KvInput::get("k"), Some(read)));
        let verdict = check(&history, Budget { steps: 100_000, ..Budget::default() }).0;
        assert!(!matches!(verdict, Conclusion::GaveUp(_)), "{verdict:?}");
        assert_eq!(verdict == Conclusion::Linearizable, is_linearizable, "{verdict:?}");
    }
}

/// The watchdog ends a run whose thread computes for too long. A hard history is not the fault of
/// the submission.
#[test]
fn a_long_check_does_not_count_as_a_stuck_thread() {
    let limits = Limits { stuck: Duration::from_millis(300), ..Limits::default() };
    let config = RunConfig { limits, ..RunConfig::virtual_time(1) };
    let budget = Budget { states: 0, ..Budget::default() };
    let outcome = labrt_host::run(&config, move || check(&hard(20), budget).1);
    assert_eq!(outcome.result.ok(), Some(budget.steps));
}
