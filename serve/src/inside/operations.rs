//! The operations of a server's clerks. A clerk goes on trying after its client has given up.

use std::collections::BTreeMap;
use std::time::{Duration, Instant};

use serde::{Deserialize, Serialize};

/// How many operations are kept after their end.
const ENDED_MAX: usize = 16;

#[derive(Debug, Default)]
pub(super) struct Operations {
    count: u64,
    under_way: BTreeMap<u64, (String, Instant)>,
    /// In the order of their ends.
    ended: Vec<OperationView>,
}

#[derive(Clone, Debug, Serialize, Deserialize)]
pub(super) struct OperationView {
    number: u64,
    words: String,
    /// From its beginning to its end, or until now.
    millis: u64,
    /// `None` while it is under way.
    result: Option<String>,
}

impl OperationView {
    fn new(number: u64, text: String, time: Duration, result: Option<String>) -> Self {
        Self { number, words: text, millis: time.as_millis() as u64, result }
    }
}

impl Operations {
    /// Returns the number of the new operation.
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
