//! The API for test scenarios. This page shows how to write one.
//!
//! # A first test
//!
//! A *scenario* is a function that gets a [`Lab`](cluster::Lab). It starts servers, injects faults, and
//! checks the result. It passes if it reaches its end. A [`Test`] gives it a name, a title, and the rules
//! that it is about:
//!
//! ```
//! use lab_harness::Test;
//! use lab_harness::cluster::{Lab, Net};
//!
//! /// Goal: a follower that restarts while it is cut off catches up.
//! fn restart_while_away(lab: &Lab) {
//!     let cluster = lab.cluster(3, Net::Reliable);
//!     cluster.agree(3); // submits a command, and waits until three servers have applied it
//!     let follower = cluster.after(cluster.check_one_leader(), 1); // the next server
//!     cluster.disconnect(follower);
//!     cluster.agree_times(5, 2); // five commands, each applied by two servers
//!     cluster.restart(follower); // this also connects it again
//!     cluster.agree(3);
//! }
//!
//! const TEST: Test = Test::new("my::restart_while_away", "it catches up", &["P1"], restart_while_away);
//! assert_eq!(TEST.part, "my");
//! ```
//!
//! A student lists such a test in `tests/my_scenarios.rs`, and an instructor in a folder of hidden tests.
//! `tests/src/scenarios/` has many more examples.
//!
//! Server numbers begin with 0, and log indexes with 1. Draw all random numbers from the `Lab`, and wait
//! only with its methods or with `labrt`. The seed then repeats the run.
//!
//! # What to call
//!
//! | to | call | in |
//! |---|---|---|
//! | start Raft servers | `lab.cluster`, `lab.cluster_with` | [`Lab`](cluster::Lab) |
//! | start a service | `lab.kv_cluster`, `lab.ctrler_cluster`, `lab.sharded_cluster` | [`Lab`](cluster::Lab) |
//! | crash, restart or partition servers | `crash`, `restart`, `disconnect`, `connect`, `cut` | [`Group`](cluster::Group) |
//! | pick servers | `after`, `all_but`, `everyone` | [`Group`](cluster::Group) |
//! | commit commands, and find the leader | `agree`, `one`, `check_one_leader` | [`Group`](cluster::Group) |
//! | read and write keys | `get`, `put`, `append`, `check_value` | [`Client`](cluster::Client) |
//! | wait, draw numbers, or fail | `sleep_ms`, `chance`, `check`, `fail` | [`World`](cluster::World) |
//! | see or forge messages | [`Wiretap`](cluster::Wiretap), [`ScriptedPeers`](cluster::ScriptedPeers) | [`messages`] |
//! | let the seed choose the faults | [`Plan`](random::Plan), [`Nemesis`](random::Nemesis) | [`random`] |
//!
//! A [`Cluster`](cluster::Cluster) is a `Group` of Rafts. A `Lab` and each group have the methods of `World` too.
//!
//! # What fails a test
//!
//! A scenario need not check safety. Checkers see every message, save and applied entry, and the clients'
//! history must be linearizable. *Harm*, such as a lost write, fails every test.
//!
//! A *latent violation*, such as a second vote in a term, has not caused harm yet. It fails a test that
//! names its rule, and is a warning otherwise. [`Test::failing_for`] chooses the violations one by one
//! instead, and every test of the battery does so. Each kind is a constant of [`Breach`](rules::Breach):
//!
//! ```
//! # use lab_harness::Test;
//! # fn votes(_: &lab_harness::cluster::Lab) {}
//! use lab_harness::rules::Breach;
//!
//! const TEST: Test = Test::new("2H::votes", "one vote in a term", &["E5"], votes)
//!     .failing_for(&[Breach::TWO_VOTES, Breach::VOTE_IN_OLD_TERM]);
//! ```
//!
//! A check of your own reports a kind of violation, what it expected, and what it saw:
//!
//! ```
//! # use lab_harness::cluster::{Lab, Net};
//! # use lab_harness::rules::Breach;
//! fn leader_stays(lab: &Lab) {
//!     let cluster = lab.cluster(3, Net::Reliable);
//!     let first = cluster.check_one_leader();
//!     cluster.sleep_ms(2000);
//!     let second = cluster.check_one_leader();
//!     if second != first {
//!         let expected = format!("server {first} to stay the leader");
//!         cluster.fail(Breach::LEADER_REPLACED, expected, format!("server {second} leads"));
//!     }
//! }
//! ```
//!
//! Never leave a scenario early with `return`, because that is a pass. If a run does not reach the state
//! that the test is about, call [`not_reached`](cluster::World::not_reached). The runner then tries
//! another seed.

#![forbid(unsafe_code)]

pub mod cluster;
pub mod rules;

pub use cluster::{StudentCrate, Submission};
pub use lab_messages::{Party, ServerId};
#[doc(inline)]
pub use lab_random as random;
pub use lab_rules::Quorum;
pub use lab_runner::{Approach, Test};

/// Messages between servers, read by the field names of Figure 2 and Figure 13.
pub mod messages {
    pub use lab_messages::{EntryId, Envelope, Field, Kind, Zeros, request_term};
}
