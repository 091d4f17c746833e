//! A test: a scenario with its name and its rules.

use std::num::NonZeroU32;

use lab_cluster::{Capability, Lab, StudentCrate, Submission};
use lab_diagnosis::TestPurpose;
use lab_rules::{Breach, LabOnly};
use labrt_host::RunConfig;

/// One test of a battery.
///
/// [`Test::new`] makes one, and the other methods change it.
#[derive(Clone, Copy)]
pub struct Test {
    /// Its name: the part, `::`, and the scenario.
    pub name: &'static str,
    /// The part of the lab.
    pub part: &'static str,
    /// The title, usually the one from MIT's tests.
    pub title: &'static str,
    /// The rules that the test is about, the main one first.
    pub rules: &'static [&'static str],
    /// The latent violations and deviations that fail a targeted test. With `None`, the latent
    /// violations of its rules do. See [`Test::fails_for`].
    #[doc(hidden)]
    pub breaches: Option<&'static [Breach]>,
    /// Whether a *cost*, a violation that only wastes work or time, fails the test only if
    /// `breaches` lists it. Otherwise every cost fails the test, and no failure is minor.
    #[doc(hidden)]
    pub names_costs: bool,
    /// The feature that cargo needs to build this test.
    #[doc(hidden)]
    pub feature: Option<&'static str>,
    /// The steps of the test.
    pub scenario: fn(&Lab),
    /// How the test looks for bugs.
    pub approach: Approach,
    /// The students' crates whose servers or clerks the test starts. It has no access to others. An
    /// empty list means all crates of the submission.
    pub crates: &'static [StudentCrate],
    /// Whether the test can only check messages that use the field names of Figure 2.
    #[doc(hidden)]
    pub needs_figure2: bool,
    /// Sets options that only this test needs.
    #[doc(hidden)]
    pub configure: fn(&mut RunConfig),
    /// The requirement that the test checks, if MIT's course does not have that requirement.
    #[doc(hidden)]
    pub lab_only: Option<LabOnly>,
    /// The capabilities without which the test cannot reach its goal.
    #[doc(hidden)]
    pub needs: &'static [Capability],
}

/// How a test looks for bugs.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Approach {
    /// A classic test, which follows one of MIT's. It fails only for harm, or for a limit that it
    /// states.
    Classic,
    /// A targeted test: it sets up its precondition, and names the violations that fail it.
    Targeted,
    /// A randomized test: the seed determines the whole run, and every latent violation fails it.
    Random {
        /// The number of short trials in one run under the virtual clock. Under the real clock, a
        /// run is one trial.
        trials: u32,
    },
}

impl Test {
    /// A targeted test. Its `name` begins with its part and `::`.
    pub const fn new(
        name: &'static str,
        title: &'static str,
        rules: &'static [&'static str],
        scenario: fn(&Lab),
    ) -> Self {
        let mut part_bytes = 0;
        while part_bytes < name.len() && name.as_bytes()[part_bytes] != b':' {
            part_bytes += 1;
        }
        Self {
            name,
            part: name.split_at(part_bytes).0,
            title,
            rules,
            breaches: None,
            names_costs: false,
            feature: None,
            scenario,
            approach: Approach::Targeted,
            crates: &[],
            needs_figure2: false,
            configure: |_| {},
            lab_only: None,
            needs: &[],
        }
    }

    /// The same test with another approach.
    pub const fn with_approach(self, approach: Approach) -> Self {
        Self { approach, ..self }
    }

    /// The same targeted test, which fails for harm and for these violations.
    pub const fn failing_for(self, breaches: &'static [Breach]) -> Self {
        Self { breaches: Some(breaches), ..self }
    }

    /// The same test with the battery's penalties. A violation that only wastes work or time is a
    /// warning unless [`Test::failing_for`] lists it. Except in a classic test, a failure without
    /// harm is minor.
    pub const fn naming_costs(self) -> Self {
        Self { names_costs: true, ..self }
    }

    /// The same test, whose replay command asks cargo for `feature`.
    pub const fn built_with(self, feature: &'static str) -> Self {
        Self { feature: Some(feature), ..self }
    }

    /// The same test, which starts servers or clerks of these crates, and of no other.
    ///
    /// The grader cannot see this list for a hidden test. It reads the key `crate` of the test's
    /// part instead.
    pub const fn running(self, crates: &'static [StudentCrate]) -> Self {
        Self { crates, ..self }
    }

    /// The same test, which reads or writes messages by the field names of Figure 2.
    pub const fn needing_figure2(self) -> Self {
        Self { needs_figure2: true, ..self }
    }

    /// The same test, whose runs get these options.
    pub const fn configured(self, configure: fn(&mut RunConfig)) -> Self {
        Self { configure, ..self }
    }

    /// The same test, which is about a `requirement` that MIT's course does not have.
    pub const fn only_in_this_lab(self, requirement: LabOnly) -> Self {
        Self { lab_only: Some(requirement), ..self }
    }

    /// The same test, which `needs` these capabilities.
    pub const fn needing(self, needs: &'static [Capability]) -> Self {
        Self { needs, ..self }
    }

    /// The same test, limited to `most` trials per run if it is randomized.
    pub(crate) fn with_trials_max(self, most: Option<NonZeroU32>) -> Self {
        match (self.approach, most) {
            (Approach::Random { trials }, Some(most)) => {
                self.with_approach(Approach::Random { trials: trials.min(most.get()) })
            }
            _ => self,
        }
    }

    /// The number of trials in one of its runs under the virtual clock.
    pub(crate) fn trial_count(&self) -> u32 {
        match self.approach {
            Approach::Random { trials } => trials.max(1),
            Approach::Classic | Approach::Targeted => 1,
        }
    }

    /// Whether `submission` lacks the optional lab that this test is about.
    pub(crate) fn is_ignored_for(&self, submission: Submission) -> bool {
        self.crates.iter().any(|krate| submission.lacks_lab_of(*krate))
    }

    pub(crate) fn purpose(&self) -> TestPurpose {
        let is_targeted = self.approach == Approach::Targeted;
        TestPurpose { title: self.title, rules: self.rules, is_targeted }
    }

    pub(crate) fn targets(&self, rule: &str) -> bool {
        self.approach == Approach::Targeted && self.rules.contains(&rule)
    }

    pub(crate) fn is_random(&self) -> bool {
        matches!(self.approach, Approach::Random { .. })
    }
}

/// A list of tests that one binary runs.
#[derive(Clone, Copy)]
pub struct Battery<'a> {
    /// All tests, in their order.
    pub tests: &'a [Test],
    /// The points of the test with this name, if they are known. Only summaries show them.
    pub points: fn(&str) -> Option<f64>,
}

impl<'a> Battery<'a> {
    /// A battery whose points are not known.
    pub const fn new(tests: &'a [Test]) -> Self {
        Self { tests, points: |_| None }
    }
}
