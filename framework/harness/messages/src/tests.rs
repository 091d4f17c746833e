//! Tests that every form of a message reads the same, and can be copied with other numbers.

use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};

use crate::figure2::OtherArgs;
use crate::*;

#[derive(Debug, PartialEq, Serialize, Deserialize)]
struct Flat<I, T> {
    term: u64,
    candidate_id: usize,
    last_log_index: I,
    last_log_term: T,
}

#[derive(Debug, PartialEq, Serialize, Deserialize)]
struct Id {
    index: u32,
    term: u32,
}

#[derive(Debug, PartialEq, Serialize, Deserialize)]
struct Header {
    term: u64,
    candidate_id: usize,
}

#[derive(Debug, PartialEq, Serialize, Deserialize)]
struct Nested {
    last_log: Option<Id>,
    header: Header,
}

#[derive(Debug, PartialEq, Serialize, Deserialize)]
struct Boxed {
    value: u64,
}

#[derive(Debug, PartialEq, Serialize, Deserialize)]
enum Any<V> {
    Vote(V),
    PreVote(V),
}

#[derive(Serialize)]
struct Marked<M> {
    term: u64,
    candidate_id: usize,
    last_log_index: u64,
    last_log_term: u64,
    phase: M,
}

fn flat<I, T>(last_log_index: I, last_log_term: T) -> Flat<I, T> {
    Flat { term: 9, candidate_id: 1, last_log_index, last_log_term }
}

fn nested(last_log: Option<Id>) -> Nested {
    Nested { last_log, header: Header { term: 9, candidate_id: 1 } }
}

/// `empty` has no entries, and `full` ends at index 5 of term 3. Each can be made from `full`.
#[track_caller]
fn assert_form<V: Serialize + DeserializeOwned + PartialEq + std::fmt::Debug>(empty: V, full: V) {
    let mut zeros = Zeros::default();
    zeros.learn(&encoded(&empty));
    for (form, index, term) in [(&empty, 0, 0), (&full, 5, 3)] {
        let bytes = encoded(form);
        let Request::Vote { term: 9, last } = Request::read("step", &bytes) else {
            panic!("{form:?} is a vote request of term 9")
        };
        assert_eq!(last, EntryId { index, term }, "{form:?}");
        let numbers = [(Field::LastLogIndex, index), (Field::LastLogTerm, term)];
        let copy = zeros.rewrite(&encoded(&full), &numbers, None);
        assert_eq!(labgob::from_bytes::<V>(&copy).ok().as_ref(), Some(form));
    }
}

#[test]
fn numbers_may_have_any_type() {
    assert_form(flat(0_u32, 0_u16), flat(5, 3));
    assert_form(flat(0_i64, -1_i64), flat(5, 3));
    assert_form(flat(None, None), flat(Some(5_u64), Some(3_u64)));
    assert_form(flat(Boxed { value: 0 }, 0), flat(Boxed { value: 5 }, 3));
}

#[test]
fn fields_may_be_in_structs_and_variants() {
    assert_form(nested(None), nested(Some(Id { index: 5, term: 3 })));
    assert_form(Any::Vote(flat(0, 0)), Any::Vote(flat(5, 3)));
}

#[test]
fn a_negative_term_is_no_term() {
    let reply = encoded(&std::collections::BTreeMap::from([("term", -1)]));
    assert_eq!(Reply::read(&reply).term, Some(0));
}

#[test]
fn an_index_that_no_run_can_reach_cannot_be_read() {
    let bytes = encoded(&flat(u64::MAX, 0));
    let read = Request::read("request_vote", &bytes);
    assert!(matches!(read, Request::Other(OtherArgs { reach: Reach::Everything, .. })), "{read:?}");
}

#[test]
fn the_term_of_a_conflict_is_not_the_term_of_the_reply() {
    #[derive(Serialize)]
    struct Refusal {
        hint: Id,
        header: Header,
    }
    let refusal =
        Refusal { hint: Id { index: 4, term: 2 }, header: Header { term: 9, candidate_id: 0 } };
    assert_eq!(Reply::read(&encoded(&refusal)).term, Some(9));
}

#[test]
fn a_name_makes_a_pre_vote() {
    let is_pre_vote =
        |method, bytes: Vec<u8>| matches!(Request::read(method, &bytes), Request::PreVote { .. });
    assert!(is_pre_vote("pre_vote", encoded(&flat(0, 0))), "by its method");
    assert!(is_pre_vote("step", encoded(&Any::PreVote(flat(0, 0)))), "by its variant");
    assert!(is_pre_vote("request_vote", marked(1, "PreVote")), "by the value of a field");
    assert!(!is_pre_vote("request_vote", marked(1, "Real")), "nothing names it");
}

fn marked(term: u64, phase: impl Serialize) -> Vec<u8> {
    encoded(&Marked { term, candidate_id: 0, last_log_index: 0, last_log_term: 0, phase })
}

/// The detector after server 0 has sent these requests to server 1, and has won.
fn after_first_election(requests: &[Vec<u8>]) -> PreVotes {
    #[derive(Default, Serialize)]
    struct Heartbeat {
        term: u64,
        prev_log_index: u64,
        prev_log_term: u64,
        leader_commit: u64,
    }
    let mut pre_votes = PreVotes::default();
    for request in requests {
        pre_votes.read_sent(0, 1, "request_vote", &Fields::parse(request));
    }
    pre_votes.read_sent(0, 1, "append_entries", &Fields::parse(&encoded(&Heartbeat::default())));
    pre_votes
}

#[test]
fn the_first_election_shows_which_value_makes_a_pre_vote() {
    for first_term in [0, 1] {
        let known = after_first_election(&[marked(first_term, 17), marked(1, 5)]);
        assert!(known.are_used(), "it asked twice for one term");
        assert!(matches!(
            known.read("request_vote", &Fields::parse(&marked(4, 17))),
            Request::PreVote { may_be_vote: None }
        ));
        assert!(matches!(
            known.read("request_vote", &Fields::parse(&marked(4, 5))),
            Request::Vote { .. }
        ));
    }
}

#[test]
fn an_additional_field_makes_no_pre_vote() {
    let known = after_first_election(&[marked(1, 7), marked(2, 8)]);
    assert!(!known.are_used(), "it asked once in each term");
    assert!(matches!(
        known.read("request_vote", &Fields::parse(&marked(4, 7))),
        Request::Vote { .. }
    ));
}

#[test]
fn an_additional_method_reaches_the_log_only_with_a_term_and_bytes() {
    #[derive(Serialize)]
    struct Extra<P> {
        term: u64,
        payload: P,
    }
    let reach = |bytes: Vec<u8>| match Request::read("extra", &bytes) {
        Request::Other(args) => args.reach,
        other => panic!("the paper does not have {other:?}"),
    };
    assert_eq!(reach(encoded(&Extra { term: 1, payload: 7 })), Reach::Numbers);
    assert_eq!(reach(encoded(&Extra { term: 1, payload: vec![7_u8] })), Reach::Log);
}

#[test]
fn after_a_named_pre_vote_the_first_election_is_no_guess() {
    let mut known = PreVotes::default();
    let request = marked(1, 7);
    assert!(matches!(
        known.read("request_vote", &Fields::parse(&request)),
        Request::PreVote { may_be_vote: Some(_) }
    ));
    known.read_sent(0, 1, "pre_vote", &Fields::parse(&request));
    assert!(matches!(known.read("request_vote", &Fields::parse(&request)), Request::Vote { .. }));
}

#[test]
fn only_a_lone_entry_with_a_negative_term_marks_a_heartbeat() {
    #[derive(Serialize)]
    struct Signed {
        term: i64,
        command: i64,
    }
    #[derive(Serialize)]
    struct Append {
        term: u64,
        prev_log_index: u64,
        prev_log_term: u64,
        leader_commit: u64,
        entries: Vec<Signed>,
    }
    let count = |terms: &[i64]| {
        let entries = terms.iter().map(|&term| Signed { term, command: -1 }).collect();
        let append =
            Append { term: 2, prev_log_index: 0, prev_log_term: 0, leader_commit: 0, entries };
        match Request::read("append_entries", &encoded(&append)) {
            Request::Append(args) => args.entries.len(),
            _ => panic!("{terms:?} are in an AppendEntries"),
        }
    };
    assert_eq!([count(&[-1]), count(&[0]), count(&[2]), count(&[-1, 2])], [0, 1, 1, 2]);
}
