//! Records a repeated run for `evidence`: all calls, the actions of the servers, and the reason why each
//! thread ran.

pub(crate) mod places;
pub(crate) mod record;
pub(crate) mod threads;
mod witness;

pub(crate) use places::{is_of_submission, line_of};
pub(crate) use record::{Action, Record};
