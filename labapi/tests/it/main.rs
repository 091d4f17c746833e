//! The tests of the contract, in one binary.

mod leadership;
mod persister;
mod shown_state;
mod student;
