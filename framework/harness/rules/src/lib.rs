//! The rules, and the checkers that compare each step of a cluster with them: each message, save,
//! answer and applied entry.
//!
//! A rule has an ID such as A1, and each letter has a file, such as `a_append_entries`. That file
//! has the texts and hints of the rules, their kinds of violation (`Breach`), and their checks. The
//! comment of each check names all its rules. Most checks use `observations`, which holds
//! everything that the harness can see, and also checks C1 when it counts acknowledgements. Other
//! checks judge what a scenario has measured. If a scenario times out, or gets a wrong answer to a
//! request of its own, it names the violation itself. The table in `tests/src/battery.rs` names the
//! rules that each test is about.
//!
//! A check may only fail a submission for something that no correct Raft does. A correct Raft may
//! send messages in any order and number, may save later or earlier, may use pre-votes, may refuse
//! all votes while it hears from a leader, and may send snapshots in pieces. The checkers read
//! messages by the field names of Figure 2 and Figure 13. A server has voted when it sends a reply
//! that grants the vote, and the vote belongs to the term of the request.
//!
//! A check chooses the violation. `lab-diagnosis` looks for the cause only after that, and the test
//! decides whether the violation fails it or is a warning.

#![forbid(unsafe_code)]

mod a_append_entries;
mod act;
pub mod applied;
pub mod b_backing_up;
mod breach;
mod c_commit;
mod c_wrong_commit;
mod checkers;
mod claims;
pub mod d_distributed_lock;
mod e_elections;
mod e_no_winner;
mod e_one_vote;
mod f_fresh_reads;
pub mod g_controller;
pub mod g_history;
mod guide;
mod j_membership;
pub mod k_service;
mod k_wrong_read;
mod l_locks;
mod lab_only;
mod m_moves;
mod minor;
mod n_snapshots;
mod observations;
mod p_persistence;
mod phrases;
mod proposals;
mod q_stable_leader;
mod quorum;
pub mod r_replies;
mod role;
pub mod s_structure;
mod standstill;
mod t_transfer;
#[cfg(test)]
mod tests;
pub mod v_versions;
mod violation;
pub mod voters;

pub use act::Act;
pub use breach::{Breach, Description, Rule, Severity, Trail};
pub use checkers::Checkers;
pub use f_fresh_reads::OpenRead;
pub use guide::{RULES, rule};
pub use j_membership::{VoterHistory, VotersAnswer};
pub use k_wrong_read::{ONE_ORDER, wrong_read};
pub use lab_only::LabOnly;
pub use lab_report::{counted, seconds};
pub(crate) use observations::{KnownState, LateReply};
pub use observations::{Observations, Occasion, ServerIncarnation, ShownState, SnapshotSource};
use phrases::before_crash;
pub use phrases::{servers, shown, term_in_reply};
pub use proposals::Proposals;
pub use quorum::Quorum;
pub use role::Role;
pub use standstill::Standstill;
pub use violation::{Moment, Violation, WitnessedStep, check_at_most};

/// The result of a check.
pub type Check = Result<(), Violation>;
