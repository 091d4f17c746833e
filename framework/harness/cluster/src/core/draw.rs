//! Draws the value of a [`Dimension`] for a trial.

use lab_report::Parameter;
use labrt_host::{Clock, clock, random};
use rand::seq::IndexedRandom;

use super::dimension::Dimension;
use super::world::World;

impl World {
    /// The value of `dimension` in this trial. Each parameter has its own random numbers, so a
    /// change of one leaves the others as they are.
    ///
    /// Under the real clock every parameter is ordinary, because time is not free there.
    pub fn draw(&self, dimension: &'static Dimension) -> u64 {
        self.draw_up_to(dimension, usize::MAX)
    }

    /// Like [`World::draw`], but draws no level above `level_max`. If the trial has already drawn
    /// this parameter, returns that value.
    pub fn draw_up_to(&self, dimension: &'static Dimension, level_max: usize) -> u64 {
        if let Some(value) = self.drawn(dimension) {
            return value;
        }
        let chosen = self
            .referee
            .with_findings(|findings| findings.dimensions.choices.get(dimension.name).copied());
        let level = chosen.map_or_else(|| draw_level(dimension, level_max), |choice| choice.level);
        self.referee.with_findings(|findings| {
            findings.dimensions.used.push((dimension, level));
            findings.dimensions.value(dimension, level)
        })
    }

    /// Notes a `value` of `dimension` that the scenario has drawn with its own random numbers.
    pub fn note_parameter(&self, dimension: &Dimension, value: u64) {
        let (ordinary, _) = dimension.values[0];
        if value != ordinary {
            let parameter = Parameter { name: dimension.name.to_owned(), value, is_needed: false };
            self.referee.with_findings(|findings| findings.dimensions.fixed.push(parameter));
        }
    }

    /// The value of `dimension`, if this trial has used it.
    pub fn drawn(&self, dimension: &Dimension) -> Option<u64> {
        self.referee.with_findings(|findings| {
            let (_, level) =
                findings.dimensions.used.iter().find(|it| it.0.name == dimension.name)?;
            Some(findings.dimensions.value(dimension, *level))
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
