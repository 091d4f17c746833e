//! Recorded requests of the submission. Scripted peers use them as templates for their own
//! requests.

use std::collections::BTreeMap;

use lab_messages::{
    Counter, EntryId, Field, Kind, Numbering, Zeros, encoded, entries_of, extras_of,
    has_zero_based_index, is_complete, rewrite_entry, sample_entry, sequence,
};
use lab_rules::applied::Command;
use labrpc::MethodName;

use crate::capability::Capability;
use crate::raft::cluster::Cluster;
use crate::raft::wiretap::{RecordedMessage, Wiretap};

/// The term and the command of an entry from a scripted peer.
pub type PlayedEntry = (u64, Command);

/// A method, and the bytes of its argument.
type ScriptedRequest = (MethodName, Vec<u8>);

/// One request of each kind that the test can read.
pub(crate) struct Samples {
    vote: Option<RecordedMessage>,
    append: Option<RecordedMessage>,
    snapshot: Option<RecordedMessage>,
    zeros: Zeros,
    counters: Vec<Counter>,
    has_zero_based_entries: bool,
}

impl Samples {
    /// Picks the samples from `wiretap`. `None` if the submission has sent no vote request or no
    /// entry that can be copied.
    pub(crate) fn collect(cluster: &Cluster, wiretap: &Wiretap, subject: usize) -> Option<Self> {
        let all = wiretap.requests(|request| request.from.is_some());
        let numbering = cluster.directory.numbering();
        let mut zeros = Zeros::numbered(numbering);
        all.iter().for_each(|request| zeros.learn(&request.bytes));
        // Classify the requests again: only once there is a leader is it clear which earlier
        // requests were pre-votes.
        let kind = |it: &RecordedMessage| {
            let pre_votes = cluster.directory.pre_votes(cluster.id());
            Kind::from_request(&pre_votes.read(it.method.method, &it.fields()))
        };
        let best = |wanted: Kind| {
            let fits = |it: &&RecordedMessage| {
                let has_entry = wanted != Kind::AppendEntries || sample_entry(&it.bytes).is_some();
                it.kind == wanted && kind(it) == Some(wanted) && is_complete(&it.bytes) && has_entry
            };
            // An additional field may name the receiver, so a request to the subject is best.
            all.iter().filter(fits).max_by_key(|it| it.to == subject).cloned()
        };
        let mut vote = None;
        if cluster.supports(Capability::VoteFields) {
            vote = Some(best(Kind::RequestVote)?);
        }
        let mut append = None;
        let mut has_zero_based_entries = false;
        if cluster.supports(Capability::AppendFields) {
            let sample = best(Kind::AppendEntries)?;
            has_zero_based_entries = entries_of(&sample.bytes, numbering)?
                .all(|(index, entry)| has_zero_based_index(entry, index));
            append = Some(sample);
        }
        let counters = counters_of(&all, numbering).unwrap_or_default();
        Some(Self {
            vote,
            append,
            snapshot: best(Kind::InstallSnapshot),
            zeros,
            counters,
            has_zero_based_entries,
        })
    }

    /// The names of the additional fields of an entry.
    pub(crate) fn entry_extras(&self) -> Vec<&str> {
        let entry = self.append.as_ref().and_then(|sample| sample_entry(&sample.bytes));
        entry.into_iter().flat_map(extras_of).map(|it| it.0).collect()
    }

    /// Whether an AppendEntries or its entries have additional fields.
    pub(crate) fn has_extras(&self) -> bool {
        self.has_extras_in(Kind::AppendEntries) || !self.entry_extras().is_empty()
    }

    /// Whether a vote request or a heartbeat has additional fields.
    pub(crate) fn has_extras_in(&self, kind: Kind) -> bool {
        self.vote.iter().chain(&self.append).any(|it| it.kind == kind && it.has_extras())
    }

    pub(crate) fn vote(
        &self,
        term: u64,
        candidate: usize,
        last: EntryId,
    ) -> Option<ScriptedRequest> {
        let vote = self.vote.as_ref()?;
        let numbers = [
            (Field::Term, term),
            (Field::CandidateId, candidate as u64),
            (Field::LastLogIndex, last.index),
            // Each entry of a candidate is older than its candidacy.
            (Field::LastLogTerm, last.term.min(term.saturating_sub(1))),
        ];
        Some((vote.method, self.zeros.rewrite(&vote.bytes, &numbers, None)))
    }

    pub(crate) fn append(
        &self,
        term: u64,
        leader: usize,
        prev: EntryId,
        entries: &[PlayedEntry],
        commit: u64,
    ) -> Option<ScriptedRequest> {
        let append = self.append.as_ref()?;
        let sample = sample_entry(&append.bytes)?;
        let entries = (prev.index + 1..).zip(entries);
        let entries: Vec<_> = entries
            .map(|(index, (term, command))| {
                let id = EntryId { index, term: *term };
                rewrite_entry(sample, id, command, &self.counters, self.has_zero_based_entries)
            })
            .collect();
        let numbers = [
            (Field::Term, term),
            (Field::LeaderId, leader as u64),
            (Field::PrevLogIndex, prev.index),
            (Field::PrevLogTerm, prev.term),
            (Field::LeaderCommit, commit),
        ];
        let entries = Some((Field::Entries, sequence(&entries)));
        Some((append.method, self.zeros.rewrite(&append.bytes, &numbers, entries)))
    }

    pub(crate) fn snapshot(
        &self,
        term: u64,
        leader: usize,
        last: EntryId,
        data: &[u8],
    ) -> Option<ScriptedRequest> {
        let sample = self.snapshot.as_ref()?;
        let numbers = [
            (Field::Term, term),
            (Field::LeaderId, leader as u64),
            (Field::LastIncludedIndex, last.index),
            (Field::LastIncludedTerm, last.term),
        ];
        Some((
            sample.method,
            self.zeros.rewrite(&sample.bytes, &numbers, Some((Field::Data, encoded(data)))),
        ))
    }
}

/// Finds the additional fields that grow by one with each entry, from the last two entries in
/// `requests`.
fn counters_of(requests: &[RecordedMessage], numbering: Numbering) -> Option<Vec<Counter>> {
    let mut log = BTreeMap::new();
    log.extend(requests.iter().filter_map(|it| entries_of(&it.bytes, numbering)).flatten());
    let (index, last) = log.pop_last()?;
    Some(Counter::all_of(*log.get(&(index - 1))?, last, index))
}
