//! The reader refuses invalid pictures, because a submission's process may have written them.

use lab_picture::{Change as Now, Event, FORMAT, Picture, Thread};

fn read(change: impl FnOnce(&mut Picture)) -> Result<Picture, String> {
    let event = |lane| Event { lane, words: "votes".to_owned(), ..Event::default() };
    let mut events = vec![event(0), event(1), event(2)];
    events[1].cause = Some(0);
    let mut picture = Picture { format: FORMAT, servers: 2, events, ..Picture::default() };
    change(&mut picture);
    Picture::parse(&picture.to_json()).map_err(|error| error.to_string())
}

#[test]
fn a_valid_picture_is_read() {
    assert_eq!(read(|_| ()).map(|picture| picture.events.len()), Ok(3));
}

#[test]
fn a_picture_with_wrong_references_is_refused() {
    let log = |from| Now { log: Some((from, vec![1])), ..Now::default() };
    type Change = fn(&mut Picture);
    let wrong: [(&str, Change); 5] = [
        ("a lane", |it| it.events[0].lane = 3),
        ("a cause that comes later", |it| it.events[0].cause = Some(1)),
        ("a receiver", |it| it.events[0].lost = vec![9]),
        ("a thread", |it| it.threads = vec![Thread { needs: vec![1], ..Thread::default() }]),
        ("a version", |it| it.format = FORMAT + 1),
    ];
    for (what, change) in wrong {
        assert!(read(change).is_err(), "{what} does not exist");
    }
    for from in [0, 1 << 40, u64::MAX] {
        assert!(read(|it| it.events[0].now = log(from)).is_err(), "a log cannot begin at {from}");
    }
    assert!(Picture::parse("<script>").is_err(), "this is no JSON");
}
