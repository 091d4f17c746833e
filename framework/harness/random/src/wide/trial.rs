//! The two kinds of trials under extreme parameters.

use lab_cluster::{Dimension, Lab};
use labrt_host::{Clock, clock};

use super::dimensions::{GROUPS, SERVERS};
use super::interlude::Interlude;
use super::subject::Subject;
use super::{phases, schedules};

/// How many of 1000 trials use fault schedules. A trial of phases costs several times as much, so
/// both kinds get about the same CPU time.
const SCHEDULES_OF_1000: u32 = 780;

/// A kind of trial.
#[derive(Clone, Copy, Debug)]
pub enum TrialKind {
    /// Phases: few faults, with all sizes, rates and durations.
    Phases,
    /// Fault schedules: many short combinations of faults, clients and moves.
    Schedules,
}

impl TrialKind {
    /// Draws the kind of trial. The real clock never gets fault schedules, because their timing
    /// would not be reproducible.
    pub fn draw(lab: &Lab) -> Self {
        if clock() == Some(Clock::Virtual) && lab.chance(SCHEDULES_OF_1000) {
            Self::Schedules
        } else {
            Self::Phases
        }
    }

    /// Draws a parameter that multiplies the cost of every message. Fault schedules keep it low.
    pub(super) fn size(self, lab: &Lab, dimension: &'static Dimension) -> u64 {
        let level_max = match self {
            Self::Phases => usize::MAX,
            Self::Schedules if [SERVERS.name, GROUPS.name].contains(&dimension.name) => 1,
            Self::Schedules => 0,
        };
        lab.draw_up_to(dimension, level_max)
    }

    pub(super) fn run<S: Subject>(self, lab: &Lab, subject: &mut S) {
        self.run_with(lab, subject, &mut |_, _, _| {});
    }

    pub(super) fn run_with<S: Subject>(
        self,
        lab: &Lab,
        subject: &mut S,
        interlude: Interlude<'_, S>,
    ) {
        match self {
            Self::Phases => phases::run(lab, subject, interlude),
            Self::Schedules => schedules::run(lab, subject, interlude),
        }
    }
}
