//! The command line. `grade.sh` prints the help from `framework/grader/help/`, and a test compares the two.

use std::path::PathBuf;

use clap::{Args, Parser, value_parser};

use crate::address::Address;
use crate::error::Error;
use crate::limits::SERVERS_MAX;
use crate::members::FolderId;

const AFTER_HELP: &str = "There is no authentication: everybody who reaches a port can read and \
                          change everything.\nSee docs/real-cluster.md.";

#[derive(Debug, Parser)]
#[command(bin_name = "./grade.sh", disable_help_subcommand = true)]
pub(crate) enum Command {
    /// Runs one kvraft server of the working tree as a process, with TCP, a disk and HTTP
    #[command(after_help = AFTER_HELP)]
    Serve(ServeArgs),
    /// Runs a cluster of kvraft processes on this machine, with a live page or a check
    #[command(after_help = AFTER_HELP)]
    Cluster(ClusterArgs),
}

#[derive(Debug, Args)]
pub(crate) struct ServeArgs {
    /// This server's place in --peers, from 0
    #[arg(long, value_name = "N")]
    pub(crate) me: u8,

    /// The addresses of all servers, in the same order on each. A port alone is on loopback
    #[arg(long, value_name = "HOST:PORT,...", value_delimiter = ',', required = true)]
    pub(crate) peers: Vec<Address>,

    /// The folder for this server's data. It is made if it does not exist
    #[arg(long, value_name = "DIR")]
    pub(crate) data: PathBuf,

    /// Where to listen for clients [default: 127.0.0.1, port 8000 + N]
    #[arg(long, value_name = "HOST:PORT")]
    pub(crate) http: Option<Address>,

    /// A further name of this machine that clients may use, such as a.example.org
    #[arg(long = "name", value_name = "HOST")]
    pub(crate) names: Vec<String>,

    /// Where to listen for the other servers [default: this server's address in --peers]
    #[arg(long, value_name = "HOST:PORT")]
    pub(crate) listen: Option<Address>,

    /// Accept a folder that was written with other addresses in --peers
    #[arg(long)]
    pub(crate) moved: bool,

    /// This server's earlier folder is gone for good. The error that refuses the server has its ID
    #[arg(long = "lost-folder", value_name = "ID")]
    pub(crate) lost_folders: Vec<FolderId>,

    #[command(flatten)]
    pub(crate) service: ServiceArgs,

    /// `cluster` has started this process, and gives it orders on stdin
    #[arg(long, hide = true)]
    pub(crate) supervised: bool,

    /// Begin without a network
    #[arg(long, hide = true, requires = "supervised")]
    pub(crate) cut_off: bool,

    /// Begin without a link to this server
    #[arg(long, hide = true, requires = "supervised")]
    pub(crate) apart: Vec<u8>,

    /// A page shows this server. The value is the JSON of the log that its last process has shown
    #[arg(long, hide = true, requires = "supervised")]
    pub(crate) shown: Option<String>,
}

/// The options that `cluster` passes on to its servers.
#[derive(Clone, Copy, Debug, Args)]
pub(crate) struct ServiceArgs {
    /// After this long, a request ends with status 504, and its outcome is unknown
    #[arg(long, value_name = "SECONDS", default_value_t = 5)]
    #[arg(value_parser = value_parser!(u64).range(1..=3600))]
    pub(crate) timeout: u64,

    /// The size of the Raft state at which the service takes a snapshot; 0 means never [default:
    /// 65536, and more as the data grows]
    #[arg(long, value_name = "BYTES")]
    pub(crate) snapshot_above: Option<usize>,
}

#[derive(Debug, Args)]
pub(crate) struct ClusterArgs {
    /// The number of servers
    #[arg(default_value_t = 3, value_parser = value_parser!(u8).range(1..=i64::from(SERVERS_MAX)))]
    pub(crate) servers: u8,

    /// Where to serve the page. Server 0 answers there too, and server N at that port + N
    #[arg(long, value_name = "HOST:PORT", default_value = "127.0.0.1:8000")]
    pub(crate) http: Address,

    /// A further name of this machine that clients may use, such as a.example.org
    #[arg(long = "name", value_name = "HOST", conflicts_with = "check")]
    pub(crate) names: Vec<String>,

    /// Keep the servers' data and output in this folder [default: a temporary one]
    #[arg(long, value_name = "DIR")]
    pub(crate) data: Option<PathBuf>,

    /// A server's earlier folder is gone for good. The error that refuses the server has its ID
    #[arg(long = "lost-folder", value_name = "ID", requires = "data")]
    pub(crate) lost_folders: Vec<FolderId>,

    /// Serve no page. Run clients while servers are killed, restarted and partitioned, and check
    /// that their history is linearizable. This earns no points
    #[arg(long, conflicts_with_all = ["http", "data"])]
    pub(crate) check: bool,

    /// The check ends after this many kills
    #[arg(long, value_name = "N", default_value_t = 30, requires = "check")]
    #[arg(value_parser = value_parser!(u32).range(1..=10_000))]
    pub(crate) kills: u32,

    /// Also write the check's counts to FILE, as JSON
    #[arg(long, value_name = "FILE", requires = "check")]
    pub(crate) json: Option<PathBuf>,

    /// The seed of the check's faults. It does not repeat their timing [default: random]
    #[arg(long, value_name = "N", requires = "check")]
    pub(crate) seed: Option<u64>,

    #[command(flatten)]
    pub(crate) service: ServiceArgs,
}

impl ServeArgs {
    /// Checks that `--me` and `--peers` describe a cluster, and returns its size.
    pub(crate) fn server_count(&self) -> Result<u8, Error> {
        let count = self.peers.len();
        let wrong = |why: String| Err(Error::Usage(why));
        if usize::from(SERVERS_MAX) < count {
            return wrong(format!("--peers has {count} addresses, and the limit is {SERVERS_MAX}"));
        }
        if count <= usize::from(self.me) {
            let me = self.me;
            let last = count - 1;
            return wrong(format!("--me is {me}, but --peers has only the servers 0 to {last}"));
        }
        for (number, peer) in self.peers.iter().enumerate() {
            if peer.port == 0 {
                return wrong(format!("--peers has {peer}, but nobody can call port 0"));
            }
            if self.peers[..number].contains(peer) {
                return wrong(format!("--peers has {peer} twice"));
            }
        }
        Ok(count as u8)
    }

    pub(crate) fn http(&self) -> Address {
        self.http.clone().unwrap_or_else(|| Address::loopback(8000 + u16::from(self.me)))
    }
}
