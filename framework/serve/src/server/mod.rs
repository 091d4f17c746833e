//! `./grade.sh serve`: one server as a process.
//!
//! The students' code runs under labrt's real clock, as in the battery. Only its surroundings
//! differ: its `ClientEnd`s lead to [`crate::rpc`], and [`crate::disk`] observes its persister.
//!
//! * `start` puts these together
//! * `incarnation` is the students' server, and `surroundings` carries its messages
//! * `api` turns HTTP requests into calls of `service`, which runs the students' clerks
//! * `saves` writes the persister's saves to the disk, many at a time
//! * `growth` monitors the size of the data
//! * `orders` lets `cluster` cut the server's links
//! * `logger` prints the students' log lines

mod api;
mod growth;
mod incarnation;
mod logger;
mod orders;
mod saves;
mod service;
mod start;
mod surroundings;
#[cfg(test)]
mod tests;

pub(crate) use api::{Role, Status};
pub(crate) use orders::{APART, CUT_OFF, RECONNECT};
pub(crate) use start::run;
