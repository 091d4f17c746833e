//! The JSON results have exactly the fields that `docs/formats.md` describes.

use crate::common::{Fixture, documented_after, json_paths};
use serde_json::Value;

fn results(fixture: &Fixture, args: &[&str]) -> Value {
    let output = fixture.run(&[&["--json", "results.json"], args].concat());
    let text = std::fs::read_to_string(fixture.path("results.json"))
        .unwrap_or_else(|error| panic!("no results: {error}\n{}", output.err));
    serde_json::from_str(&text).expect("JSON")
}

#[test]
fn the_results_have_exactly_the_documented_fields() {
    let fixture = Fixture::new(&["passes", "fails", "notes_a_hazard"]);
    let found = json_paths(&results(&fixture, &[]));
    assert_eq!(
        found,
        documented_after("## The results of one submission"),
        "results on the left, docs/formats.md on the right"
    );
}

#[test]
fn the_results_have_verdicts_points_and_replays() {
    let results = results(&Fixture::new(&["passes", "fails"]), &["--clock", "virtual"]);
    assert_eq!(results["exit_code"], 1);
    assert_eq!(results["points"], 10.0);
    let failed = &results["parts"][0]["tests"][1];
    assert_eq!(failed["test"], "fails");
    assert_eq!(failed["virtual"]["passed"], 0);
    let run = &failed["runs"][1];
    assert_eq!(
        (&run["verdict"], &run["rule"], &run["seed"]),
        (&"fail".into(), &"C4".into(), &2.into())
    );
    let replay = run["replay"].as_str().expect("a command");
    assert!(replay.ends_with("replay 2A::fails --seed 2 --expect 0000000000000bad"), "{replay}");
    let passed = &results["parts"][0]["tests"][0]["runs"][0];
    assert_eq!(passed["event_hash"], "000000000000feed");
    assert_eq!(passed["figures"]["time_s"], 4.5);
}

#[test]
fn the_table_appears_even_if_the_results_cannot_be_written() {
    let fixture = Fixture::new(&["passes"]);
    let output = fixture.run(&["--clock", "virtual", "--json", "nowhere/results.json"]);
    assert_eq!(output.code, 123, "{}", output.err);
    assert!(output.out.contains("total 10 of 10 points"), "{}", output.out);
    assert!(
        output.err.contains("error[results]: `nowhere/results.json` cannot be"),
        "{}",
        output.err
    );
}
