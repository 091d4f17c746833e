//! Counts all runs of a stress run so far. It needs about one bit of memory for each run.

use std::collections::BTreeMap;

use super::file::{Entry, LoggedRun};
use super::seed_set::SeedSet;
use super::signature::{GroupKey, signature};
use crate::run::report::RunReport;
use crate::run::verdict::Verdict;

const EXAMPLES_MAX: usize = 3;

/// Runs that did not pass, and have the same [`GroupKey`].
#[derive(Clone, Debug, Default)]
pub(crate) struct Group {
    pub(crate) count: u64,
    /// The number of runs for each test.
    pub(crate) tests: BTreeMap<String, u64>,
    /// The runs with the lowest seeds; those whose files were kept come first.
    pub(crate) examples: Vec<LoggedRun>,
}

impl Group {
    fn add(&mut self, logged: &LoggedRun) {
        self.count += 1;
        *self.tests.entry(logged.test.clone()).or_default() += 1;
        self.examples.push(logged.clone());
        self.examples.sort_by_key(|one| (one.kept.is_none(), one.run.seed, one.test.clone()));
        self.examples.truncate(EXAMPLES_MAX);
    }

    /// The signature of the group's first example.
    fn title(&self) -> String {
        self.examples.first().map(|it| signature(&it.run.failure())).unwrap_or_default()
    }
}

/// All runs; each counts once.
#[derive(Clone, Debug, Default)]
pub(crate) struct Tally {
    tests: BTreeMap<String, BTreeMap<Verdict, SeedSet>>,
    groups: BTreeMap<(Verdict, GroupKey), Group>,
    /// The failure of each test with the lowest seed; those whose files were kept come first.
    examples: BTreeMap<String, LoggedRun>,
    /// The latest undecided run of each test and seed. It counts until another run decides that seed.
    undecided: BTreeMap<(String, u64), LoggedRun>,
}

/// The number of decided seeds, and the number of those that failed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Counts {
    pub(crate) counted: u64,
    pub(crate) failed: u64,
    pub(crate) undecided: u64,
}

impl Tally {
    /// Counts an entry of a log. Returns whether the entry had a run that was not counted yet.
    pub(crate) fn add(&mut self, entry: &Entry) -> bool {
        match entry {
            Entry::Run(run) => self.add_run(run),
            Entry::Passed(test, seeds) => {
                let passed = self.seeds_mut(test).entry(Verdict::Pass).or_default();
                let before = passed.count();
                passed.join(seeds);
                before < passed.count()
            }
        }
    }

    fn add_run(&mut self, logged: &LoggedRun) -> bool {
        let test = &logged.test;
        let run = &logged.run;
        let is_new = self.seeds_mut(test).entry(run.verdict).or_default().insert(run.seed);
        if is_new && run.verdict != Verdict::Pass {
            self.groups
                .entry((run.verdict, GroupKey::new(&run.failure())))
                .or_default()
                .add(logged);
        }
        let order = |it: &LoggedRun| (it.kept.is_none(), it.run.seed);
        if run.verdict.is_failure()
            && self.examples.get(test).is_none_or(|it| order(logged) < order(it))
        {
            self.examples.insert(test.clone(), logged.clone());
        }
        if !run.verdict.counts() {
            self.undecided.insert((test.clone(), run.seed), logged.clone());
        }
        is_new
    }

    fn seeds_mut(&mut self, test: &str) -> &mut BTreeMap<Verdict, SeedSet> {
        self.tests.entry(test.to_owned()).or_default()
    }

    pub(crate) fn is_decided(&self, test: &str, seed: u64) -> bool {
        let mut runs = self.tests.get(test).into_iter().flatten();
        runs.any(|(verdict, seeds)| verdict.counts() && seeds.contains(seed))
    }

    /// A failed run of `test`.
    pub(crate) fn example(&self, test: &str) -> Option<&RunReport> {
        self.examples.get(test).map(|it| &it.run)
    }

    fn still_undecided(&self) -> impl Iterator<Item = &LoggedRun> {
        self.undecided.values().filter(|it| !self.is_decided(&it.test, it.run.seed))
    }

    /// How many runs with the verdict of `run` are in its group.
    pub(crate) fn count_like(&self, run: &RunReport) -> u64 {
        self.groups
            .get(&(run.verdict, GroupKey::new(&run.failure())))
            .map_or(0, |group| group.count)
    }

    /// Verdict, title and runs of each group. Failures come before undecided runs, and large
    /// groups before small ones.
    pub(crate) fn groups(&self) -> Vec<(Verdict, String, Group)> {
        let mut groups = self.groups.clone();
        groups.retain(|(verdict, _), _| verdict.counts());
        for logged in self.still_undecided() {
            let key = (logged.run.verdict, GroupKey::new(&logged.run.failure()));
            groups.entry(key).or_default().add(logged);
        }
        let mut groups: Vec<_> = groups
            .into_iter()
            .map(|((verdict, _), group)| (verdict, group.title(), group))
            .collect();
        groups.sort_by_key(|(verdict, _, group)| (!verdict.is_failure(), u64::MAX - group.count));
        groups
    }

    pub(crate) fn test_names(&self) -> impl Iterator<Item = &str> {
        self.tests.keys().map(String::as_str)
    }

    pub(crate) fn count(&self, verdict: Verdict) -> u64 {
        if !verdict.counts() {
            return self.still_undecided().filter(|it| it.run.verdict == verdict).count() as u64;
        }
        self.tests.values().filter_map(|runs| runs.get(&verdict)).map(SeedSet::count).sum()
    }

    pub(crate) fn run_count(&self) -> u64 {
        Verdict::ALL.into_iter().map(|verdict| self.count(verdict)).sum()
    }

    pub(crate) fn decided_count(&self) -> u64 {
        Verdict::ALL.into_iter().filter(|it| it.counts()).map(|verdict| self.count(verdict)).sum()
    }

    /// The counts for these tests together. A seed fails if any of the tests fails with it, and it
    /// counts as soon as all of them are decided.
    pub(crate) fn together(&self, tests: &[impl AsRef<str>]) -> Counts {
        let none = BTreeMap::new();
        let runs = || tests.iter().map(|test| self.tests.get(test.as_ref()).unwrap_or(&none));
        let any = |is: fn(Verdict) -> bool| {
            let mut any = SeedSet::default();
            runs().for_each(|runs| any.join(&union(runs, is)));
            any
        };
        let decided = runs().map(|runs| union(runs, Verdict::counts));
        let decided = decided.reduce(|all, seeds| all.common(&seeds)).unwrap_or_default();
        let undecided = any(|verdict| !verdict.counts());
        Counts {
            counted: decided.count(),
            failed: decided.common(&any(Verdict::is_failure)).count(),
            undecided: undecided.count() - undecided.common(&decided).count(),
        }
    }
}

/// Whether two runs that did not pass are counted together.
pub(crate) fn is_same_group(one: &RunReport, other: &RunReport) -> bool {
    one.verdict == other.verdict && GroupKey::new(&one.failure()) == GroupKey::new(&other.failure())
}

/// The seeds that have a run whose verdict satisfies `is`.
fn union(runs: &BTreeMap<Verdict, SeedSet>, is: impl Fn(Verdict) -> bool) -> SeedSet {
    let mut union = SeedSet::default();
    runs.iter().filter(|(verdict, _)| is(**verdict)).for_each(|(_, seeds)| union.join(seeds));
    union
}
