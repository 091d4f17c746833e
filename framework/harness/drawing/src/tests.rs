//! Tests the events of a drawing, and how repeated ones are merged.

use std::time::Duration;

use lab_cluster::{ClientRequest, Event, ServerEvent};
use lab_history::KvInput;
use lab_messages::{EntryId, GroupIndex, Members, ServerId};
use lab_picture::Kind;
use lab_rules::{Act, Breach, Violation};
use lab_trace::{Entry, Trace};

use crate::events::Drawing;
use crate::lane::Lane;
use crate::links::Links;
use crate::text::{Happening, Refusal};

fn members(group: usize, offset: usize) -> Members {
    Members {
        group: GroupIndex(group),
        label: None,
        names: vec![String::new(); 3],
        offset,
        has_raft: true,
    }
}

fn three_servers() -> Drawing<'static> {
    let mut trace = Trace::default();
    trace.groups = vec![members(0, 0).into()];
    Drawing::new(Box::leak(Box::new(trace)))
}

fn delivers(number: usize, index: u64) -> Event {
    let server = ServerId { group: GroupIndex(0), number };
    Event::Server(server, ServerEvent::Delivers(index, String::new()))
}

fn gets(client: usize) -> Event {
    Event::Calls(client, ClientRequest::Kv(KvInput::get("k")))
}

#[test]
fn the_clients_keep_the_last_lane_when_a_group_is_added() {
    let mut trace = Trace::default();
    trace.groups = vec![members(0, 0).into(), members(1, 3).into()];
    let [first, second] = [members(0, 0), members(1, 3)].map(|it| Event::Group(it.into()));
    let timeline = [first, gets(0), delivers(2, 1), second]
        .map(|event| (Duration::ZERO, Entry::Cluster(Box::new(event), None)));
    trace.timeline = Some(timeline.into());
    let events = super::draw(&trace, None, None).events;
    assert_eq!([events[0].lane, events[1].lane], [6, 2]);
}

#[test]
fn the_same_refusal_again_is_one_event() {
    let mut drawing = three_servers();
    let asked = [0, 2].map(|leader| drawing.say(leader, "sends 7", Kind::Quiet));
    let refuses = |drawing: &mut Drawing<'_>, cause| {
        drawing.push_answer(1, Happening::Refuses(Refusal::OlderLog).into(), Kind::Step, cause)
    };
    let first = refuses(&mut drawing, asked[0]);
    assert_eq!([refuses(&mut drawing, asked[0]), refuses(&mut drawing, asked[0])], [first; 2]);
    assert_eq!(drawing.describe(first), "refuses: older log (3 times)");
    let other = refuses(&mut drawing, asked[1]);
    assert_ne!(other, first, "this answer is for another leader");
    assert_eq!(drawing.describe(other), "refuses: older log");
    assert_eq!([asked[1], other].map(|place| drawing.events[place].is_refusal), [false, true]);
}

#[test]
fn a_message_is_lost_if_no_copy_arrives() {
    let mut drawing = three_servers();
    let sent = drawing.say(0, "candidate in term 1", Kind::Step);
    drawing.loses(sent, 1);
    drawing.loses(sent, 2);
    assert_eq!(drawing.events[sent].lost, [1, 2]);
    drawing.reaches(sent, 1);
    assert_eq!(drawing.events[sent].lost, [2], "the second copy has arrived");
    drawing.loses(sent, 1);
    assert_eq!(drawing.events[sent].lost, [2], "the third copy does not matter");
}

#[test]
fn several_cuts_are_one_sentence() {
    let mut links = Links::new(3);
    for (from, to) in [(0, 1), (1, 0), (0, 2), (2, 0), (1, 2), (2, 1)] {
        links.set(from, to, true);
    }
    assert!(links.changes(|_| true).is_empty(), "all servers are connected");
    links.set(0, 1, false);
    let one_way = [(0, "does not reach 1"), (1, "hears nothing of 0")];
    assert_eq!(links.changes(|_| true), one_way.map(|(server, text)| (server, text.to_owned())));
    [(1, 0), (0, 2), (2, 0)].iter().for_each(|(from, to)| links.set(*from, *to, false));
    let changes = links.changes(|_| true);
    assert_eq!(changes[0], (0, "cut off".to_owned()), "{changes:?}");
}

#[test]
fn a_log_that_conflicts_ends_where_the_new_entries_end() {
    let mut lane = Lane::default();
    assert_eq!(lane.add_entries(0, &[1, 1, 1]), (true, 0));
    assert_eq!(
        lane.add_entries(0, &[1, 1]),
        (false, 0),
        "the log has these, and keeps the later ones"
    );
    assert_eq!(lane.add_entries(1, &[2]), (true, 2), "entries 2 and 3 are removed");
    assert_eq!(lane.last_entry(), EntryId { index: 2, term: 2 });
    lane.snapshot(2, None);
    assert_eq!(lane.last_entry(), EntryId { index: 2, term: 2 }, "the snapshot has the last entry");
}

/// A drawing in which server 1 applies 4 and 5, sends a heartbeat, and client 2 gets an answer.
fn sample_drawing() -> Drawing<'static> {
    let mut drawing = three_servers();
    drawing.on_event(&delivers(1, 4), None);
    drawing.on_event(&delivers(1, 5), None);
    drawing.say(1, "heartbeat", Kind::Quiet);
    drawing.on_event(&gets(2), None);
    drawing.on_event(&Event::Returns(2, "got `v`".to_owned()), None);
    drawing
}

/// The text of the event that the picture marks if `act` broke a rule.
fn marked(act: Act) -> Option<String> {
    let mut drawing = sample_drawing();
    drawing.broken(&Violation::new(Breach::OUT_OF_ORDER, "one thing", "another").by(act));
    let failure = drawing.events.last().expect("the failure is an event");
    Some(drawing.describe(failure.cause?))
}

#[test]
fn the_failure_marks_the_event_that_shows_the_act() {
    let until = Duration::MAX;
    for (act, text) in [
        (Act::Now(1), "heartbeat"),
        (Act::Applied { server: 1, index: 4 }, "applies 4-5"),
        (Act::Answer { client: 2, until }, "client 2: got `v`"),
    ] {
        assert_eq!(marked(act).as_deref(), Some(text), "{act:?}");
    }
}

#[test]
fn the_failure_marks_no_event_if_none_shows_the_act() {
    for act in [
        Act::Nothing(1),
        Act::Now(0),
        Act::Applied { server: 1, index: 6 },
        Act::Applied { server: 0, index: 4 },
        Act::Answer { client: 1, until: Duration::MAX },
        Act::Snapshot(1),
        Act::Election(1),
        Act::Request(1),
    ] {
        assert_eq!(marked(act), None, "{act:?}");
    }
}

#[test]
fn a_leader_that_steps_down_in_its_term_is_drawn_as_a_follower() {
    let mut drawing = three_servers();
    // The second answer is an outdated one.
    for (term, is_leader) in [(2, true), (1, false), (2, true), (2, false)] {
        drawing.state_returned(0, labapi::State { term, is_leader });
    }
    let events = drawing.picture().events;
    let text: Vec<_> = events.iter().map(|it| &it.words).collect();
    assert_eq!(text, ["says: leads term 2", "says: no longer leads term 2"]);
    assert_eq!(events[1].now.role, Some(lab_picture::Role::Follower));
}
