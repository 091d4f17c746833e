//! Detects whether the messages of a submission number log entries from 0, instead of from 1 as the
//! harness does.
//!
//! Such a log needs a special value for "no entry": -1 or `None`. But a log that counts from 1 may
//! use such a value too. So the first request that names an entry decides, if only one numbering
//! fits it.

use std::collections::BTreeSet;
use std::sync::OnceLock;

use parking_lot::Mutex;

use crate::fields::{Field, Fields, Numbering, is_negative, unwrapped};

/// Learns the [`Numbering`] from the first requests of a run.
#[derive(Default)]
pub(crate) struct Detector {
    known: OnceLock<Numbering>,
    so_far: Mutex<Evidence>,
}

#[derive(Default)]
struct Evidence {
    likeliest: Numbering,
    /// The entry counts of the requests that started at the beginning of the log.
    lengths: BTreeSet<u64>,
}

impl Detector {
    pub(crate) fn numbering(&self) -> Numbering {
        self.known.get().copied().unwrap_or_else(|| self.so_far.lock().likeliest)
    }

    /// Learns from a request that a server sends. Its numbers must not be translated yet.
    pub(crate) fn learn(&self, request: &Fields<'_>) {
        if self.known.get().is_none()
            && let Some(numbering) = self.so_far.lock().add(request)
        {
            self.known.get_or_init(|| numbering);
        }
    }
}

impl Evidence {
    /// Adds a request to the evidence, and returns the numbering if this request decides it.
    fn add(&mut self, request: &Fields<'_>) -> Option<Numbering> {
        self.likeliest.last_log_index |= request.is_none(Field::LastLogIndex);
        self.likeliest.leader_commit |= request.is_none(Field::LeaderCommit);
        let entries = request.value(Field::Entries).and_then(|it| unwrapped(it).elements());
        let length = entries.map_or(0, Iterator::count) as u64;
        if length > 0 && request.is_none(Field::PrevLogIndex) {
            self.lengths.insert(length);
            self.likeliest.log = request.value(Field::PrevLogIndex).is_some_and(is_negative);
        }
        if self.lengths.is_empty() {
            return (length > 0).then(Numbering::default);
        }
        for (field, index) in self.named_indexes(request) {
            if let Some(log) = self.is_zero_based(field, index) {
                return Some(Numbering { log, ..self.likeliest });
            }
            self.likeliest.is_guess = true;
            if field == Field::PrevLogIndex {
                return Some(self.likeliest); // The lengths reveal nothing about later requests.
            }
        }
        None
    }

    /// The fields of a request that name an entry, and that may count from 0.
    fn named_indexes(&self, request: &Fields<'_>) -> Vec<(Field, u64)> {
        let has_term = |field| request.number(field).is_some_and(|term| term > 0);
        let fields = [
            (Field::PrevLogIndex, has_term(Field::PrevLogTerm)),
            (Field::LeaderCommit, self.likeliest.leader_commit),
            (Field::LastLogIndex, self.likeliest.last_log_index),
            (Field::LastIncludedIndex, has_term(Field::LastIncludedTerm)),
        ];
        let named = fields.into_iter().filter(|(field, can)| *can && !request.is_none(*field));
        named.filter_map(|(field, _)| Some((field, request.number(field)?))).collect()
    }

    /// Whether this index shows that the log counts from 0. `None` if it fits both numberings.
    fn is_zero_based(&self, field: Field, index: u64) -> Option<bool> {
        match field {
            _ if index == 0 => Some(true),
            // A leader continues after the last entry of an earlier request, and commits up to there.
            Field::PrevLogIndex | Field::LeaderCommit if !self.likeliest.is_guess => {
                let fits = self.lengths.contains(&index.saturating_add(1));
                (fits != self.lengths.contains(&index)).then_some(fits)
            }
            Field::LastIncludedIndex if self.lengths.last() == Some(&index) => Some(false),
            _ => None,
        }
    }
}

#[cfg(test)]
mod tests {
    use serde::Serialize;

    use super::*;
    use crate::{Zeros, encoded};

    #[derive(Serialize)]
    struct Append {
        prev_log_index: Option<i64>,
        prev_log_term: u64,
        entries: Vec<u32>,
        leader_commit: Option<i64>,
    }

    /// A leader sends two entries, and then a heartbeat that commits them. The arguments are the previous
    /// index and the commit index of both requests.
    #[track_caller]
    fn assert_read_and_written(first: [Option<i64>; 2], second: [i64; 2]) {
        let request = |[prev_log_index, leader_commit]: [_; 2], prev_log_term, entries| {
            encoded(&Append { prev_log_index, prev_log_term, entries, leader_commit })
        };
        let requests = [request(first, 0, vec![7, 8]), request(second.map(Some), 1, vec![])];
        let detector = Detector::default();
        requests.iter().for_each(|bytes| detector.learn(&Fields::parse(bytes)));
        assert!(!detector.numbering().is_guess(), "only one way to count fits");
        let mut zeros = Zeros::numbered(detector.numbering());
        requests.iter().for_each(|bytes| zeros.learn(bytes));
        for (bytes, index) in requests.iter().zip([0, 2]) {
            let fields = Fields::parse(bytes).numbered(detector.numbering());
            let both = [Field::PrevLogIndex, Field::LeaderCommit];
            assert_eq!(both.map(|field| fields.number(field)), [Some(index); 2]);
            assert_eq!(zeros.rewrite(bytes, &both.map(|field| (field, index)), None), *bytes);
        }
    }

    #[test]
    fn a_log_may_count_from_0() {
        assert_read_and_written([Some(-1); 2], [1, 1]);
        assert_read_and_written([None; 2], [1, 1]);
    }

    #[test]
    fn an_index_that_fits_both_ways_gives_only_a_guess() {
        let detector = Detector::default();
        for (prev, prev_log_term, entries) in
            [(-1, 0, vec![7]), (-1, 0, vec![7, 8]), (1, 1, vec![])]
        {
            let append =
                Append { prev_log_index: Some(prev), prev_log_term, entries, leader_commit: None };
            detector.learn(&Fields::parse(&encoded(&append)));
        }
        assert!(detector.numbering().is_guess(), "index 1 may end either request");
    }

    #[test]
    fn its_commit_index_may_be_a_count() {
        assert_read_and_written([Some(-1), Some(0)], [1, 2]);
    }

    #[test]
    fn a_log_that_counts_from_1_may_have_any_value_for_no_entry() {
        for none in [Some(0), Some(-1), None] {
            assert_read_and_written([none; 2], [2, 2]);
        }
    }
}
