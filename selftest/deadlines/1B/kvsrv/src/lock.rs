//! A lock that clients on different machines share (part 1B). Rules D1, D2, D3, D4, D5.

use labapi::{PutOutcome, VersionedStore};
use labrt::{thread, time::Duration};

/// The value of a lock that nobody holds. Any other value is the ID of the holder.
const FREE: &str = "";

/// The pause between two reads while another client holds the lock (D5).
const POLL_PAUSE: Duration = Duration::from_millis(100);

/// One client's handle to a lock. See [`labapi::NamedLock`] for what its methods promise.
pub struct Lock {
    /// It has `get` and `put`. In the tests, it is a fake.
    clerk: Box<dyn VersionedStore>,
    /// The key that has the state of the lock (D4).
    name: String,
    /// The value that only this handle writes (D2).
    id: String,
}

impl Lock {
    /// The holder and the version. A key that does not exist is a free lock (D1).
    fn read(&mut self) -> (String, u64) {
        match self.clerk.get(&self.name) {
            Some(found) => (found.value, found.version),
            None => (FREE.to_owned(), 0),
        }
    }
}

impl labapi::NamedLock for Lock {
    fn make(clerk: Box<dyn VersionedStore>, name: &str) -> Self {
        Self { clerk, name: name.to_owned(), id: labrt::rand::random::<u64>().to_string() }
    }

    fn acquire(&mut self) {
        loop {
            let (holder, version) = self.read();
            if holder == self.id {
                // Our last put ended as `Maybe`, and it took effect (D2).
                return;
            }
            if holder != FREE {
                thread::sleep(POLL_PAUSE);
            } else if self.clerk.put(&self.name, &self.id, version) == PutOutcome::Done {
                return;
            }
        }
    }

    fn release(&mut self) {
        let (holder, version) = self.read();
        if holder == self.id {
            // Nobody else writes while we hold the lock, so `Maybe` means that it worked (D3).
            let _ = self.clerk.put(&self.name, FREE, version);
        }
    }
}
