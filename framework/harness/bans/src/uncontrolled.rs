//! The threads, locks, channels and clocks of std, which the lab cannot control.
//!
//! The grader accepts them, because such code may pass. But it often hangs, or its runs are not
//! reproducible from the seed. So the battery warns about each use before it runs a test.
//! `clippy.toml` lists the same items.

/// An item of the standard library that labrt replaces.
#[derive(Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Uncontrolled {
    /// Its path. All paths below it count too.
    pub path: &'static str,
    /// Why the lab cannot control it.
    pub reason: &'static str,
    /// Its replacement.
    pub instead: &'static str,
}

const THREAD: &str = "the lab would not know the thread";
const WAIT: &str = "the lab would not know who waits";
const HOLDER: &str = "the lab would not know who holds it";
pub(crate) const CLOCK: &str = "it follows the wall clock";
const SPIN: &str = "no other thread runs while a loop waits for it";
const EXIT: &str = "it would end the whole test";

const fn item(path: &'static str, reason: &'static str, instead: &'static str) -> Uncontrolled {
    Uncontrolled { path, reason, instead }
}

/// All such items.
pub const UNCONTROLLED: &[Uncontrolled] = &[
    item("std::thread::spawn", THREAD, "labrt::thread::spawn"),
    item("std::thread::scope", THREAD, "labrt::thread::spawn"),
    item("std::thread::Builder", THREAD, "labrt::thread::Builder"),
    item("std::thread::JoinHandle", THREAD, "labrt::thread::JoinHandle"),
    item("std::thread::sleep", CLOCK, "labrt::thread::sleep"),
    item("std::thread::park", WAIT, "labrt::sync::Condvar"),
    item("std::thread::park_timeout", WAIT, "labrt::sync::Condvar::wait_for"),
    item("std::thread::yield_now", SPIN, "labrt::thread::yield_now"),
    item("std::hint::spin_loop", SPIN, "labrt::thread::yield_now"),
    item("std::time::Instant", CLOCK, "labrt::time::Instant"),
    item("std::time::SystemTime", CLOCK, "labrt::time::Instant, or labrt::rand for an ID"),
    item("std::time::UNIX_EPOCH", CLOCK, "labrt::time::Instant, or labrt::rand for an ID"),
    item("std::sync::Mutex", HOLDER, "labrt::sync::Mutex"),
    item("std::sync::RwLock", HOLDER, "labrt::sync::RwLock"),
    item("std::sync::Condvar", WAIT, "labrt::sync::Condvar"),
    item("std::sync::Barrier", WAIT, "labrt::sync::Condvar"),
    item("std::sync::Once", WAIT, "an Option under a labrt::sync::Mutex"),
    item("std::sync::OnceLock", WAIT, "an Option under a labrt::sync::Mutex"),
    item("std::sync::LazyLock", WAIT, "an Option under a labrt::sync::Mutex"),
    item("std::sync::mpsc::channel", WAIT, "labrt::channel::unbounded"),
    item("std::sync::mpsc::sync_channel", WAIT, "labrt::channel::bounded"),
    item("std::sync::mpsc::Sender", WAIT, "labrt::channel::Sender"),
    item("std::sync::mpsc::SyncSender", WAIT, "labrt::channel::Sender"),
    item("std::sync::mpsc::Receiver", WAIT, "labrt::channel::Receiver"),
    item("std::sync::atomic::AtomicBool", SPIN, "labrt::sync::atomic::AtomicBool"),
    item("std::sync::atomic::AtomicU8", SPIN, "labrt::sync::atomic::AtomicU8"),
    item("std::sync::atomic::AtomicU16", SPIN, "labrt::sync::atomic::AtomicU16"),
    item("std::sync::atomic::AtomicU32", SPIN, "labrt::sync::atomic::AtomicU32"),
    item("std::sync::atomic::AtomicU64", SPIN, "labrt::sync::atomic::AtomicU64"),
    item("std::sync::atomic::AtomicUsize", SPIN, "labrt::sync::atomic::AtomicUsize"),
    item("std::sync::atomic::AtomicI8", SPIN, "labrt::sync::atomic::AtomicI8"),
    item("std::sync::atomic::AtomicI16", SPIN, "labrt::sync::atomic::AtomicI16"),
    item("std::sync::atomic::AtomicI32", SPIN, "labrt::sync::atomic::AtomicI32"),
    item("std::sync::atomic::AtomicI64", SPIN, "labrt::sync::atomic::AtomicI64"),
    item("std::sync::atomic::AtomicIsize", SPIN, "labrt::sync::atomic::AtomicIsize"),
    item("std::process::exit", EXIT, "`return` or `panic!`"),
    item("std::process::abort", EXIT, "`return` or `panic!`"),
];

impl Uncontrolled {
    /// The item that a full path such as `std::sync::Mutex::new` belongs to.
    pub fn find(path: &str) -> Option<&'static Self> {
        let path = path.strip_prefix("std::").or(path.strip_prefix("core::"))?;
        UNCONTROLLED.iter().find(|item| {
            let rest = path.strip_prefix(item.path.trim_start_matches("std::"));
            rest.is_some_and(|rest| rest.is_empty() || rest.starts_with("::"))
        })
    }
}
