//! A flag that threads of the harness share.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

/// A flag that begins unset. Clones share it.
#[derive(Clone, Debug, Default)]
pub struct Flag(Arc<AtomicBool>);

impl Flag {
    /// Sets the flag, and returns whether it was already set.
    pub fn set(&self) -> bool {
        self.0.swap(true, Ordering::Relaxed)
    }

    /// Whether any clone has been set.
    pub fn is_set(&self) -> bool {
        self.0.load(Ordering::Relaxed)
    }
}
