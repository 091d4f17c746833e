//! The scheduler loop: it fires timers, crashes machines, chooses the next task, and enters its
//! stack.

use std::time::Duration;

use super::lifecycle::task_main;
use super::stack::{Carrier, Resume};
use super::stack_memory;
use super::state::{Engine, STEP_COST_NANOS, State};
use super::task::RunState;
use super::task_id::{NOBODY, Wake};
use super::timers::Effect;
use crate::run_error::RunErrorKind;
use crate::seconds::Seconds;

impl Engine {
    /// Fires timers and crashes machines, then chooses the next task. `None` if the main task has
    /// ended or the run has failed.
    pub(super) fn next_task(&self) -> Option<u32> {
        loop {
            if self.with(|s| !s.crashes.is_empty()) {
                self.carry_out_crashes();
            }
            if self.with(|s| s.ending || s.tasks[0].state == RunState::Done) {
                return None;
            }
            match self.with(|s| s.timers.pop_due(s.now)) {
                Some(Effect::Wake(waiter)) => drop(self.with(|s| s.wake(waiter, Wake::TimedOut))),
                Some(Effect::Action(action)) => action(),
                Some(Effect::ConfirmCycle(waiter)) => self.with(|s| s.confirm_cycle(waiter)),
                Some(Effect::CheckNotification(wait)) => {
                    self.with(|s| s.look_for_a_notification(wait))
                }
                None => {
                    if let Some(task) = self.with(|s| s.pick()) {
                        return Some(task);
                    }
                }
            }
        }
    }

    /// Enters a task's stack. Returns when the task leaves it.
    pub(crate) fn enter(&self, index: u32, resume: Resume) {
        let carrier = self.with(|s| {
            s.running = index;
            let task = &mut s.tasks[index as usize];
            task.state = RunState::Running;
            let killed = task.killed;
            let carrier = task.carrier.take();
            s.attention = s.ending || killed;
            if s.ending {
                s.record_step();
            } else {
                s.enter_step();
            }
            carrier
        });
        let mut carrier = match carrier.map_or_else(|| self.free_carrier(), Ok) {
            Ok(carrier) => carrier,
            Err(refusal) => {
                drop(self.with(|s| s.tasks[index as usize].body.take()));
                self.with(|s| {
                    let message = format!(
                        "the system refused another stack ({refusal}) with {} lab threads alive",
                        s.live
                    );
                    s.fail(RunErrorKind::TooManyThreads, message, None);
                    s.finish_task(index);
                    s.running = NOBODY;
                });
                return;
            }
        };
        let over = carrier.resume(resume);
        let hook = self.with(|s| {
            s.running = NOBODY;
            if let Some(last_step) = &s.last_step {
                last_step.record_end_of_turn();
            }
            s.after_turns.take()
        });
        if let Some(mut hook) = hook {
            let machine = self.with(|s| s.tasks[index as usize].domain.machine.clone());
            hook(machine.as_deref());
            self.with(|s| s.after_turns = Some(hook));
        }
        self.with(|s| {
            if over {
                s.finish_task(index);
                s.idle_carriers.push(carrier);
            } else {
                s.tasks[index as usize].carrier = Some(carrier);
            }
        });
    }

    /// Returns an idle or a new coroutine, for a task that begins.
    fn free_carrier(&self) -> std::io::Result<Box<Carrier>> {
        if let Some(idle) = self.with(|s| s.idle_carriers.pop()) {
            return Ok(idle);
        }
        Ok(Carrier::new(self.with(|s| s.stacks.take())?, task_main))
    }

    /// Ends a task now, on its own stack. If the task does not end, leaks it.
    pub(crate) fn kill_task(&self, index: u32) {
        if self.with(|s| s.tasks[index as usize].state == RunState::Done) {
            return;
        }
        let never_started = self.with(|s| {
            let task = &mut s.tasks[index as usize];
            task.killed = true;
            task.generation += 1;
            if task.state == RunState::Runnable {
                s.runnable.retain(|runnable| *runnable != index);
                if s.chosen == Some(index) {
                    s.chosen = None;
                }
            }
            let body = s.tasks[index as usize].body.take()?;
            s.finish_task(index);
            Some(body)
        });
        if let Some(body) = never_started {
            self.with(|s| s.burying = true);
            drop(body);
            self.with(|s| s.burying = false);
            return;
        }
        self.pulse.beat();
        self.enter(index, Resume::Kill);
        let left_over = self.with(|s| {
            let task = &mut s.tasks[index as usize];
            if task.state == RunState::Done {
                return None;
            }
            let carrier = task.carrier.take();
            s.report.leaked += 1;
            s.finish_task(index);
            carrier
        });
        if let Some(carrier) = left_over {
            carrier.abandon();
        }
    }

    /// Ends all tasks that are left, in a fixed order.
    pub(crate) fn end_all_tasks(&self) {
        self.with(|s| {
            s.ending = true;
            s.attention = true;
        });
        // Unwinding starts no tasks, because `spawn` has no effect now.
        for index in 0..self.with(|s| s.tasks.len()) {
            self.kill_task(index as u32);
        }
        drop(self.with(|s| std::mem::take(&mut s.timers)));
        for machine in self.with(|s| s.machines.clone()) {
            drop(machine.take_hooks());
        }
        for mut carrier in self.with(|s| std::mem::take(&mut s.idle_carriers)) {
            carrier.resume(Resume::Kill); // it has no task, so it ends
            stack_memory::keep(carrier.into_stack());
        }
    }
}

impl State {
    /// The next task to run. If none can run, lets time pass until the next timer.
    fn pick(&mut self) -> Option<u32> {
        let limit = self.config.limits.virtual_time;
        if limit < Duration::from_nanos(self.now) {
            let message =
                format!("the run is still going on after {} of virtual time", Seconds(limit));
            self.fail(RunErrorKind::VirtualTimeLimit, message, None);
            return None;
        }
        if self.chosen.is_some() {
            return self.chosen.take();
        }
        if !self.runnable.is_empty() {
            return Some(self.take_a_runnable());
        }
        let mut timers = std::mem::take(&mut self.timers);
        let next = timers.next_live(|waiter| self.still_waits(waiter));
        self.timers = timers;
        match next {
            Some(at) => {
                if self.now < at {
                    self.busy_watch.record_pause(self.report.steps);
                }
                let limit_nanos = u64::try_from(limit.as_nanos()).unwrap_or(u64::MAX);
                // Don't go beyond the limit: the report shows the state at the limit.
                self.now = self.now.max(at.min(limit_nanos.saturating_add(1)));
            }
            None => {
                // Nothing can happen any more.
                let message = "every thread waits for another one".to_owned();
                self.now += STEP_COST_NANOS;
                self.fail(RunErrorKind::NobodyCanRun, message, None);
            }
        }
        None
    }
}
