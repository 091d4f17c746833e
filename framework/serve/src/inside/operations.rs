//! The operations of a server's clerks. A clerk keeps retrying after its HTTP client has given up.

use std::collections::BTreeMap;
use std::time::{Duration, Instant};

use serde::{Deserialize, Serialize};

/// How many operations are kept after their end.
const ENDED_MAX: usize = 16;

#[derive(Debug, Default)]
pub(super) struct Operations {
    count: u64,
    under_way: BTreeMap<u64, (String, Instant)>,
    /// The finished operations, in the order in which they finished.
    ended: Vec<OperationView>,
}

#[derive(Clone, Debug, Serialize, Deserialize)]
pub(super) struct OperationView {
    number: u64,
    words: String,
    /// The duration of the operation, so far if it is still in flight.
    millis: u64,
    /// The result, or `None` while the operation is in flight.
    result: Option<String>,
}

impl OperationView {
    fn new(number: u64, text: String, time: Duration, result: Option<String>) -> Self {
        Self { number, words: text, millis: time.as_millis() as u64, result }
    }
}

impl Operations {
    /// Records the start of an operation, and returns its number.
    pub(super) fn begin(&mut self, text: String) -> u64 {
        self.count += 1;
        self.under_way.insert(self.count, (text, Instant::now()));
        self.count
    }

    pub(super) fn end(&mut self, number: u64, result: String) {
        let Some((text, began)) = self.under_way.remove(&number) else { return };
        self.ended.push(OperationView::new(number, text, began.elapsed(), Some(result)));
        self.ended.drain(..self.ended.len().saturating_sub(ENDED_MAX));
    }

    pub(super) fn views(&self) -> Vec<OperationView> {
        let under_way = self.under_way.iter().map(|(number, (text, began))| {
            OperationView::new(*number, text.clone(), began.elapsed(), None)
        });
        self.ended.iter().cloned().chain(under_way).collect()
    }
}
