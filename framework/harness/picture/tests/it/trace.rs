//! The trace in a terminal shows the right events, and fits.

use lab_picture::{Change, Event, Kind, Picture, Role, View, trace};

/// A server is elected, its command reaches the others, and the run fails.
fn picture(servers: usize) -> Picture {
    let mut events = Vec::new();
    let mut push = |at, lane, text: &str, kind, cause, now| {
        events.push(Event {
            at,
            lane,
            words: text.to_owned(),
            kind,
            cause,
            now,
            ..Event::default()
        });
        events.len() - 1
    };
    let term = |term, role| Change { term: Some(term), role, ..Change::default() };
    let stands =
        push(400_000, 0, "candidate in term 1", Kind::Step, None, term(1, Some(Role::Candidate)));
    for server in 1..servers {
        push(401_000, server, "votes for 0", Kind::Step, Some(stands), term(1, None));
    }
    push(402_000, 0, "leads term 1", Kind::Step, None, term(1, Some(Role::Leader)));
    push(450_000, 0, "heartbeat", Kind::Quiet, None, Change::default());
    push(
        500_000,
        1,
        "I print \x1b[2J words over the next column",
        Kind::Print,
        None,
        Change::default(),
    );
    push(900_000, 0, "server 0 applied nothing", Kind::Failure, None, Change::default());
    Picture { servers, others: "tester".to_owned(), events, ..Picture::default() }
}

#[test]
fn three_servers_fit_into_80_columns() {
    let text = trace(&picture(3), &View { width: 80, ..View::default() });
    assert!(text.lines().all(|line| line.chars().count() <= 80), "{text}");
    let heads = text.lines().next().unwrap_or_default();
    assert!(heads.contains("server 0") && heads.contains("server 2"), "a column each: {text}");
    let votes = text.lines().find(|line| line.contains("votes")).unwrap_or_default();
    assert_eq!(
        votes.matches("votes for 0").count(),
        2,
        "events at the same time share a line: {text}"
    );
    assert!(text.contains("+ 400 ms"), "a long silence is one line: {text}");
    assert!(!text.contains("heartbeat"), "a message that changed nothing is hidden: {text}");
    assert!(text.contains("over the next column"), "the next column is empty: {text}");
    assert!(!text.contains('\x1b'), "printed text cannot control the terminal: {text:?}");
}

#[test]
fn a_forged_picture_neither_panics_nor_controls_the_terminal() {
    let event = |at| Event { at, lane: 1, words: "calls".to_owned(), ..Event::default() };
    let events = vec![event(900_000), event(100_000)];
    let picture =
        Picture { servers: 1, others: "\x1b[2J".to_owned(), events, ..Picture::default() };
    let text = trace(&picture, &View { width: 80, ..View::default() });
    assert_eq!(text.matches("calls").count(), 2, "both events are shown: {text}");
    assert!(!text.contains('\x1b'), "a column's name is only text: {text:?}");
}

#[test]
fn an_event_that_sums_up_several_tells_when_the_last_one_happened() {
    let now = Change { until: Some(4_592_000), ..Change::default() };
    let event = Event { at: 400_000, words: "new entry 2-3".to_owned(), now, ..Event::default() };
    let picture = Picture { servers: 1, events: vec![event], ..Picture::default() };
    let text = trace(&picture, &View { width: 80, ..View::default() });
    assert!(text.contains("0.400 s") && text.contains("new entry 2-3 until 4.592 s"), "{text}");
}

#[test]
fn nine_servers_have_a_column_each_too() {
    let text = trace(&picture(9), &View { width: 80, ..View::default() });
    assert!(text.lines().all(|line| line.chars().count() <= 80), "{text}");
    // The 1 is the server's new term. A text that finds no room moves to an extra row.
    assert_eq!(text.matches("1 votes for 0").count(), 8, "no word is cut: {text}");
}

#[test]
fn the_last_lines_are_shown_and_the_others_counted() {
    let text = trace(&picture(3), &View { width: 80, lines_max: Some(2), ..View::default() });
    // The four lines are the candidacy, the votes with the new leader, a pause, and the print.
    assert!(text.starts_with("(4 lines before; --all shows them)"), "{text}");
    assert!(text.contains("server 0 applied nothing") && !text.contains("votes"), "{text}");
}

#[test]
fn filters_keep_what_they_name_and_the_failure() {
    let shown = |view: View| trace(&picture(3), &View { width: 80, ..view });
    let server_view = shown(View { server: Some(1), ..View::default() });
    assert!(server_view.contains("votes") && !server_view.contains("leads"), "{server_view}");
    let term_view = shown(View { term: Some(2), ..View::default() });
    assert!(!term_view.contains("votes") && term_view.contains("applied nothing"), "{term_view}");
    let every = shown(View { every_message: true, ..View::default() });
    assert!(every.contains("heartbeat"), "{every}");
    let colored = shown(View { is_colored: true, ..View::default() });
    assert!(colored.contains("\x1b[38;5;"), "each term has a colour: {colored:?}");
}
