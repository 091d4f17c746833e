//! The kinds of tests, and the macro that turns the table in `battery.rs` into tests.

use std::time::Duration;

use lab_harness::{Approach, Test};

/// A targeted test. The latent violations of lab 2 have their own tests, so they are only warnings
/// here.
pub(crate) const fn targeted(test: Test) -> Test {
    test.failing_for(&[])
}

/// A targeted test that repeats its scenario many times, and so gets an hour of virtual time. Each
/// of its waits has its own limit.
pub(crate) const fn sweeping(test: Test) -> Test {
    targeted(test).configured(|config| config.limits.virtual_time = Duration::from_secs(3600))
}

/// A randomized test under extreme parameters, whose trials can last for hours.
pub(crate) const fn wide<const TRIALS: u32>(test: Test) -> Test {
    test.with_approach(Approach::Random { trials: TRIALS })
        .configured(|config| config.limits.virtual_time = Duration::from_secs(6 * 3600))
}

macro_rules! tests {
    ($($part:literal $kind:path: [$krate:ident] {
        $($file:ident::$scenario:ident $title:literal [$($rule:ident)+],)+
    })+) => {
        use lab_harness::{StudentCrate, Test};

        use crate::kinds::*;

        /// All tests of lab 5.
        pub const TESTS: &[Test] = &[$($($kind(
            Test::new(
                concat!($part, "::", stringify!($scenario)),
                $title,
                &[$(stringify!($rule)),+],
                crate::scenarios::$file::$scenario,
            )
            .running(&[StudentCrate::$krate])
            .naming_costs()
            .built_with("lab-tests/extensions")
        ),)+)+];
    };
}
