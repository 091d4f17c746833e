//! From the user's folder to machine code. The Go program in `prepare/` reads and compiles the solution.

mod builder;
mod description;
mod package;
mod toolchain;

pub(crate) use builder::{Builder, Built};
pub(crate) use description::{
    Code, CodeValue, Description, Field, FieldKind, Layout, Method, Statement,
};
pub(crate) use package::Package;
