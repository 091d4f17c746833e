//! Follows a failure back to the lines of the submission that led to it.
//!
//! The runner repeats a failed run, and `lab-trace` records what happens. `FailedRun` then follows
//! the kind of trail that the violation declares:
//!
//! * a wrong step: `acts`, `last_write`, `signs` and `split_save`
//! * work that has stopped: `elections`, `replication`, `operations` and `moves`
//! * too many messages: `traffic`
//! * a wrong value: `writes`, `values`, `service_states` and `reads`
//! * a wrong configuration: `configs`
//! * the lock of lab 1: `distributed_lock`
//! * the subjects of lab 5: `pre_votes`, `transfers`, `read_index`, `wrong_voters` and `stuck_voters`
//! * any of these: `threads` and `stuck_calls`
//!
//! With the real state of the servers, `effects` and `restarts` add the changed fields to each step, and
//! `invariants` looks for the step at which the trail should begin.
//!
//! These modules write the *trail*, and note *clues*: facts of this run that point to a rule.
//! `reasons` turns the clues into guesses.
//!
//! Nothing here decides a verdict or proves a rule.
//!
//! Do not add clues: a clue that is fitted to one bug seldom helps with another. Put the fact in
//! the trail instead. Give a new kind of trail its own type, which reads the trace.

mod acts;
mod configs;
mod distributed_lock;
mod effects;
mod elections;
mod failed_run;
mod invariants;
mod last_write;
mod moves;
mod operations;
mod paper_state;
mod pre_votes;
mod read_index;
mod reads;
mod replication;
mod restarts;
mod runtime_warnings;
mod service_states;
mod shown_changes;
mod signs;
mod split_save;
mod state_gaps;
mod steps;
mod stuck_calls;
mod stuck_voters;
mod text;
mod threads;
mod timeline;
mod traffic;
mod transfers;
mod values;
mod writes;
mod wrong_voters;

pub(crate) use failed_run::{Clue, Explanation, Strength};
