//! A fact leads to the event of its own server or client.

use lab_picture::{Change, Event, Kind, Picture, Standing};
use lab_report::{Fact, Failure};

fn event(at: u64, lane: usize, kind: Kind) -> Event {
    Event { at, lane, kind, ..Event::default() }
}

/// The words by which `fact` names each event.
fn named(events: Vec<Event>, fact: Fact) -> Vec<String> {
    let mut picture = Picture { servers: 6, events, ..Picture::default() };
    picture.explain(Some(Failure { facts: vec![fact], ..Failure::default() }));
    picture.events.into_iter().map(|event| event.named_as).collect()
}

#[test]
fn a_crash_is_that_of_the_server_in_its_own_group() {
    let now = Change { standing: Some(Standing::Crashed), ..Change::default() };
    let crash = |at, lane| Event { now: now.clone(), ..event(at, lane, Kind::Fault) };
    // Lane 4 is server 1 of the second group.
    let fact =
        Fact { server: Some(4), words: "server 1, before it crashed".into(), ..Fact::default() };
    assert_eq!(named(vec![crash(1, 4), crash(2, 4), crash(3, 1)], fact), ["", "crashed", ""]);
}

#[test]
fn a_time_leads_to_a_step_of_the_server_or_of_the_client() {
    let client_event = |client| Event { client: Some(client), ..event(5_000, 6, Kind::Step) };
    let events = vec![
        event(5_000, 0, Kind::Step),
        event(5_000, 0, Kind::Fault),
        client_event(4),
        client_event(2),
    ];
    let at = Fact { at_us: Some(5_400), ..Fact::default() };
    assert_eq!(
        named(events.clone(), Fact { server: Some(0), ..at.clone() }),
        ["0.005 s", "", "", ""]
    );
    assert_eq!(
        named(events.clone(), Fact { client: Some(4), ..at.clone() }),
        ["", "", "0.005 s", ""]
    );
    assert_eq!(named(events, Fact { server: Some(1), ..at }), [""; 4], "server 1 did nothing then");
}

#[test]
fn the_time_of_the_failure_leads_to_the_event_that_broke_the_rule() {
    let text = "it voted again, at 0.005 s".to_owned();
    let end = Event { words: text.clone(), cause: Some(0), ..event(5_000, 0, Kind::Failure) };
    let events = vec![event(4_000, 0, Kind::Step), event(5_000, 0, Kind::Step), end];
    let fact = Fact { server: Some(0), at_us: Some(5_000), words: text, ..Fact::default() };
    assert_eq!(named(events, fact), ["0.005 s", "", ""]);
}
