//! Group commit: a save returns at once, and many saves then share one wait for the disk.
//!
//! A save need only be durable before another process can observe its effects. So each request,
//! reply and HTTP response calls [`Saves::wait_for_disk`] before it leaves the process. From
//! outside, a crash before that looks like a crash just before the save.

use labapi::extensions::PrefixObserver;
use labapi::{SaveChange, SaveObserver};
use parking_lot::{Condvar, Mutex, MutexGuard};
use serde::{Deserialize, Serialize};

use crate::disk::{Disk, DiskStatistics, Tail};
use crate::error::Error;

/// Where saves become durable.
pub(super) trait Storage: Send {
    /// Stores both values, and returns only once the disk has them. A `snapshot` of `None` keeps
    /// the old one.
    fn store(&mut self, raft_state: &Tail, snapshot: Option<&[u8]>) -> DiskStatistics;
}

impl Storage for Disk {
    fn store(&mut self, raft_state: &Tail, snapshot: Option<&[u8]>) -> DiskStatistics {
        if let Err(error) = self.save(raft_state, snapshot) {
            // If this returned, the server would promise something that is not saved.
            Error::Disk(error).exit();
        }
        self.statistics
    }
}

/// Statistics of the saves since the server started.
#[derive(Clone, Copy, Debug, Default, Serialize, Deserialize)]
pub(super) struct Statistics {
    /// The number of saves that changed something.
    saves: u64,
    #[serde(flatten)]
    disk: DiskStatistics,
}

pub(super) struct Saves {
    state: Mutex<State>,
    stored: Condvar,
}

struct State {
    /// The storage, or `None` while a thread has taken it to write.
    storage: Option<Box<dyn Storage>>,
    /// The kind of the next save. The persister announces it just before each save that changes
    /// something.
    change: Option<SaveChange>,
    /// How many leading bytes of the Raft state that save keeps. The persister announces this too.
    kept_bytes: usize,
    /// The values of the latest save, until a thread takes them to the disk.
    raft_state: Tail,
    new_snapshot: Option<Vec<u8>>,
    /// The number of the last save that the disk has. Saves are numbered from 1.
    durable: u64,
    statistics: Statistics,
}

impl Saves {
    pub(super) fn new(storage: impl Storage + 'static) -> Self {
        let state = State {
            storage: Some(Box::new(storage)),
            change: None,
            kept_bytes: 0,
            raft_state: Tail::default(),
            new_snapshot: None,
            durable: 0,
            statistics: Statistics::default(),
        };
        Self { state: Mutex::new(state), stored: Condvar::new() }
    }

    /// Returns when all earlier saves are on the disk. The first thread that waits writes them
    /// itself, so a single client needs no thread switch.
    pub(super) fn wait_for_disk(&self) {
        let mut state = self.state.lock();
        let needed = state.statistics.saves;
        while state.durable < needed {
            let Some(mut storage) = state.storage.take() else {
                self.stored.wait(&mut state);
                continue;
            };
            let latest = state.statistics.saves;
            let raft_state = state.raft_state.take();
            let snapshot = state.new_snapshot.take();
            let store = || storage.store(&raft_state, snapshot.as_deref());
            state.statistics.disk = MutexGuard::unlocked(&mut state, store);
            state.durable = latest;
            state.storage = Some(storage);
            self.stored.notify_all();
        }
    }

    /// Whether the save that the persister has announced changes the snapshot.
    pub(super) fn has_new_snapshot(&self) -> bool {
        self.state.lock().change == Some(SaveChange::Snapshot)
    }

    pub(super) fn statistics(&self) -> Statistics {
        self.state.lock().statistics
    }
}

impl PrefixObserver for Saves {
    fn keeps_prefix(&self, bytes: usize) {
        self.state.lock().kept_bytes = bytes;
    }
}

impl SaveObserver for Saves {
    fn changed(&self, change: SaveChange) {
        self.state.lock().change = Some(change);
    }

    fn saved(&self, raft_state: &[u8], snapshot: &[u8]) {
        let mut state = self.state.lock();
        let kept_bytes = std::mem::take(&mut state.kept_bytes);
        let Some(change) = state.change.take() else { return };
        state.raft_state.update(raft_state, kept_bytes);
        if change == SaveChange::Snapshot {
            state.new_snapshot = Some(snapshot.to_vec());
        }
        state.statistics.saves += 1;
    }
}

#[cfg(test)]
mod tests {
    use std::sync::{Arc, mpsc};

    use labapi::Persister;
    use labapi::extensions::{save_raft_state, with_prefix_observer};
    use rand::rngs::ChaCha8Rng;
    use rand::{RngExt, SeedableRng};

    use super::*;

    impl Storage for mpsc::Sender<(Tail, Option<Vec<u8>>)> {
        fn store(&mut self, raft_state: &Tail, snapshot: Option<&[u8]>) -> DiskStatistics {
            self.send((raft_state.clone(), snapshot.map(<[u8]>::to_vec))).expect("a receiver");
            DiskStatistics::default()
        }
    }

    #[test]
    fn many_saves_share_one_write_which_has_the_snapshot_only_if_it_is_new() {
        let (storage, writes) = mpsc::channel();
        let saves = Arc::new(Saves::new(storage));
        let persister = Persister::default().observed_by(saves.clone());
        let writes_for = |states: &[&[u8]]| {
            states.iter().for_each(|state| persister.save(state, b"snapshot"));
            assert!(writes.try_recv().is_err(), "a save itself writes nothing");
            saves.wait_for_disk();
            writes.try_iter().collect::<Vec<_>>()
        };
        assert_eq!(writes_for(&[b"1", b"2"]), [(Tail::whole(b"2"), Some(b"snapshot".to_vec()))]);
        assert_eq!(writes_for(&[b"3", b"4"]), [(Tail::whole(b"4"), None)]);
        assert_eq!(writes_for(&[b"4"]), []);
    }

    #[test]
    fn a_write_has_every_change_of_the_raft_state_and_little_before_the_first() {
        let (storage, writes) = mpsc::channel();
        let saves = Arc::new(Saves::new(storage));
        let mut state = vec![0; 30_000];
        let persister = with_prefix_observer(Persister::with(&state, b""), saves.clone());
        let mut on_disk = state.clone();
        let mut rng = ChaCha8Rng::seed_from_u64(1);
        for round in 1..=250 {
            let mut first_change = state.len();
            for _ in 0..rng.random_range(1..4) {
                state.resize(rng.random_range(1..40_000), round);
                first_change = first_change.min(state.len());
                for _ in 0..rng.random_range(0..3) {
                    let place = rng.random_range(0..state.len());
                    state[place] ^= 1;
                    first_change = first_change.min(place);
                }
                save_raft_state(&persister, &state);
            }
            saves.wait_for_disk();
            let (tail, _) = writes.try_recv().expect("a write");
            on_disk.splice(tail.offset.., tail.bytes);
            assert!(on_disk == state, "round {round}: the disk has another state");
            if round > 1 {
                assert!(first_change < tail.offset + 4096, "round {round}: too much was copied");
            }
        }
    }
}
