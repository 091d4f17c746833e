//! Which inputs of std the seed decides on this system.

use crate::engine::{entropy, safety_net};

/// The inputs of std that the seed decides under the virtual clock. The others can make two runs of
/// one seed differ.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct SeededInputs {
    /// `std::time::Instant`, `SystemTime` and `std::thread::sleep`.
    pub clocks: bool,
    /// The order of a `HashMap` or a `HashSet`.
    pub hash_maps: bool,
}

impl SeededInputs {
    /// The inputs that the seed decided in the last run of this process. Before the first run,
    /// there are none.
    pub fn in_last_run() -> Self {
        Self { clocks: safety_net::is_active(), hash_maps: entropy::source::seeds_hash_maps() }
    }
}
