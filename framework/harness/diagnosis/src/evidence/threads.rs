//! Evidence about threads, which applies to any design: threads that have ended, are waiting, have
//! woken a handler, or time out.

use std::time::Duration;

use lab_messages::Party;
use lab_rules::seconds;
use lab_trace::{Call, Thread, WaitEnd, line_of};
use labrt_host::watch::ThreadReport;
use labrt_host::{Operation, Place};

use super::failed_run::FailedRun;
use super::steps::Line;
use super::text::span;
use crate::locks::{cycle, is_for_lock};

/// A thread that has waited for this long takes no part in the work.
const LONG: Duration = Duration::from_secs(2);

impl<'a> FailedRun<'a> {
    /// The threads that `make` has started in the last incarnation of `server`, with their numbers.
    fn threads_of_make(&self, server: Party) -> impl Iterator<Item = (u64, &'a Thread)> + use<'a> {
        let machine = self.trace.machine_of(server);
        let all = self.trace.threads.all.iter().map(|(number, thread)| (*number, thread));
        all.filter(move |(_, thread)| thread.is_of_make && thread.machine == machine)
    }

    /// Whether `thread` has ended without a successor. Some designs start a new thread for each
    /// term.
    fn is_gone(&self, number: u64, thread: &Thread) -> bool {
        let is_successor = |it: &Thread| {
            !it.is_of_make && (it.machine, it.spawned_at) == (thread.machine, thread.spawned_at)
        };
        self.failure.threads.iter().all(|it| it.number != number)
            && !self.trace.threads.all.values().any(is_successor)
    }

    /// Reports the first thread of `make` that has ended on a running server. Other threads often
    /// end because of the first, when their channel closes. The server that shows the violation,
    /// the `actor`, comes before the others.
    pub(super) fn add_ended_thread(&mut self, actor: Option<Party>) {
        let mut ended = Vec::new();
        for members in &self.findings.groups {
            for server in self.servers(members.group).into_iter().filter(|it| self.is_serving(*it))
            {
                for (number, thread) in self.threads_of_make(server) {
                    // A thread that has never waited was not a loop, so it was meant to end.
                    if self.is_gone(number, thread)
                        && thread.waited_since.is_some()
                        && let Some((place, at)) = thread.last_step
                    {
                        ended.push((Some(server) != actor, at, server, place, &thread.name));
                    }
                }
            }
        }
        let Some((_, at, server, place, name)) = ended.into_iter().min() else { return };
        let text = format!(
            "thread '{name}' of {} has ended; it was last seen at {}",
            self.name(server),
            seconds(at)
        );
        self.add_final_sentence(server, text, line_of(place));
        self.blame_line(
            "THREAD_ENDED",
            "if that thread must run as long as its server, look for a `return`, `break` or `?` that ends its loop",
        );
    }

    /// Reports a thread that holds a lock that others need, and has ended or is in a busy loop.
    pub(super) fn add_lost_lock(&mut self) {
        let threads = &self.failure.threads;
        let needed =
            || threads.iter().flat_map(|thread| &thread.waits).flat_map(|wait| &wait.needs_threads);
        let lost = threads.iter().find_map(|thread| {
            let wait = thread.waits.as_ref()?;
            let is_lost = matches!(wait.operation, Operation::Ended | Operation::Spin)
                && !thread.holds.is_empty()
                && needed().any(|it| *it == thread.number);
            is_lost.then_some((&thread.name, thread.machine.as_ref()?, wait))
        });
        if let Some((name, machine, wait)) = lost {
            let verb = wait.verb();
            let text =
                format!("thread '{name}' of {machine} holds a lock that another needs, and {verb}");
            self.add_final_sentence(Party::Test, text, line_of(wait.place));
        }
    }

    /// Focuses on the thread of a deadlock that waits for something other than a lock while it
    /// holds one. That thread has the bug, and the others only need its lock.
    pub(super) fn focus_on_holder(&mut self) {
        let mut waits = cycle(self.failure).into_iter();
        let holder = waits.find(|(thread, wait)| !thread.holds.is_empty() && !is_for_lock(wait));
        self.timeline.focus_on(holder.and_then(|(_, wait)| line_of(wait.place)));
    }

    /// Reports where the threads of `make` have long been waiting on a server that does not answer
    /// a client.
    pub(super) fn add_idle_threads(&mut self, server: Party) {
        let make_threads: Vec<u64> =
            self.threads_of_make(server).map(|(number, _)| number).collect();
        let mut idle = self.waiting_threads(server);
        idle.retain(|it| {
            make_threads.contains(&it.number)
                && it.waits.as_ref().is_some_and(|wait| wait.since + LONG < self.at)
        });
        self.add_waits_of(server, &idle);
    }

    /// Reports how the last wait of the handler of `call` ended. In a service, this leads into the
    /// apply loop.
    pub(super) fn add_end_of_wait(&mut self, call: &Call) {
        self.add_waker(call, |lock, _| lock);
    }

    /// Like `add_end_of_wait`, but at the first write of the step that woke the handler. That write
    /// applies the request.
    pub(super) fn add_application(&mut self, call: &Call) {
        self.add_waker(call, |lock, first_write| first_write.unwrap_or(lock));
    }

    fn add_waker(&mut self, call: &Call, choose: fn(Place, Option<Place>) -> Place) {
        let threads = &self.trace.threads.all;
        let name = self.name(call.to);
        match call.handler.and_then(|it| threads.get(&it)?.wait_end) {
            Some(WaitEnd::Woken(waker, at)) => {
                let text = format!(
                    "at {}, thread '{}' of {name} woke the handler of that request",
                    seconds(at),
                    threads[&waker.thread].name
                );
                // The waker may apply further entries at the same instant, so the count of sections
                // decides, not the time.
                let section = self.section_of_step(waker, at, waker.section_count);
                let first_write =
                    section.filter(|_| self.has_shown_state()).map(|it| self.section(it).place);
                let line =
                    self.line_in(section, Line::passed(line_of(choose(waker.place, first_write))));
                self.add_sentence(call.to, at, text, line);
            }
            Some(WaitEnd::Timeout(place, length)) => {
                let text =
                    format!("a wait of its handler on {name} ran out after {}", span(length));
                self.add_timeless_sentence(call.to, text, line_of(place));
            }
            None => {}
        }
    }

    /// If the failure depends on an unusual parameter, reports the timeouts that expire only with
    /// that value.
    pub(super) fn add_exceeded_timeouts(&mut self) {
        let Some(passed) = &self.trace.timeouts_if_passed else { return };
        for (place, here, there) in self.trace.threads.timeouts.unlike(passed) {
            let Some(line) = line_of(place) else { continue };
            let text = format!(
                "a timeout of {} ran out in {} of {} waits, and in {} of {} in the run that passes",
                span(here.length),
                here.timeout_count,
                here.count,
                there.timeout_count,
                there.count
            );
            self.add_final_sentence(Party::Test, text, Some(line));
        }
    }

    /// Reports where the threads of `party` wait. A party that does nothing has few threads.
    pub(super) fn add_waits(&mut self, party: Party) {
        self.add_waits_of(party, &self.waiting_threads(party));
    }

    fn add_waits_of(&mut self, party: Party, threads: &[&ThreadReport]) {
        const THREADS_MAX: usize = 3;
        let mut places = Vec::new();
        // A thread that sleeps or waits for a notification or a message may just be idle. Any other
        // waiting thread is blocked, and is reported first.
        let is_idle = |thread: &ThreadReport| {
            thread.holds.is_empty()
                && thread.waits.as_ref().is_some_and(|wait| {
                    Self::waits_for_news(wait.operation) || wait.operation == Operation::Sleep
                })
        };
        let mut threads = threads.to_vec();
        threads.sort_by_key(|thread| is_idle(thread));
        for thread in &threads {
            let Some(wait) = thread.waits.as_ref().filter(|it| !places.contains(&it.place)) else {
                continue;
            };
            places.push(wait.place);
            if places.len() <= THREADS_MAX {
                let verb = wait.verb();
                let since = seconds(wait.since);
                let text = format!(
                    "thread '{}' of {} {verb} since {since}",
                    thread.name,
                    self.name(party)
                );
                self.add_final_sentence(party, text, line_of(wait.place));
            }
        }
        if let Some(blocked) = threads.first().filter(|thread| !is_idle(thread)) {
            self.timeline.focus_on(blocked.waits.as_ref().and_then(|wait| line_of(wait.place)));
        }
    }

    /// Whether this wait ends only if another thread of the same server acts.
    pub(super) fn waits_for_news(operation: Operation) -> bool {
        matches!(operation, Operation::ConditionWait | Operation::Receive)
    }
}
