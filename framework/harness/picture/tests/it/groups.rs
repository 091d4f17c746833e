//! A trace with several groups has a column for each, and begins with the owners of the shards.

use lab_picture::{Event, FORMAT, Group, Owners, Picture, Shards, View, trace};

fn two_groups() -> Picture {
    let group = |name: &str| Group { name: name.to_owned(), servers: 3 };
    let event = |lane, text: &str| Event { lane, words: text.to_owned(), ..Event::default() };
    let config = |number, owners: [u64; 3]| Owners { at: 0, number, owners: owners.to_vec() };
    let configs = vec![config(1, [100, 100, 100]), config(2, [100, 101, 101])];
    Picture {
        format: FORMAT,
        servers: 6,
        groups: vec![group("group 100"), group("group 101")],
        events: vec![event(1, "takes 4"), Event { between_groups: true, ..event(5, "answers") }],
        shards: Some(Shards { configs, ..Shards::default() }),
        ..Picture::default()
    }
}

#[test]
fn a_group_is_one_column_until_one_of_its_servers_is_chosen() {
    let told = |server| trace(&two_groups(), &View { width: 120, server, ..View::default() });
    let closed = told(None);
    assert!(closed.contains("shards 1, 2: 100 → 101"), "the move is missing:\n{closed}");
    assert!(closed.contains("2: answers"), "the call between groups is missing:\n{closed}");
    assert!(!closed.contains("takes 4"), "the work of Raft is shown:\n{closed}");
    let open = told(Some(1));
    assert!(open.contains("group 100: 1") && open.contains("takes 4"), "it stays closed:\n{open}");
}

#[test]
fn the_groups_of_a_picture_must_have_all_its_servers() {
    assert_eq!(Picture::parse(&two_groups().to_json()).ok(), Some(two_groups()));
    for servers in [0, 2, usize::MAX] {
        let mut picture = two_groups();
        picture.groups[1].servers = servers;
        let error = Picture::parse(&picture.to_json()).expect_err("the numbers differ");
        assert_eq!(error.to_string(), "its groups do not have its servers");
    }
}
