//! The settings of the property tests.

use proptest::test_runner::{Config, RngSeed};

/// A configuration with a fixed seed. Each run tries the same cases, so failures need not be saved
/// to a file.
pub(crate) fn seeded() -> Config {
    Config { rng_seed: RngSeed::Fixed(1), failure_persistence: None, ..Config::default() }
}
