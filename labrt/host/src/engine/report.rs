//! Describes tasks for reports: their names, what they hold, and what they wait for.

use std::time::Duration;

use super::state::{Engine, State};
use super::task::{Needs, RunState, Task};
use crate::domain::Domain;
use crate::thread_report::{ThreadReport, WaitReport};

impl Engine {
    /// Describes the live tasks of a machine, in the order in which they were spawned.
    pub(crate) fn thread_reports(&self, machine: &Domain) -> Vec<ThreadReport> {
        let is_wanted = |task: &&Task| task.domain.id == machine.id && task.state != RunState::Done;
        let mut reports: Vec<_> =
            self.with(|s| s.tasks.iter().filter(is_wanted).map(|it| s.thread_report(it)).collect());
        reports.sort_by_key(|report| report.number);
        reports
    }
}

impl State {
    pub(crate) fn names_of(&self, task: u32) -> (String, Option<String>) {
        match self.tasks.get(task as usize) {
            Some(task) => (task.name(), task.domain.machine.clone()),
            None => ("scheduler".to_owned(), None),
        }
    }

    /// Describes a task: the locks that it holds, and its wait.
    pub(crate) fn thread_report(&self, task: &Task) -> ThreadReport {
        let waits = task.present_wait().map(|wait| {
            let needed = self.needed_tasks(wait.needs).into_iter();
            let needed: Vec<_> = needed.filter_map(|it| self.tasks.get(it as usize)).collect();
            let names: Vec<_> = needed.iter().map(|it| format!("'{}'", it.name())).collect();
            let holds = |lock| {
                needed.iter().flat_map(|thread| &thread.held).any(|held| held.address == lock)
            };
            let they = match wait.needs {
                Needs::Task(_) => "which is",
                Needs::Receiver(_) => "whose only receiver so far is",
                // As long as a writer waits, nobody else may begin to read.
                Needs::Lock(lock, _) if !holds(lock.addr()) => "wanted first by",
                Needs::Lock(..) | Needs::Anybody => "held by",
            };
            WaitReport {
                operation: wait.operation,
                place: task.place,
                since: Duration::from_nanos(wait.since_nanos),
                needs: (!names.is_empty()).then(|| format!("{they} {}", names.join(", "))),
                needs_threads: needed.iter().map(|it| it.uid).collect(),
            }
        });
        ThreadReport {
            number: task.uid,
            name: task.name(),
            machine: task.domain.machine.clone(),
            spawned_at: task.spawned_at,
            holds: task.held.iter().map(|held| held.place).collect(),
            waits,
        }
    }
}
