//! Runs a Go program in wasmtime, from one of its requests to the next. It knows no lab thread.

mod engine;
mod imports;
mod inspection;
mod instance;
pub(crate) mod protocol;
pub(crate) mod sampler;
mod state;
mod wasi;

pub(crate) use engine::{Compiler, Module};
pub(crate) use instance::Instance;
pub(crate) use state::Environment;
