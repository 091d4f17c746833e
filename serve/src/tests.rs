//! The settings of the property tests.

use proptest::test_runner::{Config, RngSeed};

/// Each run tries the same cases, so no file needs to remember a failure.
pub(crate) fn seeded() -> Config {
    Config { rng_seed: RngSeed::Fixed(1), failure_persistence: None, ..Config::default() }
}
