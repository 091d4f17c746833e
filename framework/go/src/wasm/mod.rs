//! Runs a Go program, the *guest*, in wasmtime. A *step* runs the guest until it makes a request of
//! the host, such as a lock or a sleep. This module knows nothing about lab threads.

pub(crate) mod address_space;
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
