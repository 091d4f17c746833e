//! The page about the format must name each field, and its example must be a valid picture.

use lab_picture::{
    Arrival, Change, Event, FORMAT, Fit, Group, History, Kind, Operation, Owners, PathStep,
    Picture, Place, Role, ShardPath, Shards, Standing, Thread,
};
use serde_json::Value;

const DOCS: &str = include_str!("../../../../../docs/formats.md");

/// A picture that uses every field.
fn whole() -> Picture {
    let now = Change {
        role: Some(Role::Leader),
        term: Some(1),
        standing: Some(Standing::CutOff),
        commit: Some(1),
        applied: Some(1),
        snapshot: Some(1),
        log: Some((1, vec![1])),
        // Its names are those of a submission, so this one is a word that the page has.
        watched: [("term".to_owned(), "1".to_owned())].into(),
        until: Some(1),
        voters: Some("{0}".to_owned()),
        is_spare: Some(true),
    };
    let event = Event {
        kind: Kind::Print,
        cause: Some(1),
        lost: vec![1],
        index: Some((1, 1)),
        client: Some(1),
        detail: "detail".to_owned(),
        source: "a.rs:1".to_owned(),
        now,
        between_groups: true,
        ids: vec![1],
        section: Some(1),
        section_count: 1,
        ..Event::default()
    };
    let place = Place { line: "a.rs:1".to_owned(), source: "lock()".to_owned() };
    let thread = Thread {
        more: 1,
        holds: vec![place.clone()],
        waits_at: Some(place),
        needs: vec![0],
        ..Thread::default()
    };
    let operation = Operation { fits: Fit::Place(1), ..Operation::default() };
    Picture {
        format: FORMAT,
        left_out: 1,
        code: vec![Default::default()],
        events: vec![event],
        threads: vec![thread],
        history: Some(History { operations: vec![operation], ..History::default() }),
        groups: vec![Group::default()],
        shards: Some(Shards {
            configs: vec![Owners::default()],
            arrivals: vec![Arrival::default()],
            path: Some(ShardPath { steps: vec![PathStep::default()], ..ShardPath::default() }),
        }),
        ..Picture::default()
    }
}

fn fields(value: &Value, found: &mut Vec<String>) {
    match value {
        Value::Object(object) => object.iter().for_each(|(name, value)| {
            found.push(name.clone());
            fields(value, found);
        }),
        Value::Array(values) => values.iter().for_each(|value| fields(value, found)),
        _ => {}
    }
}

#[test]
fn every_field_is_documented() {
    let mut found = Vec::new();
    fields(&serde_json::to_value(whole()).expect("a picture is JSON"), &mut found);
    assert!(found.len() > 30, "there are too few fields: {found:?}");
    let section = DOCS.split("\n## ").find(|it| it.starts_with("Pictures")).expect("its section");
    let missing: Vec<_> =
        found.iter().filter(|field| !section.contains(&format!("`{field}`"))).collect();
    assert!(missing.is_empty(), "docs/formats.md does not name {missing:?}");
}

#[test]
fn the_example_is_a_picture() {
    let example = DOCS.split("```json\n").nth(1).and_then(|rest| rest.split("```").next());
    let picture = Picture::parse(example.expect("there is an example"));
    assert_eq!(picture.expect("it is in the format").events.len(), 3, "all of it is read");
}
