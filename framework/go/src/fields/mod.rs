//! Finds the fields of the Raft paper in a solution's messages. The guest sends them under the
//! paper's names, which enables the battery's message checks.
//!
//! A *role* is a field of the paper, such as `prev_log_index`. The *mapping* assigns a Go field to
//! each role. It is inferred from the *probe*, a short run in `run/probe.rs`.

mod file;
mod infer;
mod mapping;
mod observation;
mod role;
mod status;
#[cfg(test)]
mod tests;

pub(crate) use file::FILE_NAME;
pub(crate) use infer::infer;
pub(crate) use mapping::Mapping;
pub(crate) use observation::{Observations, Repetition, Sample, ServerState, TICK};
pub(crate) use role::is_wire_name;
