//! Checks the battery's verdicts on buggy and on correct code. `docs/mutants.md` has the method.

mod command;
pub(crate) mod matrix;
mod selection;
mod verdicts;

pub(crate) use command::Args;
