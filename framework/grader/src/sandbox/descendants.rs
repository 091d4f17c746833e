//! Finds the descendants of a process in `/proc`.

use std::collections::{HashMap, HashSet};
use std::fs::{self, DirEntry};
use std::os::unix::fs::DirEntryExt;

/// The values for one process in `/proc/*/stat`.
#[derive(Debug, PartialEq, Eq)]
pub(crate) struct Stat {
    pub(crate) process: u32,
    pub(crate) parent: u32,
    pub(crate) group: u32,
    /// The time of the process and of its children that have ended.
    pub(crate) cpu_ticks: u64,
    pub(crate) threads: u64,
    pub(crate) resident_pages: u64,
    /// When the process started, in clock ticks since boot.
    start_ticks: u64,
}

impl Stat {
    /// Parses the content of `/proc/PID/stat`. The second field is the name in parentheses, and may
    /// contain any character, so the other fields are counted from the last `)`.
    pub(crate) fn parse(stat: &str) -> Option<Self> {
        let (process, _) = stat.split_once(' ')?;
        let (_, rest) = stat.rsplit_once(')')?;
        let fields: Vec<&str> = rest.split_ascii_whitespace().collect();
        let number = |at: usize| fields.get(at)?.parse::<u64>().ok();
        Some(Stat {
            process: process.parse().ok()?,
            parent: fields.get(1)?.parse().ok()?,
            group: fields.get(2)?.parse().ok()?,
            cpu_ticks: (11..15).map(number).sum::<Option<u64>>()?,
            threads: number(17)?,
            resident_pages: number(21)?,
            start_ticks: number(19)?,
        })
    }
}

/// All processes of the machine.
pub(crate) fn processes() -> Vec<Stat> {
    entries().filter_map(|entry| stat_of(&entry)).collect()
}

/// Repeatedly lists the processes that started after this one, since only they can be its
/// descendants. Most processes are older, and reading them each time would slow down a stress run.
pub(crate) struct YoungerProcesses {
    own_start_ticks: u64,
    /// The `/proc` inodes of the older processes. A new process that reuses a PID has another
    /// inode.
    older: HashSet<u64>,
}

impl YoungerProcesses {
    pub(crate) fn new() -> Self {
        let own = fs::read_to_string("/proc/self/stat").ok().and_then(|stat| Stat::parse(&stat));
        Self { own_start_ticks: own.map_or(0, |own| own.start_ticks), older: HashSet::new() }
    }

    pub(crate) fn list(&mut self) -> Vec<Stat> {
        let mut younger = Vec::new();
        for entry in entries() {
            if self.older.contains(&entry.ino()) {
                continue;
            }
            let Some(stat) = stat_of(&entry) else { continue };
            if stat.start_ticks < self.own_start_ticks {
                self.older.insert(entry.ino());
            } else {
                younger.push(stat);
            }
        }
        younger
    }
}

fn entries() -> impl Iterator<Item = DirEntry> {
    let entries = fs::read_dir("/proc").into_iter().flatten().flatten();
    entries.filter(|entry| entry.file_name().as_encoded_bytes().iter().all(u8::is_ascii_digit))
}

fn stat_of(entry: &DirEntry) -> Option<Stat> {
    Stat::parse(&fs::read_to_string(entry.path().join("stat")).ok()?)
}

/// Maps the PID of each root to its family: the root, its process group, and all their descendants.
pub(crate) fn families(
    processes: &[Stat],
    roots: impl Iterator<Item = u32>,
) -> HashMap<u32, HashSet<u32>> {
    let mut children: HashMap<u32, Vec<u32>> = HashMap::new();
    for stat in processes {
        children.entry(stat.parent).or_default().push(stat.process);
    }
    roots
        .map(|root| {
            let in_group = processes.iter().filter(|stat| stat.group == root);
            let mut open: Vec<u32> = in_group.map(|stat| stat.process).chain([root]).collect();
            let mut family = HashSet::new();
            while let Some(process) = open.pop() {
                if family.insert(process) {
                    open.extend(children.get(&process).into_iter().flatten());
                }
            }
            (root, family)
        })
        .collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_name_with_brackets_and_blanks_does_not_shift_the_fields() {
        let text = "77 (a) b (c) S 1 42 42 0 -1 0 1 2 3 4 10 20 3 4 20 0 5 0 99 1000000 123 18 0";
        let stat = Stat {
            process: 77,
            parent: 1,
            group: 42,
            cpu_ticks: 37,
            threads: 5,
            resident_pages: 123,
            start_ticks: 99,
        };
        assert_eq!(Stat::parse(text), Some(stat), "the fields are counted from the last bracket");
        assert_eq!(Stat::parse("77 (broken"), None, "no bracket, no fields");
    }

    #[test]
    #[cfg(target_os = "linux")]
    fn a_new_child_is_listed_and_an_older_process_is_not() {
        let mut younger = YoungerProcesses::new();
        assert!(younger.list().iter().any(|stat| stat.process == std::process::id()));
        let mut child = std::process::Command::new("sleep").arg("60").spawn().expect("a child");
        let listed: Vec<u32> = younger.list().iter().map(|stat| stat.process).collect();
        child.kill().and_then(|()| child.wait()).expect("it ends");
        assert!(listed.contains(&child.id()), "{listed:?}");

        younger.own_start_ticks = u64::MAX;
        assert_eq!(younger.list(), [], "all are older than a process that has not begun");
    }

    #[test]
    fn a_family_has_those_who_left_the_group_and_no_others() {
        let stat = |process, parent, group| Stat {
            process,
            parent,
            group,
            cpu_ticks: 0,
            threads: 1,
            resident_pages: 0,
            start_ticks: 0,
        };
        let all =
            [stat(10, 1, 10), stat(11, 10, 10), stat(12, 11, 12), stat(20, 1, 20), stat(13, 1, 10)];
        let families = families(&all, [10].into_iter());
        assert_eq!(
            families[&10],
            HashSet::from([10, 11, 12, 13]),
            "process 20 does not belong to the family"
        );
    }
}
