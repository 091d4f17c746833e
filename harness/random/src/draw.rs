//! Ways to draw values.

use std::time::Duration;

use rand::RngExt;

/// The generator of randomized tests. It gives the same numbers in every version.
pub type Random = rand::rngs::ChaCha8Rng;

/// One of the `choices`. A choice that is listed twice is twice as likely.
pub fn pick<T: Copy>(random: &mut Random, choices: &[T]) -> T {
    choices[random.random_range(0..choices.len())]
}

/// A time up to `most` milliseconds. Each order of magnitude from a millisecond on is about as likely.
pub fn millis_up_to(random: &mut Random, most: u64) -> Duration {
    let halvings = random.random_range(0..=most.max(1).ilog2() / 2) * 2;
    Duration::from_micros(random.random_range(0..=(1000 * most) >> halvings))
}

/// `count` of the `choices`, some perhaps more than once.
pub(crate) fn some<T: Copy>(random: &mut Random, choices: &[T], count: usize) -> Vec<T> {
    (0..count).map(|_| pick(random, choices)).collect()
}

/// Another server than `server` of `count`, unless there is only one.
pub(crate) fn other_than(random: &mut Random, server: usize, count: usize) -> usize {
    (server + random.random_range(1..count.max(2))) % count
}
