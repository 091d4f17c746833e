//! Linearizability for a map whose keys have versions (lab 1).
//!
//! Versions leave almost no choice: the puts of a key take effect in the order of their versions. So
//! this check needs neither the search of the other services nor a budget.

mod evidence;
mod operation;
mod sweep;
#[cfg(test)]
mod tests;

pub use operation::{Answer, History, Operation, Request, describe_found, outcome_of};
pub use sweep::check;
