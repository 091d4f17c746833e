//! Helpers for random choices.

use std::time::Duration;

use rand::RngExt;

/// The random number generator of randomized tests. A seed gives the same numbers in every version.
pub type Random = rand::rngs::ChaCha8Rng;

/// Picks one of the `choices` at random. A choice that is listed twice is twice as likely.
pub fn pick<T: Copy>(random: &mut Random, choices: &[T]) -> T {
    choices[random.random_range(0..choices.len())]
}

/// Draws a duration of up to `most` milliseconds. Each order of magnitude above a millisecond is
/// about equally likely.
pub fn millis_up_to(random: &mut Random, most: u64) -> Duration {
    let halvings = random.random_range(0..=most.max(1).ilog2() / 2) * 2;
    Duration::from_micros(random.random_range(0..=(1000 * most) >> halvings))
}

/// Picks `count` of the `choices`, with replacement.
pub(crate) fn some<T: Copy>(random: &mut Random, choices: &[T], count: usize) -> Vec<T> {
    (0..count).map(|_| pick(random, choices)).collect()
}

/// Picks one of `count` servers other than `server`. Returns `server` if it is the only one.
pub(crate) fn other_than(random: &mut Random, server: usize, count: usize) -> usize {
    (server + random.random_range(1..count.max(2))) % count
}
