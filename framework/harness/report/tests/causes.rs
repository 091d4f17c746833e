//! Failures with one cause are one group, and other failures are not in it.

use lab_report::{
    EarlierViolation, Excerpt, Fact, FactKind, Failure, Minor, MinorKind, RuleText, Verdict, causes,
};

fn failure(symptom: &str, broken: Option<&str>, guess: Option<&str>, fact_count: usize) -> Failure {
    let rule = |id: &str| RuleText { id: id.to_owned(), ..RuleText::default() };
    Failure {
        broken: broken.map(rule),
        guesses: guess.map(rule).into_iter().collect(),
        facts: vec![Fact::new(FactKind::Seen, "a fact"); fact_count],
        ..Failure::new("2C::x", Verdict::Fail, symptom)
    }
}

#[test]
fn a_proven_rule_joins_its_guesses_and_a_symptom_joins_the_rest() {
    let all = [
        failure("one thing", Some("C1"), None, 3),
        failure("no leader", None, Some("E9"), 2),
        failure("another", Some("C1"), None, 2),
        failure("short", None, Some("C1"), 0),
        failure("no leader", None, Some("E4"), 1),
        failure("no agreement", None, Some("E9"), 1),
    ];
    let found = causes(&all.each_ref(), |_| ());
    let found: Vec<_> = found.iter().map(|it| (&*it.title, &*it.members, it.example)).collect();
    let expected: [(_, &[usize], _); 3] =
        [("rule C1: another", &[0, 2, 3], 2), ("no leader", &[1, 4], 4), ("no agreement", &[5], 5)];
    assert_eq!(found, expected);
}

#[test]
fn symptoms_of_one_family_are_one_cause() {
    let family = Some("a write is missing".to_owned());
    let in_family = |symptom| Failure { family: family.clone(), ..failure(symptom, None, None, 0) };
    let all =
        [in_family("it is lost"), failure("it is doubled", None, None, 0), in_family("it is late")];
    let members: Vec<_> =
        causes(&all.each_ref(), |_| ()).into_iter().map(|it| it.members).collect();
    assert_eq!(members, [vec![0, 2], vec![1]]);
}

fn failure_in(test: &str, broken: Option<&str>, suspects: &[&str]) -> Failure {
    let suspects = suspects.iter().map(|id| (*id).to_owned()).collect();
    Failure { test: test.to_owned(), suspects, ..failure(test, broken, None, 0) }
}

/// A failure with two reasons to guess `rule`.
fn guessing(test: &str, rule: &str, suspects: &[&str]) -> Failure {
    let guesses = failure(test, None, Some(rule), 0).guesses;
    Failure { guesses, clarity: 2, ..failure_in(test, None, suspects) }
}

#[test]
fn a_failure_that_a_bug_could_explain_is_its_own_cause_until_its_run_points_there() {
    let proof = failure_in("2X::unsaved", Some("P1"), &["P1"]);
    for test in ["2C::differs", "3A::hangs"] {
        let count = |other: Failure| causes(&[&other, &proof], |_| ()).len();
        assert_eq!(count(failure_in(test, None, &["C2", "P1"])), 2, "{test}");
        assert_eq!(count(guessing(test, "C2", &["C2", "P1"])), 2, "{test}");
        assert_eq!(count(guessing(test, "P1", &["C2", "P1"])), 1, "{test}");
    }
}

#[test]
fn another_symptom_of_the_same_test_follows_only_from_a_rule_that_can_cause_it() {
    let proof = failure_in("2C::a", Some("P1"), &["P1"]);
    for (suspect, count) in [("P1", 1), ("E9", 2)] {
        let hang =
            Failure { symptom: "it hangs".to_owned(), ..failure_in("2C::a", None, &[suspect]) };
        assert_eq!(causes(&[&hang, &proof], |_| ()).len(), count, "{suspect}");
    }
}

#[test]
fn a_failure_that_follows_from_a_consequence_has_the_same_cause() {
    let hang = |test, rule| Failure {
        symptom: "it hangs".to_owned(),
        ..guessing(test, rule, &["J6", "J7"])
    };
    let harm = Failure { is_safety: true, clarity: 1, ..guessing("5C::a", "J7", &["J7"]) };
    let all = [hang("5C::a", "J7"), hang("5R::b", "J7"), hang("5R::b", "J6"), harm];
    assert_eq!(causes(&all.each_ref(), |_| ()).len(), 1);
}

#[test]
fn a_symptom_of_the_controller_is_another_bug_than_the_same_one_in_the_groups() {
    let count = |suspects| {
        let hang = |failure| Failure { symptom: "it hangs".to_owned(), ..failure };
        let all = [
            hang(failure_in("4X::query", Some("G3"), &["G3", "K2"])),
            hang(failure_in("4B::hang", None, suspects)),
        ];
        causes(&all.each_ref(), |_| ()).len()
    };
    assert_eq!(count(&["M8", "K2"]), 2);
    assert_eq!(count(&["G1", "K2"]), 1);
}

#[test]
fn the_example_has_the_most_common_guess_and_then_the_fewest_circumstances() {
    let with = |guess, circumstance_count, facts| Failure {
        circumstance_count,
        ..failure("it hangs", None, Some(guess), facts)
    };
    let all = [with("K7", 0, 0), with("K2", 2, 1), with("K2", 1, 5)];
    assert_eq!(causes(&all.each_ref(), |_| ())[0].example, 2);
}

#[test]
fn the_example_has_a_trail_if_any_failure_of_its_cause_has() {
    let guessed = || failure("no agreement", None, Some("B3"), 1);
    let traced = Failure {
        trail: vec![Fact::new(FactKind::Seen, "a step")],
        ..failure("no agreement", None, None, 1)
    };
    assert_eq!(causes(&[&guessed(), &guessed(), &traced], |_| ())[0].example, 2);
    let untraced = Failure { trail: Vec::new(), ..traced };
    assert_eq!(causes(&[&guessed(), &guessed(), &untraced], |_| ())[0].example, 0);
}

#[test]
fn the_example_is_the_shortest_run_unless_only_a_longer_one_proves_a_rule() {
    let short = Failure { step_count: 900, ..guessing("3A::short", "K7", &["K7"]) };
    for (broken, example) in [(None, 1), (failure("", Some("K7"), None, 0).broken, 0)] {
        let long = Failure {
            step_count: 90_000,
            is_safety: true,
            broken,
            ..guessing("3A::long", "K7", &["K7"])
        };
        let found = causes(&[&long, &short], |_| ());
        assert_eq!(
            Vec::from_iter(found.iter().map(|it| (it.example, it.is_safety))),
            [(example, true)]
        );
    }
}

#[test]
fn two_brief_causes_are_one_only_if_their_examples_went_wrong_at_one_line() {
    let brief = |symptom, step_count, line: Option<&str>| Failure {
        is_brief: true,
        step_count,
        wrong_write: line.map(str::to_owned),
        ..failure(symptom, None, None, 0)
    };
    for (line, expected) in [("a.rs:1", &[&[0, 1, 2][..]][..]), ("a.rs:2", &[&[0, 1], &[2]])] {
        let all = [
            brief("hang", 10, Some("a.rs:1")),
            brief("hang", 900, None),
            brief("panic", 90, Some(line)),
        ];
        let found = causes(&all.each_ref(), |_| ());
        assert_eq!(Vec::from_iter(found.iter().map(|it| &it.members[..])), expected);
    }
}

#[test]
fn two_proven_rules_are_two_causes_even_if_each_suspects_the_other() {
    let all = [
        failure_in("2B::a", Some("E5"), &["E5", "E7"]),
        failure_in("2B::b", Some("E7"), &["E7", "E5"]),
        failure_in("3X::c", Some("K7"), &["K7"]),
    ];
    assert_eq!(causes(&all.each_ref(), |_| ()).len(), 3);
}

#[test]
fn one_symptom_is_two_causes_only_if_it_leads_to_different_functions() {
    let with = |test: &str, guess, function: &str| Failure {
        test: test.to_owned(),
        clarity: 2,
        suspects: vec!["K3".to_owned(), "K7".to_owned()],
        code: vec![Excerpt {
            place: "kvraft/src/a.rs:1".to_owned(),
            function: Some(function.to_owned()),
            ..Excerpt::default()
        }],
        ..failure("it is doubled", None, Some(guess), 0)
    };
    for (function, count) in [("apply", 1), ("ask", 2)] {
        let all = [with("3A::a", "K3", "apply"), with("3A::b", "K7", function)];
        assert_eq!(causes(&all.each_ref(), |_| ()).len(), count, "{function}");
    }
}

#[test]
fn a_failure_quotes_only_rust_files_of_the_project() {
    let quoted = |message: &str| {
        let mut failure =
            Failure { trail: vec![Fact::citing(FactKind::Seen, message)], ..Failure::default() };
        failure
            .quote(|_| Some("    pub fn vote(&self) {\r\n        let é = 1;\n    }\n".to_owned()));
        failure.to_string()
    };
    let text = quoted("'raft.rs:1' waits at raft/src/vote.rs:2:9");
    assert!(text.contains("code    raft/src/vote.rs:2, in `vote`\n"), "{text}");
    assert!(text.contains(">   2 |     let é = 1;\n"), "{text}");
    for place in ["../secret.rs:2", "/etc/a.rs:2", "raft/src/vote.rs:0", "raft/src/vote.rs:4"] {
        assert!(!quoted(place).contains("code"), "{place}");
    }
}

#[test]
fn the_last_words_of_the_watchdog_become_the_headline() {
    let mut failure = Failure::new("2A::x", Verdict::Aborted, "signal 6");
    assert_eq!(failure.take_last_output("seed 7 under the Virtual clock: all is well"), None);
    assert_eq!(failure.symptom, "signal 6");
    let output = "a line\nseed 7 under the Virtual clock: a lab thread reaches no scheduling point\n  it is at raft/src/a.rs:3, in f\n";
    assert_eq!(failure.take_last_output(output), Some("a line\n".len()));
    assert_eq!(failure.symptom, "a thread loops or waits outside labrt");
    assert_eq!(failure.facts[1].source.as_deref(), Some("raft/src/a.rs:3"));
}

#[test]
fn harm_comes_before_a_minor_cause() {
    let minor = Some(Minor { kind: MinorKind::Latent, rules: Vec::new(), risk: String::new() });
    let habit = |test| Failure { minor: minor.clone(), ..failure_in(test, Some("P1"), &["P1"]) };
    let all = [habit("2X::a"), habit("2R::b"), failure_in("2C::c", None, &["C1", "P1"])];
    let found = causes(&all.each_ref(), |_| ());
    assert_eq!(found.into_iter().map(|it| it.members).collect::<Vec<_>>(), [vec![2], vec![0, 1]]);
}

#[test]
fn safety_outranks_liveness_however_many_tests_hang() {
    let hangs =
        |test| Failure { symptom: "it hangs".to_owned(), ..failure_in(test, None, &["J7"]) };
    for (is_safety, title) in [(true, "5R::unsafe"), (false, "it hangs")] {
        let single = Failure { is_safety, ..failure_in("5R::unsafe", None, &["J7"]) };
        let found = causes(&[&hangs("5C::a"), &hangs("5C::b"), &single], |_| ());
        assert_eq!(found[0].title, title);
    }
}

#[test]
fn a_hang_of_the_service_stands_below_a_hang_of_raft_only_if_both_lead_to_one_function() {
    let hang = |test, rule, function: &str| Failure {
        symptom: "it hangs".to_owned(),
        code: vec![Excerpt {
            place: "raft/src/a.rs:1".to_owned(),
            function: Some(function.to_owned()),
            ..Excerpt::default()
        }],
        ..guessing(test, rule, &[rule])
    };
    for (function, count) in [("replicate", 1), ("start", 2)] {
        let all = [hang("2B::a", "R3", "replicate"), hang("3A::a", "K2", function)];
        assert_eq!(causes(&all.each_ref(), |_| ()).len(), count, "{function}");
    }
}

#[test]
fn a_violation_is_not_listed_below_its_own_effect() {
    let unsaved = failure_in("2X::unsaved", None, &["N2"]);
    let mut effect = failure_in("2D::gap", None, &["N2"]);
    let shown = |effect: &Failure| {
        let found = causes(&[effect, &unsaved], |_| ());
        (found.len(), found[0].title.clone(), found[0].consequences.len())
    };
    assert_eq!(shown(&effect), (2, effect.symptom.clone(), 0));
    effect.origin = Some(unsaved.symptom.clone());
    effect
        .earlier
        .push(EarlierViolation { symptom: unsaved.symptom.clone(), ..Default::default() });
    assert_eq!(shown(&effect), (1, unsaved.symptom.clone(), 0));
}

#[test]
fn each_line_of_a_critical_section_is_quoted_once_and_the_focus_comes_first() {
    let rest = "\n".repeat(20);
    let source = format!(
        "fn write() {{\nit.lock();\n\n\nbug();\ndrop(it);{rest}send();\n}}\nfn read() {{\nit.lock();\n}}"
    );
    let trail =
        [2, 5, 26, 29].map(|line| Fact::citing(FactKind::Seen, &format!("raft/a.rs:{line}")));
    let focus = vec!["raft/a.rs:2".to_owned()];
    let mut failure = Failure { trail: trail.into(), focus, ..Failure::default() };
    failure.quote(|_| Some(source.clone()));
    assert_eq!(
        failure.code.iter().flat_map(|it| &it.function).collect::<Vec<_>>(),
        ["write", "read", "write"]
    );
    assert_eq!(failure.to_string().matches("bug()").count(), 1, "{failure}");
}
