//! The helpers that all benchmarks share. They check out the baseline, measure CPU time, and report
//! ratios. The *baseline* is the commit that the working tree is compared with.

use std::collections::BTreeMap;
use std::path::PathBuf;

use anyhow::{Context, Result};
use tempfile::NamedTempFile;
use xshell::{Shell, cmd};

use crate::figures::Figures;
use crate::setup::{PERF, TIME, Toolset};
use crate::shell::{self, ExitCodes, find};

/// One value for the baseline, and then one for the working tree.
pub(super) type Pair<T> = [T; 2];

/// The resources that a command has used.
#[derive(Clone, Copy)]
pub(super) struct Cost {
    /// The CPU time of all its processes.
    pub(super) cpu_s: f64,
    /// The peak resident memory of its largest process.
    pub(super) peak_bytes: f64,
}

/// The highest accepted ratios of a [`Cost`] to the baseline's.
#[derive(Clone, Copy)]
pub(super) struct Target {
    pub(super) time: f64,
    pub(super) memory: f64,
}

impl Target {
    /// No worse than the baseline, with margins for noise.
    pub(super) const NO_WORSE: Self = Target { time: 1.05, memory: 1.2 };
}

pub(super) struct Bench<'a> {
    pub(super) sh: &'a Shell,
    /// The short hash of the baseline's commit.
    pub(super) baseline: String,
    /// The folder for this baseline's clones and builds, which later commands reuse.
    pub(super) folder: PathBuf,
    pub(super) figures: &'a mut Figures,
    /// The comparisons that have missed their targets.
    pub(super) missed: Vec<String>,
    /// The CPU seconds for one seed of each randomized part, cached because two steps need them.
    pub(super) seed_costs: BTreeMap<&'static str, Pair<f64>>,
}

impl<'a> Bench<'a> {
    pub(super) fn new(sh: &'a Shell, commit: &str, figures: &'a mut Figures) -> Result<Self> {
        let baseline = cmd!(sh, "git rev-parse --quiet --short=8 --verify {commit}^0").read().ok();
        let baseline = baseline.with_context(|| format!("this clone has no commit `{commit}`"))?;
        let folder = sh.create_dir(format!("target/bench/{baseline}"))?;
        Ok(Bench { sh, baseline, folder, figures, missed: Vec::new(), seed_costs: BTreeMap::new() })
    }

    pub(super) fn trees(&self) -> Result<Pair<Shell>> {
        let tree = self.folder.join("tree");
        if !tree.join("grade.sh").exists() {
            self.fresh_clone("tree", &self.baseline)?;
        }
        Ok([shell::at(self.sh, tree), self.sh.clone()])
    }

    pub(super) fn fresh_clone(&self, name: &str, commit: &str) -> Result<Shell> {
        let folder = shell::empty_folder(self.sh, self.folder.join(name))?;
        cmd!(self.sh, "git clone --quiet --no-checkout . {folder}").run()?;
        let clone = shell::at(self.sh, folder);
        cmd!(clone, "git checkout --quiet --detach {commit}").run()?;
        cmd!(clone, "cargo fetch --quiet").run()?;
        Ok(clone)
    }

    /// Compares the working tree's CPU seconds with those of the baseline. The ratio is only printed,
    /// because published figures compare the lab with its peers, not with its past.
    pub(super) fn report(&mut self, what: &str, seconds: Pair<f64>, target: f64) {
        self.figures.fact(what, format!("{:.1} CPU s", seconds[1]));
        println!("  {}", self.compare(&self.baseline.clone(), what, seconds, target));
    }

    /// Like `report`, with the peak memory too.
    pub(super) fn report_cost(&mut self, what: &str, costs: Pair<Cost>, target: Target) {
        let Cost { cpu_s, peak_bytes } = costs[1];
        self.figures.fact(what, format!("{cpu_s:.1} CPU s, {:.0} MB", peak_bytes / 1e6));
        let baseline = self.baseline.clone();
        let time = self.compare(&baseline, what, costs.map(|it| it.cpu_s), target.time);
        let of_memory = format!("the memory of {what}");
        let memory =
            self.compare(&baseline, &of_memory, costs.map(|it| it.peak_bytes), target.memory);
        println!("  time: {time}\n  memory: {memory}");
    }

    /// Like `report`, for a size in bytes. The target is missed if the size grows by more than
    /// `added_max`.
    pub(super) fn report_growth(&mut self, what: &str, bytes: Pair<f64>, added_max: f64) {
        let [theirs, ours] = bytes;
        self.figures.fact(what, format!("{:.1} MB", ours / 1e6));
        println!("  {:+.1} MB against {}", (ours - theirs) / 1e6, self.baseline);
        if added_max < ours - theirs {
            self.missed.push(what.to_owned());
        }
    }

    /// Compares the CPU seconds with those of `peer`, and publishes the ratio too.
    pub(super) fn report_against(
        &mut self,
        peer: &str,
        what: &str,
        seconds: Pair<f64>,
        target: f64,
    ) {
        let comparison = self.compare(peer, what, seconds, target);
        self.figures.fact(what, format!("{:.1} CPU s, {comparison}", seconds[1]));
    }

    /// Describes the ratio, and notes if it misses its target.
    fn compare(&mut self, peer: &str, what: &str, seconds: Pair<f64>, target: f64) -> String {
        let [theirs, ours] = seconds;
        let ratio = ours / theirs;
        let mut measured = format!("{ratio:.2} times that of {peer}");
        if !(0.0..=target).contains(&ratio) {
            measured += &format!("; misses its target of {target}");
            self.missed.push(what.to_owned());
        }
        measured
    }
}

/// Measures both sides in turn, and returns their medians.
pub(super) fn alternate(
    sides: &Pair<Shell>,
    rounds: usize,
    measure: impl Fn(&Shell) -> Result<f64>,
) -> Result<Pair<f64>> {
    Ok(samples(sides, rounds, measure)?.map(median))
}

/// Like [`alternate`], with one median for the time and one for the memory.
pub(super) fn alternate_costs(
    sides: &Pair<Shell>,
    rounds: usize,
    measure: impl Fn(&Shell) -> Result<Cost>,
) -> Result<Pair<Cost>> {
    Ok(samples(sides, rounds, measure)?.map(|costs| Cost {
        cpu_s: median(costs.iter().map(|it| it.cpu_s).collect()),
        peak_bytes: median(costs.iter().map(|it| it.peak_bytes).collect()),
    }))
}

fn samples<T>(
    sides: &Pair<Shell>,
    rounds: usize,
    measure: impl Fn(&Shell) -> Result<T>,
) -> Result<Pair<Vec<T>>> {
    let mut samples = [Vec::new(), Vec::new()];
    for _ in 0..rounds {
        for (side, samples) in sides.iter().zip(&mut samples) {
            samples.push(measure(side)?);
        }
    }
    Ok(samples)
}

pub(super) fn median(mut samples: Vec<f64>) -> f64 {
    samples.sort_by(f64::total_cmp);
    samples[samples.len() / 2]
}

pub(super) fn cpu_seconds(sh: &Shell, script: &str) -> Result<f64> {
    Ok(cost(sh, script)?.cpu_s)
}

/// Runs a shell command that must succeed. The CPU time comes from perf, because `time` misses the
/// processes that end with their sandbox.
pub(super) fn cost(sh: &Shell, script: &str) -> Result<Cost> {
    Toolset::Bench.require_only(sh, &[PERF, TIME])?;
    eprintln!("{}$ {script}", sh.current_dir().display());
    let counters = NamedTempFile::new()?.into_temp_path();
    let peak = NamedTempFile::new()?.into_temp_path();
    cmd!(sh, "perf stat --event task-clock --field-separator , --output {counters}")
        .args(["time", "--format", "%M", "--output"])
        .arg(&peak)
        .args(["sh", "-ec", script])
        .env("LC_ALL", "C")
        .env_remove("CARGO_INCREMENTAL")
        .read_expecting(&[0])?;
    let peak_kib: f64 = sh.read_file(&peak)?.trim().parse()?;
    Ok(Cost { cpu_s: parse_task_clock(&sh.read_file(&counters)?)?, peak_bytes: peak_kib * 1024. })
}

/// Reads the CPU seconds from perf's output. Older versions of perf print milliseconds, and newer
/// ones nanoseconds.
fn parse_task_clock(counters: &str) -> Result<f64> {
    let amount: f64 = find(r"^([\d.]+),\w*,task-clock", counters)?.parse()?;
    Ok(amount / if counters.contains(",msec,task-clock") { 1e3 } else { 1e9 })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn both_units_of_perf_are_read() -> Result<()> {
        assert_eq!(parse_task_clock("# started\n\n1500.00,msec,task-clock,15,100.00")?, 1.5);
        assert_eq!(parse_task_clock("1500000000,,task-clock:u,15,100.00")?, 1.5);
        assert!(parse_task_clock("<not counted>,msec,task-clock,0").is_err(), "there is no time");
        Ok(())
    }

    #[test]
    fn a_ratio_above_its_target_or_without_a_value_is_missed() -> Result<()> {
        let mut bench = Bench {
            sh: &Shell::new()?,
            baseline: "old".to_owned(),
            folder: PathBuf::new(),
            figures: &mut Figures::default(),
            missed: Vec::new(),
            seed_costs: BTreeMap::new(),
        };
        for (what, seconds) in [("met", [10., 10.4]), ("slow", [10., 10.6]), ("none", [0., 0.])] {
            bench.report(what, seconds, 1.05);
        }
        bench.report_growth("small", [5., 7.], 2.);
        bench.report_growth("large", [5., 8.], 2.);
        assert_eq!(bench.missed, ["slow", "none", "large"]);
        bench.report_against("etcd", "peer", [10., 5.], 1.0);
        let published = serde_json::to_string(&bench.figures)?;
        assert!(published.contains("5.0 CPU s, 0.50 times that of etcd"), "{published}");
        assert!(published.contains("10.4 CPU s") && !published.contains("of old"), "{published}");
        Ok(())
    }
}
