//! Reads and checks the files of the catalogue.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::{fs, io};

use serde::Deserialize;
use serde::de::DeserializeOwned;

use crate::{BaseSolution, Change};

/// All known ways to break a rule, and all correct designs that differ from the reference.
#[derive(Clone, Debug, Default, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct Catalogue {
    /// The ways to break a rule, ordered by file name, and then by their position in the file.
    #[serde(rename = "break")]
    pub breaks: Vec<Break>,
    /// The correct designs, in the same order.
    #[serde(rename = "variant")]
    pub variants: Vec<Variant>,
}

/// One way to break a rule.
#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Break {
    /// The rule and a letter: `E5b`.
    pub id: String,
    /// The student's bug, as a sentence.
    pub mistake: String,
    /// Why there is no mutant, if there is none.
    pub reason: Option<String>,
    /// The mutants that have this bug.
    #[serde(default, rename = "mutant")]
    pub mutants: Vec<Mutant>,
}

/// A reference solution with one bug in it.
#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Mutant {
    /// The ID of the `Break`. Further mutants of the same bug append a number: `E5b2`.
    pub name: String,
    /// The visible result, as a sentence.
    pub shows: String,
    /// Other rules that the bug breaks too. A message that names one of them is also right.
    #[serde(default)]
    pub beside: Vec<String>,
    /// The tests that must catch the bug. The most reliable test is first.
    pub tests: Vec<String>,
    /// Whether the bug is a panic, which needs no check.
    #[serde(default)]
    pub panics: bool,
    /// The solution that the mutant is based on.
    #[serde(default)]
    pub base: BaseSolution,
    /// The changes that add the bug to that solution.
    #[serde(rename = "change")]
    pub changes: Vec<Change>,
}

/// A correct solution that works in another way than the reference.
#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Variant {
    /// Its name, in lower case with hyphens.
    pub name: String,
    /// How it differs from the reference, and why that is correct, as sentences.
    pub differs: String,
    /// How its messages differ, as a sentence.
    pub wire: String,
    /// The tests that this variant may fail, each with the documented limit that its design
    /// exceeds.
    #[serde(default)]
    pub exempt: BTreeMap<String, String>,
    /// Why this variant may have minor failures, if it may. They must all share one cap on their
    /// penalty.
    pub minor: Option<String>,
    /// The solution that the variant is based on.
    #[serde(default)]
    pub base: BaseSolution,
    /// The changes that turn that solution into the variant.
    #[serde(default, rename = "change")]
    pub changes: Vec<Change>,
}

/// Why the catalogue cannot be used: a file is missing or malformed, or a change does not fit the
/// reference.
#[derive(Debug, thiserror::Error)]
#[error("{0}")]
pub struct CatalogueError(pub(crate) String);

impl Catalogue {
    /// Reads the catalogue of the workspace at `root`.
    ///
    /// # Errors
    /// If a file is missing or malformed.
    pub fn read(root: &Path) -> Result<Self, CatalogueError> {
        let mut catalogue = Self::default();
        for folder in ["selftest/mutants", "selftest/variants"] {
            for file in files(&root.join(folder))? {
                let Self { breaks, variants } = parse(&file)?;
                catalogue.breaks.extend(breaks);
                catalogue.variants.extend(variants);
            }
        }
        Ok(catalogue)
    }

    /// All mutants, each with its way to break a rule.
    pub fn mutants(&self) -> impl Iterator<Item = (&Break, &Mutant)> {
        self.breaks.iter().flat_map(|bug| bug.mutants.iter().map(move |mutant| (bug, mutant)))
    }
}

impl Break {
    /// The rule that is broken: `E5` of `E5b`.
    pub fn rule(&self) -> &str {
        rule_of(&self.id)
    }
}

/// The rule in an id: `E5` in `E5b` and in `E5b2`.
pub fn rule_of(id: &str) -> &str {
    let digits = id.bytes().skip(1).take_while(u8::is_ascii_digit).count();
    id.get(..1 + digits).unwrap_or(id)
}

/// The TOML files of a folder, except for `Cargo.toml`, sorted by name.
fn files(folder: &Path) -> Result<Vec<PathBuf>, CatalogueError> {
    let entries = fs::read_dir(folder).and_then(Iterator::collect::<io::Result<Vec<_>>>);
    let entries = entries.map_err(|error| unreadable(folder, &error))?;
    let is_toml = |path: &PathBuf| path.extension().is_some_and(|extension| extension == "toml");
    let mut files: Vec<_> = entries.iter().map(fs::DirEntry::path).filter(is_toml).collect();
    files.retain(|path| !path.ends_with("Cargo.toml"));
    files.sort();
    Ok(files)
}

pub(crate) fn parse<T: DeserializeOwned>(path: &Path) -> Result<T, CatalogueError> {
    let text = fs::read_to_string(path).map_err(|error| unreadable(path, &error))?;
    toml::from_str(&text).map_err(|error| {
        let path = path.display();
        CatalogueError(format!("`{path}` does not have the format of the catalogue: {error}"))
    })
}

pub(crate) fn unreadable(path: &Path, error: &io::Error) -> CatalogueError {
    CatalogueError(format!("`{}` cannot be read: {error}", path.display()))
}

#[cfg(test)]
mod tests {
    #[test]
    fn any_name_of_a_folder_can_be_sorted_by_its_rule() {
        assert_eq!(["E10a2", "élan", ""].map(super::rule_of), ["E10", "élan", ""]);
    }
}
