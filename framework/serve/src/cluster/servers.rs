//! The servers of a cluster, with their ports and folders. Starts, kills, partitions and queries
//! them.

use std::ffi::OsString;
use std::io;
use std::net::SocketAddr;
use std::ops::Range;
use std::path::Path;
use std::time::Duration;

use hyper::Method;
use parking_lot::Mutex;
use serde::Serialize;
use serde::de::DeserializeOwned;
use tokio::time::{Instant, sleep, timeout};

use super::folders;
use super::ports::{self, Reservation};
use super::process::Process;
use crate::address::{self, Address};
use crate::args::ServiceArgs;
use crate::error::Error;
use crate::http::Client;
use crate::inside::Inside;
use crate::members::FolderId;
use crate::output::complain;
use crate::server::{Role, Status};
use crate::sign::{self, Sign};

const STATUS_TIMEOUT: Duration = Duration::from_secs(1);
const START_TIMEOUT: Duration = Duration::from_secs(30);

#[derive(Debug)]
pub(crate) struct Cluster {
    processes: Vec<Mutex<Process>>,
    /// The HTTP port of each server.
    pub(crate) ports: Vec<u16>,
    reservations: Vec<Reservation>,
}

/// A server as the page shows it.
#[derive(Debug, Serialize)]
pub(super) struct View {
    /// The process ID of the cluster. Another cluster may later have the same address.
    cluster: u32,
    port: u16,
    process: Option<u32>,
    is_cut_off: bool,
    /// The servers on the other sides of a partition.
    apart: Vec<usize>,
    /// Why the server has exited, if it did so by itself.
    last_words: Option<String>,
    pub(super) status: Option<Status>,
    /// The server's internals. For a server that is down, the last ones that it reported.
    inside: Option<Inside>,
}

impl Cluster {
    /// Creates a cluster without starting its servers. Each has a data folder and a log file in
    /// `folder`. Each server N except 0 takes port `page_port + N`, if that is free.
    pub(super) fn new(
        count: u8,
        folder: &Path,
        lost_folders: &[FolderId],
        service: ServiceArgs,
        page_port: Option<u16>,
    ) -> Result<Self, Error> {
        let lost_folders = folders::check(folder, count, lost_folders)?;
        let program = std::env::current_exe().map_err(Error::system("find this program"))?;
        let mut reservations =
            ports::reserve(2 * usize::from(count)).map_err(Error::system("find ports"))?;
        for server in 1..count {
            let Some(port) = page_port.and_then(|it| it.checked_add(server.into())) else { break };
            match Reservation::new(port) {
                Ok(wanted) => reservations[usize::from(count + server)] = wanted,
                Err(_) => complain(format_args!(
                    "warning {} has port {port}, so server {server} takes another one",
                    sign::owner_of(port).as_deref().unwrap_or("another program")
                )),
            }
        }
        let mut ports: Vec<_> = reservations.iter().map(|it| it.port).collect();
        let peers: Vec<Address> =
            ports.drain(..usize::from(count)).map(Address::loopback).collect();
        let processes = ports.iter().enumerate().map(|(me, port)| {
            // `--moved`, because the ports are new each time.
            let args = format!(
                "serve --supervised --moved --me {me} --peers {} --http {port} --timeout {} --data",
                address::list(&peers),
                service.timeout,
            );
            let mut args: Vec<OsString> = args.split(' ').map(OsString::from).collect();
            args.push(folders::for_server(folder, me).into());
            args.extend(lost_folders[me].iter().map(|it| format!("--lost-folder={it}").into()));
            args.extend(service.snapshot_above.map(|it| format!("--snapshot-above={it}").into()));
            let log = folder.join(format!("server-{me}.log"));
            Mutex::new(Process::new(program.clone(), args, log))
        });
        Ok(Self { processes: processes.collect(), ports, reservations })
    }

    /// Lets a command that wants one of this cluster's ports name the cluster in its error.
    pub(super) fn publish_ports(&self, page: SocketAddr) -> io::Result<()> {
        let name = format!("the cluster at http://{page}/ (process {})", std::process::id());
        for (reservation, server) in self.reservations.iter().zip(self.servers().cycle()) {
            reservation.sign.publish(&format!("server {server} of {name}"))?;
        }
        Sign::new(page.port())?.publish(&name)
    }

    pub(crate) fn servers(&self) -> Range<usize> {
        0..self.processes.len()
    }

    /// Makes the servers record their internals for the page, from their next start.
    pub(super) fn show(&self) {
        self.processes.iter().for_each(|process| process.lock().is_shown = true);
    }

    /// Starts a server, unless it runs.
    pub(crate) fn start(&self, server: usize) -> Result<(), Error> {
        self.processes[server].lock().start().map_err(Error::system("start a server"))
    }

    /// Kills a server, and returns whether it was running.
    pub(crate) fn kill(&self, server: usize) -> bool {
        self.processes[server].lock().kill()
    }

    pub(crate) fn cut_off(&self, server: usize) {
        self.processes[server].lock().cut_off();
    }

    pub(crate) fn reconnect(&self, server: usize) {
        self.processes[server].lock().reconnect();
    }

    /// Partitions `side` from the other servers. Earlier partitions stay.
    pub(super) fn split(&self, side: &[usize]) {
        for server in self.servers() {
            let mut process = self.processes[server].lock();
            let is_apart = |other: &usize| {
                side.contains(other) != side.contains(&server) || process.apart().contains(other)
            };
            let apart = self.servers().filter(is_apart).collect();
            process.keep_apart(apart);
        }
    }

    /// Ends all partitions and cuts.
    pub(super) fn heal(&self) {
        for process in &self.processes {
            let mut process = process.lock();
            process.keep_apart(Vec::new());
            process.reconnect();
        }
    }

    /// Why a server has exited, if it did so by itself.
    pub(super) fn exit_reason(&self, server: usize) -> Option<String> {
        let mut process = self.processes[server].lock();
        process.notice_end();
        process.exit_reason.as_ref().map(|text| format!("server {server} {text}"))
    }

    /// Fails if a server has exited by itself.
    pub(crate) fn check_processes(&self) -> Result<(), Error> {
        match self.servers().find_map(|server| self.exit_reason(server)) {
            Some(text) => Err(Error::ServerEnded(text)),
            None => Ok(()),
        }
    }

    /// Starts all servers, and waits until each answers.
    pub(super) async fn start_all(&self) -> Result<(), Error> {
        self.servers().try_for_each(|server| self.start(server))?;
        let deadline = Instant::now() + START_TIMEOUT;
        while let Some(silent) = self.statuses().await.iter().position(Option::is_none) {
            self.check_processes()?;
            if deadline < Instant::now() {
                return Err(Error::StudentCode(format!(
                    "server {silent} has no status after {START_TIMEOUT:?}; \
                     `KvServer::make` and `state` must return quickly"
                )));
            }
            sleep(Duration::from_millis(20)).await;
        }
        Ok(())
    }

    /// The server that reports itself as the leader. If several do, the highest term wins.
    pub(crate) async fn leader(&self) -> Option<usize> {
        let statuses = self.statuses().await.into_iter().enumerate();
        let answers = statuses.filter_map(|(server, status)| Some((server, status?)));
        let leaders = answers.filter(|(_, status)| status.role == Role::Leader);
        leaders.max_by_key(|(_, status)| status.term).map(|(server, _)| server)
    }

    pub(super) async fn views(&self) -> Vec<View> {
        let statuses = self.statuses().await;
        self.look_inside().await;
        let views = statuses.into_iter().enumerate().map(|(server, status)| {
            let exit_reason = self.exit_reason(server);
            let process = self.processes[server].lock();
            View {
                cluster: std::process::id(),
                port: self.ports[server],
                process: process.id(),
                is_cut_off: process.is_cut_off,
                apart: process.apart().to_vec(),
                last_words: exit_reason,
                status,
                inside: process.inside.clone(),
            }
        });
        views.collect()
    }

    /// Fetches the internals of each running server, and stores them. It ignores the answer if the
    /// process has changed meanwhile.
    pub(super) async fn look_inside(&self) {
        let asked: Vec<_> = self.processes.iter().map(|process| process.lock().id()).collect();
        for (server, inside) in self.ask_all("/inside").await.into_iter().enumerate() {
            let mut process = self.processes[server].lock();
            if inside.is_some() && process.id() == asked[server] {
                process.inside = inside;
            }
        }
    }

    async fn statuses(&self) -> Vec<Option<Status>> {
        self.ask_all("/status").await
    }

    /// Asks all servers at once. `None` for a server that does not answer.
    async fn ask_all<T: DeserializeOwned + Send + 'static>(
        &self,
        path: &'static str,
    ) -> Vec<Option<T>> {
        let ask = |port: &u16| tokio::spawn(timeout(STATUS_TIMEOUT, json_at(*port, path)));
        let mut answers = Vec::new();
        for question in self.ports.iter().map(ask).collect::<Vec<_>>() {
            answers.push(question.await.ok().and_then(Result::ok).flatten());
        }
        answers
    }
}

async fn json_at<T: DeserializeOwned>(port: u16, path: &str) -> Option<T> {
    let mut client = Client::connect(port).await.ok()?;
    let (_, body) = client.send(Method::GET, path, String::new()).await.ok()?;
    serde_json::from_str(&body).ok()
}
