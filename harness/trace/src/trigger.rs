//! The reason why a thread runs.

use std::time::Duration;

use labrt_host::Place;

/// The event from outside a server that made one of its threads run. A thread passes it on to the
/// threads that it starts or wakes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Trigger {
    /// The number is a place in the trace's calls.
    Request(usize),
    /// The call has ended, with or without a reply.
    Reply(usize),
    /// The wait at this line has ended at this time.
    Timer(Place, Duration),
    /// The test has started this thread, to call a method.
    Test(u64),
}
