//! Lets the host see the values that lab code keeps under its locks. A *state* is such a value,
//! registered with `show_state`, and an *inspector* gets its `Debug` text. Most runs have no
//! inspector.

use std::fmt::{self, Debug, Write};
use std::sync::atomic::AtomicUsize;
use std::sync::atomic::Ordering::Relaxed;

use crate::Place;
use crate::journal::Position;

/// A process ends with this code if a `Debug` overflows its stack, or never returns. The run is not
/// to blame, so the parent process repeats it without an inspector.
pub const STUCK_IN_DEBUG: i32 = 86;

/// The longest description of one state.
pub const DESCRIPTION_BYTES_MAX: usize = 2 << 20;

/// The number of runs in this process that are describing a state right now.
static DESCRIBING: AtomicUsize = AtomicUsize::new(0);

/// Gets the states that a run shows. It must not call into the run.
pub trait Inspector {
    /// Whether it needs the state at this checkpoint. If so, [`Inspector::sees`] is called next.
    fn wants(&self, checkpoint: Checkpoint) -> bool;

    /// Receives the state at that checkpoint, as `Debug` text.
    fn sees(&self, description: Result<String, Undescribed>);

    /// Receives the lines that a thread of a guest has run since its last call of the lab.
    fn sees_lines(&self, thread: u64, lines: &[Place]);
}

/// A moment at which a state may have changed.
#[derive(Clone, Copy, Debug)]
pub struct Checkpoint {
    /// The number of the state. A run numbers them from 0, as they are shown.
    pub state: usize,
    /// The thread that uses it.
    pub by: Position,
    /// The access of that thread.
    pub access: Access,
}

/// The way in which a thread uses a state.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Access {
    /// It makes the state visible.
    Shows,
    /// It is about to run a line that may change the state.
    Writes,
    /// It has run that line. Only a guest reports this.
    HasWritten,
    /// It releases the state's lock.
    Releases,
}

/// The reason why a state has no description.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Undescribed {
    /// Its `Debug` has panicked, has returned an error, or would have waited.
    Fails,
    /// It has more than [`DESCRIPTION_BYTES_MAX`].
    TooLong,
}

/// Collects the `Debug` text of a state. It refuses text beyond `DESCRIPTION_BYTES_MAX`, so that an
/// endless `Debug` ends.
#[derive(Default)]
pub(crate) struct Description {
    text: String,
    is_too_long: bool,
    is_whole: bool,
}

impl Description {
    pub(crate) fn add(&mut self, value: &dyn Debug) {
        DESCRIBING.fetch_add(1, Relaxed);
        let _done = scopeguard::guard((), |()| {
            DESCRIBING.fetch_sub(1, Relaxed);
        });
        self.is_whole = write!(self, "{value:?}").is_ok();
    }

    pub(crate) fn finish(self) -> Result<String, Undescribed> {
        if self.is_too_long {
            Err(Undescribed::TooLong)
        } else if self.is_whole {
            Ok(self.text)
        } else {
            Err(Undescribed::Fails)
        }
    }
}

impl Write for Description {
    fn write_str(&mut self, text: &str) -> fmt::Result {
        if self.text.len() + text.len() > DESCRIPTION_BYTES_MAX {
            self.is_too_long = true;
            return Err(fmt::Error);
        }
        self.text.push_str(text);
        Ok(())
    }
}

/// Whether a run of this process is formatting a state right now. A signal handler may call this.
pub(crate) fn is_describing() -> bool {
    DESCRIBING.load(Relaxed) > 0
}
