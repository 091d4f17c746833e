//! Classifies a request by how it compares with the receiver's term and log. The history generator
//! favours the rare classes.

use std::cmp::Ordering;

use crate::history::{Leader, Request, common_length, entry_at};

/// The comparisons that Figure 2 and Figure 13 make between a request and the state of its receiver.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Fit {
    Vote {
        term: Ordering,
        last_term: Ordering,
        last_index: Ordering,
    },
    /// A request from a leader whose term is lower than the receiver's.
    Stale,
    Entries {
        is_snapshot: bool,
        is_new_term: bool,
        /// Whether the log has the entry before the request's first one (`has_prev`), and the
        /// request's last one (`has_last`).
        has_prev: bool,
        has_last: bool,
        /// The request's last index, compared with the log's.
        last_index: Ordering,
        /// The leader's term compared with the receiver's, at the first index where their logs
        /// differ.
        conflict: Option<Ordering>,
    },
}

impl Fit {
    /// Classifies `request` for a receiver that is in `term` and has `log`.
    pub(crate) fn new(request: Request, leaders: &[Leader], term: u64, log: &[u64]) -> Self {
        let (leader, prev, last) = match request {
            Request::Vote { term: asked, last, .. } => {
                let own = entry_at(log, log.len());
                return Self::Vote {
                    term: asked.cmp(&term),
                    last_term: last.term.cmp(&own.term),
                    last_index: last.index.cmp(&own.index),
                };
            }
            Request::Append { leader, prev, last, .. } => (&leaders[leader], prev, last),
            Request::Snapshot { leader, last } => (&leaders[leader], 0, last),
        };
        if leader.term < term {
            return Self::Stale;
        }
        let common = common_length(&leader.log, log);
        Self::Entries {
            is_snapshot: matches!(request, Request::Snapshot { .. }),
            is_new_term: term < leader.term,
            has_prev: prev <= common,
            has_last: last <= common,
            last_index: last.cmp(&log.len()),
            conflict: leader.log.get(common).zip(log.get(common)).map(|(sent, own)| sent.cmp(own)),
        }
    }

    pub(crate) fn removes_entries(self) -> bool {
        matches!(self, Self::Entries { has_prev: true, has_last: false, conflict: Some(_), .. })
    }
}
