//! Measures which coverage points a trial reaches. A coverage point is two or three facts that hold
//! for one server at the same moment. `lab_record::coverage` defines them.
//!
//! A [`Meter`] observes a trial. It reads only messages, saves and the scenario's actions, so it
//! works for any design. It affects neither the verdict nor the steps of the trial.

#![forbid(unsafe_code)]

mod extensions;
mod group;
mod meter;
mod moves;

pub use meter::Meter;
