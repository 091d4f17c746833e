//! Completes the flags of a grading with the settings that its results folder remembers.

use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::path::{Path, PathBuf};

use super::secret::{self, Chosen};
use crate::commands::cli::{BatteryArgs, GradeArgs};
use crate::course::entries::Entry;
use crate::error::GradeError;
use crate::lab::points::{self, Grading, part_of};
use crate::lab::version;
use crate::results::Report;
use crate::results::ledger::{Flags, PointsFile, Settings};
use crate::run::plan::{ClockChoice, Plan};
use crate::run::selection::{select, with_named_parts};
use crate::sandbox::{Level, Required};
use crate::students::lms::Lms;
use crate::support::digest::digest;
use crate::support::files::absolute;
use crate::support::print::remark;

/// A folder of results before a grading.
pub(super) struct Folder<'a> {
    pub(super) path: &'a Path,
    pub(super) settings: Option<&'a Settings>,
    pub(super) lines: &'a [Report],
    /// Whether this grading covers every student who already has results.
    pub(super) is_graded_whole: bool,
    pub(super) entries: &'a [Entry],
}

impl Folder<'_> {
    /// Returns the plan for the tests that the arguments `words` name, and the settings to
    /// remember.
    pub(super) fn recall(
        &self,
        args: &GradeArgs,
        words: &[String],
    ) -> Result<(Plan, Settings), GradeError> {
        let old = self.settings;
        let mut recalled = Vec::new();
        let earlier_words = old.map(|old| old.selection.clone()).or_else(|| self.parts_of_lines());
        let mut selection = words.to_vec();
        if let (Some(earlier), []) = (&earlier_words, words) {
            selection.clone_from(earlier);
            recalled.clone_from(earlier);
        }
        let (grading, points, hidden) = grading(&args.battery, old, &selection, &mut recalled)?;
        if old.is_none() {
            self.check_old_release(args, &grading)?;
        }
        let tests = select(&selection, &grading)?;
        let parts: Vec<_> = tests
            .iter()
            .map(|it| part_of(it).to_owned())
            .collect::<BTreeSet<_>>()
            .into_iter()
            .collect();
        self.check_tests(&parts, &tests, &grading)?;
        if words.is_empty() {
            self.check_download(&parts)?;
        }
        let Chosen { seeds, secret, seed } =
            secret::choose(args, self.path, old, self.lines, &mut recalled)?;

        let mut own = flags(args, old);
        let named = flags(args, None).describe();
        recalled.extend(own.describe().into_iter().filter(|flag| !named.contains(flag)));
        if !recalled.is_empty() {
            remark!("as before: {}", recalled.join(" "));
        }
        let plan = args.plan(grading, tests, seeds, own.clock, own.runs);
        // Flags for a grading of only some students are an exception, so do not remember them.
        if let Some(old) = old
            && !self.is_graded_whole
        {
            own = Flags {
                clock: old.flags.clock,
                runs: old.flags.runs,
                sandbox: old.flags.sandbox,
                ..own
            };
        }
        let settings = Settings {
            framework: version::text(version::VERSION, &plan.framework_hash),
            selection,
            parts,
            flags: own,
            points,
            hidden,
            hidden_hash: None,
            secret,
            seed,
            overruled_roster: None,
            outdated: old.map(|old| old.outdated.clone()).unwrap_or_default(),
        };
        Ok((plan, settings))
    }

    fn graded(&self) -> impl Iterator<Item = &Report> {
        self.lines.iter().filter(|line| line.is_final())
    }

    /// The most common list of parts among the existing results.
    fn parts_of_lines(&self) -> Option<Vec<String>> {
        let parts = |line: &Report| line.parts.iter().map(|part| part.part.clone()).collect();
        let all: Vec<Vec<String>> = self.graded().map(parts).collect();
        let different: BTreeSet<&Vec<String>> = all.iter().collect();
        different.into_iter().max_by_key(|one| all.iter().filter(|it| it == one).count()).cloned()
    }

    /// Whether most uploads from a learning platform differ from the files that were graded before.
    /// That suggests the download of another assignment.
    fn has_other_uploads(&self) -> bool {
        let lines: BTreeMap<&String, &Report> =
            self.graded().map(|it| (&it.submission, it)).collect();
        let is_other = |entry: &Entry| {
            let upload = entry.sent().filter(|upload| upload.lms != Lms::None)?;
            Some(upload.file != lines.get(&entry.name)?.upload()?.file)
        };
        let answers: Vec<bool> = self.entries.iter().filter_map(is_other).collect();
        self.is_graded_whole
            && answers.len() < 2 * answers.iter().filter(|is_other| **is_other).count()
    }

    /// Checks that this grading fits the folder: a results folder holds one deadline, and all its
    /// students have the same tests.
    fn check_tests(
        &self,
        parts: &[String],
        tests: &[String],
        grading: &Grading,
    ) -> Result<(), GradeError> {
        let Some(graded_parts) = self.parts_of_lines() else { return Ok(()) };
        let earlier = self.settings.map_or(graded_parts, |old| old.parts.clone());
        let has_other_tests = self.settings.is_some_and(|old| {
            select(&old.selection, grading).ok().is_none_or(|earlier| earlier != tests)
        });
        let is_other_deadline = !parts.iter().any(|part| earlier.contains(part))
            || (earlier != parts && self.has_other_uploads());
        let differs = earlier != parts || has_other_tests;
        if !is_other_deadline && (self.is_graded_whole || !differs) {
            return Ok(());
        }
        let named = self.settings.map(|old| &old.selection).filter(|words| !words.is_empty());
        let folder = self.path.display();
        let earlier = named.unwrap_or(&earlier).join(" ");
        Err(if is_other_deadline {
            let why =
                format!("`{folder}` has the results of {earlier}, and not of {}", parts.join(" "));
            GradeError::usage(
                why,
                "the same command with another --out; `merge` joins the deadlines",
            )
        } else {
            let why = format!(
                "the others in `{folder}` were graded for {earlier}, and this grading has other tests"
            );
            GradeError::usage(
                why,
                &format!("the same command with {earlier}, or with the whole class"),
            )
        })
    }

    /// Stops a regrade with the next deadline's download, which often has the same file name.
    fn check_download(&self, parts: &[String]) -> Result<(), GradeError> {
        // In a class of one or two, everybody may well have uploaded again.
        if self.graded().count() < 3 || !self.has_other_uploads() {
            return Ok(());
        }
        let why = format!(
            "most students in `{}` have another upload now, so this may be the download of another \
             deadline",
            self.path.display()
        );
        let instead = format!(
            "the same command with its parts and another --out\n        \
             or with {}, if the new uploads are for this deadline",
            parts.join(" ")
        );
        Err(GradeError::usage(why, &instead))
    }

    /// Fails if the existing results were graded with a flag that this command lacks. A folder from
    /// a release before 0.4.0 has no settings file, so the flags are inferred from its reports.
    fn check_old_release(&self, args: &GradeArgs, grading: &Grading) -> Result<(), GradeError> {
        let any = |is_so: &dyn Fn(&Report) -> bool| self.graded().any(is_so);
        let has_own_points = args.battery.grading.is_some();
        let (what, flag) =
            if !has_own_points && grading.late_policy().is_none() && any(&|it| it.late.is_some()) {
                ("a late policy", "--grading FILE")
            } else if !has_own_points && any(&|line| !line.has_points_of(grading)) {
                ("other points than the lab's", "--grading FILE")
            } else if grading.hidden.is_none() && any(&|line| line.hidden_tests.is_some()) {
                ("hidden tests", "--hidden DIR")
            } else if args.secret.is_none() && any(&|line| line.seeds == "secret") {
                ("a secret", "--secret FILE")
            } else {
                return Ok(());
            };
        let why = format!("an earlier release has graded `{}` with {what}", self.path.display());
        Err(GradeError::usage(
            why,
            &format!("the same command with {flag}; the folder then remembers it"),
        ))
    }
}

/// The flags on the command line, or else those in `old`.
pub(super) fn flags(args: &GradeArgs, old: Option<&Settings>) -> Flags {
    let old = old.map(|old| old.flags);
    let mut old_required = old.and_then(|old| old.require_sandbox);
    // `--sandbox` replaces a remembered requirement that contradicts it.
    if args.sandbox == Some(Level::OnlyWatched)
        || (args.sandbox.is_some() && old_required == Some(Required::OnlyWatched))
    {
        old_required = None;
    }
    let require_sandbox = args.require_sandbox.or(old_required);
    let may_be_weak = require_sandbox.is_none_or(|level| level == Required::OnlyWatched);
    let old_sandbox = if may_be_weak { old.and_then(|old| old.sandbox) } else { None };
    Flags {
        clock: args.clock.or(old.map(|old| old.clock)).unwrap_or(ClockChoice::Both),
        runs: if args.default_runs { None } else { args.runs.or(old.and_then(|old| old.runs)) },
        reads_names: !args.no_platform && old.is_none_or(|old| old.reads_names),
        sandbox: args.sandbox.or(old_sandbox),
        require_sandbox,
    }
}

/// Reads the points file and the hidden tests that the flags name, or else those in `old`. Also
/// returns what the folder should remember of both. Appends the flags taken from `old` to
/// `recalled`. The arguments `words` may name optional parts.
pub(crate) fn grading(
    args: &BatteryArgs,
    old: Option<&Settings>,
    words: &[String],
    recalled: &mut Vec<String>,
) -> Result<(Grading, PointsFile, Option<String>), GradeError> {
    let lab_file = args.place.workspace.join(points::FILE);
    let lab_has = |text: &str| fs::read_to_string(&lab_file).is_ok_and(|own| own == text);
    let (path, main) = match (&args.grading, old.map(|old| &old.points)) {
        (Some(file), _) => (absolute(file), Grading::read(file, file)?),
        // The file may have been edited for the next deadline, so use the remembered text.
        (None, Some(PointsFile { path, text, .. })) => {
            if !lab_has(text) {
                recalled.push(format!("--grading {path}"));
            }
            let now = fs::read_to_string(path);
            if Path::new(path).is_file() && now.is_ok_and(|now| now != *text) {
                remark!(
                    "note    these results keep their saved points; to apply the edits in the points file, add --grading {path}"
                );
            }
            (path.clone(), Grading::from_text(Path::new(path), Path::new(path), text.clone())?)
        }
        (None, None) => (absolute(&lab_file), Grading::read_in_project(&args.place.workspace)?),
    };
    let mut hidden = args.hidden.as_deref().map(absolute);
    if hidden.is_none()
        && main.hidden.is_none()
        && let Some(earlier) = old.and_then(|old| old.hidden.clone())
    {
        if !Path::new(&earlier).is_dir() {
            let why = format!("the hidden tests of these results are no longer in `{earlier}`");
            return Err(GradeError::usage(why, "the same command with --hidden DIR"));
        }
        recalled.push(format!("--hidden {earlier}"));
        hidden = Some(earlier);
    }
    let text = main.text.clone();
    let grading =
        main.with_hidden(args.hidden.clone().or(hidden.clone().map(PathBuf::from)).as_deref())?;
    let grading = with_named_parts(grading, &args.place.workspace, words)?;
    let hash = digest([("points", grading.text.as_bytes())]);
    let late_policy = grading.late_policy().map(<[u32]>::to_vec);
    Ok((grading, PointsFile { path, text, hash, late_policy }, hidden))
}
