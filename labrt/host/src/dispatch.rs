//! Which clock the current OS thread is under.
//!
//! An operation calls [`current`] once, and then takes one of three paths: straight to parking_lot
//! or std (outside any run), through the real clock's machine checks, or into the virtual-time
//! engine. Each clock has a const-initialised thread-local, so [`current`] costs one or two loads.

use crate::engine::{self, Engine};
use crate::real::{self, RealThread};

pub(crate) const OUTSIDE: &str =
    "a machine belongs to a run: use it between the begin and the end of `run`";

/// The run that the current OS thread belongs to, if any.
#[derive(Clone, Copy)]
pub enum Current<'a> {
    /// It belongs to no run: labrt is a thin layer over parking_lot and std.
    Outside,
    /// A lab thread under the real clock.
    Real(&'a RealThread),
    /// A lab thread, or the scheduler itself, under the virtual clock.
    Virtual(&'a Engine),
}

/// Returns the run that the current OS thread belongs to, if any.
///
/// Don't keep the reference across a call that lets another lab thread run: call this again.
#[inline(always)]
pub fn current<'a>() -> Current<'a> {
    match engine() {
        Some(engine) => Current::Virtual(engine),
        None => real::current::get().map_or(Current::Outside, Current::Real),
    }
}

/// The engine of the current OS thread, if it is under the virtual clock.
#[inline(always)]
pub fn engine<'a>() -> Option<&'a Engine> {
    engine::current::get()
}
