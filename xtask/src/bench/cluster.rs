//! Three servers of the lab or of etcd on 127.0.0.1, and the load that `wrk` puts on them.

use std::fs::File;
use std::net::TcpListener;
use std::path::PathBuf;
use std::process::{Child, Command};
use std::thread::sleep;
use std::time::Duration;

use anyhow::{Result, bail};
use serde::Deserialize;
use xshell::{Cmd, Shell, cmd};

use super::driver::Cost;
use crate::shell::{self, find};

pub(super) const SIZE: usize = 3;

/// Makes wrk print a [`Sample`].
const WRK_SUMMARY: &str = r#"
function done(summary, latency)
  local e = summary.errors
  print(string.format('{"writes": %d, "seconds": %f, "median_ms": %f, "p99_ms": %f, "errors": %d}',
    summary.requests, summary.duration / 1e6, latency:percentile(50) / 1e3, latency:percentile(99) / 1e3,
    e.connect + e.read + e.write + e.status + e.timeout))
end
"#;

pub(super) enum Service {
    Etcd,
    /// The path of a `lab-serve`.
    Lab(PathBuf),
}

#[derive(Deserialize)]
pub(super) struct Sample {
    pub(super) writes: f64,
    pub(super) seconds: f64,
    pub(super) median_ms: f64,
    pub(super) p99_ms: f64,
    pub(super) errors: u64,
    /// The CPU time, summed over all servers.
    #[serde(skip)]
    pub(super) cpu_ms: f64,
}

/// A running cluster. Dropping it kills its servers.
pub(super) struct Cluster<'a> {
    /// A shell in the folder with the servers' data and logs.
    sh: Shell,
    service: &'a Service,
    peer_ports: Vec<String>,
    client_ports: Vec<String>,
    servers: Vec<Child>,
}

fn url(port: &str) -> String {
    format!("http://127.0.0.1:{port}")
}

impl<'a> Cluster<'a> {
    pub(super) fn start(sh: &Shell, service: &'a Service) -> Result<Self> {
        let sh = shell::at(sh, shell::empty_folder(sh, "target/bench/cluster")?);
        let mut peer_ports = free_ports(2 * SIZE)?;
        let client_ports = peer_ports.split_off(SIZE);
        let mut cluster = Cluster { sh, service, peer_ports, client_ports, servers: Vec::new() };
        cluster.restart()?;
        Ok(cluster)
    }

    /// Starts all servers with the data in their folders. Running ones are killed first.
    pub(super) fn restart(&mut self) -> Result<()> {
        self.kill();
        for me in 0..SIZE {
            let log = File::create(self.sh.current_dir().join(format!("{me}.log")))?;
            let mut server = Command::from(self.server(me));
            self.servers.push(server.stdout(log.try_clone()?).stderr(log).spawn()?);
        }
        Ok(())
    }

    fn kill(&mut self) {
        self.kill_last(self.servers.len());
    }

    pub(super) fn kill_last(&mut self, count: usize) {
        for mut server in self.servers.split_off(self.servers.len() - count) {
            // The server may have exited already.
            let _ = server.kill();
            let _ = server.wait();
        }
    }

    fn server(&self, me: usize) -> Cmd<'_> {
        let peer_ports = &self.peer_ports;
        let name = me.to_string();
        let client_port = &self.client_ports[me];
        match self.service {
            Service::Lab(program) => cmd!(self.sh, "{program} serve --me {name} --data {name}")
                .args(["--peers", &peer_ports.join(","), "--http", client_port, "--timeout", "60"]),
            Service::Etcd => {
                let all = peer_ports.iter().enumerate().map(|(at, it)| format!("{at}={}", url(it)));
                let peer = url(&peer_ports[me]);
                let client = url(client_port);
                cmd!(self.sh, "etcd --name {name} --data-dir {name}")
                    .args(["--initial-cluster", &Vec::from_iter(all).join(",")])
                    .args(["--listen-peer-urls", &peer, "--initial-advertise-peer-urls", &peer])
                    .args(["--listen-client-urls", &client, "--advertise-client-urls", &client])
            }
        }
    }

    fn curl(&self) -> Cmd<'_> {
        cmd!(self.sh, "curl --fail --silent --noproxy * --max-time 60")
    }

    fn leader(&self) -> Result<String> {
        let (page, sign) = match self.service {
            Service::Etcd => ("metrics", "\netcd_server_is_leader 1"),
            Service::Lab(_) => ("status", r#""role":"leader""#),
        };
        for url in self.client_ports.iter().cycle().take(200).map(|port| url(port)) {
            if self.curl().arg(format!("{url}/{page}")).read().is_ok_and(|it| it.contains(sign)) {
                return Ok(url);
            }
            sleep(Duration::from_millis(100));
        }
        bail!("no server leads; see the logs in {}", self.sh.current_dir().display())
    }

    /// Measures the cluster while `wrk` writes 16 bytes to one key, again and again, for three
    /// seconds.
    pub(super) fn load(&self, connections: u32) -> Result<Sample> {
        let (method, path, body) = match self.service {
            Service::Etcd => {
                ("POST", "v3/kv/put", r#"{"key": "a2V5", "value": "MDEyMzQ1Njc4OWFiY2RlZg=="}"#)
            }
            Service::Lab(_) => ("PUT", "kv/key", "0123456789abcdef"),
        };
        let script = format!("wrk.method = '{method}'\nwrk.body = '{body}'{WRK_SUMMARY}");
        self.sh.write_file("load.lua", script)?;
        let leader = self.leader()?;
        let cpu_before = self.cpu_ms()?;
        let output =
            cmd!(self.sh, "wrk --threads 1 --duration 3s --script load.lua {leader}/{path}")
                .args(["--connections", &connections.to_string()])
                .read()?;
        let sample = serde_json::from_str(find(r"^\{.*", &output)?)?;
        Ok(Sample { cpu_ms: self.cpu_ms()? - cpu_before, ..sample })
    }

    /// Grows the lab's store with values of 64 KiB.
    pub(super) fn grow(&self, from_mib: u32, to_mib: u32) -> Result<()> {
        self.sh.write_file("value", "v".repeat(64 << 10))?;
        let keys = format!("{}/kv/[{}-{}]", self.leader()?, 16 * from_mib + 1, 16 * to_mib);
        self.curl().args(["--fail-early", "--upload-file", "value", &keys]).run()?;
        sleep(Duration::from_secs(1)); // the followers catch up
        Ok(())
    }

    fn cpu_ms(&self) -> Result<f64> {
        let ticks_per_second: f64 = cmd!(self.sh, "getconf CLK_TCK").read()?.parse()?;
        // The user and system times are the 12th and 13th fields after the program's name.
        let user = self.sum("stat", r"\) (?:\S+ ){11}(\d+)")?;
        let system = self.sum("stat", r"\) (?:\S+ ){12}(\d+)")?;
        Ok(1e3 * (user + system) / ticks_per_second)
    }

    pub(super) fn written_bytes(&self) -> Result<f64> {
        self.sum("io", r"^write_bytes: (\d+)")
    }

    /// The CPU time of all servers since their start, and the peak memory of the largest.
    pub(super) fn cost(&self) -> Result<Cost> {
        let peaks_kib = self.numbers("status", r"^VmHWM:\s*(\d+)")?;
        let peak_bytes = 1024. * peaks_kib.into_iter().fold(0., f64::max);
        Ok(Cost { cpu_s: self.cpu_ms()? / 1e3, peak_bytes })
    }

    fn sum(&self, file: &str, pattern: &str) -> Result<f64> {
        Ok(self.numbers(file, pattern)?.iter().sum())
    }

    /// Reads a number from each server's `file` in `/proc`.
    fn numbers(&self, file: &str, pattern: &str) -> Result<Vec<f64>> {
        let read = |server: &Child| {
            let text = self.sh.read_file(format!("/proc/{}/{file}", server.id()))?;
            Ok(find(pattern, &text)?.parse::<f64>()?)
        };
        self.servers.iter().map(read).collect()
    }
}

impl Drop for Cluster<'_> {
    fn drop(&mut self) {
        self.kill();
    }
}

fn free_ports(count: usize) -> Result<Vec<String>> {
    // Keep all sockets bound at the same time, so that their ports differ.
    let sockets: Vec<_> = (0..count).map(|_| TcpListener::bind("127.0.0.1:0")).collect();
    sockets.into_iter().map(|socket| Ok(socket?.local_addr()?.port().to_string())).collect()
}
