//! Messages between servers, read by the field names of Figure 2 and Figure 13. The types of a
//! submission's messages do not matter.

mod contents;
mod envelope;
mod figure2;

pub use contents::{in_one_line, sequence, with_fields};
pub use envelope::{Envelope, Kind, request_term};
pub(crate) use figure2::{
    AppendArgs, Command, Entry, Reply, Request, SnapshotArgs, is_pre_vote, sender,
};
pub use figure2::{EntryId, is_plain};
