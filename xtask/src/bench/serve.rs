//! Compares three real servers with etcd and with the baseline, on the same disk. The baseline's figures are
//! printed, but not published.

use std::collections::BTreeMap;

use anyhow::Result;
use xshell::cmd;

use super::cluster::{Cluster, SIZE, Sample, Service};
use super::driver::{Bench, median};
use crate::cargo::{self, JSON};
use crate::figures::Table;
use crate::setup::Toolset;
use crate::shell::find;

const ROUNDS: usize = 3;
const OURS: &str = "the reference";

/// The samples for each number of connections and each title.
#[derive(Default)]
struct Samples(BTreeMap<(u32, String), Vec<Sample>>);

pub(super) fn measure(bench: &mut Bench<'_>) -> Result<()> {
    let sh = bench.sh;
    Toolset::Bench.require(sh)?;
    let [old, new] = bench.trees()?.map(|tree| {
        cargo::executable(cmd!(tree, "cargo build --quiet -p lab-serve {JSON}")).map(Service::Lab)
    });
    let etcd = format!("etcd {}", find(r"Version: (\S+)", &cmd!(sh, "etcd --version").read()?)?);
    let baseline = bench.baseline.as_str();
    let services = [(etcd.as_str(), Service::Etcd), (OURS, new?), (baseline, old?)];

    let mut samples = Samples::default();
    for _ in 0..ROUNDS {
        for (title, service) in &services {
            samples.add(title, &Cluster::start(sh, service)?, &[32, 1])?;
        }
    }
    for (title, service) in &services[1..] {
        let cluster = Cluster::start(sh, service)?;
        cluster.grow(0, 4)?;
        let before = cluster.written_bytes()?;
        cluster.grow(4, 10)?;
        let written_mb = (cluster.written_bytes()? - before) / 1e6 / SIZE as f64;
        let what = format!("disk writes of a server of {title} to grow from 4 to 10 MiB");
        samples.add(&format!("{title}, with 10 MiB"), &cluster, &[1])?;
        if *title == baseline {
            println!("{what}: {written_mb:.0} MB");
        } else {
            bench.figures.fact(what, format!("{written_mb:.0} MB"));
            cluster.grow(10, 16)?;
            samples.add(&format!("{title}, with 16 MiB"), &cluster, &[1, 32])?;
        }
    }

    bench.figures.table("serve", samples.table(|title| !title.starts_with(baseline)));
    println!("{}", samples.table(|title| title.starts_with(baseline)));
    let writes = samples.ratio(32, &etcd, rate);
    bench.figures.fact("writes over 32 connections", format!("{writes:.2} times those of etcd"));
    let latency = samples.ratio(1, baseline, |it| it.median_ms);
    println!("latency of one client: {latency:.2} times that of {baseline}");
    Ok(())
}

fn rate(sample: &Sample) -> f64 {
    sample.writes / sample.seconds
}

fn median_of(samples: &[Sample], value: fn(&Sample) -> f64) -> f64 {
    median(samples.iter().map(value).collect())
}

impl Samples {
    fn add(&mut self, title: &str, cluster: &Cluster<'_>, connections: &[u32]) -> Result<()> {
        println!("writing to {title}");
        for &count in connections {
            self.0.entry((count, title.to_owned())).or_default().push(cluster.load(count)?);
        }
        Ok(())
    }

    fn ratio(&self, connections: u32, peer: &str, value: fn(&Sample) -> f64) -> f64 {
        let of = |title: &str| median_of(&self.0[&(connections, title.to_owned())], value);
        of(OURS) / of(peer)
    }

    fn table(&self, is_shown: impl Fn(&str) -> bool) -> Table {
        let mut table = Table::new(&[
            "service",
            "connections",
            "writes per second",
            "median",
            "99th percentile",
            "CPU per write",
            "errors",
        ]);
        for ((connections, title), samples) in
            self.0.iter().filter(|((_, title), _)| is_shown(title))
        {
            table.push([
                title.clone(),
                connections.to_string(),
                format!("{:.0}", median_of(samples, rate)),
                format!("{:.2} ms", median_of(samples, |it| it.median_ms)),
                format!("{:.1} ms", median_of(samples, |it| it.p99_ms)),
                format!("{:.2} ms", median_of(samples, |it| it.cpu_ms / it.writes)),
                samples.iter().map(|it| it.errors).sum::<u64>().to_string(),
            ]);
        }
        table
    }
}
