//! Runs the constructors of servers and clerks, and notices one that does not return.

use std::time::Duration;

use lab_rules::{Breach, Violation, seconds};
use labrt_host::{Machine, now};

use super::world::World;

impl World {
    /// Runs the constructor `make` on `machine`, which must be new, and waits for its result.
    pub(crate) fn construct<T: Send + 'static>(
        &self,
        machine: &Machine,
        make: impl FnOnce() -> T + Send + 'static,
    ) -> T {
        self.constructors.lock().insert(machine.id(), (machine.name(), now()));
        let made = machine.call("make", make);
        self.constructors.lock().remove(&machine.id());
        made.expect("a machine that was just made has not crashed")
    }

    /// The violation of a constructor that has been running for longer than `limit`.
    pub(super) fn hanging_constructor(&self, limit: Duration) -> Option<Violation> {
        let constructors = self.constructors.lock();
        let (name, called) = constructors.values().find(|(_, called)| *called + limit < now())?;
        let violation = Violation::new(
            Breach::CONSTRUCTOR_HANGS,
            format!("the constructor of {name} to return at once"),
            format!("it was called at {}, and has not returned", seconds(*called)),
        );
        Some(violation.within(now() - *called))
    }
}
