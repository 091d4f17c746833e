//! The trace classifies requests as the checkers do, so it recognises pre-votes that are not named
//! as such.

use std::sync::Arc;

use lab_cluster::Observer;
use lab_messages::{GroupIndex, Parties, Party, Rpc, ServerId, Transit};
use lab_trace::{Purpose, Recorder};
use labrpc::MethodName;
use labrpc_host::Network;
use labrt_host::{RunConfig, run};
use serde_json::{Value, json};

/// Returns how the trace classifies these requests, when one server sends them to another.
fn recorded(requests: Vec<Value>) -> Vec<Rpc> {
    let recorder = Recorder::new(Purpose::Trail);
    let observer = recorder.clone();
    let outcome = run(&RunConfig::virtual_time(1), move || {
        let network = Network::new();
        let parties = Arc::new(Parties::default());
        for number in 0..2 {
            parties
                .add(number.to_string(), Party::Server(ServerId { group: GroupIndex(0), number }));
        }
        observer.begin(&parties);
        network.tap(move |event| observer.see_message(&Transit::new(event, &parties)));
        network.make_end("0", "1");
        for request in requests {
            let bytes = labgob::to_bytes(&request).expect("plain data");
            network.call("0", MethodName { service: "Raft", method: "step" }, bytes);
        }
    });
    let trace = recorder.end();
    assert!(outcome.result.is_ok(), "{:?}", outcome.result);
    trace.calls.iter().map(|call| call.rpc).collect()
}

fn vote(term: u64, dry: bool) -> Value {
    json!({"term": term, "candidate_id": 0, "last_log_index": 0, "last_log_term": 0, "dry": dry})
}

#[test]
fn an_additional_field_marks_a_pre_vote_only_if_the_first_election_shows_that() {
    let leads = json!({"term": 1, "prev_log_index": 0, "prev_log_term": 0, "leader_commit": 0});
    let asks_twice =
        recorded(vec![vote(1, true), vote(1, false), leads.clone(), vote(2, true), vote(2, false)]);
    assert_eq!(asks_twice[3..], [Rpc::PreVote, Rpc::Vote { term: 2 }]);

    let asks_once = recorded(vec![vote(1, true), leads, vote(2, true)]);
    assert_eq!([asks_once[0], asks_once[2]], [1, 2].map(|term| Rpc::Vote { term }));
}
