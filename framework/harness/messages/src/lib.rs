//! Messages between servers, read by the field names of Figure 2 and Figure 13. The types of a
//! submission's messages do not matter, and neither do additional fields and methods.

#![forbid(unsafe_code)]

mod contents;
mod envelope;
mod fields;
mod figure2;
mod names;
mod numbering;
mod party;
mod pre_votes;
mod rpc;
mod template;
#[cfg(test)]
mod tests;
mod transit;
mod unreadable;

pub use contents::{cut, in_brief};
pub use envelope::{Envelope, Kind, request_term};
pub use fields::{Field, Fields, INDEX_LIMIT, Numbering, TERM_LIMIT};
pub use figure2::{
    AppendArgs, Command, Entry, EntryId, Reach, Reply, Request, SnapshotArgs, sender,
};
pub use party::{GroupIndex, Label, Members, Parties, Party, ServerId};
pub(crate) use pre_votes::PreVotes;
pub use rpc::Rpc;
pub use template::{
    Counter, Zeros, encoded, entries_of, extras_of, has_zero_based_index, is_complete,
    rewrite_entry, sample_entry, sequence,
};
pub use transit::Transit;
pub use unreadable::unreadable_value;
