//! The input of an invariant check, `Step`, and its result, `Broken`.

use std::ops::RangeInclusive;
use std::time::Duration;

use lab_messages::{GroupIndex, Party};
use lab_trace::{Section, Version};
use labrt_host::Place;

use crate::evidence::failed_run::FailedRun;
use crate::evidence::paper_state::PaperState;
use crate::rule_id::RuleId;

/// A critical section that has changed the state of a Raft.
pub(super) struct Step<'a> {
    pub(super) server: Party,
    /// The index of the section among all sections.
    pub(super) place: usize,
    pub(super) section: &'a Section,
    pub(super) before: PaperState<'a>,
    pub(super) after: PaperState<'a>,
    /// The server's term after the step.
    pub(super) term: u64,
}

/// A violation of an invariant.
#[derive(Clone)]
pub(super) struct Broken {
    pub(super) server: Party,
    pub(super) at: Duration,
    /// The server's term at that time.
    pub(super) term: u64,
    pub(super) origin: Origin,
    /// The path of the wrong field.
    pub(super) path: String,
    /// The line that has written the wrong value, if a later one has written another part of that field.
    pub(super) write: Option<Place>,
    /// A sentence with the field's value and the fact that contradicts it.
    pub(super) words: String,
    pub(super) damage: Damage,
    /// The rule that the step has most likely broken, if the kind of the step shows one.
    pub(super) rule: Option<RuleId>,
    /// The time up to which the server itself can show the damage.
    pub(super) until: Duration,
    /// The earlier violation that has caused this one.
    pub(super) cause: Option<Box<Broken>>,
}

/// The step that is to blame.
#[derive(Clone, Copy)]
pub(super) enum Origin {
    /// The section with this index.
    Section(usize),
    /// The section with this index made a change that was never saved, and a restart lost it.
    Unsaved(usize),
    /// A restart has not restored a saved change.
    Restart,
}

/// The part of the protocol that a violation can damage.
#[derive(Clone)]
pub(super) enum Damage {
    /// The elections of these terms.
    Terms(RangeInclusive<u64>),
    /// The entries at these indexes, on any server.
    Entries(RangeInclusive<u64>),
    /// The server may apply these indexes again.
    Applied(RangeInclusive<u64>),
    /// A leader believes that a follower has the entries up to this one.
    MatchIndex(u64),
}

impl Step<'_> {
    /// The last line of the step that changed the value that `read` returns.
    pub(super) fn last_write<T: PartialEq>(
        &self,
        read: impl Fn(&PaperState<'_>) -> T,
    ) -> Option<Place> {
        let value = |version: &Version| read(&PaperState::new(&version.fields));
        self.section.versions.windows(2).rfind(|pair| value(&pair[0]) != value(&pair[1]))?[1].place
    }

    pub(super) fn broken(&self, path: &str, text: String, damage: Damage) -> Broken {
        Broken {
            server: self.server,
            at: self.section.began,
            term: self.term,
            origin: Origin::Section(self.place),
            path: path.to_owned(),
            write: None,
            words: text,
            damage,
            rule: None,
            until: Duration::MAX,
            cause: None,
        }
    }
}

impl<'a> FailedRun<'a> {
    /// The recorded steps of a group up to the violation. Leaves out those of `make`, which only
    /// restore a state.
    pub(super) fn steps(&self, group: GroupIndex) -> Vec<Step<'a>> {
        let Some(history) = &self.trace.states else { return Vec::new() };
        let step = |(place, section): (usize, &'a Section)| {
            let server = self.trace.party_on(history.states[section.state].machine)?;
            let thread = self.trace.threads.all.get(&section.thread)?;
            if server.group() != Some(group) || !section.has_changes() || thread.name == "make" {
                return None;
            }
            let after = PaperState::new(section.after()?);
            let term = after.term()?.value;
            Some(Step {
                server,
                place,
                section,
                before: PaperState::new(section.before()?),
                after,
                term,
            })
        };
        self.sections().filter_map(step).collect()
    }
}
