//! Control groups of the Linux kernel, version 1 or 2. A group has all processes of a job. It
//! limits their memory and their number, counts their CPU time, and ends them together. A job with
//! thousands of busy threads gets no more CPU time than a job with a few, so the grader can always
//! end it.
//!
//! The grader makes these groups below its own group. This needs root, or a group that belongs to
//! the grader's user: `systemd-run --user --scope -p Delegate=yes ./grade.sh ...`. Without them,
//! the grader reads memory and CPU time from `/proc`, and the system limits the number of tasks for
//! each user.

use std::fs;
use std::io;
use std::path::{Path, PathBuf};
use std::sync::atomic::{AtomicU32, Ordering};
use std::time::{Duration, Instant};

use rustix::process::{Pid, Signal, kill_process};

/// The kernel lists here the groups of a process, and where they are mounted.
const OWN_GROUPS: &str = "/proc/self/cgroup";
const MOUNTS: &str = "/proc/self/mountinfo";

/// How long the last process of a group may take to end.
const EMPTY_WITHIN: Duration = Duration::from_secs(2);

/// The cgroups below which the grader creates a group for each job.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Cgroups {
    /// The grader's own groups: a single one in version 2, one for each controller in version 1.
    own: Vec<PathBuf>,
}

/// The groups of one job. They are removed on drop.
#[derive(Debug)]
pub(crate) struct JobGroup {
    folders: Vec<PathBuf>,
}

impl Cgroups {
    /// Finds the grader's groups, and tries to make one below them.
    ///
    /// # Errors
    ///
    /// When no group can be made; the error says why.
    pub(crate) fn find() -> io::Result<Self> {
        let own = fs::read_to_string(OWN_GROUPS)?;
        let mounts = fs::read_to_string(MOUNTS)?;
        let found = Self::parse(&own, &mounts)
            .ok_or_else(|| io::Error::other("no cgroups for memory and for tasks are mounted"))?;
        found.enable_controllers_for_children()?;
        found.remove_abandoned();
        // Create and remove a trial group, with arbitrary limits.
        found.group(1 << 30, 100, 1).map(drop)?;
        Ok(found)
    }

    /// Finds the grader's groups in the text of [`OWN_GROUPS`] and [`MOUNTS`].
    fn parse(own: &str, mounts: &str) -> Option<Self> {
        // `4:memory:/path`, or `0::/path` in version 2.
        let path_of = |wanted: &str| {
            own.lines().find_map(|line| {
                let mut fields = line.splitn(3, ':').skip(1);
                let controllers = fields.next()?;
                let path = fields.next()?;
                controllers.split(',').any(|name| name == wanted).then_some(path)
            })
        };
        let [memory, tasks, cpu, cpu_time] = ["memory", "pids", "cpu", "cpuacct"]
            .map(|name| folder(mounts, "cgroup", Some(name), path_of(name)?));
        if let (Some(memory), Some(tasks)) = (memory, tasks) {
            let mut own = vec![memory, tasks];
            own.extend(cpu);
            own.extend(cpu_time.filter(|folder| !own.contains(folder))); // often mounted together
            return Some(Self { own });
        }
        Some(Self { own: vec![folder(mounts, "cgroup2", None, path_of("")?)?] })
    }

    /// For version 2: enables the controllers for child groups. A group that does so may have no
    /// processes itself, so the grader first moves into a child group, if it is the only process.
    fn enable_controllers_for_children(&self) -> io::Result<()> {
        let [own] = self.own.as_slice() else { return Ok(()) };
        let control = own.join("cgroup.subtree_control");
        let has_both = |text: &str| {
            ["memory", "pids"].iter().all(|name| text.split_whitespace().any(|it| it == *name))
        };
        if !has_both(&fs::read_to_string(&control)?)
            && fs::write(&control, "+memory +pids").is_err()
        {
            let inside = fs::read_to_string(own.join("cgroup.procs"))?;
            if inside.lines().any(|process| process != std::process::id().to_string()) {
                let why = "the grader shares its cgroup with other processes";
                return Err(io::Error::other(why));
            }
            let leaf = own.join("grader");
            fs::create_dir_all(&leaf)?;
            fs::write(leaf.join("cgroup.procs"), "0")?;
            fs::write(&control, "+memory +pids")?;
        }
        let _ = fs::write(&control, "+cpu"); // some systems do not delegate this controller
        Ok(())
    }

    /// Removes the empty groups of killed graders.
    fn remove_abandoned(&self) {
        for group in self.own.iter().filter_map(|own| fs::read_dir(own).ok()).flatten().flatten() {
            let name = group.file_name();
            let name = name.to_str().and_then(|name| name.strip_prefix("lab-")?.split_once('-'));
            if name.is_some_and(|(grader, _)| !Path::new("/proc").join(grader).exists()) {
                let _ = fs::remove_dir(group.path()); // this fails while its processes are exiting
            }
        }
    }

    /// Makes a group that limits the memory of all its processes together, and their number.
    /// If the machine is busy, the group gets as much CPU time as `cpu_threads` busy threads.
    pub(crate) fn group(
        &self,
        memory_bytes: u64,
        tasks: u64,
        cpu_threads: u64,
    ) -> io::Result<JobGroup> {
        static NEXT: AtomicU32 = AtomicU32::new(0);
        let number = NEXT.fetch_add(1, Ordering::Relaxed);
        let name = format!("lab-{}-{number}", std::process::id());
        let mut group = JobGroup { folders: Vec::new() };
        for own in &self.own {
            let folder = own.join(&name);
            fs::create_dir(&folder)?;
            group.folders.push(folder);
        }
        group.limit(memory_bytes, tasks, cpu_threads)?;
        Ok(group)
    }
}

impl JobGroup {
    fn limit(&self, memory_bytes: u64, tasks: u64, cpu_threads: u64) -> io::Result<()> {
        self.set("memory.max", memory_bytes)
            .or_else(|_| self.set("memory.limit_in_bytes", memory_bytes))?;
        self.set("pids.max", tasks)?;
        // Some kernels have no limit for swap, or no shares of the CPU.
        let _ = self.set("memory.swap.max", 0);
        let _ = self.set("memory.memsw.limit_in_bytes", memory_bytes); // memory and swap
        // 100 and 1024 are the default weights in versions 2 and 1.
        let _ = self.set("cpu.weight", 100 * cpu_threads);
        let _ = self.set("cpu.shares", 1024 * cpu_threads);
        Ok(())
    }

    /// The control file with this name. Each version and each controller has different files.
    fn file(&self, name: &str) -> io::Result<PathBuf> {
        let mut files = self.folders.iter().map(|folder| folder.join(name));
        files.find(|file| file.exists()).ok_or_else(|| io::ErrorKind::NotFound.into())
    }

    fn set(&self, name: &str, value: u64) -> io::Result<()> {
        fs::write(self.file(name)?, value.to_string())
    }

    /// The first of `names` that exists, as text.
    fn read(&self, names: &[&str]) -> Option<String> {
        names.iter().find_map(|name| fs::read_to_string(self.file(name).ok()?).ok())
    }

    /// The files through which a process joins the group. It writes `0` to each, and its future
    /// children are then in the group too.
    pub(crate) fn procs_files(&self) -> Vec<PathBuf> {
        self.folders.iter().map(|folder| folder.join("cgroup.procs")).collect()
    }

    /// Whether the kernel has ended a process of the group because the group had no memory left.
    pub(crate) fn ran_out_of_memory(&self) -> bool {
        let text = self.read(&["memory.events", "memory.oom_control"]).unwrap_or_default();
        field(&text, "oom_kill").is_some_and(|count| count > 0)
    }

    /// The maximum memory of all processes together. Shared pages count once. `None` before Linux
    /// 5.19 with version 2.
    pub(crate) fn memory_bytes_max(&self) -> Option<u64> {
        self.read(&["memory.peak", "memory.max_usage_in_bytes"])?.trim().parse().ok()
    }

    /// The CPU time of all its processes, including ended ones.
    pub(crate) fn cpu(&self) -> Option<Duration> {
        if let Some(nanoseconds) = self.read(&["cpuacct.usage"]) {
            return nanoseconds.trim().parse().ok().map(Duration::from_nanos);
        }
        field(&self.read(&["cpu.stat"])?, "usage_usec").map(Duration::from_micros)
    }

    /// Ends all processes of the group, and prevents new ones.
    pub(crate) fn end(&self) {
        let _ = self.set("pids.max", 0);
        if self.set("cgroup.kill", 1).is_ok() {
            return; // since Linux 5.14, version 2 only
        }
        let by = Instant::now() + EMPTY_WITHIN;
        while Instant::now() < by {
            let processes = self.read(&["cgroup.procs"]).unwrap_or_default();
            let numbers = processes.lines().filter_map(|line| Pid::from_raw(line.parse().ok()?));
            if numbers.filter(|number| kill_process(*number, Signal::KILL).is_ok()).count() == 0 {
                return;
            }
            std::thread::sleep(Duration::from_millis(1));
        }
    }
}

/// The number after `name` in a text with a name and a number on each line.
fn field(text: &str, name: &str) -> Option<u64> {
    text.lines().find_map(|line| line.strip_prefix(name)?.strip_prefix(' ')?.parse().ok())
}

impl Drop for JobGroup {
    fn drop(&mut self) {
        for folder in &self.folders {
            let by = Instant::now() + EMPTY_WITHIN;
            // The group is busy until its last process has ended. If that takes too long, the
            // group stays, and `remove_abandoned` of a later grader removes it.
            while let Err(error) = fs::remove_dir(folder)
                && error.kind() == io::ErrorKind::ResourceBusy
                && Instant::now() < by
            {
                std::thread::sleep(Duration::from_millis(1));
            }
        }
    }
}

/// The folder of the group `path`, in the hierarchy of type `kind` that is mounted with
/// `controller` among its options.
fn folder(mounts: &str, kind: &str, controller: Option<&str>, path: &str) -> Option<PathBuf> {
    mounts.lines().find_map(|line| {
        // `ID PARENT MAJOR:MINOR ROOT PLACE OPTIONS ... - KIND SOURCE OPTIONS`
        let (mount_fields, kind_fields) = line.split_once(" - ")?;
        let mut kind_fields = kind_fields.split_whitespace();
        let is_kind = kind_fields.next() == Some(kind);
        let options = kind_fields.nth(1).unwrap_or_default();
        let has = |name: &str| options.split(',').any(|option| option == name);
        let mut mount_fields = mount_fields.split_whitespace().skip(3);
        let root = mount_fields.next()?;
        let place = mount_fields.next()?;
        let below = path.strip_prefix(if root == "/" { "" } else { root })?;
        (is_kind && controller.is_none_or(has))
            .then(|| PathBuf::from(place).join(below.trim_start_matches('/')))
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_hierarchies_of_version_1_are_found_by_their_controllers() {
        let own = "9:name=systemd:/\n8:pids:/\n4:memory:/jobs/7\n3:cpu,cpuacct:/x\n0::/\n";
        let mounts = |cpu: &str| {
            format!(
                "31 25 0:26 / /sys/fs/cgroup rw - tmpfs tmpfs rw,mode=755\n\
                 {cpu}\
                 35 31 0:30 / /sys/fs/cgroup/memory rw,relatime - cgroup cgroup rw,memory\n\
                 36 31 0:31 / /sys/fs/cgroup/pids rw,relatime - cgroup cgroup rw,pids\n\
                 37 31 0:32 / /sys/fs/cgroup/unified rw,relatime - cgroup2 cgroup2 rw\n"
            )
        };
        let both = ["/sys/fs/cgroup/memory/jobs/7", "/sys/fs/cgroup/pids/"].map(PathBuf::from);
        let found = Cgroups::parse(own, &mounts("")).expect("the two that it needs");
        assert_eq!(found.own, both, "the unified one has no controllers then");

        let together =
            "32 31 0:27 / /sys/fs/cgroup/cpu,cpuacct rw - cgroup cgroup rw,cpu,cpuacct\n";
        let found = Cgroups::parse(own, &mounts(together)).expect("all are there");
        assert_eq!(found.own[2..], [PathBuf::from("/sys/fs/cgroup/cpu,cpuacct/x")], "only once");

        let apart = "32 31 0:27 / /sys/fs/cgroup/cpu rw - cgroup cgroup rw,cpu\n\
                     33 31 0:28 / /sys/fs/cgroup/cpuacct rw - cgroup cgroup rw,cpuacct\n";
        let found = Cgroups::parse(own, &mounts(apart)).expect("all are there");
        let folders = ["/sys/fs/cgroup/cpu/x", "/sys/fs/cgroup/cpuacct/x"].map(PathBuf::from);
        assert_eq!(found.own[2..], folders);
    }

    #[test]
    fn the_one_hierarchy_of_version_2_is_found_below_the_root_of_its_mount() {
        let own = "0::/user.slice/run-1.scope\n";
        let mounts = |root: &str| format!("30 24 0:26 {root} /sys/fs/cgroup rw - cgroup2 x rw\n");
        let found = Cgroups::parse(own, &mounts("/")).expect("it is there");
        assert_eq!(found.own, [PathBuf::from("/sys/fs/cgroup/user.slice/run-1.scope")]);
        let found = Cgroups::parse(own, &mounts("/user.slice")).expect("it is below");
        assert_eq!(found.own, [PathBuf::from("/sys/fs/cgroup/run-1.scope")]);
        assert_eq!(Cgroups::parse(own, &mounts("/other")), None, "not in reach from here");
        assert_eq!(Cgroups::parse(own, ""), None, "nothing is mounted");
    }

    #[test]
    fn groups_of_killed_graders_are_removed() {
        let mut grader = std::process::Command::new("true").spawn().expect("a process");
        grader.wait().expect("its end");
        let folder = tempfile::tempdir().expect("a folder");
        let own = std::process::id();
        let names = [format!("lab-{}-7", grader.id()), format!("lab-{own}-7"), "lab".to_owned()];
        for name in &names {
            fs::create_dir(folder.path().join(name)).expect("a group");
        }
        Cgroups { own: vec![folder.path().to_owned()] }.remove_abandoned();
        let exists = names.map(|name| folder.path().join(name).exists());
        assert_eq!(exists, [false, true, true]);
    }

    /// A folder with control files as the kernel would make them.
    struct Kernel(tempfile::TempDir);

    impl Kernel {
        fn with(files: &[(&str, &str)]) -> (Self, JobGroup) {
            let folder = tempfile::tempdir().expect("a folder");
            for (name, text) in files {
                fs::write(folder.path().join(name), text).expect("a file");
            }
            let folders = vec![folder.path().to_owned()];
            (Self(folder), JobGroup { folders })
        }

        fn has(&self, name: &str, text: &str) {
            let found = fs::read_to_string(self.0.path().join(name)).expect("the file exists");
            assert_eq!(found, text, "{name}");
        }
    }

    #[test]
    fn each_version_gets_its_limits() {
        let (kernel, group) = Kernel::with(
            &["memory.limit_in_bytes", "memory.memsw.limit_in_bytes", "pids.max", "cpu.shares"]
                .map(|name| (name, "")),
        );
        group.limit(3 << 20, 50, 8).expect("version 1");
        kernel.has("memory.limit_in_bytes", "3145728");
        kernel.has("memory.memsw.limit_in_bytes", "3145728");
        kernel.has("pids.max", "50");
        kernel.has("cpu.shares", "8192");

        let (kernel, group) = Kernel::with(
            &["memory.max", "memory.swap.max", "pids.max", "cpu.weight"].map(|name| (name, "")),
        );
        group.limit(3 << 20, 50, 8).expect("version 2");
        kernel.has("memory.max", "3145728");
        kernel.has("memory.swap.max", "0");
        kernel.has("cpu.weight", "800");

        let (_kernel, group) = Kernel::with(&[("memory.max", "")]);
        assert!(group.limit(3 << 20, 50, 8).is_err(), "the number of tasks cannot be limited");
    }

    #[test]
    fn the_kernel_says_what_the_processes_used() {
        let (_kernel, group) = Kernel::with(&[]);
        assert_eq!((group.cpu(), group.memory_bytes_max()), (None, None));
        assert!(!group.ran_out_of_memory());

        let (_kernel, group) = Kernel::with(&[
            ("cpuacct.usage", "1500000000\n"),
            ("cpu.stat", "nr_periods 0\nnr_throttled 0\n"),
            ("memory.max_usage_in_bytes", "2097152\n"),
            ("memory.oom_control", "oom_kill_disable 0\nunder_oom 0\noom_kill 0\n"),
        ]);
        assert_eq!(group.cpu(), Some(Duration::from_millis(1500)), "version 1");
        assert_eq!(group.memory_bytes_max(), Some(2 << 20), "version 1");
        assert!(!group.ran_out_of_memory(), "version 1");

        let (_kernel, group) = Kernel::with(&[
            ("cpu.stat", "usage_usec 1500000\nuser_usec 1\n"),
            ("memory.peak", "2097152\n"),
            ("memory.events", "low 0\noom 3\noom_kill 1\n"),
        ]);
        assert_eq!(group.cpu(), Some(Duration::from_millis(1500)), "version 2");
        assert_eq!(group.memory_bytes_max(), Some(2 << 20), "version 2");
        assert!(group.ran_out_of_memory(), "version 2");
    }

    #[test]
    fn all_processes_of_a_group_are_ended() {
        let mut sleeper = std::process::Command::new("sleep").arg("600").spawn().expect("sleep");
        let id = sleeper.id().to_string();
        let (kernel, group) = Kernel::with(&[("cgroup.procs", &id), ("pids.max", "50")]);
        let waiting = std::thread::spawn(move || sleeper.wait().expect("it ends"));
        group.end();
        let status = waiting.join().expect("a status");
        assert!(!status.success(), "it was killed: {status}");
        kernel.has("pids.max", "0");
    }

    #[test]
    fn the_grader_stays_in_its_group_if_the_controllers_are_enabled() {
        let folder = tempfile::tempdir().expect("a folder");
        let own = vec![folder.path().to_owned()];
        fs::write(folder.path().join("cgroup.subtree_control"), "cpu memory pids").expect("a file");
        Cgroups { own }
            .enable_controllers_for_children()
            .expect("the kernel has handed them down already");
        assert!(!folder.path().join("grader").exists(), "the grader stays where it is");
    }
}
