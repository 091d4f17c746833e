//! The picture of a long run keeps the end, and the events that decided it.

use lab_picture::{Change, Event, Kind, Picture, Role};

fn event(at: u64, text: &str, now: Change) -> Event {
    Event { at, words: text.to_owned(), now, ..Event::default() }
}

#[test]
fn old_events_are_removed_and_their_changes_stay() {
    let log =
        |from, terms: &[u64]| Change { log: Some((from, terms.to_vec())), ..Change::default() };
    let leads = Change { role: Some(Role::Leader), until: Some(4_000_000), ..Change::default() };
    let mut events = vec![
        event(1_000, "takes 1-3", log(1, &[1, 1, 1])),
        event(2_000, "takes 3", log(3, &[2])),
        event(3_000_000, "gives its vote", Change::default()),
        event(4_000_000, "leads term 3", leads),
    ];
    events[3].cause = Some(2);
    events.extend((0..10_000).map(|n| event(5_000_000 + n, "ok", Change::default())));
    // The failure's text refers to the vote, so the vote must stay.
    events[2].ids = vec![7];
    let mut picture = Picture { servers: 1, events, ..Picture::default() };
    picture.shorten();

    let text: Vec<_> = picture.events.iter().take(3).map(|event| &event.words[..]).collect();
    assert_eq!(
        text,
        ["gives its vote", "leads term 3", "ok"],
        "events in the text and changes of role stay"
    );
    assert_eq!(picture.events[0].now.log, Some((1, vec![1, 1, 2])), "the log is still complete");
    assert_eq!(picture.events[1].cause, Some(0), "causes have their new indexes");
    // `shorten` drops an `until` that is not later than the event itself.
    assert_eq!(picture.events[1].now.until, None, "this event is a single moment");
    assert_eq!(picture.events.len() + picture.left_out, 10_004);
}

#[test]
fn a_flood_of_quiet_events_leaves_the_last_steps() {
    let event_with = |at, kind| Event { kind, ..event(at, &at.to_string(), Change::default()) };
    let steps = (0..500).map(|at| event_with(at, Kind::Step));
    let flood = (500..10_000).map(|at| event_with(at, Kind::Quiet));
    let events = steps.chain(flood).collect();
    let mut picture = Picture { servers: 1, events, ..Picture::default() };
    picture.shorten();

    let steps = picture.events.iter().filter(|event| event.kind == Kind::Step);
    assert_eq!(steps.map(|event| event.at).collect::<Vec<_>>(), Vec::from_iter(400..500));
}
