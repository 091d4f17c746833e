//! The snapshots that the servers save, so that a trail can find where one was taken and what it holds.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Duration;

use lab_messages::Party;

use super::threads::Context;

/// After this many bytes of distinct snapshots, the contents of new ones are not kept.
const BYTES_MAX: usize = 16 << 20;

/// The saves that have replaced a snapshot, in order.
#[derive(Default)]
pub struct Snapshots {
    saves: Vec<SavedSnapshot>,
    contents: BTreeSet<Arc<[u8]>>,
    byte_count: usize,
}

/// A save of a new snapshot.
pub struct SavedSnapshot {
    /// Its time.
    pub at: Duration,
    /// The server.
    pub by: Party,
    /// The thread that saved it, at its last lock in its own crate.
    pub context: Option<Context>,
    /// The snapshot, unless the trace had no room for it.
    pub bytes: Option<Arc<[u8]>>,
}

impl Snapshots {
    pub(super) fn add(&mut self, at: Duration, by: Party, context: Option<Context>, bytes: &[u8]) {
        let has_room = bytes.is_empty() || self.byte_count < BYTES_MAX;
        if has_room && !self.contents.contains(bytes) {
            self.byte_count += bytes.len();
            self.contents.insert(bytes.into());
        }
        let bytes = self.contents.get(bytes).cloned();
        self.saves.push(SavedSnapshot { at, by, context, bytes });
    }

    /// The last snapshot that `server` had saved by this time.
    pub fn last(&self, server: Party, at: Duration) -> Option<&SavedSnapshot> {
        self.saves.iter().rfind(|save| save.by == server && save.at <= at)
    }

    /// Whether the last snapshot that `server` had saved by this time was empty.
    pub fn is_erased(&self, server: Party, at: Duration) -> bool {
        self.last(server, at).is_some_and(|save| save.bytes.as_deref() == Some(&[]))
    }

    /// The first save of the same snapshot, by the server whose service took it.
    pub fn origin(&self, save: &SavedSnapshot) -> Option<&SavedSnapshot> {
        let bytes = save.bytes.as_ref()?;
        self.saves.iter().find(|it| it.bytes.as_ref().is_some_and(|own| Arc::ptr_eq(own, bytes)))
    }
}
