//! Measures each run: the memory and the CPU time of a process, its group and all their
//! descendants. One thread reads them from `/proc` for all runs.
//!
//! `RLIMIT_AS` does not fit: it counts addresses, and the stacks of a virtual run are large but
//! mostly unused. Without `/proc` the grader measures nothing, and only limits time and output.

use std::collections::{HashMap, HashSet};
use std::sync::{Arc, Weak};
use std::time::{Duration, Instant};

use parking_lot::Mutex;

use crate::sandbox::{Stat, YoungerProcesses, families, processes};

const PAUSE_MIN: Duration = Duration::from_millis(50);
/// The thread pauses this many times as long as a measurement took, which bounds its CPU share.
const PAUSE_PER_LOOK: u32 = 20;

/// The resources that a process group has used. `memory_bytes` is the latest measurement, and the
/// other fields are maxima. A short run can end between two measurements.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Usage {
    pub(crate) memory_bytes: u64,
    pub(crate) memory_bytes_max: u64,
    pub(crate) cpu: Duration,
    /// The most processes and threads at one time.
    pub(crate) tasks_max: u64,
    /// The most processes at one time. A process counts only if two measurements in a row saw it,
    /// because one that is about to execute another program looks like two for a moment.
    pub(crate) processes_max: u64,
}

/// Measures all watched groups until it is dropped.
#[derive(Debug)]
pub(crate) struct Watch(Arc<Mutex<Groups>>);

/// The usage of each watched process group, by its ID. A group is watched until the caller of
/// `Watch::watch` drops its `Arc`.
type Groups = HashMap<u32, Arc<Mutex<Usage>>>;

impl Watch {
    pub(crate) fn start() -> Self {
        let groups = Arc::default();
        let watched = Arc::downgrade(&groups);
        std::thread::spawn(move || look(&watched));
        Watch(groups)
    }

    /// Starts to measure the process with this ID and its group. Returns the live measurements.
    pub(crate) fn watch(&self, group: u32) -> Arc<Mutex<Usage>> {
        let used = Arc::new(Mutex::default());
        self.0.lock().insert(group, used.clone());
        used
    }
}

fn look(watched: &Weak<Mutex<Groups>>) {
    let mut younger = YoungerProcesses::new();
    let mut seen_before = HashSet::new();
    while let Some(groups) = watched.upgrade() {
        let began = Instant::now();
        let mut groups = groups.lock();
        groups.retain(|_, used| Arc::strong_count(used) > 1);
        if !groups.is_empty() {
            let all = younger.list();
            measure(&groups, &all, &seen_before);
            seen_before = all.iter().map(|stat| stat.process).collect();
        }
        drop(groups);
        std::thread::sleep(PAUSE_MIN.max(began.elapsed() * PAUSE_PER_LOOK));
    }
}

fn measure(groups: &Groups, all: &[Stat], seen_before: &HashSet<u32>) {
    let page_bytes = rustix::param::page_size() as u64;
    let ticks_per_second = rustix::param::clock_ticks_per_second().max(1);
    let families = families(all, groups.keys().copied());
    for (group, used) in groups {
        let Some(family) = families.get(group) else { continue };
        let members = || all.iter().filter(|stat| family.contains(&stat.process));
        let ticks: u64 = members().map(|stat| stat.cpu_ticks).sum();
        let stayed = members().filter(|stat| seen_before.contains(&stat.process)).count();
        let mut used = used.lock();
        used.memory_bytes = members().map(|stat| stat.resident_pages).sum::<u64>() * page_bytes;
        used.memory_bytes_max = used.memory_bytes_max.max(used.memory_bytes);
        // The total can shrink: when a process ends and its parent does not wait for it, its time
        // is lost.
        used.cpu = used.cpu.max(Duration::from_millis(ticks * 1000 / ticks_per_second));
        used.tasks_max = used.tasks_max.max(members().map(|stat| stat.threads).sum());
        used.processes_max = used.processes_max.max(stayed as u64);
    }
}

/// The longest time that any thread of a process or of its descendants has spent runnable, waiting
/// for a core. `None` if the system does not count this.
pub(crate) fn waited_for_a_core(process: u32) -> Option<Duration> {
    let family = families(&processes(), [process].into_iter()).remove(&process)?;
    let tasks = family
        .iter()
        .filter_map(|process| std::fs::read_dir(format!("/proc/{process}/task")).ok())
        .flatten()
        .flatten();
    let waits = tasks.filter_map(|task| {
        let schedstat = std::fs::read_to_string(task.path().join("schedstat")).ok()?;
        schedstat.split_whitespace().nth(1)?.parse::<u64>().ok()
    });
    waits.map(Duration::from_nanos).max()
}
