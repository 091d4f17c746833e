//! The checks of CI, in two tiers. Each change must pass the fast one, and the slow jobs of its folders.

mod command;
mod table;

pub(crate) use command::{Args, check};
