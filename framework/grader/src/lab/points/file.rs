//! Reads and checks the points file.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::time::Duration;

use lab_record::ClockKind;
use serde::{Deserialize, Serialize};
use toml::Spanned;

use super::errors::{fraction_in, nearest, place, wrong_at};
use super::late::LatePolicy;
use super::runs::RunCounts;
use crate::error::{GradeError, Indented};
use crate::lab::{optional, student_crates, test_crates};
use crate::sandbox::Limits;
use crate::support::print::some_of;

/// A validated points file: its clock weights add up, and each part with points has a test for them.
#[derive(Debug)]
pub(crate) struct Grading {
    /// The path that messages show.
    path: PathBuf,
    pub(crate) text: String,
    pub(crate) file: File,
    /// The folder with the instructor's own tests.
    pub(crate) hidden: Option<PathBuf>,
    /// The files that follow the main one in `text`, each with its offset.
    appended: Vec<(PathBuf, usize)>,
}

#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct File {
    /// The name of the course, for the reports.
    pub(crate) course: Option<String>,
    /// The folder of the hidden tests, relative to the folder of this file.
    hidden: Option<PathBuf>,
    /// Whether a failure under the virtual clock cancels the runs under the real one.
    #[serde(default)]
    pub(crate) real_only_if_virtual_passes: bool,
    /// The maximum number of points that the minor failures of one rule can cost.
    pub(crate) minor_cap: Option<u32>,
    /// How many runs each test has if no flag says otherwise.
    pub(crate) runs: RunCounts,
    /// How much of a test's points each clock decides, in percent.
    pub(crate) weights: Spanned<PerClock<u32>>,
    pub(crate) limits: RunLimits,
    #[serde(default)]
    pub(crate) build: BuildLimits,
    late: Option<Spanned<LatePolicy>>,
    part: BTreeMap<String, Spanned<Part>>,
}

/// A value for each clock.
#[derive(Clone, Copy, Debug, Default, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct PerClock<T> {
    #[serde(rename = "virtual")]
    pub(crate) virtual_clock: T,
    #[serde(rename = "real")]
    pub(crate) real_clock: T,
}

impl<T> PerClock<T> {
    pub(crate) fn under(self, clock: ClockKind) -> T {
        match clock {
            ClockKind::Virtual => self.virtual_clock,
            ClockKind::Real => self.real_clock,
        }
    }
}

#[derive(Clone, Copy, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct RunLimits {
    virtual_wall_s: u32,
    virtual_cpu_s: u32,
    real_wall_s: u32,
    real_cpu_s: u32,
    memory_mib: u32,
    output_mib: u32,
}

impl RunLimits {
    pub(crate) fn under(&self, clock: ClockKind) -> Limits {
        // Most tasks are threads. Under the real clock, each waiting call has its own thread. Under
        // the virtual clock, a single thread runs all of them.
        let (wall_s, cpu_s, tasks) = match clock {
            ClockKind::Virtual => (self.virtual_wall_s, self.virtual_cpu_s, 512),
            ClockKind::Real => (self.real_wall_s, self.real_cpu_s, 8192),
        };
        let &RunLimits { memory_mib, output_mib, .. } = self;
        let common = BuildLimits { wall_s, cpu_s, memory_mib, output_mib }.limits();
        Limits { tasks, file_bytes: 16 << 20, open_files: 1024, ..common }
    }
}

#[derive(Clone, Copy, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct BuildLimits {
    wall_s: u32,
    cpu_s: u32,
    memory_mib: u32,
    output_mib: u32,
}

impl Default for BuildLimits {
    fn default() -> Self {
        BuildLimits { wall_s: 300, cpu_s: 300, memory_mib: 4096, output_mib: 16 }
    }
}

impl BuildLimits {
    pub(crate) fn limits(self) -> Limits {
        Limits {
            wall: Duration::from_secs(self.wall_s.into()),
            cpu: Duration::from_secs(self.cpu_s.into()),
            memory_bytes: u64::from(self.memory_mib) << 20,
            output_bytes: u64::from(self.output_mib) << 20,
            tasks: 4096,
            file_bytes: 1 << 30,
            open_files: 4096,
        }
    }
}

#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct Part {
    pub(crate) title: String,
    points: Spanned<u32>,
    pub(crate) curve: Curve,
    /// The student crate that the part's tests need. This is for parts that an instructor adds.
    #[serde(rename = "crate")]
    krate: Option<Spanned<String>>,
    /// The part whose name also selects this one. This is for hidden parts.
    with: Option<Spanned<String>>,
    runs: Option<RunCounts>,
    /// The tests that also run under the real clock if a grading uses both. `None` means all.
    real_tests: Option<Spanned<Vec<String>>>,
    #[serde(default)]
    tests: BTreeMap<String, Spanned<Test>>,
}

impl Part {
    /// The sum of the numbers of its tests.
    fn weight(&self) -> f64 {
        self.tests.values().map(|test| test.get_ref().points).sum()
    }
}

/// Turns the share of passed runs into the share of points.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub(crate) enum Curve {
    /// All points if all runs pass, otherwise none.
    AllOrNothing,
    /// No points up to this percentage of passes. Above it, the points grow in proportion.
    LinearAbove(u32),
    /// The square of the share, so that rare failures cost more than their share.
    Quadratic,
}

#[derive(Clone, Copy, Debug, Deserialize)]
#[serde(from = "TestEntry")]
pub(crate) struct Test {
    pub(crate) points: f64,
    /// How long the test takes under the real clock. The longest tests start first.
    pub(crate) real_time: Duration,
}

#[derive(Deserialize)]
#[serde(untagged, deny_unknown_fields, expecting = "expected points, or `{ points, real_s }`")]
enum TestEntry {
    Points(u32),
    Timed { points: u32, real_s: u32 },
}

impl From<TestEntry> for Test {
    fn from(entry: TestEntry) -> Self {
        let (points, real_s) = match entry {
            TestEntry::Points(points) => (points, 5),
            TestEntry::Timed { points, real_s } => (points, real_s),
        };
        Test { points: points.into(), real_time: Duration::from_secs(real_s.into()) }
    }
}

/// The path of the lab's own points file, relative to the workspace root.
pub(crate) const FILE: &str = "tests/grading.toml";

impl Grading {
    pub(crate) fn read_in_project(workspace: &Path) -> Result<Self, GradeError> {
        Grading::read(&workspace.join(FILE), Path::new(FILE))
    }

    /// Reads and checks the file at `path`. Messages call it `shown`.
    pub(crate) fn read(path: &Path, shown: &Path) -> Result<Self, GradeError> {
        let text = std::fs::read_to_string(path).map_err(|source| GradeError::Config {
            what: format!("`{}` cannot be read", shown.display()),
            facts: Indented(source.to_string()),
            remedy: "put the file in its place, or name another with --grading FILE".to_owned(),
        })?;
        Grading::from_text(path, shown, text)
    }

    /// Parses and checks `text`, which is the current or an earlier content of the file at `path`.
    pub(crate) fn from_text(path: &Path, shown: &Path, text: String) -> Result<Self, GradeError> {
        let mut grading = Grading::parse(shown, text, Vec::new())?;
        let folder = path.parent().unwrap_or(Path::new(""));
        grading.hidden = grading.file.hidden.as_ref().map(|hidden| folder.join(hidden));
        Ok(grading)
    }

    /// Adds the parts in the `grading.toml` of the hidden tests. That file is in `folder`, or else
    /// in the folder that the main file names.
    pub(crate) fn with_hidden(self, folder: Option<&Path>) -> Result<Self, GradeError> {
        let hidden = folder.map(Path::to_owned).or(self.hidden.clone());
        let path = hidden.as_ref().map(|folder| folder.join("grading.toml"));
        // The main file may be in that folder too.
        let is_other = |path: &PathBuf| path.canonicalize().ok() != self.path.canonicalize().ok();
        let Some(path) = path.filter(|path| path.exists() && is_other(path)) else {
            return Ok(Grading { hidden, ..self });
        };
        Grading { hidden, ..self }.followed_by(path)
    }

    /// Adds the parts in the file at `path`.
    pub(in crate::lab) fn followed_by(mut self, path: PathBuf) -> Result<Self, GradeError> {
        let more = std::fs::read_to_string(&path)
            .map_err(|error| GradeError::NotRead { path: path.clone(), why: error.to_string() })?;
        self.appended.push((path, self.text.len() + 1));
        Ok(Grading {
            hidden: self.hidden,
            ..Grading::parse(&self.path, format!("{}\n{more}", self.text), self.appended)?
        })
    }

    fn parse(
        path: &Path,
        text: String,
        appended: Vec<(PathBuf, usize)>,
    ) -> Result<Self, GradeError> {
        let file: File = toml::from_str(&text).map_err(|error| {
            let span = error.span().unwrap_or_default();
            let fact = fraction_in(&text[span.clone()]).map_or(error.message().to_owned(), |it| {
                format!("`{it}` is not a whole number; for half points, double all points")
            });
            let (path, line) = place(path, &text, &appended, span.start);
            wrong_at(path, line, format!("`{}` is not a valid points file", path.display()), &fact)
        })?;
        let grading = Grading { path: path.to_owned(), text, file, hidden: None, appended };
        grading.check_weights()?;
        grading.check_late_policy()?;
        grading.file.part.iter().try_for_each(|(name, part)| grading.check_part(name, part))?;
        Ok(grading)
    }

    fn wrong(&self, what: String, offset: usize, fact: &str) -> GradeError {
        let (path, line) = place(&self.path, &self.text, &self.appended, offset);
        wrong_at(path, line, what, fact)
    }

    fn check_weights(&self) -> Result<(), GradeError> {
        let weights = self.file.weights.get_ref();
        let sum = u64::from(weights.virtual_clock) + u64::from(weights.real_clock);
        if sum == 100 {
            return Ok(());
        }
        let fact = format!("virtual {} and real {}", weights.virtual_clock, weights.real_clock);
        let what = format!("clock weights must add up to 100, not {sum}");
        Err(self.wrong(what, self.file.weights.span().start, &fact))
    }

    fn check_late_policy(&self) -> Result<(), GradeError> {
        let Some(policy) = &self.file.late else { return Ok(()) };
        let Some(fact) = policy.get_ref().mistake() else { return Ok(()) };
        let what = "the late policy cannot be applied".to_owned();
        Err(self.wrong(what, policy.span().start, &fact))
    }

    fn check_part(&self, name: &str, part: &Spanned<Part>) -> Result<(), GradeError> {
        let Part { points, curve, tests, real_tests, krate, with, .. } = part.get_ref();
        if let Some(krate) = krate
            && !student_crates::has(krate.get_ref())
        {
            let what = format!("part {name} needs the crate `{}`", krate.get_ref());
            let fact = format!("submissions only have {}", student_crates::folders());
            return Err(self.wrong(what, krate.span().start, &fact));
        }
        if let Some(other) = with
            && !self.file.part.contains_key(other.get_ref())
            && optional::parts(|test| part_of(test) == other.get_ref()).is_empty()
        {
            let what = format!("part {name} is graded with `{}`", other.get_ref());
            return Err(self.wrong(what, other.span().start, "there is no such part"));
        }
        if let Some(named) = real_tests
            && let Some(test) = named.get_ref().iter().find(|test| !tests.contains_key(*test))
        {
            let what = format!("`real_tests` of part {name} names `{test}`");
            return Err(self.wrong(what, named.span().start, "the part has no such test"));
        }
        if let Curve::LinearAbove(percent) = curve
            && *percent > 99
        {
            let what = format!("the curve of part {name} is linear above {percent} percent");
            return Err(self.wrong(what, part.span().start, "at most 99 leaves room for points"));
        }
        if *points.get_ref() > 0 && part.get_ref().weight() == 0.0 {
            let what = format!("part {name} has {} points to share", points.get_ref());
            return Err(self.wrong(what, points.span().start, "none of its tests has points"));
        }
        Ok(())
    }

    /// Checks that the battery has every test that the file names.
    pub(crate) fn check_against(&self, listed: &[String]) -> Result<(), GradeError> {
        for (part_name, part) in &self.file.part {
            for (test, entry) in &part.get_ref().tests {
                let name = format!("{part_name}::{test}");
                if !listed.contains(&name) {
                    let what = format!("`{name}` has points, and the battery has no such test");
                    let near = nearest(&name, listed)
                        .map_or_else(String::new, |near| format!("; the nearest is `{near}`"));
                    let fact = format!("the battery has {} tests{near}", listed.len());
                    return Err(self.wrong(what, entry.span().start, &fact));
                }
            }
        }
        Ok(())
    }

    /// A sentence about the tests that the file's parts lack, if there are any. A course may leave
    /// out a whole part without a word.
    pub(crate) fn unnamed(&self, listed: &[String]) -> Option<String> {
        let is_unnamed = |name: &&String| {
            self.test(name).is_none() && self.file.part.contains_key(part_of(name))
        };
        let tests: Vec<_> = listed.iter().filter(is_unnamed).collect();
        if tests.is_empty() {
            return None;
        }
        Some(format!(
            "`{}` does not name {} of the battery's tests, so they do not run and do not count: {}",
            self.path.display(),
            tests.len(),
            some_of(&tests)
        ))
    }

    /// The part whose name also selects `test`.
    pub(crate) fn companion_of(&self, test: &str) -> Option<&str> {
        Some(self.file.part.get(part_of(test))?.get_ref().with.as_ref()?.get_ref())
    }

    /// The crate that the part of `test` names with its key `crate`.
    fn named_crate(&self, test: &str) -> Option<&str> {
        Some(self.file.part.get(part_of(test))?.get_ref().krate.as_ref()?.get_ref())
    }

    /// Whether `test` cannot run without the student's crate `name`.
    pub(crate) fn needs(&self, test: &str, name: &str) -> bool {
        match self.named_crate(test) {
            Some(krate) => student_crates::needs(krate, name),
            None => test_crates::needs(test, name),
        }
    }

    /// Whether `test` can run code of the student's crate `name`.
    pub(crate) fn can_run(&self, test: &str, name: &str) -> bool {
        self.needs(test, name) || test_crates::can_run(test, name)
    }

    pub(crate) fn runs_of(&self, test: &str) -> RunCounts {
        let part = self.file.part.get(part_of(test));
        part.and_then(|part| part.get_ref().runs).unwrap_or(self.file.runs)
    }

    /// Whether a grading under both clocks runs this test under the real one.
    pub(crate) fn needs_real_clock(&self, name: &str) -> bool {
        let part = self.file.part.get(part_of(name)).map(Spanned::get_ref);
        let real_tests = part.and_then(|part| part.real_tests.as_ref());
        real_tests.is_none_or(|tests| {
            tests.get_ref().iter().any(|test| name.ends_with(&format!("::{test}")))
        })
    }

    /// The deductions in percent for one day late, for two days, and so on.
    pub(crate) fn late_policy(&self) -> Option<&[u32]> {
        Some(&self.late()?.percent_off)
    }

    pub(crate) fn late(&self) -> Option<&LatePolicy> {
        self.file.late.as_ref().map(Spanned::get_ref)
    }

    pub(crate) fn parts(&self) -> impl Iterator<Item = (&String, &Part)> {
        self.file.part.iter().map(|(name, part)| (name, part.get_ref()))
    }

    /// The full names of all tests. Parts are in the order of their names, tests in the order of
    /// the file.
    pub(crate) fn test_names(&self) -> impl Iterator<Item = String> {
        self.parts().flat_map(|(part_name, part)| {
            let mut tests: Vec<_> = part.tests.iter().collect();
            tests.sort_by_key(|(_, entry)| entry.span().start);
            tests.into_iter().map(move |(test, _)| format!("{part_name}::{test}"))
        })
    }

    /// The test with this name. The tests of a part share its points in proportion to their numbers.
    pub(crate) fn test(&self, name: &str) -> Option<Test> {
        let (part_name, test) = name.split_once("::")?;
        let part = self.file.part.get(part_name)?.get_ref();
        let test = *part.tests.get(test)?.get_ref();
        let points = test.points * f64::from(*part.points.get_ref()) / part.weight().max(1.0);
        Some(Test { points, ..test })
    }
}

/// The part in a test's full name: `2A` in `2A::initial_election`.
pub(crate) fn part_of(name: &str) -> &str {
    name.split_once("::").map_or(name, |(part, _)| part)
}
