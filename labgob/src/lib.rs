//! The lab's codec: turns values into bytes and back, through serde.
//!
//! RPC arguments, RPC replies, saved state and snapshots are all labgob bytes. So two servers never
//! share memory by accident.
//!
//! * [`Encoder`] and [`Decoder`] put several values into one buffer. Servers use them for the state
//!   that they save. Each value is preceded by the name of its type.
//! * [`to_bytes`] and [`from_bytes`] are for one value whose type both sides know: a message, a
//!   command, a snapshot. Each of the two pairs can read what the other one wrote.
//! * [`Value`] reads a message by the names of its fields, without its type.
//!
//! ```
//! # fn main() -> Result<(), Box<dyn std::error::Error>> {
//! let current_term: u64 = 3;
//! let voted_for: Option<usize> = Some(1);
//!
//! let mut encoder = labgob::Encoder::new();
//! encoder.encode(&current_term)?;
//! encoder.encode(&voted_for)?;
//! let bytes = encoder.finish();
//!
//! let mut decoder = labgob::Decoder::new(&bytes);
//! assert_eq!(decoder.decode::<u64>()?, 3);
//! assert_eq!(decoder.decode::<Option<usize>>()?, Some(1));
//! decoder.finish()?; // all values have been read
//!
//! // The same two values, read in the wrong order:
//! let error = labgob::Decoder::new(&bytes).decode::<Option<usize>>().unwrap_err();
//! assert_eq!(
//!     error.to_string(),
//!     "value 1 was saved as `u64` and read as `Option<usize>`: \
//!      read the same types in the same order"
//! );
//! # Ok(())
//! # }
//! ```
//!
//! # What labgob promises
//!
//! * A decoded value is equal to the encoded one, with these exceptions. `Some(None)` and
//!   `Some(())` become `None`, and a field with `#[serde(skip)]` becomes its default. An
//!   `untagged` enum becomes its first variant that fits.
//! * serde cannot read a `u128` or an `i128` below `tag`, `flatten` or `untagged`.
//! * labgob cannot notice two values of the same shape in swapped order, such as a term and an
//!   index. Put values that belong together into one struct.
//! * Equal values give equal bytes, except that a `HashMap` or a `HashSet` has no fixed order.
//! * Bytes from another source give an error, never a panic. labgob allocates no memory for
//!   elements that the bytes cannot contain.
//!
//! Each value is encoded as MessagePack.

// Only `byte::as_slice` is exempt.
#![deny(unsafe_code)]

mod buffered;
mod byte;
mod decode_error;
mod decoder;
mod encode_error;
mod encoder;
mod identifier;
mod item;
mod locate;
mod output;
mod parts;
mod serializer;
mod type_name;
mod type_tag;
mod value;

pub use decode_error::{DecodeError, DecodeErrorKind};
pub use decoder::{Decoder, from_bytes};
pub use encode_error::{EncodeError, EncodeErrorKind};
pub use encoder::{Encoder, to_bytes};
pub use item::MAX_DEPTH;
pub use parts::{Elements, Fields};
pub use value::Value;
