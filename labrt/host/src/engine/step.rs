//! Scheduling points and waits. A task returns to the scheduler loop in one of two ways,
//! [`Engine::point`] and [`Engine::block`], and goes on with its next turn.

use std::time::Duration;

use super::panics;
use super::policy::below;
use super::stack::{self, Resume};
use super::state::{Engine, State};
use super::task::{Needs, RunState, Wait};
use super::task_id::{NOBODY, TaskWait, Wake};
use super::timers::Effect;
use crate::Place;
use crate::journal::Action;
use crate::kill;
use crate::operation::Operation;
use crate::run_error::RunErrorKind;

/// If a killed thread's clean-up code does this many operations, it counts as an endless loop.
const INERT_OPERATIONS_MAX: u32 = 100_000;

/// The effect of a scheduling point on the running code.
enum Decision {
    /// Its operation has no effect.
    Inert,
    /// It is unwound.
    Die,
    /// It never runs again.
    Freeze,
    /// It gives its turn to the loop.
    Leave,
    /// It goes on.
    Stay,
}

impl Engine {
    /// A scheduling point: another task may run here, time passes, and a machine may crash. Returns
    /// `false` if the running task is being unwound, or if none is running; then the caller's
    /// operation must have no effect.
    pub fn point(&self, place: Place) -> bool {
        let leaves = self.with(|s| {
            if s.attention || s.running == NOBODY {
                return None;
            }
            let running = s.running as usize;
            s.tasks[running].place = place;
            s.step();
            if s.attention || s.timers.next_due <= s.now {
                return None;
            }
            Some(s.preempt())
        });
        match leaves {
            Some(false) => true,
            Some(true) => self.leave(),
            None => self.point_slowly(),
        }
    }

    /// The slow path of `point`: no task is running, a timer is due, or `State::attention` is set.
    #[cold]
    fn point_slowly(&self) -> bool {
        match self.with(State::decide_slowly) {
            Decision::Inert => false,
            Decision::Die => kill::die(),
            Decision::Freeze => self.freeze(),
            Decision::Stay => true,
            Decision::Leave => self.leave(),
        }
    }

    /// Makes the task wait until somebody wakes it, or until `deadline_nanos`. The caller must have
    /// stored the task's next [`TaskWait`] where others can wake it.
    pub(crate) fn block(
        &self,
        operation: Operation,
        needs: Needs,
        place: Place,
        deadline_nanos: Option<u64>,
    ) -> Wake {
        match self.wait_for_turn(operation, needs, place, deadline_nanos) {
            Resume::Run => self.end_wait(),
            Resume::Kill => kill::die(),
        }
    }

    /// Like [`Engine::block`] without a deadline, for a wait that may fail. If the task is killed
    /// in this wait, it gets `None`, and runs to its next operation before it is unwound. Most
    /// tasks then only return, which costs much less than unwinding them.
    pub(crate) fn block_or_give_up(&self, operation: Operation, place: Place) -> Option<Wake> {
        match self.wait_for_turn(operation, Needs::Anybody, place, None) {
            Resume::Run => Some(self.end_wait()),
            Resume::Kill => {
                self.with(|s| s.tasks[s.running as usize].spared = true);
                None
            }
        }
    }

    /// Blocks the running task, and returns when it gets its next turn. A task that must not wait
    /// is unwound or frozen instead.
    fn wait_for_turn(
        &self,
        operation: Operation,
        needs: Needs,
        place: Place,
        deadline_nanos: Option<u64>,
    ) -> Resume {
        let inert = self.with(|s| {
            // A task that unwinds from its own panic cannot switch either.
            let panics = s.attention && s.running_panics() && panics::is_unwinding() == Some(true);
            if s.ending || s.undisturbed || panics || s.running_is_killed() {
                return true;
            }
            let running = s.running;
            s.tasks[running as usize].place = place;
            s.step();
            if s.journal.is_some() {
                s.write(s.position(), Action::Waits(operation));
            }
            let since_nanos = s.now;
            let task = &mut s.tasks[running as usize];
            task.generation += 1;
            task.state = RunState::Blocked;
            task.wait = Some(Wait { operation, since_nanos, needs, came_true: None });
            task.has_deadline = deadline_nanos.is_some();
            let generation = task.generation;
            if let Some(deadline) = deadline_nanos {
                s.timers.arm(deadline, Effect::Wake(TaskWait { task: running, generation }));
            }
            match needs {
                Needs::Anybody => {}
                Needs::Task(other) if s.tasks[other as usize].state != RunState::Blocked => {}
                _ => s.look_for_a_cycle(running),
            }
            false
        });
        if inert {
            if self.with(|s| s.undisturbed) {
                kill::die();
            }
            if panics::is_unwinding() != Some(true) {
                self.point_slowly();
            }
            self.stopped_in_panic();
            self.freeze();
        }
        stack::suspend()
    }

    fn end_wait(&self) -> Wake {
        self.with(|s| {
            let running = s.running as usize;
            s.tasks[running].wait = None;
            s.tasks[running].wake
        })
    }

    /// A scheduling point at which another task runs, if one can.
    pub fn yield_now(&self, place: Place) {
        if !self.point(place) {
            return;
        }
        let others = self.with(|s| {
            if s.runnable.is_empty() || s.attention {
                return false;
            }
            // First choose one of the others, so that a loop that yields lets them run.
            let chosen = s.take_a_runnable();
            s.give_way_to(chosen);
            true
        });
        if others {
            self.leave();
        }
    }

    /// Makes the task wait for `duration`.
    #[inline(always)] // see `kill::die`
    pub(crate) fn sleep(&self, duration: Duration, place: Place) {
        if !self.point(place) {
            self.freeze();
        }
        self.watch_wait(Operation::Sleep, place);
        self.block(Operation::Sleep, Needs::Anybody, place, self.moment_after(duration));
    }

    /// The moment `duration` from now, if it fits a `u64`.
    fn moment_after(&self, duration: Duration) -> Option<u64> {
        self.now_nanos().checked_add(u64::try_from(duration.as_nanos()).ok()?)
    }

    /// Ends the run with a failure of the host, and the running task with it.
    pub(crate) fn fail_and_unwind(&self, message: String) -> ! {
        self.with(|s| s.fail(RunErrorKind::Host, message, None));
        if std::thread::panicking() {
            self.freeze(); // a second unwinding would end the process
        }
        kill::die()
    }

    /// Runs `action` after `delay`, outside every task.
    pub fn after(&self, delay: Duration, action: Box<dyn FnOnce()>) {
        let at = self.moment_after(delay).unwrap_or(u64::MAX);
        if !self.with(|s| s.ending) {
            self.with(|s| s.timers.arm(at, Effect::Action(action)));
        }
    }

    /// Gives the turn to the loop. Returns with the next turn, or unwinds if the task was killed.
    fn leave(&self) -> bool {
        match stack::suspend() {
            Resume::Run => true,
            Resume::Kill => kill::die(),
        }
    }

    /// Suspends the running task forever, because it can neither go on nor be unwound.
    pub(crate) fn freeze(&self) -> ! {
        panics::record_freeze();
        self.with(|s| {
            if let Some(task) = s.tasks.get_mut(s.running as usize) {
                task.killed = true;
                task.state = RunState::Blocked;
                // If the stack is abandoned, the objects that the task waited for may go with it.
                task.wait = None;
                task.generation += 1;
            }
        });
        loop {
            stack::suspend();
        }
    }
}

impl State {
    /// Decides the slow path of a scheduling point. The first row that fits counts:
    ///
    /// | the running code | decision |
    /// |---|---|
    /// | is `undisturbed` | `Stay` |
    /// | belongs to no task | `Inert` |
    /// | is killed, or the run is `ending` | see [`State::decide_for_dying_task`] |
    /// | unwinds from its own panic | `Stay`, because nothing switches while unwinding |
    /// | has a timer due or a crash pending | `Leave`, because only the loop carries those out |
    /// | anything else | the policy decides |
    fn decide_slowly(&mut self) -> Decision {
        if self.undisturbed {
            return Decision::Stay;
        }
        if self.running == NOBODY {
            return Decision::Inert;
        }
        if self.ending || self.running_is_killed() {
            return self.decide_for_dying_task();
        }
        let running = self.running;
        if self.running_panics() {
            match panics::is_unwinding() {
                Some(true) => return Decision::Stay,
                // The program caught its own panic, so the run ignores it.
                Some(false) => self.tasks[running as usize].panics.clear(),
                // The task may be unwinding. std's count is already wrong, so switching makes it no
                // worse.
                None => {}
            }
            self.attention = !self.crashes.is_empty();
        }
        if self.crashes.is_empty() && self.now < self.timers.next_due {
            return if self.preempt() { Decision::Leave } else { Decision::Stay };
        }
        self.tasks[running as usize].state = RunState::Runnable;
        if self.interruptions.are_none() {
            self.chosen = Some(running);
        } else {
            self.runnable.push(running);
        }
        Decision::Leave
    }

    /// | the task | decision |
    /// |---|---|
    /// | is unwinding | `Inert`, or `Freeze` if its clean-up never ends |
    /// | has caught the kill, and went on | `Freeze` |
    /// | is `spared`, or ran when the run ended | `Die` |
    fn decide_for_dying_task(&mut self) -> Decision {
        let task = &mut self.tasks[self.running as usize];
        task.inert_operations += 1;
        let is_kill_thrown = task.killed && !task.spared;
        // If std cannot tell, a task counts as unwinding once its kill is thrown.
        if panics::is_unwinding().unwrap_or(is_kill_thrown) {
            let is_endless = task.inert_operations >= INERT_OPERATIONS_MAX;
            return if is_endless { Decision::Freeze } else { Decision::Inert };
        }
        if is_kill_thrown {
            return Decision::Freeze;
        }
        self.mark_running_as_unwinding();
        Decision::Die
    }

    /// Takes a random runnable task. There must be at least one.
    pub(crate) fn take_a_runnable(&mut self) -> u32 {
        let next = match self.runnable.len() {
            1 => 0,
            count => below(&mut self.rng, count),
        };
        self.runnable.swap_remove(next)
    }

    /// Whether the running task must leave its stack here. If so, it is runnable again.
    fn preempt(&mut self) -> bool {
        let others = self.runnable.len();
        let Some(next) = self.interruptions.next(self.running, others, &mut self.rng) else {
            return false;
        };
        let chosen = self.runnable.swap_remove(next);
        self.give_way_to(chosen);
        true
    }

    fn give_way_to(&mut self, chosen: u32) {
        self.tasks[self.running as usize].state = RunState::Runnable;
        self.runnable.push(self.running);
        self.chosen = Some(chosen);
    }
}
