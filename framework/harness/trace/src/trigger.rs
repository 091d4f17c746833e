//! The reason why a thread runs.

use std::time::Duration;

use labrt_host::Place;

/// The event from outside a server that made one of its threads run. A thread passes it on to the
/// threads that it starts or wakes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Trigger {
    /// A request has arrived. The number is the index of its call in the trace.
    Request(usize),
    /// The call with this index has returned, with or without a reply.
    Reply(usize),
    /// The wait at this line has ended at this time.
    Timer(Place, Duration),
    /// The test has started this thread, to call a method.
    Test(u64),
}
