//! Lists and finds the things that lab code must not use.
//!
//! The grader refuses a submission for these things, and the battery warns of them:
//!
//! * [`FORBIDDEN`] lists the parts of the standard library that servers could share.
//! * [`find_hole`] finds the known bugs of the compiler that give safe code all memory.

mod forbidden;
mod holes;

pub use forbidden::{FORBIDDEN, Forbidden, find_forbidden};
pub use holes::find_hole;
