//! Turns the user's folder into machine code. The Go program in `prepare/` reads the solution and
//! compiles it to wasm.

mod builder;
mod description;
mod package;
mod toolchain;

pub(crate) use builder::{Builder, Built};
pub(crate) use description::{
    Code, CodeValue, Description, Field, FieldKind, Layout, Method, Statement,
};
pub(crate) use package::Package;
