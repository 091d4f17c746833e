//! Work that goes on while the scenario does something else.

use lab_harness::cluster::{Cluster, Flag};
use labrt::thread;

/// A thread that repeats one step until this value is dropped.
#[must_use = "dropping it ends the work"]
pub(crate) struct Repeating(Flag);

impl Repeating {
    /// Starts a thread that runs `step` at most `count_max` times. `step` must include its own
    /// pause.
    pub(crate) fn start(count_max: usize, mut step: impl FnMut() + Send + 'static) -> Self {
        let stop = Flag::default();
        let stopped = stop.clone();
        thread::spawn(move || {
            (0..count_max).take_while(|_| !stopped.is_set()).for_each(|_| step())
        });
        Self(stop)
    }

    /// Gives a command to each of these servers every 20 ms, for at most four seconds.
    pub(crate) fn commands(cluster: &Cluster, servers: Vec<usize>) -> Self {
        let cluster = cluster.clone();
        Self::start(200, move || {
            servers.iter().for_each(|server| cluster.start_many(*server, 1));
            cluster.sleep_ms(20);
        })
    }
}

impl Drop for Repeating {
    fn drop(&mut self) {
        self.0.set();
    }
}
