//! Says where the runs are that an abridged report has left out.

use std::path::PathBuf;
use std::sync::Arc;

use crate::run::report::RunReport;

/// Where the runs of a test of an abridged report are.
#[derive(Clone, Debug)]
pub(super) struct Origin {
    pub(super) store: Arc<Store>,
    /// The index of the test among those of the store.
    pub(super) place: usize,
    /// The text to put in front of the paths of its pictures.
    pub(super) pictures: String,
}

#[derive(Debug)]
pub(super) enum Store {
    /// The runs of each test.
    Memory(Vec<Vec<RunReport>>),
    Log {
        folder: PathBuf,
        fingerprint: String,
    },
}
