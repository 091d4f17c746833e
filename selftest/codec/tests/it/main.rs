//! The promises of labgob to servers that save and send, and to the battery that reads their
//! messages.
#![allow(missing_docs, unreachable_pub)]

mod buffered;
mod common;
mod errors;
mod fields;
mod round_trip;
mod saved_values;
mod wrong_bytes;
