//! A lock that clients on different machines share (part 1B). Rules D1, D2, D3, D4, D5.

use labapi::VersionedStore;

/// One client's handle to a lock. See [`labapi::NamedLock`] for what its methods promise.
pub struct Lock {
    /// A client of the server, with `get` and `put`. The tests pass a clerk of their own.
    clerk: Box<dyn VersionedStore>,
    name: String,
    // 1B: how does this handle recognise a value that it has written (D2)?
}

impl labapi::NamedLock for Lock {
    fn make(clerk: Box<dyn VersionedStore>, name: &str) -> Self {
        Self { clerk, name: name.to_owned() }
    }

    fn acquire(&mut self) {
        panic!("not implemented yet: Lock::acquire, part 1B")
    }

    fn release(&mut self) {
        panic!("not implemented yet: Lock::release, part 1B")
    }
}
