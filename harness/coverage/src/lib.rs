//! Measures which coverage points a trial reaches. `lab_record::coverage` defines them.
//!
//! A [`Meter`] observes a trial. It reads only messages, saves and the acts of the scenario, so it
//! works for any design. It decides no verdict, and changes no step of the trial.

#![forbid(unsafe_code)]

mod extensions;
mod group;
mod meter;
mod moves;

pub use meter::Meter;
