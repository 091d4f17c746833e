//! From the user's folder to machine code. The Go program in `prepare/` reads and compiles the solution.

mod builder;
mod description;
mod toolchain;

pub(crate) use builder::{Builder, Built, Package};
pub(crate) use description::{Code, CodeValue, Description, Field, FieldKind, Method, Statement};
