//! `./grade.sh serve` and `./grade.sh cluster`: the working tree's `kvraft` as real processes.
//!
//! `docs/real-cluster.md` is the manual. Start at [`server`].
//!
//! | module | job |
//! |---|---|
//! | [`server`] | one process: it gives the students' code a network, a disk and clients |
//! | [`rpc`] | the calls between servers, over TCP |
//! | [`members`] | the folders that belong to one cluster |
//! | [`disk`] | the data folder, and the formats of its files |
//! | [`http`] | what the servers and the page share: limits, and the guard against other web sites |
//! | [`inside`] | a server's log, operations and variables, for the page |
//! | [`cluster`] | several such processes on this machine, and their page |
//! | [`check`] | clients and faults for a cluster, and the verdict |
//!
//! Points, authentication and encryption. No other crate depends on this one, and it is not a
//! default member of the workspace, so `cargo test` never builds it.

#![forbid(unsafe_code)]

mod address;
mod args;
mod check;
mod cluster;
mod disk;
mod error;
mod http;
mod inside;
mod limits;
mod members;
mod output;
mod rpc;
mod server;
mod sign;
#[cfg(test)]
mod tests;

use std::process::ExitCode;

use clap::Parser;

use crate::args::Command;

fn main() -> ExitCode {
    let command = match Command::try_parse() {
        Ok(command) => command,
        Err(error) => {
            let _ = error.print();
            return ExitCode::from(if error.use_stderr() { error::USAGE } else { 0 });
        }
    };
    limits::allow_more_open_files();
    labrt_host::heap::release_large_blocks(); // many threads hold a snapshot for a moment
    let result = match command {
        Command::Serve(args) => server::run(args),
        Command::Cluster(args) => cluster::run(args),
    };
    match result {
        Ok(()) => ExitCode::SUCCESS,
        Err(error) => ExitCode::from(error.report()),
    }
}
