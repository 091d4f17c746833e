//! The likely cause of a symptom. A check in `rules` finds the symptom, and `price` says which tests it
//! fails.
//!
//! `guesses` chooses the rules that a failure names, and `reasons` weighs them.
//! The other files read the observations of a run
//! for one kind of symptom each, and say what they show.

#![forbid(unsafe_code)]

mod evidence;
mod guesses;
mod locks;
mod reasons;

pub use guesses::Diagnosis;
pub use reasons::Aim;
