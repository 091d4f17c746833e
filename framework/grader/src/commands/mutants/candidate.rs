//! Selects the mutants or variants that the command line names.

use std::collections::BTreeMap;
use std::path::Path;

use lab_mutants::{
    BaseSolution, Catalogue, CatalogueError, Change, Generated, WITNESSES_FILE, Witness, rule_of,
};

use crate::commands::cli::MutantsArgs;
use crate::error::GradeError;
use crate::lab::{optional, student_crates, test_crates};
use crate::run::report::RunReport;
use crate::students::intake::Sources;

/// A mutant or a variant that the grader builds and tests.
#[derive(Clone, Debug, Default)]
pub(crate) struct Candidate<'a> {
    pub(crate) name: &'a str,
    /// The ID of the bug in the catalogue, such as `E5b`. `None` if the candidate has none, like a
    /// variant.
    pub(crate) break_id: Option<&'a str>,
    /// The mutant's bug, or the design of the variant.
    pub(crate) what: &'a str,
    /// The rules that a message about this mutant may name.
    pub(crate) rules: Vec<&'a str>,
    pub(crate) first: &'a [String],
    /// The tests that the variant may fail although it is correct.
    pub(crate) exempt: Vec<&'a str>,
    /// Whether the variant may have the minor failures of one rule.
    pub(crate) may_have_minor_failures: bool,
    pub(crate) panics: bool,
    /// The reason why a generated mutant may pass all tests.
    pub(crate) harmless: Option<&'a str>,
    pub(crate) base: BaseSolution,
    pub(crate) changes: &'a [Change],
    /// The crates that replace those of the reference, with `--sources`.
    pub(crate) sources: Option<&'a Sources>,
    /// The runs that show its latent violations and harm, with `--witnesses`.
    pub(crate) witness: Option<&'a Witness>,
}

impl Candidate<'_> {
    /// The error for a change that does not fit the reference any more.
    pub(crate) fn does_not_fit(&self, source: CatalogueError) -> GradeError {
        GradeError::DoesNotFit { name: self.name.to_owned(), source }
    }

    /// The files in which it differs from the reference in `workspace`.
    pub(crate) fn changed_files(
        &self,
        workspace: &Path,
    ) -> Result<BTreeMap<String, String>, GradeError> {
        self.base.with(self.changes, workspace).map_err(|source| self.does_not_fit(source))
    }

    /// Whether `test` runs any of the changed code. The tests of lab 5 are skipped for a candidate
    /// that is based on the plain reference, because it would always fail them.
    pub(crate) fn concerns(&self, test: &str) -> bool {
        match self.base {
            BaseSolution::Extended | BaseSolution::Joint
                if test_crates::can_run(test, student_crates::BASE) =>
            {
                return true;
            }
            BaseSolution::Plain if optional::has(test) && self.sources.is_none() => return false,
            _ => {}
        }
        let replaced = self.sources.iter().flat_map(|sources| sources.files.keys());
        let files = self.changes.iter().map(|change| &change.file).chain(replaced);
        let mut crates = files.filter_map(|file| file.split('/').next());
        crates.any(|krate| test_crates::can_run(test, krate))
    }

    /// Whether this run caught the bug. A panic counts only if it is the bug itself, and a failure
    /// that the variant is allowed to have never counts.
    pub(crate) fn is_caught_by(&self, run: &RunReport) -> bool {
        let is_exempt = self.exempt.contains(&run.test.as_str())
            || self.may_have_minor_failures && run.minor().is_some();
        run.verdict.is_failure() && !is_exempt && (self.panics || !run.has_panicked)
    }
}

impl MutantsArgs {
    /// The mutants or variants that the command-line arguments select.
    pub(crate) fn select<'a>(
        &self,
        catalogue: &'a Catalogue,
        generated: Option<&'a [Generated]>,
        witnesses: &'a [Witness],
        folders: &'a [(String, Sources)],
    ) -> Result<Vec<Candidate<'a>>, GradeError> {
        let all = match generated {
            Some(generated) => generated.iter().map(from_generated).collect(),
            None if self.witnesses => {
                witnesses.iter().map(|it| from_witness(it, catalogue)).collect::<Result<_, _>>()?
            }
            None if self.sources.is_some() => folders.iter().map(from_folder).collect(),
            None if self.variants => variants(catalogue),
            None => mutants(catalogue),
        };
        let means = |word: &str, candidate: &Candidate<'_>| {
            word == candidate.name
                || candidate.name.starts_with(&format!("{word}."))
                || candidate.break_id.is_some_and(|id| word == id || word == rule_of(id))
        };
        for word in &self.selection {
            if let Some(bug) = catalogue.breaks.iter().find(|bug| bug.id == *word)
                && let Some(reason) = &bug.reason
                && !self.variants
            {
                let id = bug.id.clone();
                let reason = reason.clone();
                return Err(GradeError::NoMutant { id, reason });
            }
            if !all.iter().any(|candidate| means(word, candidate)) {
                let why = format!("there is no rule and no mutant `{word}`");
                return Err(GradeError::usage(why, "./grade.sh mutants --list"));
            }
        }
        let is_selected = |candidate: &Candidate<'_>| {
            self.selection.is_empty() || self.selection.iter().any(|word| means(word, candidate))
        };
        let selected: Vec<_> = all.into_iter().filter(is_selected).collect();
        if selected.is_empty() {
            let instead = "the same command in the project itself; a hand-out has no mutants";
            Err(GradeError::Nothing { why: "the catalogue is empty".to_owned(), instead })
        } else {
            Ok(selected)
        }
    }
}

fn mutants(catalogue: &Catalogue) -> Vec<Candidate<'_>> {
    let candidates = catalogue.mutants().map(|(bug, mutant)| Candidate {
        name: &mutant.name,
        break_id: Some(&bug.id),
        what: &bug.mistake,
        rules: [bug.rule()].into_iter().chain(mutant.beside.iter().map(String::as_str)).collect(),
        first: &mutant.tests,
        exempt: Vec::new(),
        may_have_minor_failures: false,
        panics: mutant.panics,
        harmless: None,
        base: mutant.base,
        changes: &mutant.changes,
        sources: None,
        witness: None,
    });
    candidates.collect()
}

fn variants(catalogue: &Catalogue) -> Vec<Candidate<'_>> {
    let candidates = catalogue.variants.iter().map(|variant| Candidate {
        name: &variant.name,
        what: &variant.differs,
        exempt: variant.exempt.keys().map(String::as_str).collect(),
        may_have_minor_failures: variant.minor.is_some(),
        base: variant.base,
        changes: &variant.changes,
        ..Candidate::default()
    });
    candidates.collect()
}

/// The candidate for a generated mutant. It has no rules, and a panic counts as a catch, because
/// its bug is not known.
fn from_generated(mutant: &Generated) -> Candidate<'_> {
    Candidate {
        name: &mutant.name,
        what: &mutant.what,
        panics: true,
        harmless: mutant.harmless.as_deref(),
        changes: &mutant.changes,
        ..Candidate::default()
    }
}

fn from_folder((name, sources): &(String, Sources)) -> Candidate<'_> {
    Candidate { name, panics: true, sources: Some(sources), ..Candidate::default() }
}

fn from_witness<'a>(
    witness: &'a Witness,
    catalogue: &'a Catalogue,
) -> Result<Candidate<'a>, GradeError> {
    let Witness { mutant: name, changes, .. } = witness;
    let mutant = if changes.is_empty() {
        mutants(catalogue).into_iter().find(|it| it.name == name).ok_or_else(|| {
            let why = format!("{WITNESSES_FILE} names `{name}`, which is no mutant");
            GradeError::usage(why, "./grade.sh mutants --list")
        })?
    } else {
        Candidate { name, changes, ..Candidate::default() }
    };
    Ok(Candidate { witness: Some(witness), ..mutant })
}
