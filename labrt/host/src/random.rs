//! Random numbers that the run's seed decides.

use rand::rngs::ChaCha8Rng;

use crate::dispatch::{Current, current};
use crate::seeds::seeded;

pub use crate::seeds::unseeded;

/// An independent stream of random numbers. The same seed and label give the same numbers, and
/// draws from one stream do not change another.
///
/// Outside a run the seed counts as zero.
pub fn stream(label: &str) -> ChaCha8Rng {
    let seed = match current() {
        Current::Outside => 0,
        Current::Real(thread) => thread.run.config.seed,
        Current::Virtual(engine) => engine.with(|s| s.config.seed),
    };
    seeded(seed, label)
}
