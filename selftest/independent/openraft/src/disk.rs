//! The `Persister` as a disk with two files, the log and the snapshot.
//!
//! A save of the `Persister` takes no time, so no crash can come between the start of a write and
//! its end. With the feature `slow-disk`, each write first waits, and a crash then loses it.

use std::sync::{Arc, Mutex, MutexGuard};

use labapi::Persister;
use labgob::{DecodeError, Decoder, Encoder};
use labrt::rand;
use labrt::time::Duration;

use crate::executor;
use crate::log::Log;
use crate::types::{LogId, Membership, ServiceSnapshot, StoredMembership};

const LATENCY_MICROS_MAX: u64 = 100_000;

/// The part of a snapshot that is saved in front of the log, apart from the service's bytes.
type SnapshotHead = (LogId, StoredMembership);

/// Only tasks write to the disk. They share one thread, so their saves cannot overtake each other.
pub(crate) struct Disk {
    persister: Arc<Persister>,
    files: Mutex<Files>,
}

/// The result of the writes that have ended.
struct Files {
    log: Vec<u8>,
    snapshot: Option<ServiceSnapshot>,
}

impl Disk {
    /// Returns the disk, and the log that is on it. `founders` count only if the disk is empty.
    pub(crate) fn open(persister: Arc<Persister>, founders: Membership) -> (Self, Log) {
        let (log, snapshot) =
            read(&persister, founders).expect("a server can read what it has saved");
        let files = Mutex::new(Files { log: log.to_bytes(), snapshot });
        (Self { persister, files }, log)
    }

    pub(crate) fn snapshot(&self) -> Option<ServiceSnapshot> {
        self.files().snapshot.clone()
    }

    /// The last entry in the snapshot.
    pub(crate) fn last_included(&self) -> Option<LogId> {
        self.files().snapshot.as_ref().map(|snapshot| snapshot.last_included)
    }

    /// Replaces the log by the bytes of [`Log::to_bytes`].
    pub(crate) async fn write_log(&self, log: Vec<u8>) {
        latency().await;
        self.files().log = log;
        self.save();
    }

    /// Replaces the snapshot, unless a later one was written in the meantime.
    pub(crate) async fn write_snapshot(&self, snapshot: ServiceSnapshot) {
        latency().await;
        if self.last_included() < Some(snapshot.last_included) {
            self.files().snapshot = Some(snapshot);
            self.save();
        }
    }

    fn save(&self) {
        let (head, data): (Option<SnapshotHead>, _) = match self.snapshot() {
            Some(snapshot) => (Some((snapshot.last_included, snapshot.membership)), snapshot.data),
            None => (None, Vec::new()),
        };
        let mut encoder = Encoder::new();
        encoder.encode(&head).expect("an ID and a membership can be encoded");
        let state = [encoder.as_bytes(), self.files().log.as_slice()].concat();
        // This can switch threads, so the lock of std must be free.
        self.persister.save(&state, &data);
    }

    fn files(&self) -> MutexGuard<'_, Files> {
        self.files.lock().expect("nothing panics under this lock")
    }
}

fn read(
    persister: &Persister,
    founders: Membership,
) -> Result<(Log, Option<ServiceSnapshot>), DecodeError> {
    let state = persister.raft_state();
    if state.is_empty() {
        return Ok((Log::initial(founders), None));
    }
    let mut decoder = Decoder::new(&state);
    let head: Option<SnapshotHead> = decoder.decode()?;
    let snapshot = head.map(|(last_included, membership)| ServiceSnapshot {
        last_included,
        membership,
        data: persister.snapshot(),
    });
    Ok((Log::decode(&mut decoder)?, snapshot))
}

/// Waits as long as one write takes.
async fn latency() {
    if cfg!(feature = "slow-disk") {
        let micros = rand::random_range(0..=LATENCY_MICROS_MAX);
        executor::sleep(Duration::from_micros(micros)).await;
    }
}
