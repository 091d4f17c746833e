//! The search for an order of one key's operations. It is the algorithm of Wing and Gong, with
//! Lowe's memory of visited states.

use std::collections::HashSet;

use crate::events::{Entry, Event, Events};
use crate::history::Operation;
use crate::kv::{KvState, Step, prepare, readable_states};
use crate::visited::{Visited, fingerprint};

/// The result of one part of the search.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Progress {
    /// There is an order.
    Found,
    /// There is no order.
    Exhausted,
    /// Not known yet. The next part continues from here.
    Open,
}

/// A search that can stop after any step and continue later.
///
/// Each step applies one of the operations that were called before the next return. If no such
/// operation fits, the search takes the last one back. It never visits the same configuration
/// twice: the same operations done, with the same state.
pub(crate) struct Search<'h> {
    pub(crate) operations: OfKey<'h>,
    steps: Vec<Step>,
    events: Events,
    /// The reads that restrict the operations before them, in the order in which they returned.
    awaited: Vec<usize>,
    /// The place in `awaited` of the first read that is not done.
    next_awaited: usize,
    /// The last pair that was found: one of those reads, and an operation that could start its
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
    /// See [`readable_states`]. They cost about a step for each byte that was read. So the search
    /// computes them only after it has made that many steps, which is rare.
    readable: Option<HashSet<KvState>>,
    bytes_read: u64,
    /// The furthest return that no order could reach so far.
    furthest: Option<Entry>,
    collect: Option<Collect>,
    pub(crate) steps_made: u64,
}

/// An operation that was done.
struct Done {
    number: usize,
    before: KvState,
    /// The limit of the cursor, if the operation never returned.
    limit: Option<Entry>,
    /// Whether it is a read. Then no other operation needs to be tried in its place.
    read: bool,
    next_awaited: usize,
}

/// The position from which the search tries operations next.
#[derive(Clone, Copy)]
struct Cursor {
    entry: Entry,
    /// Set after all operations that returned were tried. Next come the operations that never
    /// returned, and were called before this return.
    limit: Option<Entry>,
}

/// The operations of one key.
pub(crate) type OfKey<'h> = Vec<&'h Operation>;

/// Dead ends at the same return, with different states.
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

    /// Takes at most `steps` steps. Each tries one operation.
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
                    self.note_dead_end(limit);
                    let enough = |collect: &Collect| collect.found.len() == DEAD_ENDS_MAX;
                    if self.collect.as_ref().is_some_and(enough) || !self.take_back() {
                        self.visited.clear(room);
                        return Progress::Exhausted;
                    }
                }
            }
        }
    }

    /// After the search has found no order: the operation whose return no order could reach,
    /// although all earlier ones fit.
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
            // This operation never returned and changes nothing here, but it may change something
            // later.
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

    /// Returns whether the configuration is new. All states that no get can read count as one, so
    /// the order of overwritten appends does not matter.
    fn visit(&mut self, done: u128, state: KvState, room: &mut usize) -> bool {
        if self.readable.is_none() && self.bytes_read < self.steps_made {
            self.readable = Some(readable_states(&self.operations));
        }
        let matters =
            self.readable.as_ref().is_none_or(|it| it.contains(&state) || self.is_explaining());
        self.visited.is_new(if matters { done ^ fingerprint(&state) } else { done }, room)
    }

    /// Whether the next read is the one to explain. An explanation shows the real values, not those
    /// that the read needs.
    fn is_explaining(&self) -> bool {
        let returned = || self.events.returned(self.awaited()?);
        self.collect.as_ref().is_some_and(|collect| Some(collect.at) == returned())
    }

    /// Takes back the last operation and the reads after it. A possible read never has to come
    /// later. Returns whether there was an operation.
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

    /// The next read that restricts the operations before it.
    fn awaited(&self) -> Option<usize> {
        self.awaited.get(self.next_awaited).copied()
    }

    /// Whether the next read cannot get its answer if this operation is done now. The answer must
    /// either continue the current state, or start with an operation that was called in time.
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

    /// An operation other than `number` that is not done yet, and that was called in time to start
    /// the value of the read `awaited`.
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

    /// Notes the operation that no order can reach: the next read, or else the next return.
    fn note_dead_end(&mut self, limit: Option<Entry>) {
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
