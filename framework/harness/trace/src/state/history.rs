//! Collects the critical sections of a run, with the state after each of their lines.
//!
//! A *shown* state is one that the submission has exposed with `show_state`. A *description* is its
//! `Debug` text at one moment.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;

use labrt_host::watch::{Access, Checkpoint, DESCRIPTION_BYTES_MAX, Position, Undescribed};
use labrt_host::{Place, now};

use super::budget::{Budget, Selection};
use super::fields::Fields;
use super::saved;
use super::section::{Section, Version};
use crate::trigger::Trigger;

/// The states that one line has shown are skipped after this many failed descriptions, because each
/// failure costs time and gives nothing.
const FAILURES_MAX: usize = 10;
/// The most distinct paths that are kept. No server has this many, so the limit only protects the
/// memory.
const PATHS_MAX: usize = 10_000;

/// The recorded states of a run.
#[derive(Default)]
pub struct StateHistory {
    /// The states, in the order in which they were shown.
    pub states: Vec<State>,
    /// The critical sections, in the order of their first writes. Showing a state counts as a
    /// section.
    pub sections: Vec<Section>,
    /// The descriptions that have failed, by the line that has shown their state.
    pub failures: BTreeMap<Place, Vec<Undescribed>>,
    /// The lines that a guest, such as a Go solution, has run, in the order of time.
    pub paths: Vec<Path>,
    /// The time from which nothing is recorded, because the trace is full.
    pub ended: Option<Duration>,
    /// The distinct lists of lines. Most paths repeat, so they share one list.
    known_lines: BTreeSet<Arc<[Place]>>,
    /// Maps the runtime's number for a state to its index in `states`.
    shown: BTreeMap<usize, usize>,
    /// The index in `states` of each machine's saved state.
    saved: BTreeMap<u32, usize>,
    /// The state that is being described, and the line that has last written to it.
    asked: Option<(usize, Write)>,
    budget: Budget,
    has_skipped: bool,
}

/// A value under a lock, in one incarnation of a server.
pub struct State {
    /// The number of its machine.
    pub machine: u32,
    /// The line that has shown the state. States with the same line have the same type. `None` for
    /// a state that was read from saves.
    pub shown_at: Option<Place>,
    /// The indexes of its sections in [`StateHistory::sections`].
    pub sections: Vec<usize>,
    /// Its last recorded value.
    latest: Fields,
    open: Option<OpenSection>,
}

/// The lines that a thread has run between two calls into the lab's crates.
pub struct Path {
    /// The number of the thread.
    pub thread: u64,
    /// The reason why it ran.
    pub trigger: Option<Trigger>,
    /// The time.
    pub at: Duration,
    /// The lines, in the order of the source.
    pub lines: Arc<[Place]>,
}

struct OpenSection {
    /// Its index in [`StateHistory::sections`].
    place: usize,
    is_recorded: bool,
    last_write: Write,
}

#[derive(Clone, Copy)]
struct Write {
    at: Duration,
    place: Option<Place>,
    section: usize,
}

impl StateHistory {
    pub(crate) fn new(selection: Selection) -> Self {
        Self { budget: Budget::new(selection), ..Self::default() }
    }

    /// Whether [`StateHistory::see`] needs the state at this checkpoint.
    pub(crate) fn wants(&mut self, checkpoint: Checkpoint, trigger: Option<Trigger>) -> bool {
        let Checkpoint { state, by, access } = checkpoint;
        if let (Access::Shows, Some(machine)) = (access, by.machine) {
            self.shown.insert(state, self.states.len());
            self.add_state(machine, Some(by.place));
        }
        let Some(&state) = self.shown.get(&state) else { return false };
        self.asked = self.pass(state, by, access, trigger).map(|write| (state, write));
        self.asked.is_some()
    }

    fn add_state(&mut self, machine: u32, shown_at: Option<Place>) {
        let latest = Fields::default();
        self.states.push(State { machine, shown_at, sections: Vec::new(), latest, open: None });
    }

    /// Begins, continues or ends the open section of `state`. Returns the write whose effect must
    /// be recorded now.
    fn pass(
        &mut self,
        state: usize,
        by: Position,
        access: Access,
        trigger: Option<Trigger>,
    ) -> Option<Write> {
        let is_own = |open: &mut OpenSection| {
            let section = &self.sections[open.place];
            // Code without locks never releases one, so a new trigger also begins a new section.
            section.thread == by.thread
                && (access == Access::Releases || section.trigger == trigger)
        };
        let mut open = match self.states[state].open.take_if(is_own) {
            Some(open) if access == Access::Writes && open.last_write.place == Some(by.place) => {
                // The rounds of a loop count as one write.
                self.states[state].open = Some(open);
                return None;
            }
            Some(open) => open,
            None if access == Access::Releases => return None,
            // A new section first records the state before it, which other code may have changed.
            None => self.begin_section(state, by, access, trigger),
        };
        self.sections[open.place].checkpoint_count += 1;
        if open.is_recorded && self.budget.is_exhausted() {
            self.sections[open.place].versions.clear();
            open.is_recorded = false;
        }
        let this_write = Write { at: now(), place: Some(by.place), section: open.place };
        let (finished, next) = match access {
            Access::Writes => (open.last_write, Some(this_write)),
            // If the state changes before the next write, the line of that change is unknown.
            Access::HasWritten => (this_write, Some(Write { place: None, ..this_write })),
            Access::Shows | Access::Releases => (open.last_write, None),
        };
        let is_recorded = open.is_recorded;
        self.states[state].open = next.map(|last_write| OpenSection { last_write, ..open });
        is_recorded.then_some(finished)
    }

    fn begin_section(
        &mut self,
        state: usize,
        by: Position,
        access: Access,
        trigger: Option<Trigger>,
    ) -> OpenSection {
        let place = self.sections.len();
        self.states[state].sections.push(place);
        self.sections.push(Section {
            state,
            thread: by.thread,
            trigger,
            began: now(),
            place: by.place,
            versions: Vec::new(),
            checkpoint_count: 0,
        });
        let failures = self.states[state].shown_at.and_then(|it| self.failures.get(&it));
        let is_readable = failures.is_none_or(|it| it.len() < FAILURES_MAX);
        let is_admitted = access == Access::Shows || self.budget.admits(place);
        self.has_skipped |= is_readable && !is_admitted;
        let last_write = Write { at: now(), place: Some(by.place), section: place };
        OpenSection { place, is_recorded: is_readable && is_admitted, last_write }
    }

    /// Takes the description that [`StateHistory::wants`] has asked for.
    pub(crate) fn see(&mut self, description: Result<String, Undescribed>) {
        let Some((state, write)) = self.asked.take() else { return };
        let state = &mut self.states[state];
        let versions = &mut self.sections[write.section].versions;
        match description {
            Ok(text) => {
                self.budget.spend(text.len());
                let fields = state.latest.updated(&text);
                if versions.is_empty() || !fields.is_same(&state.latest) {
                    versions.push(Version {
                        at: write.at,
                        place: write.place,
                        fields: fields.clone(),
                    });
                }
                state.latest = fields;
            }
            Err(why) => {
                versions.clear();
                state.open.iter_mut().for_each(|open| open.is_recorded = false);
                if let Some(shown_at) = state.shown_at {
                    self.failures.entry(shown_at).or_default().push(why);
                }
            }
        }
    }

    pub(crate) fn see_lines(&mut self, thread: u64, trigger: Option<Trigger>, lines: &[Place]) {
        let lines = self.known_lines.get(lines).cloned().unwrap_or_else(|| lines.into());
        if self.known_lines.len() < PATHS_MAX {
            self.known_lines.insert(lines.clone());
            self.paths.push(Path { thread, trigger, at: now(), lines });
        }
    }

    /// Records the bytes that a server has saved as its state, unless the submission shows a real
    /// state.
    pub(crate) fn see_save(
        &mut self,
        by: Position,
        trigger: Option<Trigger>,
        raft_state: &[u8],
        snapshot_bytes: usize,
    ) {
        if !self.shown.is_empty() {
            return;
        }
        let Some(machine) = by.machine else { return };
        if !self.saved.contains_key(&machine) {
            self.saved.insert(machine, self.states.len());
            self.add_state(machine, None);
        }
        let state = self.saved[&machine];
        let last = self.states[state].sections.last().map(|place| &self.sections[*place]);
        let before = last.and_then(Section::after).cloned();
        let open = self.begin_section(state, by, Access::Writes, trigger);
        self.sections[open.place].checkpoint_count = 1;
        if !open.is_recorded || DESCRIPTION_BYTES_MAX / 4 < raft_state.len() {
            return;
        }
        self.budget.spend(raft_state.len());
        let Some(text) = saved::describe(raft_state, snapshot_bytes) else { return };
        let before = before.map(|fields| Version { at: now(), place: None, fields });
        self.sections[open.place].versions.extend(before);
        self.asked = Some((state, open.last_write));
        self.see(Ok(text));
    }

    /// Whether the submission has shown any state.
    pub fn has_shown_state(&self) -> bool {
        !self.shown.is_empty()
    }

    /// Whether the budget was too small for some sections.
    pub fn has_skipped(&self) -> bool {
        self.has_skipped
    }

    /// Whether reports use `state`. A state that was read from saves counts only if no state is
    /// shown.
    pub fn counts(&self, state: &State) -> bool {
        state.shown_at.is_some() == self.has_shown_state()
    }

    /// The sections whose states count, with their indexes.
    pub fn counting(&self) -> impl DoubleEndedIterator<Item = (usize, &Section)> {
        let all = self.sections.iter().enumerate();
        all.filter(|(_, section)| self.counts(&self.states[section.state]))
    }
}
