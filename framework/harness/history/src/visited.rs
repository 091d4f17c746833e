//! The configurations that the search has already visited.

use std::collections::HashSet;
use std::hash::{BuildHasherDefault, DefaultHasher, Hash, Hasher};

/// The visited configurations of one key, each as a fingerprint of 128 bits.
///
/// Two configurations may have the same fingerprint; after a billion of them, the probability is
/// 2^-70. That can hide a correct order, but it can never make a wrong history pass.
#[derive(Debug, Default)]
pub(crate) struct Visited(HashSet<u128, BuildHasherDefault<DefaultHasher>>);

impl Visited {
    /// Adds a configuration if there is `room`, the number of states that the searches of all keys
    /// may still cache. Returns whether the configuration was new.
    pub(crate) fn insert(&mut self, fingerprint: u128, room: &mut usize) -> bool {
        if *room == 0 {
            return !self.0.contains(&fingerprint);
        }
        let is_new = self.0.insert(fingerprint);
        *room -= usize::from(is_new);
        is_new
    }

    /// Removes all configurations, and adds their number back to `room`.
    pub(crate) fn clear(&mut self, room: &mut usize) {
        *room += std::mem::take(&mut self.0).len();
    }
}

/// A fingerprint of a state, or of an operation's number. The fingerprint of a set is the XOR of
/// its operations' fingerprints, so adding or removing one is fast.
pub(crate) fn fingerprint(of: &impl Hash) -> u128 {
    let [low, high] = [0_u8, 1].map(|half| {
        let mut hasher = DefaultHasher::new();
        (half, of).hash(&mut hasher);
        u128::from(hasher.finish())
    });
    high << 64 | low
}
