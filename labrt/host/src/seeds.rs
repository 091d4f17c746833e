//! Derives streams of random numbers from a seed.

use rand::SeedableRng;
use rand::rngs::ChaCha8Rng;

/// The stream of this seed and label.
pub(crate) fn seeded(seed: u64, label: &str) -> ChaCha8Rng {
    let mut rng = ChaCha8Rng::seed_from_u64(seed);
    // FNV-1a: there are few labels, they are short, and the stream numbers only have to differ.
    let label_hash = label.bytes().fold(0xcbf2_9ce4_8422_2325, |hash: u64, byte| {
        (hash ^ u64::from(byte)).wrapping_mul(0x0100_0000_01b3)
    });
    rng.set_stream(label_hash);
    rng
}

/// A random number that does not come from a run's seed. It is for threads that belong to no run,
/// or that run under the real clock.
pub fn unseeded() -> u64 {
    use std::hash::{BuildHasher, RandomState};
    RandomState::new().hash_one(0)
}
