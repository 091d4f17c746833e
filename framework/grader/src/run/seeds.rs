//! Seeds that nobody knows before the grading, and that everybody can check after it.
//!
//! A keyed hash makes the seed of a run from a secret, the code under test, the test, the clock and
//! the number of the run. So the same code gets the same runs, and the seeds in a report say nothing
//! about those of any other code.

use hmac_sha256::HMAC;
use lab_record::ClockKind;
use serde::{Deserialize, Serialize};

use crate::support::digest::digest;

#[derive(Clone, Debug)]
pub(crate) enum Seeds {
    /// Everybody knows the seeds: they start with this one.
    Counted(u64),
    /// Only those who have the secret know the seeds.
    Secret(Vec<u8>, SeedSource),
}

/// The input from which a submission's seeds are derived, together with the secret.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub(crate) enum SeedSource {
    /// The student's name. This is for results folders whose settings do not state a source.
    #[default]
    Name,
    Code,
}

/// The number of bits in a secret seed. It is small enough for programs that read JSON numbers as
/// floating point numbers.
const BITS: u32 = 48;

impl Seeds {
    /// The seed of one run. `submission` is the name or the hash of the code, as [`SeedSource`] says.
    pub(crate) fn seed(&self, submission: &str, test: &str, clock: ClockKind, number: u64) -> u64 {
        let secret = match self {
            Seeds::Counted(first) => return first.wrapping_add(number),
            Seeds::Secret(secret, _) => secret,
        };
        let mut hash = HMAC::new(secret);
        for part in [submission, test, clock.name()] {
            // The length comes first, so that different parts cannot give the same bytes.
            hash.update((part.len() as u64).to_be_bytes());
            hash.update(part.as_bytes());
        }
        hash.update(number.to_be_bytes());
        let bytes = hash.finalize();
        let (first, _) = bytes.split_first_chunk().expect("a hash is longer than that");
        u64::from_be_bytes(*first) >> (u64::BITS - BITS)
    }

    /// The name in reports.
    pub(crate) fn name(&self) -> &'static str {
        match self {
            Seeds::Counted(_) => "counted",
            Seeds::Secret(..) => "secret",
        }
    }

    /// A hash that shows whether two gradings used the same secret, and does not reveal it.
    pub(crate) fn fingerprint(&self) -> String {
        match self {
            Seeds::Counted(1) => self.name().to_owned(),
            Seeds::Counted(first) => format!("counted from {first}"),
            Seeds::Secret(secret, _) => fingerprint(secret),
        }
    }
}

pub(crate) fn fingerprint(secret: &[u8]) -> String {
    digest([("secret", secret)])
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use super::*;

    #[test]
    fn a_secret_gives_the_same_seeds_again_and_others_to_others() {
        let seeds = Seeds::Secret(b"abc".to_vec(), SeedSource::Name);
        let seed = |submission, test, clock, number| seeds.seed(submission, test, clock, number);
        let all: BTreeSet<u64> = [
            seed("ann", "2A::x", ClockKind::Virtual, 0),
            seed("bob", "2A::x", ClockKind::Virtual, 0),
            seed("ann", "2A::y", ClockKind::Virtual, 0),
            seed("ann", "2A::x", ClockKind::Real, 0),
            seed("ann", "2A::x", ClockKind::Virtual, 1),
            Seeds::Secret(b"abd".to_vec(), SeedSource::Name).seed(
                "ann",
                "2A::x",
                ClockKind::Virtual,
                0,
            ),
        ]
        .into();
        assert_eq!(all.len(), 6, "every part of the name changes the seed: {all:?}");
        assert!(
            all.iter().all(|seed| *seed < 1 << BITS),
            "no seed has more than {BITS} bits: {all:?}"
        );
        assert_eq!(
            seed("ann", "2A::x", ClockKind::Virtual, 0),
            0xaade_3d68_fb5f,
            "this seed must never change"
        );
    }

    #[test]
    fn without_a_secret_seeds_are_counted() {
        assert_eq!(Seeds::Counted(1).seed("ann", "2A::x", ClockKind::Virtual, 4), 5);
    }
}
