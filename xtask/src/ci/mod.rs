//! The checks of CI, in two tiers. Each change must pass the fast tier, and the slow jobs for the
//! folders that it touches.

mod command;
mod table;

pub(crate) use command::{Args, check};
