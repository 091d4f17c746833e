//! A cluster of Rafts under test, each with a service of the harness. Start at `cluster`.

mod agreement;
pub(crate) mod calls;
mod catch_up;
pub(crate) mod cluster;
mod extensions;
mod leaders;
pub(crate) mod targeting;
mod voters;
pub(crate) mod wiretap;
