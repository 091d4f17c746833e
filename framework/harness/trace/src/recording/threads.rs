//! Reads the runtime's journal: the reason why each thread runs, and the lines that it has passed.

use std::collections::BTreeMap;
use std::time::Duration;

use lab_report::places::{are_of_one_crate, is_submission_file};
use labrt_host::watch::{Action, JournalEntry, Position};
use labrt_host::{Operation, Place};
use smallvec::SmallVec;

use super::timeouts::Timeouts;
use crate::trigger::Trigger;

/// The number of lines that are kept for a thread. The first few show which function it began in.
const PLACES_MAX: usize = 4;

/// A thread at one moment.
#[derive(Clone, Copy, Debug)]
pub struct Context {
    /// The number of the thread.
    pub thread: u64,
    /// The line that it has reached.
    pub place: Place,
    /// The reason why it runs.
    pub trigger: Trigger,
    /// The number of critical sections that had begun. It orders sections that have the same time.
    pub section_count: usize,
}

/// The way in which a wait for a channel or a condition has ended.
#[derive(Clone, Copy, Debug)]
pub enum WaitEnd {
    /// The thread in the context woke the waiter at this time. The context's `place` is the last
    /// lock that this thread took in its own crate.
    Woken(Context, Duration),
    /// The wait at this line timed out after this duration.
    Timeout(Place, Duration),
}

/// The state of one thread, as the journal shows it.
pub struct Thread {
    /// Its name, as in reports.
    pub name: String,
    /// The number of its machine.
    pub machine: Option<u32>,
    /// The line that spawned the thread.
    pub spawned_at: Place,
    /// Whether `make` spawned the thread. Such a thread usually runs as long as its server.
    pub is_of_make: bool,
    /// Whether the test spawned the thread, to call a method.
    pub is_of_test: bool,
    /// The reason why it runs.
    pub trigger: Trigger,
    /// For a thread of `make`: its last line in the crate that spawned it, and when it was there.
    pub last_step: Option<(Place, Duration)>,
    /// The beginning of its last wait.
    pub waited_since: Option<Duration>,
    /// The line of its last wait for a channel or a condition.
    pub waited_at: Option<Place>,
    /// The end of its last wait for a channel or a condition.
    pub wait_end: Option<WaitEnd>,
    /// For a thread of `make`: its last lock in the crate that spawned it.
    own_lock: Option<Place>,
    /// The first lines at which it took a lock, waited or woke another thread.
    pub places: SmallVec<Place, PLACES_MAX>,
    /// The time of its first lock.
    pub first_lock: Option<Duration>,
    /// Its last lock, unless it has waited or sent on a channel since.
    last_lock: Option<Place>,
    /// The index of its last RPC.
    calling: Option<usize>,
    /// Whether that RPC has returned, and the thread's next line is not known yet.
    is_resuming: bool,
    /// The thread that sent the last message that this thread received from a channel.
    pub(crate) sender: Option<Context>,
}

/// A gap between two critical sections: a thread took a lock twice without a wait, and another
/// thread on its machine took one in between.
pub struct Gap {
    /// The time of the second lock.
    pub at: Duration,
    /// The machine of both threads.
    pub machine: u32,
    /// The thread that was overtaken.
    pub thread: u64,
    /// The line of its first lock.
    pub first: Place,
    /// The line of its second lock.
    pub second: Place,
    /// The line at which the other thread took its lock.
    pub other: Place,
}

#[derive(Default)]
pub struct Threads {
    pub all: BTreeMap<u64, Thread>,
    pub gaps: Vec<Gap>,
    pub timeouts: Timeouts,
    pub(crate) section_count: usize,
    /// The thread that last took a lock on each machine.
    lockers: BTreeMap<u32, Position>,
    /// The index and the method of the call that is arriving. The next thread to start is its
    /// handler.
    pub(crate) arriving: Option<(usize, &'static str)>,
}

/// A fact about a call from a journal entry: its handler thread, or the line at which its caller
/// resumed.
pub(crate) enum News {
    Handler(usize, u64),
    Resumed(usize, Place),
}

impl Thread {
    /// Whether `make` spawned this thread, and `place` is in the crate that spawned it.
    fn is_at_home(&self, place: Place) -> bool {
        self.is_of_make && are_of_one_crate(self.spawned_at.file(), place.file())
    }
}

impl Threads {
    pub(crate) fn context(&self, position: Position) -> Option<Context> {
        let Position { thread, place, .. } = position;
        let trigger = self.all.get(&thread)?.trigger;
        Some(Context { thread, place, trigger, section_count: self.section_count })
    }

    /// Like `context`, but at the thread's last lock in its own crate. For a service that calls its Raft,
    /// that is a line of the service.
    pub(crate) fn context_at_home(&self, position: Position) -> Option<Context> {
        let place = self.all.get(&position.thread)?.own_lock.unwrap_or(position.place);
        Some(Context { place, ..self.context(position)? })
    }

    pub(crate) fn begins_call(&mut self, thread: u64, call: usize) {
        if let Some(thread) = self.all.get_mut(&thread) {
            thread.calling = Some(call);
        }
    }

    pub(crate) fn ends_call(&mut self, thread: u64) {
        if let Some(thread) = self.all.get_mut(&thread)
            && let Some(call) = thread.calling
        {
            thread.trigger = Trigger::Reply(call);
            thread.is_resuming = true;
            thread.last_lock = None;
        }
    }

    pub(crate) fn read(&mut self, entry: &JournalEntry) -> Option<News> {
        match &entry.action {
            Action::Spawns(new, name) => return self.spawns(entry.by, *new, name),
            Action::Locks => self.locks(entry.by?, entry.at),
            Action::Waits(operation) if is_delay(*operation) => {}
            Action::Waits(operation) => self.waits(entry.by?, *operation, entry.at),
            Action::Wakes(_, operation) | Action::TimesOut(_, operation)
                if is_delay(*operation) =>
            {
                return None;
            }
            Action::Wakes(woken, Operation::Rpc) => {
                self.ends_call(woken.thread);
                return None;
            }
            Action::Wakes(woken, operation) => match entry.by {
                Some(by) => self.wakes(by, *woken, *operation, entry.at),
                None => self.times_out(*woken, *operation, entry.at),
            },
            Action::TimesOut(woken, operation) => {
                self.times_out(*woken, *operation, entry.at);
                return None;
            }
            Action::Watches(..) | Action::Logs { .. } => return None,
        }
        self.passes(entry.by?, entry.at)
    }

    fn waits(&mut self, by: Position, operation: Operation, at: Duration) {
        let Some(thread) = self.all.get_mut(&by.thread) else { return };
        thread.last_lock = None;
        thread.waited_since = Some(at);
        if is_for_news(operation) {
            thread.waited_at = Some(by.place);
            self.timeouts.begins(by.place);
        }
    }

    fn passes(&mut self, position: Position, at: Duration) -> Option<News> {
        let thread = self.all.get_mut(&position.thread)?;
        if thread.is_at_home(position.place) {
            thread.last_step = Some((position.place, at));
        }
        if thread.places.len() < PLACES_MAX && !thread.places.contains(&position.place) {
            thread.places.push(position.place);
        }
        let is_resuming = std::mem::take(&mut thread.is_resuming);
        is_resuming.then_some(News::Resumed(thread.calling?, position.place))
    }

    fn spawns(&mut self, by: Option<Position>, new: Position, name: &str) -> Option<News> {
        let handles = self.arriving.take().filter(|(_, method)| *method == name);
        let parent = by.filter(|by| by.machine == new.machine).and_then(|by| self.context(by));
        let trigger = match (handles, parent) {
            (Some((call, _)), _) => Trigger::Request(call),
            (None, Some(parent)) => parent.trigger,
            (None, None) => Trigger::Test(new.thread),
        };
        let thread = Thread {
            name: name.to_owned(),
            machine: new.machine,
            spawned_at: new.place,
            is_of_make: parent.is_some_and(|it| self.all[&it.thread].name == "make"),
            is_of_test: trigger == Trigger::Test(new.thread)
                && !is_submission_file(new.place.file()),
            last_step: None,
            waited_since: None,
            waited_at: None,
            wait_end: None,
            own_lock: None,
            trigger,
            places: SmallVec::new(),
            first_lock: None,
            last_lock: None,
            calling: None,
            is_resuming: false,
            sender: None,
        };
        self.all.insert(new.thread, thread);
        handles.map(|(call, _)| News::Handler(call, new.thread))
    }

    fn locks(&mut self, by: Position, at: Duration) {
        let (Some(machine), Some(thread)) = (by.machine, self.all.get_mut(&by.thread)) else {
            return;
        };
        thread.first_lock.get_or_insert(at);
        if thread.is_at_home(by.place) {
            thread.own_lock = Some(by.place);
        }
        let other = self.lockers.insert(machine, by).filter(|other| other.thread != by.thread);
        if let (Some(first), Some(other)) = (thread.last_lock.replace(by.place), other) {
            let second = by.place;
            let other = other.place;
            self.gaps.push(Gap { at, machine, thread: by.thread, first, second, other });
        }
    }

    fn wakes(&mut self, by: Position, woken: Position, operation: Operation, at: Duration) {
        // If a blocked sender is woken, the message goes the other way: to the receiver that woke
        // it.
        let (from, to) = if operation == Operation::Send { (woken, by) } else { (by, woken) };
        if from.machine != to.machine {
            return;
        }
        let Some(context) = self.context(from) else { return };
        let is_channel = matches!(operation, Operation::Send | Operation::Receive);
        let waker = self.context_at_home(from).unwrap_or(context);
        if let Some(receiver) = self.all.get_mut(&to.thread) {
            receiver.wait_end = Some(WaitEnd::Woken(waker, at));
            receiver.trigger = context.trigger;
            receiver.sender = is_channel.then_some(context);
        }
        if is_channel && let Some(sender) = self.all.get_mut(&from.thread) {
            sender.last_lock = None;
        }
    }

    fn times_out(&mut self, woken: Position, operation: Operation, at: Duration) {
        let Some(thread) = self.all.get_mut(&woken.thread) else { return };
        thread.trigger = Trigger::Timer(woken.place, at);
        if is_for_news(operation)
            && let Some(since) = thread.waited_since
        {
            thread.wait_end = Some(WaitEnd::Timeout(woken.place, at - since));
            self.timeouts.runs_out(woken.place, at - since);
        }
    }
}

/// Whether such a wait only delays a thread, which then goes on with the same work.
fn is_delay(operation: Operation) -> bool {
    matches!(operation, Operation::Lock | Operation::Read | Operation::Write | Operation::Stall)
}

/// Whether such a wait is for another thread, so that reaching its deadline is a timeout and not a
/// sleep.
fn is_for_news(operation: Operation) -> bool {
    matches!(operation, Operation::ConditionWait | Operation::Receive | Operation::Send)
}
