//! The likely cause of a failure. Nothing here decides a verdict: `lab-rules` has chosen the violation.
//!
//! `evidence` writes the trail from the trace of the run, and notes clues. `guesses` names the causes, and
//! explains their order.

#![forbid(unsafe_code)]

mod earlier;
mod evidence;
mod guesses;
mod hints;
mod link;
mod locks;
mod purpose;
mod reasons;
mod rule_id;
mod run;
mod suspects;

pub use guesses::Diagnosis;
pub use purpose::TestPurpose;
pub use rule_id::RuleId;
pub use run::Run;
