//! Tests that unreadable messages are reported, and that no check relies on them.

use serde::Serialize;

use super::{History, command};
use crate::Breach;

#[derive(Serialize)]
struct Renamed {
    epoch: u64,
    logs: Vec<u64>,
}

fn gaps(h: &History) -> Vec<String> {
    h.known.coverage.gaps().iter().map(ToString::to_string).collect()
}

#[test]
fn a_cluster_whose_messages_are_read_has_no_gaps() {
    let mut h = History::new(3);
    h.elect(0, 1, (0, 0), &[1]);
    h.replicate(0, 1, (0, 0), &[1], 0, &[1]);
    assert_eq!(gaps(&h), [""; 0]);
    assert_eq!(h.known.coverage.renamed(), None);
}

#[test]
fn a_cluster_without_messages_has_renamed_no_field() {
    assert_eq!(History::new(3).known.coverage.renamed(), None);
}

#[test]
fn a_cluster_without_a_leader_has_renamed_no_field() {
    let mut h = History::new(3);
    h.save(0);
    h.request_votes(0, 1, (0, 0));
    assert_eq!(h.known.coverage.renamed(), None, "its messages are those of Figure 2");
}

#[test]
fn renamed_messages_are_reported_and_not_checked() {
    let mut h = History::new(3);
    let sent = h.send(0, "replicate", 0, &Renamed { epoch: 1, logs: vec![1] });
    h.arrive(sent, 1);
    h.apply(1, 1, &command(1, 1));
    let gaps = gaps(&h);
    assert!(
        gaps.iter().any(|gap| gap.starts_with("checks off: E3, E5, E6, E7, E8, E10")),
        "{gaps:?}"
    );
    let missing = h.known.coverage.renamed().expect("fields are missing");
    assert!(
        missing.contains("RequestVote (term, candidate_id") && missing.contains("; AppendEntries")
    );
    assert!(gaps.iter().any(|gap| gap.contains("no message is AppendEntries")), "{gaps:?}");
    h.is_accepted();
}

#[test]
fn replies_without_the_fields_are_reported_and_not_checked() {
    #[derive(Serialize)]
    struct Reply {
        ok: bool,
    }
    let mut h = History::new(3);
    h.save(0);
    let asked = h.request_votes(0, 1, (0, 0));
    h.arrive(asked, 1);
    h.reply(asked, 1, &Reply { ok: true });
    h.deliver(asked);
    h.append(0, 1, (0, 0), &[], 0);
    let gaps = gaps(&h);
    assert!(gaps[0].ends_with("the reply to RequestVote (term, vote_granted)"), "{gaps:?}");
    let missing = h.known.coverage.renamed().expect("fields are missing");
    assert_eq!(missing, "the reply to RequestVote (term, vote_granted)");
    h.is_accepted();
}

#[test]
fn an_additional_method_switches_no_check_off() {
    #[derive(Serialize)]
    struct Ping {
        term: u64,
        commit: u64,
    }
    let with_ping = |commit| {
        let mut h = History::new(3);
        h.elect(0, 1, (0, 0), &[1]);
        h.replicate(0, 1, (0, 0), &[1, 1], 0, &[1]);
        let ping = h.send(0, "ping", 1, &Ping { term: 1, commit });
        h.arrive(ping, 1);
        h.apply(1, 2, &command(2, 1));
        assert_eq!(gaps(&h), [""; 0]);
        h
    };
    with_ping(2).is_accepted();
    with_ping(1).breaks(Breach::APPLIED_UNCOMMITTED);
}

#[test]
fn a_new_leaders_own_message_acknowledges_nothing_to_its_former_leader() {
    #[derive(Serialize)]
    struct Heartbeat {
        term: u64,
        commit: u64,
    }
    let mut h = History::new(3);
    h.elect(0, 1, (0, 0), &[1]);
    h.replicate(0, 1, (0, 0), &[1], 0, &[1, 2]);
    let late = h.append(0, 1, (1, 1), &[1], 1);
    h.elect(1, 2, (1, 1), &[2]);
    h.replicate(1, 2, (1, 1), &[2], 1, &[2]);
    h.append(1, 2, (2, 2), &[], 2);
    h.arrive(late, 1);
    h.send(1, "heartbeat", 2, &Heartbeat { term: 2, commit: 2 });
    h.is_accepted();
}
