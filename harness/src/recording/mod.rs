//! Records a repeated run for `evidence`: all calls, the actions of the servers, and the reason why each
//! thread ran.

pub(crate) mod record;
pub(crate) mod threads;
mod witness;

pub(crate) use record::{Action, Record};
