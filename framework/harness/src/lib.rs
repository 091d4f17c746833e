//! The harness: the library that test scenarios are written with.
//!
//! A scenario is a function that gets a [`cluster::Lab`], creates a cluster, injects faults, and
//! checks the cluster's behaviour. A [`Test`] gives it a name, and [`main`] runs a list of tests.
//! `CONTRIBUTING.md` shows how to write one.
//!
//! * [`cluster`] starts, connects, crashes and calls servers. Start here.
//! * [`random`] draws faults from the seed, for randomized tests.
//! * [`rules`] has the rules, and the checkers that watch every cluster.
//! * [`messages`] reads the messages of a submission without knowing their types.
//! * [`linearizability`] checks the histories of a service's clients.
//!
//! # Not in this crate
//! Tests and points: they are in `tests/`. This crate does not know the types of a submission, and
//! reads none of its state except through `labapi`.

#![forbid(unsafe_code)]

pub mod cluster;

pub use cluster::{StudentCrate, Submission};
pub use lab_messages::{GroupIndex, Party, ServerId};
#[doc(inline)]
pub use lab_random as random;
pub use lab_rules::Quorum;
pub use lab_runner::{Approach, Test};

/// Messages between servers, read by the field names of Figure 2 and Figure 13.
pub mod messages {
    pub use lab_messages::{EntryId, Envelope, Field, Kind, Zeros, request_term};
}

/// The rules, the kinds of violations, and the checks that a scenario can call.
pub mod rules {
    #[doc(hidden)]
    pub use lab_rules::LabOnly;
    pub use lab_rules::{
        Act, Breach, Check, Description, Moment, Occasion, RULES, Rule, Severity, Violation,
        b_backing_up, check_at_most, counted, k_service, r_replies, rule, s_structure, seconds,
        servers, shown, term_in_reply, voters,
    };
}
