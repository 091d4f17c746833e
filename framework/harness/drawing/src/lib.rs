//! Draws the picture of a run from its trace, when the run is over.
//!
//! This is a crate of its own so that it needs no optimisation, unlike the recording.

#![forbid(unsafe_code)]

mod calls;
mod effects;
mod events;
mod extensions;
mod groups;
mod identifiers;
mod journal;
mod labels;
mod lane;
mod links;
mod named;
mod states;
#[cfg(test)]
mod tests;
mod text;
mod threads;
mod timeline;
mod voters;

pub use labels::labels;
pub use timeline::draw;
