//! A server's log after the messages that it sends and answers.

use lab_messages::{Command, SnapshotArgs};

use super::*;

fn append(term: u64, prev: (u64, u64), terms: &[u64], leader_commit: u64) -> Request<'static> {
    let entry =
        |term: &u64| Some(lab_messages::Entry { term: *term, command: Command::Plain(b"") });
    let prev = EntryId { index: prev.0, term: prev.1 };
    let entries = terms.iter().map(entry).collect();
    Request::Append(AppendArgs { term, prev, leader_commit, extra_number: None, entries })
}

fn handle(log: &mut Log, request: &Request<'_>, term: u64, success: bool) {
    log.receives(request);
    log.answers(request, Reply { term: Some(term), success: Some(success), ..Reply::default() });
}

fn terms(entries: &BTreeMap<u64, Entry>) -> Vec<(u64, u64)> {
    entries.iter().map(|(index, entry)| (*index, entry.term)).collect()
}

/// A leader of term 1 whose last two entries are not committed.
fn cut_off_leader() -> Log {
    let mut log = Log::default();
    log.sends(&append(1, (0, 0), &[1, 1, 1], 1));
    log
}

#[test]
fn only_an_accepted_conflict_overwrites_entries() {
    let mut log = cut_off_leader();
    handle(&mut log, &append(2, (2, 2), &[], 2), 2, false);
    handle(&mut log, &append(2, (1, 1), &[], 2), 2, true);
    assert_eq!((terms(&log.entries), log.commit_index), (vec![(1, 1), (2, 1), (3, 1)], Some(1)));

    handle(&mut log, &append(2, (1, 1), &[2], 2), 2, true);
    log.sends(&append(1, (1, 1), &[1, 1], 1)); // This request comes from a delayed thread.
    assert_eq!((terms(&log.entries), log.commit_index), (vec![(1, 1), (2, 2)], Some(2)));
    let overwritten = log.overwritten.map(|it| (it.index, it.entry.term, it.later_count));
    assert_eq!(overwritten, Some((2, 1, 1)));
}

#[test]
fn a_server_is_a_candidate_until_it_knows_the_leader() {
    let mut log = cut_off_leader();
    let vote = Request::Vote { term: 2, last: EntryId { index: 3, term: 1 } };
    log.sends(&Request::PreVote { may_be_vote: None });
    assert_eq!(log.candidate_term, None);
    log.sends(&vote);
    handle(&mut log, &append(1, (0, 0), &[], 0), 2, false);
    assert_eq!(log.candidate_term, Some(2));
    log.sends(&append(2, (3, 1), &[], 1));
    log.sends(&vote); // This request comes from a delayed thread.
    assert_eq!(log.candidate_term, None);
}

#[test]
fn a_snapshot_replaces_a_log_that_lacks_its_last_entry() {
    for (last, expected, index_max) in [
        ((2, 1), vec![(1, 1), (2, 1), (3, 1)], 3),
        ((2, 2), vec![(2, 2)], 2),
        ((9, 2), vec![(9, 2)], 9),
    ] {
        let mut log = cut_off_leader();
        let last = EntryId { index: last.0, term: last.1 };
        let request =
            Request::Snapshot(SnapshotArgs { term: 2, last, data: None, is_whole: Some(true) });
        log.receives(&request);
        log.saves_snapshot(70);
        log.answers(&request, Reply { term: Some(2), ..Reply::default() });
        assert_eq!((terms(&log.entries), log.commit_index), (expected, Some(last.index)));
        assert_eq!(log.snapshot, Some(Snapshot { bytes: 70, index_max: Some(index_max) }));
    }
}

#[test]
fn a_long_log_keeps_its_end_and_its_commit_index() {
    let mut log = Log::default();
    log.sends(&append(1, (0, 0), &[1; 1000], 500));
    log.sends(&append(1, (u64::MAX, 1), &[1], 500)); // A broken Raft may send any number.
    assert!(log.entries.len() <= 3 * WINDOW as usize, "{} entries", log.entries.len());
    assert!(log.entries.contains_key(&501) && log.entries.contains_key(&u64::MAX));
}
