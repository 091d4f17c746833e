//! The likely cause of a failure. Nothing here decides a verdict: `lab-rules` has chosen the violation.
//!
//! `evidence` writes the trail from the trace of the run, and notes clues. `guesses` chooses the rules
//! that a failure names, and `reasons` ranks them.

#![forbid(unsafe_code)]

mod evidence;
mod guesses;
mod hints;
mod locks;
mod reasons;

pub use guesses::Diagnosis;
pub use reasons::Aim;
