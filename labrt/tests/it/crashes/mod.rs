//! The effects of a machine's crash: at every scheduling point, from any caller, and in every wait.

mod common;
mod from;
mod living;
mod machines;
mod moments;
mod unwinding;
mod waits;
