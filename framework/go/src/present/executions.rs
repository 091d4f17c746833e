//! Checks the calls that the servers make on their counters. All must execute the same operations in the
//! same order, and each operation at most once.

use std::collections::BTreeMap;
use std::time::Duration;

use lab_rules::{Act, Breach, Check, Violation, WitnessedStep, counted, seconds};

use crate::adapter::{CounterCall, IncResult};

/// A call of a counter's method.
#[derive(Clone)]
pub(super) struct Observation {
    pub(super) server: usize,
    pub(super) call: CounterCall,
    /// The counter after the call.
    pub(super) count: u64,
    pub(super) at: Duration,
    pub(super) source: Option<String>,
}

#[derive(Default)]
pub(super) struct Executions {
    /// The operation that has raised a counter to each count, and the first server that executed it.
    order: BTreeMap<u64, (u64, usize)>,
    /// The same counts, by operation.
    counts: BTreeMap<u64, u64>,
    /// The time of each execution, by server and operation.
    times: BTreeMap<(usize, u64), Duration>,
    /// The last call that has changed the counter of each server since its start.
    last_changes: BTreeMap<usize, Observation>,
    /// The last `Restore` of each server.
    restores: BTreeMap<usize, Restored>,
    snapshots: Vec<Observation>,
}

/// The calls that have led to a `Restore`.
struct Restored {
    /// The last change of the counter that it has replaced. There is none at a start.
    replaced: Option<Observation>,
    /// The `Snapshot` that has returned its state.
    origin: Option<Observation>,
}

impl Executions {
    pub(super) fn start(&mut self, server: usize) {
        self.last_changes.remove(&server);
    }

    pub(super) fn see(&mut self, seen: Observation) -> Check {
        match seen.call {
            CounterCall::Snapshot => {
                self.snapshots.push(seen);
                return Ok(());
            }
            CounterCall::Restore => {
                let replaced = self.last_changes.get(&seen.server).cloned();
                // Several servers may have saved this count. A start uses the server's own snapshot.
                let same = self.snapshots.iter().filter(|it| it.count == seen.count);
                let is_start = replaced.is_none();
                let origin = same.min_by_key(|it| (it.server == seen.server) != is_start).cloned();
                self.restores.insert(seen.server, Restored { replaced, origin });
            }
            CounterCall::Execute(id) => {
                self.check_order(&seen, id)?;
                self.order.entry(seen.count).or_insert((id, seen.server));
                self.counts.insert(id, seen.count);
                self.times.insert((seen.server, id), seen.at);
            }
        }
        self.last_changes.insert(seen.server, seen);
        Ok(())
    }

    fn check_order(&self, seen: &Observation, id: u64) -> Check {
        let Observation { server, count, .. } = *seen;
        let known = match (self.counts.get(&id), self.order.get(&count)) {
            (Some(&earlier), _) if earlier != count => earlier,
            (_, Some(&(other, _))) if other != id => count,
            _ => return Ok(()),
        };
        let (known_id, first) = self.order[&known];
        let violation = Violation::new(
            Breach::STATE_MACHINES_DIFFER,
            format!(
                "operation {known_id} to raise each counter to {known}, as it first did on server {first}"
            ),
            format!("on server {server}, operation {id} has raised it to {count}"),
        );
        Err(self.explain(violation.by(Act::Now(server)), seen))
    }

    /// Adds the calls that explain the state in which a server has made the call `wrong`.
    fn explain(&self, violation: Violation, wrong: &Observation) -> Violation {
        let mut step = wrong.step();
        let Some(last) = self.last_changes.get(&wrong.server) else {
            step.text += ", its first call since it started";
            return violation.after_steps(vec![step]);
        };
        if last.call != CounterCall::Restore {
            return violation.after_steps(vec![last.step(), step]);
        }
        let mut restore = last.step();
        let Restored { replaced, origin } = &self.restores[&wrong.server];
        match replaced {
            Some(replaced) if last.count < replaced.count => {
                restore.text += &format!(", although its counter was {}", replaced.count);
            }
            Some(replaced) if replaced.count < last.count && self.follows(wrong, replaced) => {
                step.text += ", which was next before that `Restore`";
            }
            _ => {
                let origin = origin.as_ref().map(Observation::step);
                return violation.after_steps([step, restore].into_iter().chain(origin).collect());
            }
        }
        // The snapshot itself may be right: it has arrived out of order with the entries.
        let steps = replaced.iter().map(Observation::step).chain([step, restore]);
        violation.likely_caused_by(Some("N8")).after_steps(steps.collect())
    }

    /// Whether `call` executes the operation that comes after the state of `earlier`.
    fn follows(&self, call: &Observation, earlier: &Observation) -> bool {
        let next = self.order.get(&(earlier.count + 1));
        next.is_some_and(|&(id, _)| call.call == CounterCall::Execute(id))
    }

    /// Checks the `result` that `server` has returned for operation `id`.
    pub(super) fn check_result(&self, server: usize, id: u64, result: IncResult) -> Check {
        let own = self.counts.get(&id).map(|&count| IncResult { id, count });
        if own == Some(result) {
            return Ok(());
        }
        let returned = match result.id {
            0 => "a value that `DoOp` has not returned".to_owned(),
            other => format!("the result of operation {other}"),
        };
        let fate = if own.is_some() { "has been executed" } else { "has not been executed" };
        Err(Violation::new(
            Breach::WRONG_RESULT,
            format!(
                "`Submit` of operation {id} on server {server} to return its result, or an error"
            ),
            format!("it returned `OK` and {returned}; operation {id} {fate}"),
        ))
    }

    /// The counter of `server`.
    pub(super) fn count(&self, server: usize) -> u64 {
        self.last_changes.get(&server).map_or(0, |it| it.count)
    }

    /// The highest count that any server has reached.
    pub(super) fn total(&self) -> u64 {
        self.order.len() as u64
    }

    pub(super) fn time_of(&self, server: usize, id: u64) -> Option<Duration> {
        self.times.get(&(server, id)).copied()
    }
}

impl Observation {
    fn step(&self) -> WitnessedStep {
        let Self { server, call, count, at, .. } = *self;
        let state = format!("the state after {}", counted(count, "operation", "operations"));
        let action = match call {
            CounterCall::Execute(id) => format!("called `DoOp` for operation {id}"),
            CounterCall::Snapshot => {
                format!("called `Snapshot` of its state machine, and got {state}")
            }
            CounterCall::Restore => format!("called `Restore` with {state}"),
        };
        let text = format!("at {}, server {server} {action}", seconds(at));
        WitnessedStep { server, at, text, source: self.source.clone() }
    }
}

#[cfg(test)]
mod tests {
    use CounterCall::{Execute, Restore, Snapshot};

    use super::*;

    /// Server 0 executes operations 7, 8 and 9, and saves the count 2. Then server 1 makes `calls`.
    fn after(calls: &[(CounterCall, u64)]) -> Result<Executions, Violation> {
        let first = [(Execute(7), 1), (Execute(8), 2), (Snapshot, 2), (Execute(9), 3)];
        let mut executions = Executions::default();
        for (server, calls) in [(0, &first[..]), (1, calls)] {
            for &(call, count) in calls {
                executions.see(Observation {
                    server,
                    call,
                    count,
                    at: Duration::ZERO,
                    source: None,
                })?;
            }
        }
        Ok(executions)
    }

    #[test]
    fn a_server_may_replay_the_log_or_continue_from_a_snapshot() {
        assert!(after(&[(Execute(7), 1), (Restore, 2), (Execute(9), 3), (Execute(4), 4)]).is_ok());
        assert!(after(&[(Restore, 2), (Execute(9), 3), (Restore, 2), (Execute(9), 3)]).is_ok());
    }

    #[test]
    fn a_repeated_operation_leads_back_to_its_snapshot() {
        let violation = after(&[(Restore, 2), (Execute(8), 3)]).err().expect("8 is repeated");
        assert_eq!(violation.seen, "on server 1, operation 8 has raised it to 3");
        assert_eq!(Vec::from_iter(violation.steps().iter().map(|it| it.server)), [1, 1, 0]);
    }

    #[test]
    fn a_snapshot_that_lowers_the_counter_is_to_blame_itself() {
        let calls =
            [(Execute(7), 1), (Execute(8), 2), (Execute(9), 3), (Restore, 2), (Execute(4), 3)];
        let violation = after(&calls).err().expect("9 is skipped");
        assert_eq!(violation.likely_cause(), Some("N8"));
        assert!(violation.steps()[2].text.ends_with("although its counter was 3"));
    }

    #[test]
    fn an_entry_that_a_snapshot_has_overtaken_does_not_blame_the_snapshots_origin() {
        let overtaken = after(&[(Execute(7), 1), (Restore, 2), (Execute(8), 3)]).err();
        assert_eq!(overtaken.expect("8 is repeated").likely_cause(), Some("N8"));
        let too_new = after(&[(Execute(7), 1), (Restore, 3), (Execute(9), 4)]).err();
        assert_eq!(too_new.expect("9 is repeated").likely_cause(), None);
    }

    #[test]
    fn a_snapshot_after_the_restore_is_not_its_origin() {
        let calls = [(Restore, 2), (Snapshot, 2), (Execute(8), 3)];
        let violation = after(&calls).err().expect("8 is repeated");
        assert_eq!(violation.steps()[2].server, 0);
    }

    #[test]
    fn a_skipped_operation_is_found_with_the_next_one() {
        assert!(after(&[(Execute(7), 1), (Execute(9), 2)]).is_err());
        assert!(after(&[(Restore, 2), (Execute(4), 3)]).is_err());
    }

    #[test]
    fn only_its_own_result_answers_an_operation() {
        let executions = after(&[]).expect("one server");
        let is_accepted =
            |own, id, count| executions.check_result(0, own, IncResult { id, count }).is_ok();
        assert!(is_accepted(8, 8, 2));
        assert!(!is_accepted(8, 9, 3) && !is_accepted(8, 0, 0) && !is_accepted(4, 4, 4));
    }
}
