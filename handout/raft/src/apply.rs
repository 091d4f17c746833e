//! Applying committed entries (part 2B) and snapshots (part 2D). Rules S2, C3, C4, L4, N3, N8.

// The applier is one thread. A condition variable wakes it when the commit index has moved. It
// takes the lock, copies the next entry, releases the lock, and only then sends `ApplyMsg::Command`
// or `ApplyMsg::Snapshot`. The send waits until the service takes the message. It fails after the
// service has ended.
