//! The drawn steps of a random run. The runner can leave some out, to shrink a failure.

use std::collections::BTreeMap;
use std::time::Duration;

use labrt_host::now;

use super::world::World;

/// How much of a step is left out.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Omission {
    /// The whole step.
    Whole,
    /// Its fault. The scenario still waits for its moment.
    Fault,
}

/// The steps that a trial leaves out, by their numbers.
pub(crate) type Omissions = BTreeMap<usize, Omission>;

#[derive(Clone, Default)]
pub(crate) struct Steps {
    pub(crate) omissions: Omissions,
    begun_count: usize,
    pub(crate) taken: Vec<TakenStep>,
}

#[derive(Clone)]
pub(crate) struct TakenStep {
    pub(crate) number: usize,
    pub(crate) at: Duration,
    pub(crate) words: String,
}

impl World {
    /// Says what the seed has drawn for the whole run. A failure shows these words.
    pub fn describe_setup(&self, words: String) {
        self.referee.note(|notes| notes.stage = Some(words));
    }

    /// Begins the next drawn step, and returns how much of it the scenario must leave out.
    ///
    /// Draw all steps before the first one, so that each is the same without the others.
    pub fn begin_step(&self) -> Option<Omission> {
        self.referee.note(|notes| {
            let steps = &mut notes.steps;
            steps.begun_count += 1;
            steps.omissions.get(&steps.begun_count).copied()
        })
    }

    /// Says what the current step does, before it does it. Further words are added to the first.
    pub fn describe_step(&self, words: &str) {
        self.referee.tell(|trace| trace.step(words));
        self.referee.note(|notes| {
            let Steps { begun_count: number, taken, .. } = &mut notes.steps;
            match taken.last_mut() {
                Some(step) if step.number == *number => step.words += &format!("; {words}"),
                _ => taken.push(TakenStep { number: *number, at: now(), words: words.to_owned() }),
            }
        });
    }
}
