//! Sets of seeds. They remember which seeds ran, need little memory, and can be joined so that each
//! seed counts once.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

/// A sparse bitset of seeds: each `u64` word holds 64 consecutive seeds.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct SeedSet {
    words: BTreeMap<u64, u64>,
}

/// An arithmetic progression of seeds: the first seed, the last seed, and the step.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Span(pub(crate) u64, pub(crate) u64, pub(crate) u64);

/// More seeds than any machine can run: a span with more is damaged.
const SPAN_MAX: u64 = 1 << 32;

impl SeedSet {
    pub(crate) fn from_seed(seed: u64) -> Self {
        SeedSet { words: [(seed >> 6, 1 << (seed & 63))].into() }
    }

    /// Adds a seed. Returns whether it is new.
    pub(crate) fn insert(&mut self, seed: u64) -> bool {
        let word = self.words.entry(seed >> 6).or_default();
        let before = std::mem::replace(word, *word | 1 << (seed & 63));
        before != *word
    }

    pub(crate) fn contains(&self, seed: u64) -> bool {
        self.words.get(&(seed >> 6)).is_some_and(|word| word & (1 << (seed & 63)) != 0)
    }

    pub(crate) fn count(&self) -> u64 {
        self.words.values().map(|word| u64::from(word.count_ones())).sum()
    }

    /// Adds all seeds of the other set.
    pub(crate) fn join(&mut self, other: &SeedSet) {
        for (high, word) in &other.words {
            *self.words.entry(*high).or_default() |= word;
        }
    }

    /// The seeds that are in both sets.
    pub(crate) fn common(&self, other: &SeedSet) -> SeedSet {
        let both = self.words.iter().filter_map(|(high, word)| {
            let common = word & other.words.get(high)?;
            (common != 0).then_some((*high, common))
        });
        SeedSet { words: both.collect() }
    }

    /// Splits the set into spans, greedily. The result is short, but not always the shortest.
    pub(crate) fn spans(&self) -> Vec<Span> {
        let seeds = self.words.iter().flat_map(|(high, word)| {
            (0..64).filter(move |bit| word & (1 << bit) != 0).map(move |bit| (high << 6) | bit)
        });
        let mut spans: Vec<Span> = Vec::new();
        for seed in seeds {
            match spans.last_mut() {
                Some(span) if span.0 == span.1 => *span = Span(span.0, seed, seed - span.0),
                Some(span) if span.1.checked_add(span.2) == Some(seed) => span.1 = seed,
                _ => spans.push(Span(seed, seed, 1)),
            }
        }
        spans
    }

    /// Adds the seeds of a span. Fails if the span is backwards, too long, or has a step of 0.
    pub(crate) fn insert_span(&mut self, Span(first, last, step): Span) -> Result<(), String> {
        let is_one = step != 0 && first <= last && (last - first) / step < SPAN_MAX;
        if !is_one {
            return Err(format!("there are no seeds from {first} to {last} in steps of {step}"));
        }
        for number in 0..=(last - first) / step {
            self.insert(first + number * step);
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn set(seeds: impl IntoIterator<Item = u64>) -> SeedSet {
        let mut set = SeedSet::default();
        for seed in seeds {
            set.insert(seed);
        }
        set
    }

    #[test]
    fn a_seed_counts_once() {
        let mut seeds = SeedSet::default();
        assert!(seeds.insert(64), "the seed is new");
        assert!(!seeds.insert(64), "the seed is already in the set");
        assert_eq!((seeds.count(), seeds.contains(64), seeds.contains(63)), (1, true, false));
    }

    #[test]
    fn spans_hold_what_the_set_holds() {
        let sets = [
            set([]),
            set([7]),
            set([u64::MAX, 0, 3]),
            set(1..=1000),
            set((0..500).map(|number| 5 + 8 * number)),
            set([1, 2, 3, 10, 20, 30, 31, 64, 127, 128]),
        ];
        for seeds in sets {
            let mut read = SeedSet::default();
            for span in seeds.spans() {
                read.insert_span(span).expect("a span that was written");
            }
            assert_eq!(read, seeds, "{:?}", seeds.spans());
        }
        assert_eq!(set((0..500).map(|number| 5 + 8 * number)).spans(), [Span(5, 3997, 8)]);
    }

    #[test]
    fn a_span_that_makes_no_sense_is_refused() {
        for span in [Span(2, 1, 1), Span(1, 2, 0), Span(0, u64::MAX, 1)] {
            assert!(SeedSet::default().insert_span(span).is_err(), "{span:?}");
        }
    }

    #[test]
    fn sets_are_joined_and_cut() {
        let odd = set((0..200).filter(|seed| seed % 2 == 1));
        let few = set([1, 2, 3, 400]);
        let mut all = odd.clone();
        all.join(&few);
        assert_eq!((all.count(), all.contains(2), all.contains(400)), (102, true, true));
        let again = all.clone();
        all.join(&few);
        assert_eq!(all, again, "joining the same set again changes nothing");
        assert_eq!(odd.common(&few), set([1, 3]));
    }
}
