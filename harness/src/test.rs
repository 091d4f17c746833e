//! A test: a scenario with its name and its rules.

use std::num::NonZeroU32;

use lab_cluster::{Capability, Lab, StudentCrate, Submission};
use lab_diagnosis::Aim;
use lab_rules::{Breach, LabOnly};
use labrt_host::RunConfig;

/// One test of a battery.
///
/// ```
/// use lab_harness::Test;
/// use lab_harness::cluster::{Lab, Net};
///
/// fn agrees(lab: &Lab) {
///     lab.cluster(3, Net::Reliable).agree(3);
/// }
///
/// const TEST: Test = Test::new("2H::agrees", "three servers agree", &["C2"], agrees);
/// assert_eq!(TEST.part, "2H");
/// ```
#[derive(Clone, Copy)]
pub struct Test {
    /// Its name: the part, `::`, and the scenario.
    pub name: &'static str,
    /// The part of the lab.
    pub part: &'static str,
    /// The title, mostly from the classic battery.
    pub title: &'static str,
    /// The rules that the test is about, the main one first.
    pub rules: &'static [&'static str],
    /// The latent violations and deviations that fail a targeted test. With `None`, the latent
    /// violations of its rules do. See [`Test::fails_for`].
    pub breaches: Option<&'static [Breach]>,
    /// Whether a mere cost fails it only if `breaches` names that cost. Otherwise each cost does, and
    /// no failure is minor.
    pub names_costs: bool,
    /// The feature that cargo needs to build this test.
    pub feature: Option<&'static str>,
    /// The steps of the test.
    pub scenario: fn(&Lab),
    /// How it looks for bugs.
    pub approach: Approach,
    /// The students' crates whose servers or clerks it starts. It gets no others. If this is empty, it
    /// gets all that the submission has.
    pub crates: &'static [StudentCrate],
    /// Whether it can only judge messages with the field names of Figure 2.
    pub needs_figure2: bool,
    /// Whether it needs a shard controller or a sharded service. `cargo test` shows it as ignored
    /// if a submission has neither.
    pub needs_sharding: bool,
    /// Whether it needs the crate of lab 1. `cargo test` shows it as ignored if a submission has none.
    pub needs_kvsrv: bool,
    /// Whether the run is a control: it fails at its end, even if the servers are correct. A
    /// submission cannot find out that it is one.
    pub is_control: bool,
    /// Whether a randomized test under the virtual clock reports its coverage points, in
    /// [`TestRun::coverage`](crate::TestRun::coverage). That costs time, and changes no step.
    pub measures_coverage: bool,
    /// Whether the replay of a failure formats the servers' state. Only a `Debug` that has ended an
    /// earlier process turns this off.
    #[doc(hidden)]
    pub records_state: bool,
    /// Whether it ignores limits on counts and sizes. A grader sets this under the real clock.
    #[doc(hidden)]
    pub ignores_amounts: bool,
    /// Sets options that only this test needs.
    pub configure: fn(&mut RunConfig),
    /// The requirement that it is about, if MIT's course does not have that.
    #[doc(hidden)]
    pub lab_only: Option<LabOnly>,
    /// It cannot reach its goal without these.
    #[doc(hidden)]
    pub needs: &'static [Capability],
}

/// How a test looks for bugs.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Approach {
    /// It follows a test of MIT's lab. Only harm, or a limit that it states, fails it.
    Classic,
    /// A targeted test: it sets up its precondition, and names the violations that fail it.
    Aimed,
    /// The seed draws the whole run, and every latent violation fails it.
    Random {
        /// How many short trials are one run under the virtual clock. The real clock has one.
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
            approach: Approach::Aimed,
            crates: &[],
            needs_figure2: false,
            needs_sharding: false,
            needs_kvsrv: false,
            is_control: false,
            measures_coverage: false,
            records_state: true,
            ignores_amounts: false,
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

    /// The same test with the battery's penalties. It only warns of the costs that [`Test::failing_for`]
    /// does not name. Unless it is a classic test, a failure without harm is minor.
    pub const fn naming_costs(self) -> Self {
        Self { names_costs: true, ..self }
    }

    /// The same test, whose replay command asks cargo for `feature`.
    pub const fn built_with(self, feature: &'static str) -> Self {
        Self { feature: Some(feature), ..self }
    }

    /// The same test, which starts servers or clerks of these crates, and of no other.
    ///
    /// The grader does not see this in a hidden test. It reads the key `crate` of the test's part.
    pub const fn running(mut self, crates: &'static [StudentCrate]) -> Self {
        self.crates = crates;
        let mut rest = crates;
        while let [first, others @ ..] = rest {
            self.needs_kvsrv |= matches!(first, StudentCrate::KvSrv);
            self.needs_sharding |=
                matches!(first, StudentCrate::ShardCtrler | StudentCrate::ShardKv);
            rest = others;
        }
        self
    }

    /// The same test, which reads or writes messages by the field names of Figure 2.
    pub const fn needing_figure2(self) -> Self {
        Self { needs_figure2: true, ..self }
    }

    /// The same test, which needs a shard controller or a sharded service.
    pub const fn needing_sharding(self) -> Self {
        Self { needs_sharding: true, ..self }
    }

    /// The same test, which needs the crate of lab 1.
    pub const fn needing_kvsrv(self) -> Self {
        Self { needs_kvsrv: true, ..self }
    }

    /// The same test, whose runs get these options.
    pub const fn configured(self, configure: fn(&mut RunConfig)) -> Self {
        Self { configure, ..self }
    }

    /// The same test, which is about a `requirement` that MIT's course does not have.
    #[doc(hidden)]
    pub const fn only_in_this_lab(self, requirement: LabOnly) -> Self {
        Self { lab_only: Some(requirement), ..self }
    }

    /// The same test, which `needs` these capabilities.
    #[doc(hidden)]
    pub const fn needing(self, needs: &'static [Capability]) -> Self {
        Self { needs, ..self }
    }

    /// The same test, whose runs have at most this many trials if it is a random one.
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
            Approach::Classic | Approach::Aimed => 1,
        }
    }

    /// Whether `submission` lacks the optional lab that this test is about.
    pub(crate) fn is_ignored_for(&self, submission: Submission) -> bool {
        // The two flags are for tests that name no crates. A further lab needs no flag.
        self.crates.iter().any(|krate| submission.lacks_lab_of(*krate))
            || (self.needs_sharding && !submission.has_sharding())
            || (self.needs_kvsrv && !submission.has_kvsrv())
    }

    pub(crate) fn aim(&self) -> Aim {
        let is_aimed = self.approach == Approach::Aimed;
        Aim { title: self.title, rules: self.rules, is_aimed }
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
    pub const fn of(tests: &'a [Test]) -> Self {
        Self { tests, points: |_| None }
    }
}
