//! `./grade.sh cluster --check`: clients work while servers are killed and cut off.
//!
//! * `steps` runs the check, from its first write to its verdict
//! * `clients` call the servers over HTTP, and record the history
//! * `faults` disturb the cluster
//! * `verdict` judges the history

mod clients;
mod faults;
mod steps;
mod verdict;

pub(crate) use steps::run;
