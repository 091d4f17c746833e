//! The kinds of tests, and the macro that turns the table in `battery.rs` into tests.

use lab_harness::{Approach, Test};
use labrt_host::{LockWatch, Policy, RunConfig};

/// With this option, a wait under a lock fails the test. In other tests it is only a note.
pub(crate) fn watch_locks(config: &mut RunConfig) {
    config.lock_watch = LockWatch::Strict;
}

/// Interrupts threads at every operation, to find bugs between two critical sections. In other
/// tests, the seed decides how often that happens.
pub(crate) fn interrupt_everywhere(config: &mut RunConfig) {
    if config.policy == Policy::Seeded {
        config.policy = Policy::EveryOperation;
    }
}

/// Raises the limit on virtual time. A trial under extreme parameters may have several faults and
/// idle times of a quarter of an hour.
pub(crate) fn allow_hours(config: &mut RunConfig) {
    config.limits.virtual_time = std::time::Duration::from_secs(6 * 3600);
}

/// A test from MIT's lab.
pub(crate) const fn classic(test: Test) -> Test {
    test.with_approach(Approach::Classic)
}

/// A targeted test. `Test::new` makes this kind, so nothing changes.
pub(crate) const fn targeted(test: Test) -> Test {
    test
}

/// A targeted test that reads and writes the messages of Raft.
pub(crate) const fn targeted_at_messages(test: Test) -> Test {
    test.needing_figure2()
}

/// A randomized test with `TRIALS` trials in each run. A grading has ten runs of each test.
pub(crate) const fn random<const TRIALS: u32>(test: Test) -> Test {
    test.with_approach(Approach::Random { trials: TRIALS })
}

/// A randomized test with scripted peers. Its trials are short.
pub(crate) const fn random_script<const TRIALS: u32>(test: Test) -> Test {
    random::<TRIALS>(test).needing_figure2()
}

macro_rules! crates {
    ([$($krate:ident)+]) => {
        &[$(lab_harness::StudentCrate::$krate),+]
    };
}

macro_rules! tests {
    ($($part:literal $kind:path: $crates:tt { $(
        $file:ident::$scenario:ident $title:literal [$($rule:ident)+] $({$($breach:ident)+})?
        $(+ $more:ident)? $(lab_only($requirement:ident))? $(needs($($need:ident)+))?,
    )+ })+) => {
        use lab_harness::Test;
        use lab_harness::rules::Breach;

        use crate::kinds::*;
        use crate::scenarios::*;

        /// All tests.
        pub const TESTS: &[Test] = &[$($($kind(
            Test::new(
                concat!($part, "::", stringify!($scenario)),
                $title,
                &[$(stringify!($rule)),+],
                $file::$scenario,
            )
            .running(crates!($crates))
            .failing_for(&[$($(Breach::$breach),+)?])
            .naming_costs()
            $(.configured($more))?
            $(.only_in_this_lab(lab_harness::rules::LabOnly::$requirement))?
            $(.needing(&[$(lab_harness::cluster::Capability::$need),+]))?
        ),)+)+];
    };
}
