//! Measures a server's saved Raft state for the limits on its size.

use std::fmt;

use labapi::Persister;

use super::group::{Group, GroupKind};

/// A way to measure the state: [`StateSize::whole`] or [`StateSize::without_snapshot`].
pub type Measure = fn(&Persister) -> StateSize;

/// The size of a saved Raft state. Its text mentions the bytes that did not count.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct StateSize {
    /// The bytes that count against the limit.
    pub bytes: usize,
    snapshot_copy_bytes: usize,
}

impl StateSize {
    /// Counts every byte.
    pub fn whole(persister: &Persister) -> Self {
        StateSize { bytes: persister.raft_state_bytes(), snapshot_copy_bytes: 0 }
    }

    /// Counts every byte except one copy of the snapshot, which a Raft may keep in its state. The
    /// test chooses the snapshot's size, and the snapshot in MIT's tests of 2021 was a single
    /// number.
    pub fn without_snapshot(persister: &Persister) -> Self {
        let state = persister.raft_state();
        let snapshot = persister.snapshot();
        let has_copy =
            !snapshot.is_empty() && state.windows(snapshot.len()).any(|it| it == snapshot);
        let snapshot_copy_bytes = if has_copy { snapshot.len() } else { 0 };
        StateSize { bytes: state.len() - snapshot_copy_bytes, snapshot_copy_bytes }
    }

    /// Measures the saved state of `server`. The size is 0 if the server is down.
    pub fn measure<K: GroupKind>(group: &Group<K>, server: usize, measure: Measure) -> Self {
        group.incarnation(server).map(|it| measure(&it.persister)).unwrap_or_default()
    }
}

impl fmt::Display for StateSize {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(out, "{} bytes", self.bytes)?;
        if self.snapshot_copy_bytes > 0 {
            write!(out, ", apart from a {}-byte copy of its snapshot", self.snapshot_copy_bytes)?;
        }
        Ok(())
    }
}

impl<K: GroupKind> Group<K> {
    /// The largest size in bytes that `of` returns for any server, and that server. Includes
    /// servers that are down.
    pub fn saved_bytes_max(&self, of: impl Fn(&Persister) -> usize) -> (usize, usize) {
        self.largest_saved(of)
    }

    pub(super) fn largest_saved<T: Ord + Default>(
        &self,
        of: impl Fn(&Persister) -> T,
    ) -> (T, usize) {
        let slots = self.shared.slots.lock();
        let sizes = slots.iter().map(|slot| match &slot.incarnation {
            Some(incarnation) => of(&incarnation.persister),
            None => of(&slot.saved),
        });
        sizes.enumerate().map(|(server, size)| (size, server)).max().unwrap_or_default()
    }

    /// The size of the saved Raft state of `server`, in bytes; 0 if it is down.
    pub fn raft_state_bytes(&self, server: usize) -> usize {
        self.incarnation(server).map_or(0, |it| it.persister.raft_state_bytes())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn text(measure: Measure, state: &[u8], snapshot: &[u8]) -> String {
        let persister = Persister::default();
        persister.save(state, snapshot);
        measure(&persister).to_string()
    }

    #[test]
    fn one_copy_of_the_snapshot_is_left_out_and_mentioned() {
        let copy = "apart from a 4-byte copy of its snapshot";
        let measure = StateSize::without_snapshot;
        assert_eq!(text(measure, b"logSNAP", b"SNAP"), format!("3 bytes, {copy}"));
        assert_eq!(text(measure, b"logSNAPSNAP", b"SNAP"), format!("7 bytes, {copy}"));
    }

    #[test]
    fn no_copy_is_mentioned_if_every_byte_counts() {
        assert_eq!(text(StateSize::without_snapshot, b"logSNA", b"SNAP"), "6 bytes");
        assert_eq!(text(StateSize::without_snapshot, b"log", b""), "3 bytes");
        assert_eq!(text(StateSize::whole, b"logSNAP", b"SNAP"), "7 bytes");
    }
}
