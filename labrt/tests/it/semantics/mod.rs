//! The promises that labrt makes to its users. Each has one test, which runs under both clocks.
//!
//! Every function in [`both_clocks!`] becomes two tests: `virtual_::name` runs it under every
//! scheduling policy, with some seeds each; `real::name` runs it under the real clock. No test
//! promises how soon something happens in wall time.

mod atomics;
mod channels;
mod condvars;
mod locks;
mod rand;
mod reports;
mod resettable_timer;
mod rwlocks;
mod select;
mod threads;
mod timers;

use labrt_host::{Policy, RunConfig, run};

pub(crate) const POLICIES: [Policy; 4] =
    [Policy::Seeded, Policy::EveryOperation, Policy::Sometimes { one_in: 4 }, Policy::BlockingOnly];

/// Seeds for each policy.
const SEEDS: u64 = 5;

#[track_caller]
pub(crate) fn under_virtual(program: fn()) {
    for policy in POLICIES {
        for seed in 0..SEEDS {
            let config = RunConfig { policy, ..RunConfig::virtual_time(seed) };
            let outcome = run(&config, program);
            let report = outcome.report;
            if let Err(failure) = outcome.result {
                panic!("{policy:?}, seed {seed}: {failure}");
            }
            assert_eq!(report.leaked, 0, "{policy:?}, seed {seed}: every thread could be ended");
        }
    }
}

#[track_caller]
pub(crate) fn under_real(program: fn()) {
    let outcome = run(&RunConfig::real_time(1), program);
    let leaked = outcome.report.leaked;
    outcome.unwrap();
    assert_eq!(leaked, 0, "every thread ends with the run");
}

/// Makes two tests from every function, one for each clock.
macro_rules! both_clocks {
    ($($(#[$attribute:meta])* fn $name:ident() $body:block)*) => {
        $($(#[$attribute])* fn $name() $body)*
        mod virtual_ {
            $(#[test] fn $name() { crate::semantics::under_virtual(super::$name); })*
        }
        mod real {
            $(#[test] fn $name() { crate::semantics::under_real(super::$name); })*
        }
    };
}
pub(crate) use both_clocks;
