//! A dimension of the world: a size, a rate or a duration that the seed draws once in a trial.
//!
//! The runner can move a dimension back towards its ordinary value, to shrink a failure.

use std::collections::BTreeMap;

use labrt_host::{Clock, clock, random};
use rand::seq::IndexedRandom;

use super::world::World;

/// A number that the seed draws.
#[derive(Debug)]
pub struct Dimension {
    /// Its name in the table on the page of its lab.
    pub name: &'static str,
    /// Its values, each with its weight in the draw. The ordinary one is first. A value's place in
    /// this list is its *level*.
    pub values: &'static [(u64, u32)],
    /// A value in words that follow "with".
    pub words: fn(u64) -> String,
}

impl Dimension {
    fn words_at(&self, level: usize) -> String {
        (self.words)(self.values[level].0)
    }
}

/// The level that a trial gives a dimension, instead of the drawn one.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Choice {
    /// A place in [`Dimension::values`].
    pub level: usize,
    /// Whether the same trial is known to pass with the ordinary value.
    pub is_needed: bool,
    /// A value between the levels. It replaces that of `level` in the search for a threshold.
    pub value: Option<u64>,
    /// Where the same trial begins to fail, if that is known.
    pub threshold: Option<Threshold>,
}

/// Two values of a dimension. A limit in the submission may lie between them.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Threshold {
    /// The trial passes with this one.
    pub passes: u64,
    /// It fails with this larger one.
    pub fails: u64,
}

/// The choices of a trial, by the names of their dimensions.
pub type Choices = BTreeMap<&'static str, Choice>;

/// The dimensions of one trial.
#[derive(Clone, Default)]
pub struct Drawn {
    pub choices: Choices,
    /// The dimensions that the trial has used so far, each with its level.
    pub used: Vec<(&'static Dimension, usize)>,
}

impl Drawn {
    /// One line for each dimension that is not ordinary, and one for its threshold.
    pub fn in_words(&self) -> Vec<String> {
        let mut lines = Vec::new();
        for (dimension, level) in self.used.iter().filter(|(_, level)| 0 < *level) {
            let (drawn, ordinary) = (dimension.words_at(*level), dimension.words_at(0));
            let choice = self.choices.get(dimension.name).copied().unwrap_or_default();
            lines.push(if choice.is_needed {
                format!("only with {drawn}: the same run passes with {ordinary}")
            } else {
                format!("the seed drew a run with {drawn}")
            });
            if let Some(Threshold { passes, fails }) = choice.threshold {
                let [passes, fails] = [passes, fails].map(dimension.words);
                lines.push(format!("it also passes with {passes}, but fails with {fails}"));
            }
        }
        lines
    }

    fn value(&self, dimension: &Dimension, level: usize) -> u64 {
        let chosen = self.choices.get(dimension.name).and_then(|choice| choice.value);
        chosen.unwrap_or(dimension.values[level].0)
    }
}

impl World {
    /// The value of `dimension` in this trial. Each dimension has its own random numbers, so a
    /// change of one leaves the others as they are.
    ///
    /// Under the real clock every dimension is ordinary, because time is not free there.
    pub fn draw(&self, dimension: &'static Dimension) -> u64 {
        self.draw_up_to(dimension, usize::MAX)
    }

    /// Like [`World::draw`], but draws no level above `level_max`. The first draw of a trial decides.
    pub fn draw_up_to(&self, dimension: &'static Dimension, level_max: usize) -> u64 {
        if let Some(value) = self.drawn(dimension) {
            return value;
        }
        let chosen =
            self.referee.note(|notes| notes.dimensions.choices.get(dimension.name).copied());
        let level = chosen.map_or_else(|| draw_level(dimension, level_max), |choice| choice.level);
        self.referee.note(|notes| {
            notes.dimensions.used.push((dimension, level));
            notes.dimensions.value(dimension, level)
        })
    }

    /// The value of `dimension`, if this trial has used it.
    pub fn drawn(&self, dimension: &Dimension) -> Option<u64> {
        self.referee.note(|notes| {
            let (_, level) = notes.dimensions.used.iter().find(|it| it.0.name == dimension.name)?;
            Some(notes.dimensions.value(dimension, *level))
        })
    }
}

fn draw_level(dimension: &Dimension, level_max: usize) -> usize {
    if clock() != Some(Clock::Virtual) {
        return 0;
    }
    let levels: Vec<usize> = (0..=level_max.min(dimension.values.len() - 1)).collect();
    let weight = |level: &usize| dimension.values[*level].1;
    levels.choose_weighted(&mut random::stream(dimension.name), weight).map_or(0, |level| *level)
}
