//! Messages between servers, read by the field names of Figure 2 and Figure 13. The types of a
//! submission's messages do not matter.

mod contents;
mod envelope;
mod figure2;

pub use contents::{in_one_line, sequence, with_fields};
pub use envelope::{
    Kind, called, caller, is_of, is_request, kind, request_term, server_name, server_number,
};
pub(crate) use figure2::{
    AppendArgs, Command, Entry, Reply, Request, SnapshotArgs, is_pre_vote, sender,
};
pub use figure2::{EntryId, is_plain};
