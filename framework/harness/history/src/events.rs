//! The calls and returns of one key, in order of time. They are kept in two doubly linked lists,
//! from which the search removes operations, and to which it restores them when it backtracks.

use std::time::Duration;

use crate::history::{Action, Operation};

/// A node of a list. Nodes are numbered in order of time.
pub(crate) type Entry = u32;

/// Calls and returns in order of time. One list has the operations that returned. The other has
/// those that never returned, because an order may leave them out.
///
/// [`lift`](Self::lift) removes the entries of an operation. The last removed operation must be
/// restored first.
#[derive(Debug)]
pub(crate) struct Events {
    /// The links of each entry, followed by those of the two list heads. Each list is circular. A
    /// removed entry keeps its links, so that it can be restored.
    next: Vec<Entry>,
    previous: Vec<Entry>,
    /// The meaning of each entry: twice the number of the operation, plus one for a return.
    what: Vec<u32>,
    /// The call and the return of each operation. If it never returned, both are its call.
    by_operation: Vec<(Entry, Entry)>,
}

/// The meaning of an entry.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Event {
    Call(usize),
    Return,
    /// The end of the list.
    End,
}

impl Events {
    /// Builds the lists for these operations. At the same instant, calls come before returns, so
    /// the operations count as concurrent.
    ///
    /// A get that never returned does not matter, and is in no list.
    pub(crate) fn new(operations: &[&Operation]) -> Self {
        let mut events: Vec<(Duration, bool, usize)> = Vec::with_capacity(2 * operations.len());
        for (number, operation) in operations.iter().enumerate() {
            if operation.returned.is_some() || operation.input.action != Action::Get {
                events.push((operation.call, false, number));
                events.extend(operation.returned.map(|returned| (returned, true, number)));
            }
        }
        events.sort_unstable();

        let length = events.len();
        let returned_head = length as Entry;
        let heads = [returned_head, returned_head + 1];
        let mut lists = Self {
            next: vec![0; length + 2],
            previous: vec![0; length + 2],
            what: Vec::with_capacity(length),
            by_operation: vec![(0, 0); operations.len()],
        };
        let mut tails = heads;
        for (entry, (_, is_return, number)) in events.into_iter().enumerate() {
            let entry = entry as Entry;
            lists.what.push(2 * number as u32 + u32::from(is_return));
            let places = &mut lists.by_operation[number];
            *places = if is_return { (places.0, entry) } else { (entry, entry) };
            let tail = &mut tails[usize::from(operations[number].returned.is_none())];
            lists.join(*tail, entry);
            *tail = entry;
        }
        for (head, tail) in heads.into_iter().zip(tails) {
            lists.join(tail, head);
        }
        lists
    }

    /// The first event of the operations that returned.
    pub(crate) fn first(&self) -> Entry {
        self.next[self.what.len()]
    }

    /// The first call of the operations that never returned.
    pub(crate) fn first_pending(&self) -> Entry {
        self.next[self.what.len() + 1]
    }

    pub(crate) fn after(&self, entry: Entry) -> Entry {
        self.next[entry as usize]
    }

    pub(crate) fn at(&self, entry: Entry) -> Event {
        match self.what.get(entry as usize) {
            None => Event::End,
            Some(what) if what & 1 == 1 => Event::Return,
            Some(what) => Event::Call((what / 2) as usize),
        }
    }

    /// The operation of this call or return.
    pub(crate) fn operation(&self, entry: Entry) -> Option<usize> {
        self.what.get(entry as usize).map(|what| (what / 2) as usize)
    }

    /// The position of an operation's call.
    pub(crate) fn call(&self, number: usize) -> Entry {
        self.by_operation[number].0
    }

    /// Removes the entries of an operation. A pending operation has only one entry, and unlinking
    /// it twice is harmless.
    pub(crate) fn lift(&mut self, number: usize) {
        let (call, returned) = self.by_operation[number];
        for entry in [call, returned] {
            self.join(self.previous[entry as usize], self.next[entry as usize]);
        }
    }

    /// Restores the entries of an operation, which must be the most recently removed one.
    pub(crate) fn unlift(&mut self, number: usize) {
        let (call, returned) = self.by_operation[number];
        for entry in [returned, call] {
            self.join(self.previous[entry as usize], entry);
            self.join(entry, self.next[entry as usize]);
        }
    }

    fn join(&mut self, left: Entry, right: Entry) {
        self.next[left as usize] = right;
        self.previous[right as usize] = left;
    }

    /// The position of an operation's return, if it returned.
    pub(crate) fn returned(&self, number: usize) -> Option<Entry> {
        let (call, returned) = self.by_operation[number];
        (returned != call).then_some(returned)
    }
}
