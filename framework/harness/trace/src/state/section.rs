//! A critical section that may have changed a state.

use std::time::Duration;

use lab_report::FieldChange;
use labrt_host::Place;

use super::fields::Fields;
use crate::lines::line_of;
use crate::trigger::Trigger;

/// A critical section: a period in which one thread had write access to a state.
pub struct Section {
    /// The index of its state in [`StateHistory::states`](super::StateHistory::states).
    pub state: usize,
    /// The number of its thread.
    pub thread: u64,
    /// The reason why that thread ran.
    pub trigger: Option<Trigger>,
    /// The time of its first write.
    pub began: Duration,
    /// The line of its first write.
    pub place: Place,
    /// The state before the section, and after each line that changed it. Empty if the section was
    /// not recorded.
    pub versions: Vec<Version>,
    /// The number of times that the state must be formatted to record this section.
    pub(super) checkpoint_count: usize,
}

/// A state after a line.
pub struct Version {
    /// The time at which that line began.
    pub at: Duration,
    /// The line, if it is known.
    pub place: Option<Place>,
    /// The state.
    pub fields: Fields,
}

impl Section {
    /// The state at its beginning, if it was recorded.
    pub fn before(&self) -> Option<&Fields> {
        Some(&self.versions.first()?.fields)
    }

    /// The state at its end, if it was recorded.
    pub fn after(&self) -> Option<&Fields> {
        Some(&self.versions.last()?.fields)
    }

    /// Whether it is known to have changed the state.
    pub fn has_changes(&self) -> bool {
        self.versions.len() > 1
    }

    /// The net changes of the section. The `source` of each is the last line that contributed to
    /// it.
    pub fn changes(&self) -> Vec<FieldChange> {
        let (Some(before), Some(after)) = (self.before(), self.after()) else { return Vec::new() };
        let mut changes = before.changes_to(after);
        for pair in self.versions.windows(2) {
            for step in pair[0].fields.changes_to(&pair[1].fields) {
                for change in changes.iter_mut().filter(|it| it.overlaps(&step.name)) {
                    change.source = pair[1].place.and_then(line_of);
                }
            }
        }
        changes
    }
}
