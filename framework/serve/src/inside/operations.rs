//! The operations of a server's clerks. A clerk keeps retrying after its HTTP client has given up.

use std::collections::BTreeMap;
use std::time::{SystemTime, UNIX_EPOCH};

use serde::{Deserialize, Serialize};

/// How many operations are kept after their end.
const ENDED_MAX: usize = 16;

#[derive(Debug, Default)]
pub(super) struct Operations {
    count: u64,
    under_way: BTreeMap<u64, (Vec<String>, SystemTime)>,
    /// The finished operations, in the order in which they finished.
    ended: Vec<OperationView>,
}

#[derive(Clone, Debug, Serialize, Deserialize)]
pub(super) struct OperationView {
    number: u64,
    /// The name of the operation, its key and its value.
    words: Vec<String>,
    /// When it ended, or else began, in microseconds since 1970. The servers of a cluster run on one
    /// machine, so this orders their operations.
    at_us: u64,
    /// The duration of the operation, so far if it is still in flight.
    millis: u64,
    /// The result, or `None` while the operation is in flight.
    result: Option<String>,
}

impl OperationView {
    fn new(number: u64, words: Vec<String>, began: SystemTime, result: Option<String>) -> Self {
        let at = if result.is_some() { SystemTime::now() } else { began };
        let at_us = at.duration_since(UNIX_EPOCH).unwrap_or_default().as_micros() as u64;
        let millis = began.elapsed().unwrap_or_default().as_millis() as u64;
        Self { number, words, at_us, millis, result }
    }
}

impl Operations {
    /// Records the start of an operation, and returns its number.
    pub(super) fn begin(&mut self, words: Vec<String>) -> u64 {
        self.count += 1;
        self.under_way.insert(self.count, (words, SystemTime::now()));
        self.count
    }

    pub(super) fn end(&mut self, number: u64, result: String) {
        let Some((words, began)) = self.under_way.remove(&number) else { return };
        self.ended.push(OperationView::new(number, words, began, Some(result)));
        self.ended.drain(..self.ended.len().saturating_sub(ENDED_MAX));
    }

    pub(super) fn views(&self) -> Vec<OperationView> {
        let under_way = self.under_way.iter().map(|(number, (words, began))| {
            OperationView::new(*number, words.clone(), *began, None)
        });
        self.ended.iter().cloned().chain(under_way).collect()
    }
}
