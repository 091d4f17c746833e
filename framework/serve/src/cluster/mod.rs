//! `./grade.sh cluster`: several servers on this machine, each a process of `serve`.
//!
//! * `start` runs the page or the check, and ends all processes afterwards
//! * `servers` is the cluster, and `process` one of its servers
//! * `ports` finds the ports of its servers, and `folders` checks their data
//! * `page` answers the browser; the page's own files are in `framework/serve/page/`

mod folders;
mod page;
mod ports;
mod process;
mod servers;
mod start;

pub(crate) use servers::Cluster;
pub(crate) use start::run;
