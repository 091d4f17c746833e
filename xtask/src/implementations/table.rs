//! Reads `selftest/implementations.toml`. The comment at the top of that file explains its keys.

use anyhow::{Context, Result};
use serde::Deserialize;
use serde_json::Value;
use xshell::Shell;

const FILE: &str = "selftest/implementations.toml";
pub(super) const FOLDER: &str = "selftest/independent";

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct File {
    implementation: Vec<Implementation>,
}

#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct Implementation {
    pub(crate) name: String,
    pub(super) package: Option<String>,
    #[serde(default)]
    pub(crate) library: bool,
    pub(super) trials: Option<u32>,
    passes: Vec<Passes>,
    #[serde(default)]
    pub(super) fails: Vec<KnownBug>,
}

#[derive(Clone, Debug, Default, Deserialize)]
#[serde(default, deny_unknown_fields)]
struct Passes {
    features: String,
    tests: String,
    except: String,
    ci: bool,
}

#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct KnownBug {
    pub(super) features: String,
    pub(super) test: String,
    pub(super) seeds: u32,
    pub(super) failures: u32,
    pub(super) shows: Symptom,
}

#[derive(Clone, Debug, Deserialize)]
#[serde(rename_all = "snake_case")]
pub(super) enum Symptom {
    /// The name of a violation.
    Violation(String),
    /// A part of the library's panic message.
    Panic(String),
}

impl Symptom {
    pub(super) fn is_in(&self, failure: &Value) -> bool {
        match self {
            Self::Violation(name) => failure["kind"]["violation"] == *name,
            Self::Panic(message) => {
                failure["kind"] == "panic" && failure["facts"].to_string().contains(message)
            }
        }
    }
}

/// An implementation with some features, and the tests that it must pass.
#[derive(Clone, Debug)]
pub(crate) struct Configuration {
    pub(crate) of: Implementation,
    pub(super) features: String,
    /// Parts and single tests.
    pub(crate) tests: Vec<String>,
    pub(super) except: Vec<String>,
    pub(super) is_in_ci: bool,
}

impl Configuration {
    pub(crate) fn name(&self) -> String {
        format!("{},{}", self.of.name, self.features).trim_end_matches(',').to_owned()
    }

    /// Keeps only the tests that the parts and tests in `selected` include.
    pub(crate) fn restrict(&mut self, selected: &[&String]) {
        let own = std::mem::take(&mut self.tests);
        for (own, selected) in own.iter().flat_map(|a| selected.iter().map(move |b| (a, *b))) {
            if includes(selected, own) {
                self.tests.push(own.clone());
            } else if includes(own, selected) && !self.except.contains(selected) {
                self.tests.push(selected.clone());
            }
        }
    }
}

/// Whether `name` is the test `test`, or the part that contains it, such as `2A`.
pub(super) fn includes(name: &str, test: &str) -> bool {
    name == test || test.split_once("::").is_some_and(|(part, _)| part == name)
}

pub(super) fn read(sh: &Shell) -> Result<Vec<Implementation>> {
    let file: File = toml::from_str(&sh.read_file(FILE)?).context(FILE)?;
    Ok(file.implementation)
}

pub(crate) fn configurations(sh: &Shell) -> Result<Vec<Configuration>> {
    let words = |text: &str| text.split_whitespace().map(str::to_owned).collect();
    let mut all = Vec::new();
    for implementation in read(sh)? {
        all.extend(implementation.passes.iter().map(|passes| Configuration {
            of: implementation.clone(),
            features: passes.features.clone(),
            tests: words(&passes.tests),
            except: words(&passes.except),
            is_in_ci: passes.ci,
        }));
    }
    Ok(all)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_folder_has_tests_in_the_table() -> Result<()> {
        let sh = crate::shell::new()?;
        let table = configurations(&sh)?;
        for folder in sh.read_dir(FOLDER)?.iter().filter(|it| it.join("Cargo.toml").exists()) {
            let is_listed = table.iter().any(|it| folder.ends_with(&it.of.name));
            assert!(is_listed, "add {} to {FILE}", folder.display());
        }
        assert!(table.iter().all(|it| !it.tests.is_empty()), "an entry of {FILE} has no tests");
        Ok(())
    }

    #[test]
    fn a_restriction_never_adds_a_test() -> Result<()> {
        let mut configuration = configurations(&crate::shell::new()?)?.remove(0);
        configuration.tests = ["2A", "2X", "2R::faults", "3A"].map(str::to_owned).to_vec();
        configuration.except = vec!["2X::b".to_owned()];
        configuration.restrict(&["2A", "2X::a", "2X::b", "2R", "4A"].map(str::to_owned).each_ref());
        assert_eq!(configuration.tests, ["2A", "2X::a", "2R::faults"]);
        Ok(())
    }
}
