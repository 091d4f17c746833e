//! Tests of the linearizability checker: against brute force, with known histories, and at its
//! limits.

mod brute_force;
mod budget;
mod cases;
mod evidence;
mod known;
mod random;
