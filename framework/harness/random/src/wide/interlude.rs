//! The actions that a test adds between the phases or the fault schedules of a trial.

use crate::draw::Random;

/// The beginning or the end of a phase or a fault schedule. All servers are up and connected then.
#[doc(hidden)]
#[derive(Clone, Copy, Debug)]
pub enum Boundary {
    Before,
    After,
}

/// A callback that runs at each [`Boundary`]. It must heal any fault that it injects.
pub(super) type Interlude<'a, S> = &'a mut dyn FnMut(Boundary, &S, &mut Random);
