//! Machines under the virtual clock: when one crashes, and what the crash does.

use std::any::Any;
use std::sync::Arc;

use super::current;
use super::state::{Engine, State};
use super::task::RunState;
use super::task_id::NOBODY;
use crate::Place;
use crate::domain::Domain;
use crate::kill;

impl Engine {
    /// Adds a machine to the run.
    pub(crate) fn new_machine(&self, name: String) -> Arc<Domain> {
        self.with(|s| {
            let machine = Arc::new(Domain::for_machine(s.machines.len() as u32, name));
            s.machines.push(machine.clone());
            machine
        })
    }

    /// The domain of the running task.
    pub(crate) fn current_domain(&self) -> Arc<Domain> {
        self.with(|s| {
            s.tasks.get(s.running as usize).map_or(&s.domain, |task| &task.domain).clone()
        })
    }

    /// Crashes the machine now. If one of its own threads calls this, the call does not return.
    pub(crate) fn crash(&self, machine: &Arc<Domain>, place: Place) {
        if self.with(|s| !s.ending && s.condemn(machine.clone()) && s.running != NOBODY) {
            self.with(|s| s.tasks[s.running as usize].place = place);
            // Return to the scheduler loop, which carries out the crash before it chooses the next
            // task.
            self.point(place);
        }
    }

    /// Drops a value that belonged to a crashed machine. A thread that is being unwound drops it,
    /// so that its destructors have no more effect than those of the machine's own threads.
    pub(crate) fn discard(&self, value: Box<dyn Any>, place: Place) {
        let body = Box::new(move || {
            let _dropped_while_unwinding = value;
            if let Some(engine) = current::get() {
                engine.with(|s| {
                    s.mark_running_as_unwinding();
                    s.attention = true;
                });
            }
            kill::die();
        });
        let domain = self.with(|s| s.domain.clone());
        self.spawn(domain, Some("discard".into()), place, body);
    }

    /// Carries out the pending crashes, from the scheduler loop: runs each machine's hooks, and
    /// then unwinds its threads.
    pub(crate) fn carry_out_crashes(&self) {
        while let Some(machine) = self.with(|s| s.crashes.pop()) {
            if self.with(|s| s.ending) {
                return;
            }
            let mut victims = Vec::new();
            self.with(|s| {
                for (index, task) in (0..).zip(&mut s.tasks) {
                    if Arc::ptr_eq(&task.domain, &machine) && task.state != RunState::Done {
                        task.killed = true;
                        victims.push(index);
                    }
                }
            });
            machine.run_hooks();
            victims.into_iter().for_each(|task| self.kill_task(task));
        }
    }
}

impl State {
    /// Asks the scheduler loop to carry out a crash of the machine. Returns `false` if it has
    /// crashed before.
    pub(crate) fn condemn(&mut self, machine: Arc<Domain>) -> bool {
        let is_new = machine.begin_crash();
        if is_new {
            self.crashes.push(machine);
            self.attention = true;
        }
        is_new
    }
}
