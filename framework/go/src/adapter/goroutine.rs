//! Runs a goroutine on a lab thread, which is a thread of the simulator. Each request of the
//! goroutine becomes an operation of that thread. So the seed decides which goroutine runs, and the
//! lab's reports about threads show Go lines.

use std::sync::{Arc, LazyLock};
use std::time::Duration;

use labapi::Persister;
use labrt_host::wait::{self, Waiter};
use labrt_host::{
    Operation, Place, SourceLine, event, guest, moment, moment_after, point, thread, watch,
};

use super::process::{Process, engine};
use super::program::Program;
use crate::wasm::protocol::{
    Call, Goroutine, NEW_GOROUTINE, Notification, Request, Step, TIMERS, Values,
};

/// The shortest sleep, and the shortest time between two runs of the timers. Go allows both to be
/// late, and a loop that sleeps for nanoseconds would take hours to simulate.
const TIMER_RESOLUTION: Duration = Duration::from_millis(1);
/// The pauses of a busy loop grow by this much, up to the maximum.
const PAUSE_STEP: Duration = Duration::from_micros(200);
const PAUSE_MAX: Duration = Duration::from_millis(5);

/// The place that reports show for a goroutine that no line of the solution has started.
pub(super) static IN_LIBRARY: LazyLock<SourceLine> =
    LazyLock::new(|| SourceLine { file: "library/go".to_owned(), line: 0 });

/// The host's state of one goroutine.
#[derive(Default)]
struct Locals {
    /// The mutexes that the goroutine has locked and not unlocked, each with the line of the lock.
    held: Vec<(usize, Place)>,
    /// A pause of a busy loop that is postponed until the goroutine holds no lock.
    due_pause: Option<(Place, Duration)>,
}

impl Process {
    /// Starts a process on the caller's machine, and initialises its packages.
    pub(super) fn boot(persister: Arc<Persister>) -> Arc<Self> {
        let process = Self::new(persister);
        process.run(NEW_GOROUTINE, Values::default());
        process
    }

    /// Calls the solution in a new goroutine, on the calling thread.
    pub(super) fn call(self: &Arc<Self>, call: Call, mut arguments: Values) -> Values {
        arguments.numbers.insert(0, call as i64);
        self.run(NEW_GOROUTINE, arguments)
    }

    /// Runs `goroutine` on the calling thread until the goroutine ends, and returns its results.
    fn run(self: &Arc<Self>, mut goroutine: Goroutine, mut input: Values) -> Values {
        let mut locals = Locals::default();
        let origin = watch::position().expect("only a lab thread runs a goroutine").place;
        loop {
            let Some(mut step) = self.step(goroutine, input) else {
                // The engine ends this thread at its next scheduling point.
                point(origin);
                return Values::default();
            };
            goroutine = step.goroutine;
            self.set_alarm(step.next_timer);
            self.pass_on(std::mem::take(&mut step.notifications));
            if let Request::Exit = step.request {
                locals
                    .held
                    .iter()
                    .for_each(|(number, _)| self.mutex(*number).outlive_caller(engine()));
                return step.output;
            }
            input = self.serve(step.place.unwrap_or(origin), step, &mut locals);
        }
    }

    /// Performs the request that has ended `step`, and returns the input for the next step.
    fn serve(&self, place: Place, step: Step, Locals { held, due_pause }: &mut Locals) -> Values {
        let Step { request, goroutine, mut output, .. } = step;
        match request {
            Request::Idle | Request::Exit => unreachable!("a running goroutine has made a request"),
            Request::Park { operation, is_apply } => {
                wait::watch_wait(operation, place);
                while let Some(waiter) = self.waiter_for(goroutine) {
                    waiter.wait(operation, place, None, is_apply.then_some(&self.apply_receivers));
                }
            }
            Request::Sleep(time) => {
                wait::may_wait(Operation::Sleep, place);
                Waiter::new().wait(
                    Operation::Sleep,
                    place,
                    moment_after(time.max(TIMER_RESOLUTION)),
                    None,
                );
            }
            Request::Send { is_apply } => {
                point(place);
                // A send on the apply channel counts as a wait (rule L4) even if the service is
                // ready, because the service may be busy another time.
                if is_apply {
                    wait::watch_wait(Operation::Send, place);
                }
                wait::stall(place);
            }
            Request::Lock(number, operation) => {
                self.mutex(number).lock(engine(), operation, place);
                held.push((number, place));
            }
            Request::TryLock(number, operation) => {
                let has_it = self.mutex(number).try_lock(engine(), operation, place);
                held.extend(has_it.then_some((number, place)));
                return Values::new(&[has_it.into()], []);
            }
            Request::Unlock(number, operation) => {
                let mutex = self.mutex(number);
                let was_locked = mutex.unlock(engine(), operation);
                // Report the line of the lock. A deferred unlock would only show the last line of
                // its function.
                let own = held.iter().rposition(|(it, _)| *it == number);
                let locked_at = own.map_or(place, |position| held.remove(position).1);
                point(locked_at);
                mutex.yield_to_starving(engine(), locked_at);
                if held.is_empty()
                    && let Some((place, pause)) = due_pause.take()
                {
                    guest::spin(place, pause);
                }
                return Values::new(&[was_locked.into()], []);
            }
            Request::Spin(count) => {
                let pause = (PAUSE_STEP * count).min(PAUSE_MAX);
                // Postpone the pause while a lock is held. But if the previous pause is still
                // postponed, the loop never unlocks, so pause now.
                if held.is_empty() || due_pause.replace((place, pause)).is_some() {
                    guest::spin(place, pause);
                }
            }
            Request::Rpc(number) => {
                let handle = self.handles.lock().get(number).cloned();
                if let Some(handle) = handle {
                    return guest::at(place, || handle.call(self, output));
                }
            }
            Request::Save => {
                guest::at(place, || {
                    self.persister.save(&output.take_bytes(0), &output.take_bytes(1))
                });
            }
            Request::StaleReply => {
                Program::get().notes.lock().insert(format!(
                    "the reply at {place} keeps an old value in `{}`, because gob sends no zero; \
                     use an empty variable for each call",
                    output.take_text(0)
                ));
            }
            Request::Field => {
                if let Some((role, field)) = Program::get().spec.mapping.at(&output.take_text(0)) {
                    let codes = field.codes.iter().map(|code| code.value.to_string().into_bytes());
                    return Values::new(
                        &[field.offset, field.is_negated.into(), field.codes.len() as i64],
                        [role.wire_name().into()].into_iter().chain(codes),
                    );
                }
            }
        }
        Values::default()
    }

    /// Wakes and starts the threads of the goroutines that the caller's step has woken and started.
    fn pass_on(self: &Arc<Self>, mut notifications: Vec<Notification>) {
        // Spawns come last, because other threads may run at a spawn, and the trail must record
        // each wake-up before its effects.
        notifications.sort_by_key(|it| it.is_spawn && !it.is_by_timer);
        for notification in notifications {
            let process = self.clone();
            let Notification { goroutine, place, .. } = notification;
            if notification.is_by_timer {
                // Go runs due timers at each goroutine switch. The calling thread is not the cause,
                // so a separate event delivers the notification.
                event::after(Duration::ZERO, move || process.pass_on_from_timer(notification));
            } else if notification.is_spawn {
                let body = move || drop(process.run(goroutine, Values::default()));
                let name = place.and_then(|place| Program::get().goroutine_name(place));
                thread::spawn(name, place.unwrap_or(Place::Guest(&IN_LIBRARY)), body)
                    .expect("a run gives threads");
            } else {
                self.wake(goroutine);
            }
        }
    }

    fn pass_on_from_timer(
        self: &Arc<Self>,
        Notification { goroutine, is_spawn, place, .. }: Notification,
    ) {
        if !is_spawn {
            return self.wake(goroutine);
        }
        let process = self.clone();
        let body = move || drop(process.run(goroutine, Values::default()));
        self.machine.dispatch_at(
            "time.AfterFunc",
            place.unwrap_or(Place::Guest(&IN_LIBRARY)),
            body,
        );
    }

    /// Schedules an event for Go's next timer, unless one is scheduled for that moment or earlier.
    fn set_alarm(self: &Arc<Self>, next_timer: Option<u64>) {
        let Some(next_timer) = next_timer else { return };
        let mut alarm = self.alarm.lock();
        let due = next_timer.max(alarm.last + TIMER_RESOLUTION.as_nanos() as u64);
        if alarm.due.is_none_or(|set| due < set) {
            alarm.due = Some(due);
            let process = self.clone();
            event::after(Duration::from_nanos(due.saturating_sub(moment())), move || {
                process.run_timers(due)
            });
        }
    }

    /// Runs Go's timers when the alarm for `due` fires.
    fn run_timers(self: &Arc<Self>, due: u64) {
        // An earlier alarm may have replaced this one. Its event still fires, because events cannot
        // be cancelled.
        if self.alarm.lock().due.take_if(|set| *set == due).is_none() {
            return;
        }
        let Some(step) = self.step(TIMERS, Values::default()) else { return };
        self.alarm.lock().last = moment();
        self.set_alarm(step.next_timer);
        step.notifications.into_iter().for_each(|it| self.pass_on_from_timer(it));
    }
}
