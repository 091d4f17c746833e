//! The messages that the probe (`run/probe.rs`) has recorded, and the values that the paper's
//! fields must have had in them. Those values come only from `Start`, `GetState` and the apply
//! channel.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::RangeInclusive;
use std::time::Duration;

use labapi::Started;
use labgob::Value;

use super::role::Role;
use crate::build::Method;

/// The interval at which the probe polls the state of the servers.
pub(crate) const TICK: Duration = Duration::from_millis(10);
/// A server may apply an entry this many ticks after its commit.
const APPLY_TICKS: usize = 30;

#[derive(Clone, Copy, Default)]
pub(crate) struct ServerState {
    pub(crate) term: u64,
    pub(crate) is_leader: bool,
    pub(crate) applied: u64,
    pub(crate) is_isolated: bool,
}

/// A recorded RPC. If two servers repeat a request, only the first one is a sample.
#[derive(Clone, Default)]
pub(crate) struct Sample {
    pub(crate) method: &'static str,
    pub(crate) from: usize,
    pub(crate) to: usize,
    /// The number of ticks before the call.
    pub(crate) tick: usize,
    pub(crate) args: Vec<u8>,
    pub(crate) reply: Option<Vec<u8>>,
    /// Set if this is a copy of an earlier request, which the probe itself has sent.
    pub(crate) repetition: Option<Repetition>,
}

/// How a request that the probe repeats looks to its receiver.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Repetition {
    /// The request has an old term.
    Stale,
    /// The request's entries begin beyond the end of the receiver's log.
    BeyondLog,
    /// The receiver has already accepted the request in this term.
    Duplicate,
}

#[derive(Default)]
pub(crate) struct Observations {
    pub(crate) samples: Vec<Sample>,
    pub(crate) ticks: Vec<[ServerState; 3]>,
    pub(crate) commands: BTreeMap<Vec<u8>, Started>,
    /// The last index and the bytes of the one snapshot.
    pub(crate) snapshot: Option<(u64, Vec<u8>)>,
    /// The number of leaders that have committed their commands.
    pub(crate) rounds: usize,
    /// Whether the first leader has committed its commands, and no server has saved a byte by then.
    pub(crate) saves_nothing: bool,
}

/// Which log entries the indexes in messages count.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Numbering {
    /// The same entries as those of `Start` and of the apply channel.
    Applied,
    /// Also a no-op entry of each leader, which the service does not see.
    WithHiddenNoOps,
}

impl Sample {
    /// The value at a path such as `args.Entries.Term`. In a list, the path continues in the first
    /// element.
    pub(super) fn value(&self, path: &str) -> Option<Value<'_>> {
        let (side, names) = path.split_once('.')?;
        let message = Value::new(if side == "args" { &self.args } else { self.reply.as_ref()? });
        names.split('.').try_fold(message, |value, name| match value.elements() {
            Some(mut elements) => elements.next()?.field(name),
            None => value.field(name),
        })
    }

    fn bytes<'a>(&'a self, role: Role, method: &'a Method) -> impl Iterator<Item = &'a [u8]> {
        role.candidates(method).filter_map(|field| self.value(&field.path)?.as_bytes())
    }
}

impl Observations {
    /// The state of `server` just before `sample`, and its state `after` ticks later.
    fn states(
        &self,
        server: usize,
        sample: &Sample,
        after: usize,
    ) -> Option<(ServerState, ServerState)> {
        let before =
            sample.tick.checked_sub(2).map_or(ServerState::default(), |it| self.ticks[it][server]);
        Some((before, self.ticks.get(sample.tick + after)?[server]))
    }

    fn term_at(&self, index: u64) -> Option<u64> {
        let started = self.commands.values().find(|it| it.index == index);
        if index == 0 { Some(0) } else { Some(started?.term) }
    }

    /// The number of leaders up to `term`.
    fn leader_count(&self, term: u64) -> u64 {
        let leaders = self.ticks.iter().flatten().filter(|it| it.is_leader && it.term <= term);
        leaders.map(|it| it.term).collect::<BTreeSet<_>>().len() as u64
    }

    pub(super) fn first_entry(&self, sample: &Sample, method: &Method) -> Option<Started> {
        sample.bytes(Role::EntryCommand, method).find_map(|it| self.commands.get(it)).copied()
    }

    pub(super) fn has_snapshot(&self, sample: &Sample, method: &Method) -> bool {
        let Some((_, data)) = &self.snapshot else { return false };
        sample.bytes(Role::Data, method).any(|it| it == data)
    }

    /// The values that a field with this role can have in `sample`, or `None` if the run does not
    /// determine them. For a boolean, true is 1.
    pub(super) fn expected(
        &self,
        role: Role,
        sample: &Sample,
        method: &Method,
        numbering: Numbering,
    ) -> Option<RangeInclusive<u64>> {
        let exactly = |value: u64| Some(value..=value);
        let (sender, sender_next) = self.states(sample.from, sample, 2)?;
        let (receiver, receiver_next) = self.states(sample.to, sample, 2)?;
        let entry = self.first_entry(sample, method);
        let snapshot = || Some(self.snapshot.as_ref()?.0);
        let hides_no_ops = numbering == Numbering::WithHiddenNoOps;
        let in_log = |index| {
            Some(if hides_no_ops { index + self.leader_count(self.term_at(index)?) } else { index })
        };
        let must_refuse =
            matches!(sample.repetition, Some(Repetition::Stale | Repetition::BeyondLog));
        match role {
            Role::ReplyTerm => Some(receiver.term..=receiver_next.term),
            Role::VoteGranted | Role::Success if must_refuse => exactly(0),
            _ if sample.repetition.is_some() => None,
            // With one server isolated, the winner needed this vote, so it must have been granted.
            Role::VoteGranted if !sender.is_leader && sender_next.is_leader => {
                self.ticks[sample.tick].iter().any(|it| it.is_isolated).then_some(1..=1)
            }
            Role::Success if sender.is_leader && sender.term == receiver.term => {
                (entry?.index == receiver.applied + 1 && sender.term == receiver_next.term)
                    .then_some(1..=1)
            }
            Role::Term => Some(sender.term..=sender_next.term),
            Role::CandidateId | Role::LeaderId => exactly(sample.from as u64),
            // The probe causes elections only when all entries are applied.
            Role::LastLogIndex => exactly(in_log(sender.applied)?),
            Role::LastLogTerm => exactly(self.term_at(sender.applied)?),
            Role::PrevLogIndex => exactly(in_log(entry?.index)?.checked_sub(1)?),
            Role::PrevLogTerm if hides_no_ops => exactly(entry?.term),
            Role::PrevLogTerm => exactly(self.term_at(entry?.index.checked_sub(1)?)?),
            Role::LeaderCommit => {
                let (_, later) = self.states(sample.from, sample, APPLY_TICKS)?;
                Some(in_log(sender.applied)?..=in_log(later.applied)? + u64::from(hides_no_ops))
            }
            Role::EntryTerm => exactly(entry?.term),
            Role::EntryIndex => exactly(in_log(entry?.index)?),
            Role::LastIncludedIndex => exactly(in_log(snapshot()?)?),
            Role::LastIncludedTerm => exactly(self.term_at(snapshot()?)?),
            Role::Done if self.has_snapshot(sample, method) => exactly(1),
            _ => None,
        }
    }
}
