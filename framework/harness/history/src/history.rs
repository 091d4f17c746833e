//! The operations of clients, with their times.

use std::time::Duration;

/// A request of a clerk.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct KvInput {
    /// Operations on different keys do not affect each other. So the search checks each key alone,
    /// which makes long histories possible (P-compositionality).
    pub key: String,
    /// The action on the value of the key.
    pub action: Action,
}

/// The kinds of requests.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Action {
    /// Reads the value. A key without a value reads as the empty string.
    Get,
    /// Replaces the value with this one.
    Put(String),
    /// Appends these bytes to the value.
    Append(String),
}

impl KvInput {
    /// A get.
    pub fn get(key: impl Into<String>) -> Self {
        Self { key: key.into(), action: Action::Get }
    }

    /// A put.
    pub fn put(key: impl Into<String>, value: impl Into<String>) -> Self {
        Self { key: key.into(), action: Action::Put(value.into()) }
    }

    /// An append.
    pub fn append(key: impl Into<String>, value: impl Into<String>) -> Self {
        Self { key: key.into(), action: Action::Append(value.into()) }
    }
}

/// One operation of one client, as the client saw it.
#[derive(Clone, Debug)]
pub struct Operation {
    /// The client's number, which only reports use. A client may have several operations at the
    /// same time.
    pub client: usize,
    /// When it was called.
    pub call: Duration,
    /// When it returned. `None` means never. Then it may have taken effect at any time after its
    /// call, or not at all.
    pub returned: Option<Duration>,
    /// The request.
    pub input: KvInput,
    /// The value that a get has read. `None` accepts any value. The checker ignores the output of
    /// other operations, and of a get that never returned.
    pub output: Option<String>,
}

impl Operation {
    /// The value that it has read, if it is a get that returned with one.
    pub(crate) fn read(&self) -> Option<&str> {
        let is_get = self.input.action == Action::Get;
        if is_get && self.returned.is_some() { self.output.as_deref() } else { None }
    }
}

/// Operations of any number of clients, in any order.
///
/// An operation is before another one if it returned before the other was called. If one returns at
/// the moment at which the other is called, they count as concurrent. So [`call`](Self::call) and
/// [`end`](Self::end) give each event a different time.
#[derive(Clone, Debug, Default)]
pub struct History {
    operations: Vec<Operation>,
    /// The last timestamp that was assigned.
    last: Option<Duration>,
}

impl History {
    /// Records the call of an operation by `client`, and returns its number. Call this before the
    /// operation starts. All clients must measure `now` from the same origin.
    pub fn call(&mut self, client: usize, input: KvInput, now: Duration) -> usize {
        let call = self.next_time(now);
        self.operations.push(Operation { client, call, returned: None, input, output: None });
        self.operations.len() - 1
    }

    /// Records the return of operation `number`, with the `output` of a get. Call this after the
    /// operation has returned.
    pub fn end(&mut self, number: usize, output: Option<String>, now: Duration) {
        let returned = Some(self.next_time(now));
        let operation = &mut self.operations[number];
        operation.returned = returned;
        operation.output = output;
    }

    fn next_time(&mut self, now: Duration) -> Duration {
        let after_last = self.last.map(|last| last + Duration::from_nanos(1));
        *self.last.insert(after_last.map_or(now, |earliest| earliest.max(now)))
    }

    /// The operations, in the order in which they were added.
    pub fn operations(&self) -> &[Operation] {
        &self.operations
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn events_at_one_moment_keep_their_order() {
        let mut history = History::default();
        let first = history.call(0, KvInput::get("first"), Duration::from_millis(5));
        history.end(first, None, Duration::from_millis(5));
        history.call(0, KvInput::get("second"), Duration::from_millis(5));
        let [first, second] = history.operations() else { panic!("two operations were noted") };
        assert!(first.call < first.returned.expect("the first has returned"), "{first:?}");
        assert!(first.returned.expect("it has") < second.call, "{first:?} precedes {second:?}");
        assert_eq!(second.returned, None, "the second has not returned");
    }
}
