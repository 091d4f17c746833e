//! Names a failure more closely if the notes show that the groups disagree with the configuration, and
//! lists the steps that have led to it. The battery's trails know no controller that is a client.

use std::time::Duration;

use lab_history::versions::Operation;
use lab_messages::in_brief;
use lab_report::places::is_submission_file;
use lab_rules::{Breach, Violation, WitnessedStep, seconds};
use labapi::{GroupId, PutOutcome};
use labgob::Value;
use labrt_host::{Place, now};

use super::keys::shard_of;
use super::links::STORE;
use super::notes::{Call, Record};
use crate::adapter::{Program, ShardConfig};

/// A clerk that has not called a group for this long has stopped asking it.
const RECENTLY: Duration = Duration::from_secs(10);
/// The test may learn of a configuration this much later than a clerk.
const QUERY_LAG: Duration = Duration::from_secs(1);

/// A call of `Restore` this soon after a server's start belongs to that start.
const START_TIME: Duration = Duration::from_millis(50);

/// A violation whose steps are at the servers of `group`.
pub(super) struct Explained {
    pub(super) violation: Violation,
    pub(super) group: GroupId,
}

fn source(place: Place) -> Option<String> {
    is_submission_file(place.file()).then(|| place.to_string())
}

impl Call {
    fn step(&self) -> WitnessedStep {
        let Self { client, group, server, method, .. } = *self;
        let name = match group {
            STORE => "the store".to_owned(),
            _ => format!("server {server} of group {group}"),
        };
        let request = in_brief(Value::new(&self.request));
        let end = match &self.reply {
            Some((at, reply)) => {
                format!("{name} answered {} at {}", in_brief(Value::new(reply)), seconds(*at))
            }
            None => format!("{name} has not answered"),
        };
        let text =
            format!("at {}, client {client} sent {method} {request}; {end}", seconds(self.sent));
        WitnessedStep { server, at: self.at(), text, source: source(self.place) }
    }
}

impl Record {
    /// The last call that has brought configuration `number` to the store.
    pub(super) fn publication(&self, number: u64) -> Vec<WitnessedStep> {
        Vec::from_iter(self.stored.get(&number).map(Call::step))
    }

    /// The last calls of a controller to the store, up to the time `until`.
    pub(super) fn store_calls(&self, client: usize, until: Duration) -> Vec<WitnessedStep> {
        const CALLS_MAX: usize = 4;
        let step = |call: &Call| {
            let mut step = call.step();
            if call.reply.is_some() && !call.is_delivered {
                step.text += ", but that reply was lost";
            }
            step
        };
        let calls = self.calls_of(client).filter(|it| it.group == STORE && it.sent < until);
        let mut steps: Vec<_> = calls.rev().take(CALLS_MAX).map(step).collect();
        steps.reverse();
        steps
    }

    /// Explains a history that is not linearizable at the operation `blocked`, if a group has answered that
    /// operation, or an earlier put of its key, after it had given the shard away.
    pub(super) fn explain_history(
        &self,
        violation: &Violation,
        operations: &[Operation],
        blocked: &Operation,
    ) -> Option<Explained> {
        let is_earlier_put =
            |it: &&Operation| it.key == blocked.key && it.outcome() == Some(PutOutcome::Done);
        let mut suspects = [blocked].into_iter().chain(operations.iter().filter(is_earlier_put));
        suspects.find_map(|operation| self.explain_answer(violation, operation))
    }

    fn explain_answer(&self, violation: &Violation, operation: &Operation) -> Option<Explained> {
        let mut answers = self.foreign_answers.iter();
        let call = &answers
            .find(|it| it.call.client == operation.client && it.called == operation.call)?
            .call;
        let shard = shard_of(&operation.key);
        let why = self.other_owner(shard, call).or_else(|| {
            let deletion = self.deletion(shard, call)?;
            Some(format!("it has confirmed {} at {}", deletion.method, seconds(deletion.at())))
        })?;
        let request = operation.request.describe(&operation.key);
        let expected = format!(
            "group {} to refuse {request} of client {}: {why}",
            call.group, operation.client
        );
        let seen = format!("it answered at {}, and {}", seconds(call.at()), violation.seen);
        Some(self.explain_state(
            Violation::new(Breach::FORMER_OWNER_ANSWERS, expected, seen),
            shard,
            call,
        ))
    }

    /// Says which group owned `shard` when `call` was answered, unless that may be the called one.
    fn other_owner(&self, shard: usize, call: &Call) -> Option<String> {
        let first = self.configs.iter().rposition(|(at, _)| *at <= call.at())?;
        let mut current =
            self.configs[first..].iter().take_while(|(at, _)| *at < call.at() + QUERY_LAG);
        if current.any(|(_, config)| config.owners[shard] == call.group) {
            return None;
        }
        let ShardConfig { number, owners, .. } = &self.configs[first].1;
        Some(format!("configuration {number} gives its shard to group {}", owners[shard]))
    }

    /// Explains a controller that does not return, although a leader or the store still answers it.
    pub(super) fn explain_loop(&self, hangs: &Violation) -> Option<Explained> {
        let is_answered = |call: &&Call| call.is_delivered && call.is_answered_by_leader();
        let calls = self.calls_of(hangs.waiting_client()?);
        let recent: Vec<_> = calls.filter(|call| now() < call.sent + RECENTLY).collect();
        // A controller that waits for a group may also poll the store.
        let group = recent.iter().map(|call| call.group).max()?;
        let last = recent.into_iter().filter(|call| call.group == group).rfind(is_answered)?;
        let violation = hangs.clone().seen_as(Breach::CONTROLLER_LOOPS);
        Some(match last.shard() {
            Some(shard) => self.explain_state(violation, shard, last),
            None => Explained { violation: violation.after_steps(vec![last.step()]), group },
        })
    }

    /// Explains a get or put that does not end, although its clerk still sends requests.
    pub(super) fn explain_wait(
        &self,
        hangs: &Violation,
        operation: &Operation,
    ) -> Option<Explained> {
        let Operation { client, ref key, .. } = *operation;
        let owner = self.owner_of(key)?;
        let is_recent = |call: &&Call| call.group != STORE && now() < call.sent + RECENTLY;
        let recent: Vec<_> = self.calls_of(client).filter(is_recent).collect();
        let last = recent.last()?;
        if recent.iter().all(|call| call.group != owner) {
            let mut step = last.step();
            step.text += &format!("; the shard belongs to group {owner}");
            let violation = hangs.clone().seen_as(Breach::ASKS_FORMER_OWNER);
            return Some(Explained {
                violation: violation.after_steps(vec![step]),
                group: last.group,
            });
        }
        let refusal =
            recent.iter().rfind(|call| call.group == owner && call.is_answered_by_leader())?;
        if !refusal.outcome()?.contains("WrongGroup") {
            return None;
        }
        Some(self.explain_state(
            hangs.clone().seen_as(Breach::OWNER_REFUSES),
            shard_of(key),
            refusal,
        ))
    }

    /// Explains an error that a clerk has passed on, in an operation that `client` began at the time `called`.
    pub(super) fn explain_error(
        &self,
        violation: &Violation,
        client: usize,
        key: &str,
        called: Duration,
    ) -> Option<Explained> {
        let last =
            self.calls_of(client).rfind(|call| called <= call.sent && call.group != STORE)?;
        let calls = self.last_move(shard_of(key), last).into_iter().chain([last]);
        let steps = calls.map(Call::step).collect();
        Some(Explained { violation: violation.clone().after_steps(steps), group: last.group })
    }

    /// Adds the last steps that can have changed the state of `shard` at the server that answered `call`.
    fn explain_state(&self, violation: Violation, shard: usize, call: &Call) -> Explained {
        let Call { group, server, .. } = *call;
        let last_move = self.last_move(shard, call).map(Call::step);
        let mut restores = self.restores.get(&(group, server)).into_iter().flatten();
        let restore = restores.rfind(|(at, _)| *at <= call.at()).map(|&(at, place)| {
            let text =
                format!("at {}, server {server} of group {group} restored a snapshot", seconds(at));
            WitnessedStep { server, at, text, source: source(place) }
        });
        let is_restore_last = restore.as_ref().map(|it| it.at) > last_move.as_ref().map(|it| it.at);
        // The constructor goes on after `Restore`, and may undo its work.
        let is_just_before = |at: &Duration| {
            restore.as_ref().is_some_and(|it| (*at..*at + START_TIME).contains(&it.at))
        };
        let starts = self.starts.get(&(group, server)).into_iter().flatten();
        let restart = starts.copied().rfind(is_just_before).map(|at| {
            let text = format!("at {}, server {server} of group {group} restarted", seconds(at));
            let source = Program::get().spec.description.last_line_of("StartServerShardGrp");
            WitnessedStep { server, at, text, source }
        });
        let mut steps: Vec<_> = last_move.into_iter().chain(restart).chain(restore).collect();
        // A report quotes the last step of this list first.
        steps.sort_by_key(|step| step.at);
        steps.insert(0, call.step());
        let violation = violation.likely_caused_by(is_restore_last.then_some("M9"));
        Explained { violation: violation.after_steps(steps), group }
    }
}
