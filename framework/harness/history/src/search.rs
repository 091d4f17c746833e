//! The search for a linearization of one key's operations: the backtracking algorithm of Wing and
//! Gong, with Lowe's cache of visited configurations.

use std::collections::HashSet;

use crate::events::{Entry, Event, Events};
use crate::history::Operation;
use crate::kv::{KvState, Step, prepare, readable_states};
use crate::visited::{Visited, fingerprint};

/// The result of one call of `Search::run`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Progress {
    /// There is an order.
    Found,
    /// There is no order.
    Exhausted,
    /// Not known yet. The next call continues from here.
    Open,
}

/// A search that can stop after any step and continue later.
///
/// Each step tries one of the operations that were called before the next return. If none is legal,
/// the search backtracks. It never visits the same configuration twice: the same set of linearized
/// (*done*) operations, with the same state.
pub(crate) struct Search<'h> {
    pub(crate) operations: OfKey<'h>,
    steps: Vec<Step>,
    events: Events,
    /// The gets that returned a value, and so constrain the operations before them, in the order of
    /// their returns.
    awaited: Vec<usize>,
    /// The index in `awaited` of the first get that is not done.
    next_awaited: usize,
    /// Caches the last result of `starter_of`: an awaited get, and a put that could start its
    /// value.
    starter: Option<(usize, usize)>,
    is_done: Vec<bool>,
    /// The fingerprint of each operation's number.
    fingerprints: Vec<u128>,
    state: KvState,
    /// The fingerprint of the set of operations that are done.
    done: u128,
    path: Vec<Done>,
    cursor: Cursor,
    visited: Visited,
    /// See [`readable_states`]. Computing them costs about one step per byte read, so the search
    /// does that only after it has taken that many steps, which is rare.
    readable: Option<HashSet<KvState>>,
    bytes_read: u64,
    /// The latest return at which the search has hit a dead end so far.
    furthest: Option<Entry>,
    collect: Option<Collect>,
    pub(crate) steps_made: u64,
}

/// An operation on the current path, with the data needed to undo it.
struct Done {
    number: usize,
    before: KvState,
    /// The limit of the cursor, if the operation never returned.
    limit: Option<Entry>,
    /// Whether the operation is a read. Backtracking tries no other operation in a read's place.
    read: bool,
    next_awaited: usize,
}

/// The position from which the search tries operations next.
#[derive(Clone, Copy)]
struct Cursor {
    entry: Entry,
    /// The next return, once all candidates that returned have been tried. The cursor then visits
    /// the pending operations that were called before this return.
    limit: Option<Entry>,
}

/// The operations of one key.
pub(crate) type OfKey<'h> = Vec<&'h Operation>;

/// Collects the dead ends at the return `at`, one for each state, for the counterexample.
struct Collect {
    at: Entry,
    found: Vec<(KvState, Vec<usize>)>,
}

/// The maximum number of such dead ends.
const DEAD_ENDS_MAX: usize = 64;

impl<'h> Search<'h> {
    /// A search for an order of these operations. All must have the same key.
    pub(crate) fn new(operations: OfKey<'h>) -> Self {
        let steps = prepare(&operations);
        let events = Events::new(&operations);
        let has_read = |number: &usize| operations[*number].read().is_some();
        let mut awaited: Vec<usize> = (0..operations.len()).filter(has_read).collect();
        awaited.sort_unstable_by_key(|number| events.returned(*number));
        Self {
            readable: None,
            bytes_read: operations.iter().filter_map(|it| Some(it.read()?.len() as u64)).sum(),
            awaited,
            next_awaited: 0,
            starter: None,
            is_done: vec![false; operations.len()],
            fingerprints: (0..operations.len()).map(|number| fingerprint(&number)).collect(),
            operations,
            state: KvState::default(),
            cursor: Cursor { entry: events.first(), limit: None },
            steps,
            events,
            done: 0,
            path: Vec::new(),
            visited: Visited::default(),
            furthest: None,
            collect: None,
            steps_made: 0,
        }
    }

    /// Continues the search for at most `steps` steps. Each tries one operation. `room` is the
    /// number of configurations that may still be cached.
    pub(crate) fn run(&mut self, steps: u64, room: &mut usize) -> Progress {
        let end = self.steps_made.saturating_add(steps);
        loop {
            let first = self.events.first();
            if self.events.at(first) == Event::End {
                self.visited.clear(room);
                return Progress::Found;
            }
            match (self.events.at(self.cursor.entry), self.cursor.limit) {
                (Event::Call(number), limit)
                    if limit.is_none_or(|limit| self.cursor.entry < limit) =>
                {
                    if self.steps_made == end {
                        return Progress::Open;
                    }
                    self.steps_made += 1;
                    labrt_host::wait::report_progress();
                    self.attempt(number, room);
                }
                (Event::Return, None) => {
                    let limit = Some(self.cursor.entry);
                    self.cursor = Cursor { entry: self.events.first_pending(), limit };
                }
                (_, limit) => {
                    self.record_dead_end(limit);
                    let enough = |collect: &Collect| collect.found.len() == DEAD_ENDS_MAX;
                    if self.collect.as_ref().is_some_and(enough) || !self.take_back() {
                        self.visited.clear(room);
                        return Progress::Exhausted;
                    }
                }
            }
        }
    }

    /// After a failed search, the first operation that cannot be linearized: all operations that
    /// returned earlier can.
    pub(crate) fn blocked(&self) -> Option<usize> {
        self.events.operation(self.furthest?)
    }

    /// Searches again, for several orders with different states that get as far as the best one.
    pub(crate) fn dead_ends(&self, steps: u64, room: &mut usize) -> Vec<Vec<usize>> {
        let mut again = Self::new(self.operations.clone());
        again.collect = self.furthest.map(|at| Collect { at, found: Vec::new() });
        again.run(steps, room);
        let found = again.collect.map(|collect| collect.found).unwrap_or_default();
        found.into_iter().map(|(_, order)| order).collect()
    }

    fn attempt(&mut self, number: usize, room: &mut usize) {
        let Cursor { entry, limit } = self.cursor;
        self.cursor.entry = self.events.after(entry);
        let step = &self.steps[number];
        let Some(after) = step.apply(self.state) else { return };

        let read = step.is_read();
        let done = self.done ^ self.fingerprints[number];
        if !read {
            // Skip a pending write that changes nothing here. It stays available, because it may
            // change something later.
            let wasted = limit.is_some() && after == self.state;
            if wasted || self.leads_nowhere(number) || !self.visit(done, after, room) {
                return;
            }
        }
        let before = std::mem::replace(&mut self.state, after);
        self.path.push(Done { number, before, limit, read, next_awaited: self.next_awaited });
        self.done = done;
        self.is_done[number] = true;
        self.events.lift(number);
        while self.awaited().is_some_and(|number| self.is_done[number]) {
            self.next_awaited += 1;
        }
        self.cursor = Cursor { entry: self.events.first(), limit: None };
    }

    /// Records a configuration, and returns whether it is new. All states that no get can read
    /// count as one, so the order of overwritten appends does not matter.
    fn visit(&mut self, done: u128, state: KvState, room: &mut usize) -> bool {
        if self.readable.is_none() && self.bytes_read < self.steps_made {
            self.readable = Some(readable_states(&self.operations));
        }
        let matters =
            self.readable.as_ref().is_none_or(|it| it.contains(&state) || self.is_explaining());
        self.visited.insert(if matters { done ^ fingerprint(&state) } else { done }, room)
    }

    /// Whether the next get is the one that the counterexample is about. Pruning is off then, so
    /// that the report shows the real values, not only those that the get needs.
    fn is_explaining(&self) -> bool {
        let returned = || self.events.returned(self.awaited()?);
        self.collect.as_ref().is_some_and(|collect| Some(collect.at) == returned())
    }

    /// Backtracks: undoes the last write and the reads after it. A legal read never needs to be
    /// tried later. Returns whether there was a write to undo.
    fn take_back(&mut self) -> bool {
        while let Some(last) = self.path.pop() {
            self.events.unlift(last.number);
            self.is_done[last.number] = false;
            self.done ^= self.fingerprints[last.number];
            self.state = last.before;
            self.next_awaited = last.next_awaited;
            if !last.read {
                let entry = self.events.after(self.events.call(last.number));
                self.cursor = Cursor { entry, limit: last.limit };
                return true;
            }
        }
        false
    }

    /// The next get that constrains the operations before it.
    fn awaited(&self) -> Option<usize> {
        self.awaited.get(self.next_awaited).copied()
    }

    /// Lookahead: whether applying operation `number` now makes the next get's answer impossible.
    /// That answer must either extend the new state, or start with a put that was called before the
    /// get returned.
    fn leads_nowhere(&mut self, number: usize) -> bool {
        let Some(awaited) = self.awaited() else { return false };
        let Some(answer) = self.operations[awaited].read() else { return false };
        if self.is_explaining() || self.operations[number].input.keeps_to(self.state, answer) {
            return false;
        }
        let known = self.starter.filter(|(of, other)| *of == awaited && !self.is_done[*other]);
        if known.is_some_and(|(_, other)| other != number) {
            return false;
        }
        let starter = self.starter_of(awaited, answer, number);
        self.starter = starter.map(|other| (awaited, other)).or(self.starter);
        starter.is_none()
    }

    /// Finds a put other than `number` that is not done, starts `answer`, and was called before the
    /// get `awaited` returned.
    fn starter_of(&self, awaited: usize, answer: &str, number: usize) -> Option<usize> {
        let returned = self.events.returned(awaited)?;
        [self.events.first(), self.events.first_pending()].into_iter().find_map(|first| {
            let mut entry = first;
            while entry < returned {
                if let Event::Call(other) = self.events.at(entry)
                    && other != number
                    && self.operations[other].input.starts(answer)
                {
                    return Some(other);
                }
                entry = self.events.after(entry);
            }
            None
        })
    }

    /// Records a dead end at the return of the next get, or else at the next return.
    fn record_dead_end(&mut self, limit: Option<Entry>) {
        let awaited = self.awaited().and_then(|number| self.events.returned(number));
        self.furthest = self.furthest.max(awaited.or(limit));
        let Some(at) = limit else { return };
        if let Some(Collect { at: wanted, found }) = &mut self.collect
            && *wanted == at
            && found.iter().all(|(state, _)| *state != self.state)
        {
            let order = self.path.iter().map(|done| done.number).collect();
            found.push((self.state, order));
        }
    }
}
