//! Messages between servers, read by the field names of Figure 2 and Figure 13. The types of a
//! submission's messages do not matter, and neither do additional fields and methods.

mod contents;
mod envelope;
mod fields;
mod figure2;
mod names;
mod pre_votes;
mod rpc;
mod template;
#[cfg(test)]
mod tests;
mod transit;

pub(crate) use contents::{in_brief, in_one_line};
pub use envelope::{Envelope, Kind, request_term};
pub use fields::Field;
pub(crate) use fields::{Fields, INDEX_LIMIT, TERM_LIMIT};
pub use figure2::EntryId;
pub(crate) use figure2::{AppendArgs, Command, Entry, Reach, Reply, Request, SnapshotArgs, sender};
pub(crate) use pre_votes::PreVotes;
pub(crate) use rpc::Rpc;
pub use template::Zeros;
pub(crate) use template::{
    Counter, encoded, entries_of, extras_of, is_complete, rewrite_entry, sample_entry, sequence,
};
pub(crate) use transit::Transit;
