//! A *worker* is a battery process that does many virtual-clock runs itself, because a new process
//! costs nearly as much as a short run.
//!
//! Only a pass of a worker counts. The runner repeats any other run in a process of its own, so a
//! worker's crash, hang or leak changes no verdict. A worker has no sandbox, and is only for the user's
//! own code.

use std::collections::HashSet;
use std::fs::File;
use std::path::Path;

use object::{Object, ObjectSection, ObjectSymbol, ReadCache};
use parking_lot::Mutex;

use crate::run::series::Series;

/// A worker is replaced after this many runs, or above this much memory, because runs may leak. Not
/// every system measures the memory.
const RUNS_MAX: u64 = 2000;
const MEMORY_BYTES_MAX: u64 = 256 << 20;

/// The crates of the framework, and of its dependencies, that have mutable statics. No run depends on
/// their values.
const CRATES_WITH_HARMLESS_STATICS: [&str; 17] = [
    "alloc",
    "backtrace",
    "chacha20",
    "colorchoice",
    "colored",
    "core",
    "crossbeam_utils",
    "lab_rules",
    "lab_runner",
    "lab_trace",
    "labrt_host",
    "log",
    "memchr",
    "parking_lot_core",
    "rustix",
    "std",
    "std_detect",
];

/// The workers of one battery.
#[derive(Default)]
pub(crate) struct Workers {
    idle: Mutex<Vec<Series>>,
    /// The tests whose last run did not pass. Their next run begins in a process of its own, or a test
    /// that always fails would do each run twice.
    failing: Mutex<HashSet<String>>,
}

impl Workers {
    /// The workers of `battery`, unless one of its runs could change the next one. The error says why
    /// it could.
    pub(crate) fn for_battery(battery: &Path) -> Result<Self, String> {
        // Most of the file is debug information, which this does not read.
        let reader = ReadCache::new(File::open(battery).map_err(|error| error.to_string())?);
        let file = object::File::parse(&reader).map_err(|_| "the battery is no object file")?;
        let mut names = mutable_statics(&file).peekable();
        if names.peek().is_none() {
            return Err("the battery has no symbols, so it may have mutable statics".to_owned());
        }
        match names.find(|name| !is_harmless(name)) {
            Some(name) => Err(format!("the static `{name}` would keep its value between runs")),
            None => Ok(Self::default()),
        }
    }

    pub(super) fn expects_pass(&self, test: &str) -> bool {
        !self.failing.lock().contains(test)
    }

    /// Notes the result of a run of `test` in a process of its own.
    pub(super) fn note(&self, test: &str, has_passed: bool) {
        let mut failing = self.failing.lock();
        if has_passed {
            failing.remove(test);
        } else {
            failing.insert(test.to_owned());
        }
    }

    pub(super) fn take_idle(&self) -> Option<Series> {
        self.idle.lock().pop()
    }

    /// Keeps `worker` for another run, or ends it.
    pub(super) fn give_back(&self, worker: Series) {
        if worker.run_count < RUNS_MAX && worker.process.memory_bytes() < MEMORY_BYTES_MAX {
            self.idle.lock().push(worker);
        }
    }
}

/// The paths of the mutable statics of Rust in a program. Thread-local ones do not matter, because each
/// run has a new OS thread.
fn mutable_statics<'a>(file: &'a impl Object<'a>) -> impl Iterator<Item = String> {
    let is_mutable = |name| matches!(name, ".data" | ".bss" | "__data" | "__bss" | "__common");
    let sections = file.sections().filter(|section| section.name().is_ok_and(is_mutable));
    let sections: Vec<_> = sections.map(|section| section.index()).collect();
    file.symbols()
        .filter(move |symbol| symbol.section_index().is_some_and(|it| sections.contains(&it)))
        .filter_map(|symbol| rustc_demangle::try_demangle(symbol.name().ok()?).ok())
        .map(|name| format!("{name:#}"))
}

fn is_harmless(name: &str) -> bool {
    let krate = name.trim_start_matches('<').split("::").next().unwrap_or_default();
    CRATES_WITH_HARMLESS_STATICS.contains(&krate)
}
