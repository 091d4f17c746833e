//! Limits how much `Debug` text a replay formats. A state with a long log has some 100 kB, and a
//! run may have 100,000 critical sections.
//!
//! The first replay records all sections until its budget is spent, which is enough for most failures.
//! Otherwise further replays record the sections that matter.

use std::collections::BTreeSet;

use super::section::Section;

/// The budget of the first replay.
const FIRST_BYTES: usize = 6 << 20;
/// The budget grows by this much with each section, so that the first replay keeps sampling the
/// size of the states.
const BYTES_PER_SECTION: usize = 32;
/// A further replay plans this much for each of three groups of sections. See [`plan`].
const PLANNED_BYTES: usize = 4 << 20;
/// The hard limit of a further replay, whose plan is based only on estimates.
const SECOND_BYTES: usize = 32 << 20;

/// The sections that a replay records.
#[derive(Clone, Debug, Default)]
pub enum Selection {
    /// All sections from the start, as far as the budget allows.
    #[default]
    Beginning,
    /// The sections with these indexes.
    Only(BTreeSet<usize>),
}

#[derive(Default)]
pub(super) struct Budget {
    selection: Selection,
    spent_bytes: usize,
}

impl Budget {
    pub(super) fn new(selection: Selection) -> Self {
        Self { selection, spent_bytes: 0 }
    }

    /// Whether to record the section with this index.
    pub(super) fn admits(&self, section: usize) -> bool {
        match &self.selection {
            Selection::Beginning => self.spent_bytes < FIRST_BYTES + section * BYTES_PER_SECTION,
            Selection::Only(sections) => sections.contains(&section) && !self.is_exhausted(),
        }
    }

    /// Whether the hard limit is reached, so that even a section in progress must be dropped.
    pub(super) fn is_exhausted(&self) -> bool {
        self.spent_bytes >= SECOND_BYTES
    }

    pub(super) fn spend(&mut self, bytes: usize) {
        self.spent_bytes += bytes;
    }
}

/// Plans a further replay. Adds three groups of sections to `selected`: the first `related` ones,
/// the last suspect ones, and the last ones of all. Only sections that satisfy `is_in_time` are
/// added.
pub(super) fn plan(
    sections: &[Section],
    mut selected: BTreeSet<usize>,
    related: &[usize],
    is_suspect: impl Fn(&Section) -> bool,
    is_in_time: impl Fn(&Section) -> bool,
) -> Selection {
    let costs = estimated_bytes(sections);
    let from_last: Vec<_> = (0..sections.len()).rev().collect();
    let suspects: Vec<_> =
        from_last.iter().copied().filter(|it| is_suspect(&sections[*it])).collect();
    for group in [related, &suspects, &from_last] {
        let mut planned = 0;
        for &place in group {
            if planned > PLANNED_BYTES {
                break;
            }
            if is_in_time(&sections[place]) && selected.insert(place) {
                planned += costs[place];
            }
        }
    }
    Selection::Only(selected)
}

/// Estimates the bytes that each section needs. The servers of a run have states of a similar size,
/// which mostly grows. So the estimate uses the larger of the last two recorded states.
fn estimated_bytes(sections: &[Section]) -> Vec<usize> {
    let mut samples = [0; 2];
    let estimate = |section: &Section| {
        if let Some(fields) = section.after() {
            let bytes = fields.iter().map(|(name, value)| name.len() + value.len()).sum();
            samples = [samples[1], bytes];
        }
        section.checkpoint_count * samples[0].max(samples[1])
    };
    sections.iter().map(estimate).collect()
}
