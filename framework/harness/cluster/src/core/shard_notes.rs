//! Records the owners of the shards, and the group that answered each operation. A failure report
//! uses these notes to show the *path* of its shard: the moves and operations in order. The notes
//! decide no verdict.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use lab_history::{Action, Evidence, KvInput};
use lab_report::evidence::{Arrival, Owners, PathStep, ShardPath, Shards, micros};
use lab_rules::{Violation, shown};
use labapi::{GroupId, NO_GROUP};
use labrt_host::now;
use parking_lot::Mutex;

/// The most steps that a path shows. A longer path loses steps in its middle.
const STEPS_MAX: usize = 16;

/// The notes of one run. Clones share them.
#[derive(Clone)]
pub struct ShardNotes(Arc<Mutex<Entries>>);

struct Entries {
    shard_of: fn(&str) -> usize,
    configs: Vec<Owners>,
    /// Each with its shard, unless it concerns all.
    remarks: Vec<(Option<usize>, PathStep)>,
    operations: Vec<Operation>,
    /// The index in `operations` of each client's operation that has not returned yet.
    open: BTreeMap<usize, usize>,
    last_crossing: Duration,
}

struct Operation {
    client: usize,
    input: KvInput,
    called: u64,
    returned: Option<u64>,
    /// The groups that its requests reached, in their order.
    asked: Vec<GroupId>,
    /// The group of the last reply.
    answered_by: Option<GroupId>,
}

impl ShardNotes {
    pub(super) fn new(shard_of: fn(&str) -> usize) -> Self {
        Self(Arc::new(Mutex::new(Entries {
            shard_of,
            configs: Vec::new(),
            remarks: Vec::new(),
            operations: Vec::new(),
            open: BTreeMap::new(),
            last_crossing: Duration::ZERO,
        })))
    }

    /// Records that a request of `client` has reached `group`.
    pub fn add_request(&self, client: usize, group: GroupId) {
        if let Some(operation) = self.0.lock().open_operation(client)
            && !operation.asked.contains(&group)
        {
            operation.asked.push(group);
        }
    }

    /// Records that a reply of `group` has reached `client`.
    pub fn add_reply(&self, client: usize, group: GroupId) {
        if let Some(operation) = self.0.lock().open_operation(client) {
            operation.answered_by = Some(group);
        }
    }

    pub(crate) fn add_crossing(&self, at: Duration) {
        self.0.lock().last_crossing = at;
    }

    /// When a request from one group last reached another.
    pub(crate) fn last_crossing(&self) -> Duration {
        self.0.lock().last_crossing
    }

    /// Records that configuration `number`, with these `owners` of the shards, is the latest one.
    pub fn add_config(&self, number: u64, owners: &[GroupId]) {
        self.0.lock().configs.push(Owners { at: micros(now()), number, owners: owners.to_vec() });
    }

    pub(super) fn add_remark(&self, text: String) {
        self.0.lock().remarks.push((None, PathStep { at: micros(now()), words: text }));
    }

    /// Adds a step to the path of `shard`, unless it repeats the last such step.
    pub fn add_step(&self, shard: usize, at: Duration, words: String) {
        let remarks = &mut self.0.lock().remarks;
        let last = remarks.iter().rfind(|(about, _)| *about == Some(shard));
        if last.is_none_or(|(_, step)| step.words != words) {
            remarks.push((Some(shard), PathStep { at: micros(at), words }));
        }
    }

    /// Records that `client` calls an operation.
    pub fn begin_operation(&self, client: usize, input: &KvInput) {
        let Entries { operations, open, .. } = &mut *self.0.lock();
        open.insert(client, operations.len());
        operations.push(Operation {
            client,
            input: input.clone(),
            called: micros(now()),
            returned: None,
            asked: Vec::new(),
            answered_by: None,
        });
    }

    /// Records that the operation of `client` returns.
    pub fn end_operation(&self, client: usize) {
        let Entries { operations, open, .. } = &mut *self.0.lock();
        if let Some(place) = open.remove(&client) {
            operations[place].returned = Some(micros(now()));
        }
    }

    pub(super) fn shards(
        &self,
        violation: Option<&Violation>,
        evidence: Option<&Evidence>,
    ) -> Shards {
        let entries = self.0.lock();
        let path = entries
            .failed_operation(violation, evidence)
            .map(|failed| entries.path(failed, violation.and_then(|it| it.write())));
        Shards { configs: entries.configs.clone(), arrivals: entries.arrivals(), path }
    }
}

impl Entries {
    fn open_operation(&mut self, client: usize) -> Option<&mut Operation> {
        self.operations.get_mut(*self.open.get(&client)?)
    }

    /// The operation that the failure is about: the read that is not linearizable, or else the
    /// one that waits. If the violation names no client, that is the one that has waited longest.
    fn failed_operation(
        &self,
        violation: Option<&Violation>,
        evidence: Option<&Evidence>,
    ) -> Option<&Operation> {
        let Some(evidence) = evidence else {
            violation?.limit?;
            let client = violation?.waiting_client();
            let mut open = self.operations.iter().filter(|it| it.returned.is_none());
            return open.find(|it| client.is_none_or(|client| client == it.client));
        };
        let blocked = evidence.operations.get(evidence.blocked)?;
        let by_client = self.operations.iter().filter(|it| it.client == blocked.client);
        let on_key = by_client.filter(|it| it.input.key == evidence.key);
        on_key.min_by_key(|it| it.called.abs_diff(blocked.from))
    }

    /// The moments at which a new group began to answer for a shard.
    fn arrivals(&self) -> Vec<Arrival> {
        let answer = |it: &Operation| {
            Some(Arrival {
                at: it.returned?,
                shard: (self.shard_of)(&it.input.key),
                group: it.answered_by?,
            })
        };
        let mut answers: Vec<Arrival> = self.operations.iter().filter_map(answer).collect();
        answers.sort_by_key(|answer| answer.at);
        let mut servers = BTreeMap::new();
        answers.retain(|answer| servers.insert(answer.shard, answer.group) != Some(answer.group));
        answers
    }

    /// The path of the key of `failed`, until that operation returned. The write of `value` gets a
    /// step of its own.
    fn path(&self, failed: &Operation, value: Option<&str>) -> ShardPath {
        let key = failed.input.key.clone();
        let until = failed.returned.unwrap_or(u64::MAX);
        let shard = (self.shard_of)(&key);
        let mut steps = self.moves(shard);
        let remarks = self.remarks.iter().filter(|(about, _)| about.is_none_or(|it| it == shard));
        steps.extend(remarks.map(|(_, step)| step.clone()));

        let is_earlier =
            |it: &&Operation| it.input.key == key && it.returned.is_some_and(|at| at < until);
        let mut earlier: Vec<&Operation> = self.operations.iter().filter(is_earlier).collect();
        earlier.sort_by_key(|it| it.returned);
        // If clients have written `value` more than once, it identifies no single write.
        let is_named = |it: &&Operation| value.is_some() && it.written() == value;
        let is_unique = earlier.iter().filter(|it| is_named(it)).count() == 1;
        let named = earlier.iter().position(|it| is_unique && is_named(it));
        let named = named.map(|place| earlier.remove(place).step());
        steps.extend(named.clone());

        // Merge the other operations in a row into one step, except for a write that has reached
        // several groups.
        let steps_before =
            |it: &Operation| steps.iter().filter(|step| Some(step.at) < it.returned).count();
        let is_same_run = |one: &&Operation, other: &&Operation| {
            let is_plain = |it: &Operation| it.asked.len() < 2 || it.written().is_none();
            is_plain(one)
                && is_plain(other)
                && one.answered_by == other.answered_by
                && steps_before(one) == steps_before(other)
        };
        let runs: Vec<PathStep> = earlier.chunk_by(is_same_run).map(step_of_run).collect();
        steps.extend(runs);
        steps.retain(|step| step.at <= until);
        steps.push(failed.step());
        steps.sort_by_key(|step| step.at);

        let first = steps.iter().position(|step| Some(step) == named.as_ref());
        ShardPath { shard, key, steps: shortened(steps, first) }
    }

    /// A step for each new owner of `shard`.
    fn moves(&self, shard: usize) -> Vec<PathStep> {
        let mut steps = Vec::new();
        let mut from = NO_GROUP;
        for Owners { at, number, owners } in &self.configs {
            let to = owners[shard];
            let text = match from {
                _ if from == to => continue,
                NO_GROUP => format!("configuration {number} gives it to group {to}"),
                _ if to == NO_GROUP => format!("configuration {number} leaves it without an owner"),
                _ => format!("configuration {number} moves it from group {from} to group {to}"),
            };
            steps.push(PathStep { at: *at, words: text });
            from = to;
        }
        steps
    }
}

impl Operation {
    fn written(&self) -> Option<&str> {
        match &self.input.action {
            Action::Get => None,
            Action::Put(value) | Action::Append(value) => Some(value),
        }
    }

    fn step(&self) -> PathStep {
        let action = match &self.input.action {
            Action::Get => "get".to_owned(),
            Action::Put(value) => format!("put {}", shown(value.as_bytes())),
            Action::Append(value) => format!("append {}", shown(value.as_bytes())),
        };
        let what = format!("{action} of client {}", self.client);
        let others = self.asked.iter().filter(|group| Some(**group) != self.answered_by);
        let text = match (self.returned, self.answered_by) {
            (Some(_), Some(group)) => {
                let also = others.map(|other| format!(", which also reached group {other}"));
                format!("group {group} answers {what}{}", also.collect::<String>())
            }
            (Some(_), None) => format!("{what} ends without a reply of any group"),
            (None, _) if self.asked.is_empty() => format!("{what} begins, and reaches no group"),
            (None, _) => {
                let groups: Vec<_> = self.asked.iter().map(|it| format!("group {it}")).collect();
                format!("{what} begins, reaches {}, and does not end", groups.join(" and "))
            }
        };
        PathStep { at: self.returned.unwrap_or(self.called), words: text }
    }
}

fn step_of_run(run: &[&Operation]) -> PathStep {
    let first = run[0].step();
    match run[0].answered_by {
        Some(group) if run.len() > 1 => {
            PathStep { words: format!("group {group} answers {} operations", run.len()), ..first }
        }
        _ => first,
    }
}

/// Shortens a path so that it begins just before step `first`. If there is no such step, or few
/// steps follow it, keeps the last `STEPS_MAX` steps.
fn shortened(mut steps: Vec<PathStep>, first: Option<usize>) -> Vec<PathStep> {
    let last_ones = steps.len().saturating_sub(STEPS_MAX);
    steps.drain(..first.map_or(last_ones, |first| first.saturating_sub(2).min(last_ones)));
    if steps.len() > STEPS_MAX {
        let middle = STEPS_MAX * 2 / 3..steps.len() - STEPS_MAX / 3;
        let gap =
            PathStep { at: steps[middle.start].at, words: format!("({} more)", middle.len()) };
        steps.splice(middle, [gap]);
    }
    steps
}
