//! The record in which a battery process reports a completed run.

use std::time::Duration;

use lab_report::{Failure, Note, Verdict};
use serde::{Deserialize, Serialize};

use crate::coverage::Coverage;
use crate::{Order, Overload, Variables};

/// The longest record without a picture. The battery shortens a longer failure.
pub const RECORD_BYTES_MAX: usize = 256 * 1024;
/// A picture may add this many bytes.
const PICTURE_BYTES_MAX: usize = 4 << 20;
/// The watched variables may add this many bytes.
const VARIABLES_BYTES_MAX: usize = 15 << 20;
/// The coverage points may add this many bytes.
const COVERAGE_BYTES_MAX: usize = 1 << 20;
const NOTES_MAX: usize = 16;

/// The statistics that the last line of a test's output shows.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Figures {
    /// The length of the run on its own clock.
    pub time: Duration,
    /// The number of servers in the cluster.
    pub peer_count: u32,
    /// The number of RPCs, including those that were not delivered.
    pub rpc_count: u64,
    /// The bytes of their arguments and replies.
    pub byte_count: u64,
    /// The number of committed commands.
    pub command_count: u64,
}

/// The harness's report about a run.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct RunSummary {
    /// The result, as far as the harness knows it.
    pub outcome: Verdict,
    /// Why the run did not pass.
    pub failure: Option<Failure>,
    /// Whether a panic of the code under test ended the run before any check had failed.
    pub panicked: bool,
    /// Further facts for an instructor, such as risky uses of locks, or checks that were switched off.
    pub notes: Vec<Note>,
    /// The statistics of the run.
    pub figures: Figures,
    /// A hash of all events. The same seed gives the same hash. Only under the virtual clock.
    pub event_hash: Option<u64>,
    /// How overloaded the machine was. Only for runs under the real clock.
    pub lateness: Option<Overload>,
    /// The picture as JSON, if the order asked for it. The submission decides what it shows.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub picture: Option<String>,
    /// The watched variables of a failed trial, if the order asked for them.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub variables: Option<Variables>,
    /// The coverage points of a randomized run, if the order asked for them.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub coverage: Option<Coverage>,
}

impl RunSummary {
    /// The summary of a run that did not pass.
    pub fn not_passed(failure: Failure) -> Self {
        RunSummary { outcome: failure.outcome, failure: Some(failure), ..RunSummary::default() }
    }
}

/// The completion record. It proves that the harness itself saw the run to its end: the nonce
/// belongs to this run, and no other code knows it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Record {
    nonce: String,
    /// The run, as the harness saw it.
    #[serde(rename = "finding")]
    pub summary: RunSummary,
}

/// Why the grader does not believe a record.
#[derive(Debug, thiserror::Error)]
pub enum RecordError {
    /// The process ended before the harness was done.
    #[error("{0}")]
    Unfinished(String),
    /// The harness did not write this, or not in this run.
    #[error("{0}")]
    Forged(String),
}

impl Record {
    /// Makes the record that answers `order`. Shortens the failure and the notes to fit.
    pub fn answer(order: &Order, mut summary: RunSummary) -> Self {
        summary.failure.iter_mut().for_each(Failure::shorten);
        summary.notes.truncate(NOTES_MAX);
        summary.notes.iter_mut().for_each(Note::shorten);
        Record { nonce: order.nonce.clone(), summary }
    }

    /// The record as one line, for the pipe.
    pub fn to_line(&self) -> String {
        let mut line = serde_json::to_string(self).expect("strings and numbers are always JSON");
        line.push('\n');
        line
    }

    /// Reads everything that came through the pipe of the process with this `order`.
    ///
    /// There must be exactly one complete record, for this run. Anything else is an error. So if
    /// other code writes to the pipe, it can only spoil its own record.
    pub fn parse(bytes: &[u8], order: &Order) -> Result<Self, RecordError> {
        if bytes.is_empty() {
            return Err(RecordError::Unfinished("no completion record came".to_owned()));
        }
        let picture_bytes_max = if order.picture { PICTURE_BYTES_MAX } else { 0 };
        let variables_bytes_max = if order.variables { VARIABLES_BYTES_MAX } else { 0 };
        let coverage_bytes_max = if order.coverage { COVERAGE_BYTES_MAX } else { 0 };
        let more_bytes_max = picture_bytes_max + variables_bytes_max + coverage_bytes_max;
        if RECORD_BYTES_MAX + more_bytes_max < bytes.len() {
            return Err(RecordError::Forged(
                "the process wrote more than a record can have".to_owned(),
            ));
        }
        let Some(line_bytes) = bytes.iter().position(|byte| *byte == b'\n') else {
            let count = bytes.len();
            let why = format!("the completion record is incomplete: it ends after {count} bytes");
            return Err(RecordError::Unfinished(why));
        };
        let (line, rest) = bytes.split_at(line_bytes + 1);
        if !rest.is_empty() {
            return Err(RecordError::Forged(format!(
                "{} bytes follow the completion record",
                rest.len()
            )));
        }
        let record: Record = serde_json::from_slice(line).map_err(|error| {
            RecordError::Forged(format!("the process did not write a completion record: {error}"))
        })?;
        if record.nonce != order.nonce {
            let why = "the completion record does not carry this run's nonce";
            return Err(RecordError::Forged(why.to_owned()));
        }
        Ok(record)
    }
}
