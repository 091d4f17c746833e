//! Detects a loop that polls without a sleep, and prints its line while the run goes on.
//!
//! Such a loop may be correct, so the run does not fail. But it makes the run so slow that a user
//! or the grader often ends the process before the step limit is reached and reports the line.

use std::io::{self, Write};

use super::own_work::framework;
use crate::Place;

/// A run is busy if it takes this many steps without a pause. A pause is a time in which all its
/// threads wait.
const BUSY_STEPS: u64 = 2_000_000;

/// A line counts as a busy loop when this many samples of a busy run have hit it. One is not
/// enough, because other threads take steps too.
const SIGHTINGS: usize = 32;

#[derive(Default)]
pub(crate) struct BusyWatch {
    /// The number of steps at the last pause.
    busy_since: u64,
    samples: Vec<Place>,
    has_found: bool,
}

impl BusyWatch {
    pub(crate) fn record_pause(&mut self, steps: u64) {
        self.busy_since = steps;
        self.samples.clear();
    }

    /// Takes a sample of the run. Returns `true` at most once: when `place` is in a busy loop.
    pub(crate) fn finds_loop(&mut self, steps: u64, place: Place) -> bool {
        if self.has_found || steps - self.busy_since < BUSY_STEPS {
            return false;
        }
        self.samples.push(place);
        self.has_found = self.samples.iter().filter(|it| **it == place).count() == SIGHTINGS;
        self.has_found
    }
}

/// Prints the notice about a busy loop. `lab_report::busy_loop_notice` finds it by its first words.
pub(crate) fn print_notice(thread: &str, place: Place) {
    let notice = format!(
        "labrt: no pause in {BUSY_STEPS} steps; thread '{thread}' is at {place}: \
         does a loop there poll without a sleep?\n"
    );
    // A closed stderr does not change the run.
    let _ = framework(|| io::stderr().write_all(notice.as_bytes()));
}
