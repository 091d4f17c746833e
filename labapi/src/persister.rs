//! The state that survives a crash.

use std::fmt;
use std::panic::Location;
use std::sync::Arc;

use labrt_host::{guest, point};
use parking_lot::Mutex;

/// The disk of one server: a Raft state and a snapshot, saved together.
///
/// A server gets its persister when it starts, and shares it between its threads. After a crash,
/// the server finds in it the values of the latest [`save`](Persister::save). Nothing else survives
/// a crash.
#[derive(Default)]
pub struct Persister {
    saved: Mutex<Contents>,
    observer: Option<Arc<dyn SaveObserver>>,
    prefix_observer: Option<Arc<dyn PrefixObserver>>,
}

#[derive(Default)]
struct Contents {
    raft_state: Vec<u8>,
    snapshot: Vec<u8>,
    /// Another persister has taken over. A save here is now too late, and has no effect.
    is_handed_over: bool,
}

/// Sees everything that a persister saves. The battery uses this to check a server.
pub trait SaveObserver: Send + Sync {
    /// Called once for each save, in order, before the save returns and before anybody can read the
    /// new values. Must not wait, and must not use the persister.
    fn saved(&self, raft_state: &[u8], snapshot: &[u8]);

    /// Called just before [`saved`](Self::saved), and under the same conditions, if the save differs
    /// from the one before it.
    fn changed(&self, _change: SaveChange) {}
}

/// An observer that copies only the changed end of a long Raft state, as the disk of a real server
/// does. A submission does not need it.
pub trait PrefixObserver: SaveObserver {
    /// Called before each [`saved`](SaveObserver::saved), under the same conditions. At least the
    /// first `bytes` of the Raft state are the same as before this save.
    fn keeps_prefix(&self, bytes: usize);
}

/// Like [`Persister::observed_by`], for a [`PrefixObserver`].
pub fn with_prefix_observer(persister: Persister, observer: Arc<dyn PrefixObserver>) -> Persister {
    Persister { prefix_observer: Some(observer.clone()), ..persister.observed_by(observer) }
}

/// How a save differs from the one before it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum SaveChange {
    /// The Raft state is new, and the snapshot is the same.
    RaftState,
    /// The snapshot is new. The Raft state may be new, too.
    Snapshot,
}

impl Persister {
    /// A persister with these values, to start a server from the state of an earlier one. Empty
    /// slices mean "nothing saved yet".
    pub fn with(raft_state: &[u8], snapshot: &[u8]) -> Self {
        Self {
            saved: Mutex::new(Contents {
                raft_state: raft_state.to_vec(),
                snapshot: snapshot.to_vec(),
                is_handed_over: false,
            }),
            observer: None,
            prefix_observer: None,
        }
    }

    /// The same persister, but `observer` sees every save from now on.
    pub fn observed_by(self, observer: Arc<dyn SaveObserver>) -> Self {
        Self { observer: Some(observer), prefix_observer: None, ..self }
    }

    /// Replaces the saved Raft state and the saved snapshot, both at the same time.
    ///
    /// A crash leaves either both old values or both new ones, never one of each. So a saved log
    /// always continues its snapshot. Paper §5.1 and §7. Rules P1, N2.
    ///
    /// `state` and `snapshot` are copied. `snapshot` always replaces the saved one. An empty
    /// `snapshot` means "none yet", so as soon as there is one, pass it with every save. This does
    /// not fail and does not wait, so you may call it under a lock (rule L4).
    ///
    /// The server may crash just before a save or just after it. When the server has crashed, a
    /// save does nothing.
    ///
    /// If the snapshot is large and has not changed, [`save_raft_state`] is faster.
    ///
    /// ```
    /// let persister = labapi::Persister::default();
    /// persister.save(b"term 3, vote 1", b"");
    /// assert_eq!(persister.raft_state(), b"term 3, vote 1");
    /// assert!(persister.snapshot().is_empty());
    /// ```
    #[track_caller]
    pub fn save(&self, state: &[u8], snapshot: &[u8]) {
        self.save_between_crash_points(state, Some(snapshot));
    }

    /// Saves, with a scheduling point before and after: the server can crash at either. A
    /// `snapshot` of `None` keeps the saved one.
    #[track_caller]
    fn save_between_crash_points(&self, state: &[u8], snapshot: Option<&[u8]>) {
        let place = guest::place_of(Location::caller());
        if !point(place) {
            return; // The thread is being ended: its server has crashed.
        }
        self.replace(state, snapshot);
        point(place);
    }

    fn replace(&self, state: &[u8], snapshot: Option<&[u8]>) {
        // The observer is called under the lock, so that it sees the saves in their order.
        let mut saved = self.saved.lock();
        if saved.is_handed_over {
            return;
        }
        let state_change = overwrite(&mut saved.raft_state, state);
        let snapshot_change = snapshot.and_then(|new| overwrite(&mut saved.snapshot, new));
        if let Some(observer) = &self.prefix_observer {
            observer.keeps_prefix(state_change.unwrap_or(state.len()));
        }
        let Some(observer) = &self.observer else { return };
        if snapshot_change.is_some() {
            observer.changed(SaveChange::Snapshot);
        } else if state_change.is_some() {
            observer.changed(SaveChange::RaftState);
        }
        observer.saved(&saved.raft_state, &saved.snapshot);
    }

    /// A copy of the latest Raft state; empty if nothing was ever saved. Does not wait.
    pub fn raft_state(&self) -> Vec<u8> {
        self.saved.lock().raft_state.clone()
    }

    /// A copy of the latest snapshot; empty if there is none yet. Does not wait.
    pub fn snapshot(&self) -> Vec<u8> {
        self.saved.lock().snapshot.clone()
    }

    /// The length of the latest Raft state in bytes. Does not wait.
    pub fn raft_state_bytes(&self) -> usize {
        self.saved.lock().raft_state.len()
    }

    /// The length of the latest snapshot in bytes; 0 if there is none yet. Does not wait.
    pub fn snapshot_bytes(&self) -> usize {
        self.saved.lock().snapshot.len()
    }

    /// A persister for the server's next incarnation, with the values of the latest save. This one
    /// keeps its values, but ignores later saves. Under the real clock, a thread of the old
    /// incarnation may still be about to save, and the next incarnation must not see that. The new
    /// persister has no observer.
    ///
    /// ```
    /// let first = labapi::Persister::default();
    /// first.save(b"term 3", b"");
    /// let second = first.hand_over();
    /// first.save(b"term 4", b""); // too late
    /// assert_eq!(second.raft_state(), b"term 3");
    /// ```
    pub fn hand_over(&self) -> Self {
        let mut saved = self.saved.lock();
        saved.is_handed_over = true;
        Self::with(&saved.raft_state, &saved.snapshot)
    }
}

/// Replaces the saved Raft state, and keeps the saved snapshot.
///
/// This has the same effect as [`Persister::save`] with the snapshot that is already saved, but its
/// cost does not depend on the size of that snapshot. A new snapshot still needs `save`, so that a
/// crash cannot separate it from its log. Rules P1, N2.
///
/// ```
/// use labapi::extensions::save_raft_state;
///
/// let persister = labapi::Persister::default();
/// persister.save(b"term 3", b"snapshot");
/// save_raft_state(&persister, b"term 4");
/// assert_eq!(persister.raft_state(), b"term 4");
/// assert_eq!(persister.snapshot(), b"snapshot");
/// ```
// Not a method: a submission may have added one with this name to `Persister`, through its own trait.
#[track_caller]
pub fn save_raft_state(persister: &Persister, state: &[u8]) {
    persister.save_between_crash_points(state, None);
}

/// Makes `saved` a copy of `bytes`. If they differed, it returns the length of a prefix that they had
/// in common. It reuses the memory, and only writes where the two differ, because most of a save is
/// the same as in the previous one.
///
/// Small pieces also avoid a slow path. On some processors the instruction for long copies is
/// several times slower if source and target begin at the same offset in a page, as two large
/// allocations do.
fn overwrite(saved: &mut Vec<u8>, bytes: &[u8]) -> Option<usize> {
    const PIECE_BYTES: usize = 2048;
    let is_resized = saved.len() != bytes.len();
    let mut first_change = None;
    saved.truncate(bytes.len());
    let (common, rest) = bytes.split_at(saved.len());
    let mut offset = 0;
    for (old, new) in saved.chunks_mut(PIECE_BYTES).zip(common.chunks(PIECE_BYTES)) {
        if old != new {
            old.copy_from_slice(new);
            first_change.get_or_insert(offset);
        }
        offset += PIECE_BYTES;
    }
    saved.reserve(rest.len());
    rest.chunks(PIECE_BYTES).for_each(|piece| saved.extend_from_slice(piece));
    first_change.or(is_resized.then_some(common.len()))
}

impl fmt::Debug for Persister {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Persister")
            .field("raft_state_bytes", &self.raft_state_bytes())
            .field("snapshot_bytes", &self.snapshot_bytes())
            .finish_non_exhaustive()
    }
}
