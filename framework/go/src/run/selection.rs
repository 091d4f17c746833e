//! Finds the tests that the command line names: by our names, by MIT's, or by their package.

use lab_harness::Approach;
use lab_tests::Test;

use super::plan::{Skip, package_of};
use crate::build::{Layout, Package};
use crate::edition::Edition;
use crate::error::Error;
use crate::mit_names;

/// The words of the command line, as a user of one edition means them.
#[derive(Clone, Copy)]
pub(crate) struct Selection<'a> {
    pub(crate) names: &'a [String],
    pub(crate) layout: &'a Layout,
    pub(crate) edition: Edition,
}

impl Selection<'_> {
    /// The selected tests, or all tests if there is no name.
    pub(crate) fn tests(self) -> Vec<&'static Test> {
        let named: Vec<_> =
            self.names.iter().flat_map(|it| self.named(it)).map(|it| it.name).collect();
        self.all(|test| self.names.is_empty() || named.contains(&test.name))
    }

    /// The names of the `skipped` tests that fail, because the user has asked for them and their code is
    /// not written. One of MIT's parts needs all its tests. Any other name needs one test that runs.
    pub(crate) fn demanded(self, skipped: &[(&'static Test, Skip)]) -> Vec<&'static str> {
        let skip_of =
            |test: &Test| skipped.iter().find(|(it, _)| it.name == test.name).map(|it| &it.1);
        let mut demanded = Vec::new();
        for name in self.names {
            let tests = self.named(name);
            let is_of_classic_part = |test: &&Test| {
                test.approach == Approach::Classic && test.part.eq_ignore_ascii_case(name)
            };
            if tests.iter().any(is_of_classic_part) || tests.iter().all(|it| skip_of(it).is_some())
            {
                let is_unwritten =
                    |test: &&Test| skip_of(test).is_some_and(|skip| skip.is_unwritten);
                demanded.extend(tests.into_iter().filter(is_unwritten).map(|test| test.name));
            }
        }
        demanded
    }

    /// A sentence for each part that the user has named, and that is another one in the edition.
    pub(crate) fn other_meanings(self) -> Vec<String> {
        let mut sentences = Vec::new();
        for name in self.names {
            let part = name.split("::").next().unwrap_or_default().to_ascii_uppercase();
            let Some(own) = self.edition.own_part(&part) else { continue };
            let meaning = match self.all(|test| test.part == part).last() {
                Some(test) => format!("{part} tests {} here; ", package_of(test).name()),
                None => String::new(),
            };
            let sentence = format!("{meaning}for your {part}, write {own}");
            if !sentences.contains(&sentence) {
                sentences.push(sentence);
            }
        }
        sentences
    }

    pub(crate) fn check(self) -> Result<(), Error> {
        match self.names.iter().find(|name| self.named(name).is_empty()) {
            Some(name) => Err(Error::usage(
                self.unknown_name(name),
                "the same command with a package, one of these parts, or the name of a test",
            )),
            None => Ok(()),
        }
    }

    fn all(self, is_it: impl Fn(&Test) -> bool) -> Vec<&'static Test> {
        self.edition.tests().iter().filter(|test| is_it(test)).collect()
    }

    /// The tests that `word` names. The first kind of name that has any counts.
    fn named(self, word: &str) -> Vec<&'static Test> {
        let is_word = |name: &str| name.eq_ignore_ascii_case(word);
        let (stem, part) = mit_names::split(word);
        let has_stem =
            |test: &Test| mit_names::stems(test).iter().any(|it| it.eq_ignore_ascii_case(stem));
        let has_mit_part = |test: &Test| {
            self.edition
                .mit_name(test)
                .is_some_and(|it| mit_names::split(&it).1.eq_ignore_ascii_case(part))
        };
        let with_stem = self.all(has_stem);
        // The name may come from another edition, such as that of a friend's notes.
        let is_clear = part.is_empty() || with_stem.len() == 1;
        [
            self.preferred(self.all(|test| test.name.split("::").chain([test.name]).any(is_word))),
            self.all(|test| package_of(test).is_called(word)),
            self.all(|test| has_stem(test) && has_mit_part(test)),
            self.all(|test| has_stem(test) && test.part.eq_ignore_ascii_case(part)),
            if is_clear { with_stem } else { Vec::new() },
        ]
        .into_iter()
        .find(|tests| !tests.is_empty())
        .unwrap_or_default()
    }

    /// Drops the matches in labs 1 and 4 if the solution has a match in lab 2 or 3. Scripts rely on a
    /// name such as `concurrent` to select a single test of lab 3.
    fn preferred(self, mut tests: Vec<&'static Test>) -> Vec<&'static Test> {
        let is_required = |test: &&Test| !package_of(test).is_optional();
        if tests.iter().any(|test| is_required(test) && self.layout.has(package_of(test))) {
            tests.retain(is_required);
        }
        tests
    }

    fn unknown_name(self, word: &str) -> String {
        let mut lines = vec![format!("there is no package, part or test `{word}`")];
        lines.extend(self.other_meanings());
        for package in Package::ALL.into_iter().filter(|it| self.layout.has(*it)) {
            let tests = self.all(|test| package_of(test) == package);
            let mut parts: Vec<_> =
                tests.iter().map(|it| self.edition.both_names(it.part)).collect();
            parts.dedup();
            if !parts.is_empty() {
                lines.push(format!("the parts of {} are {}", package.name(), parts.join(", ")));
            }
        }
        let (part, name) = word.split_once("::").unwrap_or(("", word));
        let bare = |test: &Test| test.name.rsplit(':').next().unwrap_or_default();
        let in_part = self.all(|it| it.part.eq_ignore_ascii_case(part));
        let stem = mit_names::split(name).0.to_lowercase();
        let similarity = |test: &Test| strsim::sorensen_dice(&stem, &bare(test).replace('_', ""));
        let tests = self.edition.tests().iter();
        let nearest = tests.max_by(|a, b| similarity(a).total_cmp(&similarity(b)));
        if !in_part.is_empty() {
            let names: Vec<_> = in_part.into_iter().map(bare).collect();
            lines.push(format!("part {part} has {}", names.join(", ")));
        } else if let Some(test) = nearest.filter(|it| similarity(it) > 0.5) {
            lines.push(format!("the nearest test is {}", self.edition.label(test)));
        }
        lines.join("\n")
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn with<T>(year: u32, words: &str, ask: impl Fn(Selection<'_>) -> T) -> T {
        let names: Vec<_> = words.split(' ').map(str::to_owned).collect();
        ask(Selection { names: &names, layout: &Layout::default(), edition: Edition(year) })
    }

    fn selected(year: u32, words: &str) -> String {
        with(year, words, |it| Vec::from_iter(it.tests().iter().map(|test| test.name)).join(" "))
    }

    #[test]
    fn mits_name_selects_the_port_of_its_edition() {
        assert_eq!(selected(2024, "TestBasic4A"), "3A::basic");
        assert_eq!(selected(2025, "TestBasic4A"), "3S::basic");
        assert_eq!(selected(2025, "TestSpeed4C leaderfailure3b"), "2B::leader_failure 3B::speed");
        assert_eq!(
            selected(2023, "TestPersist12C TestConcurrent1"),
            "2C::persist1 4B::concurrent1"
        );
        assert_eq!(selected(2024, "TestConcurrent3_5B"), "4B::concurrent3");
        assert_eq!(selected(2024, "TestJoinLeave5B"), "4B::join_leave");
        assert_eq!(selected(2025, "TestJoinLeave5B"), "5B::join_leave");
    }

    #[test]
    fn the_name_of_another_edition_counts_unless_it_is_ambiguous() {
        assert_eq!(selected(2025, "TestRejoin2B"), "2B::rejoin");
        assert_eq!(selected(2023, "TestRejoin3B TestBackup"), "2B::rejoin 2B::backup");
        assert_eq!(selected(2023, "TestSpeed4B"), "");
    }

    #[test]
    fn each_port_is_selected_by_the_name_that_is_shown_for_it() {
        for edition in [2017, 2020, 2021, 2022, 2023, 2024, 2025, 2026].map(Edition) {
            for test in edition.tests() {
                let Some(name) = edition.mit_name(test) else { continue };
                assert!(selected(edition.0, &name).split(' ').any(|it| it == test.name), "{name}");
            }
        }
    }

    #[test]
    fn a_package_selects_all_its_tests_and_no_others() {
        let packages = |year, word| {
            let mut packages =
                with(year, word, |it| Vec::from_iter(it.tests().into_iter().map(package_of)));
            packages.dedup();
            packages
        };
        assert_eq!(packages(2023, "kvraft"), [Package::KvRaft]);
        assert_eq!(packages(2025, "kvraft"), [Package::KvRaft1]);
        assert_eq!(packages(2025, "raft1/ kvraft1/rsm"), [Package::Raft, Package::Rsm]);
        assert_eq!(packages(2024, "shardkv1"), [Package::ShardKv]);
        assert_eq!(packages(2025, "shardkv"), [Package::ShardKv1]);
        assert_eq!(packages(2023, "rsm"), []);
        assert!(selected(2025, "rsm").ends_with("3R::rsm_faults_with_snapshots"));
    }

    #[test]
    fn only_a_part_with_another_meaning_gets_a_note() {
        let notes = |year, words| with(year, words, |it| it.other_meanings());
        assert_eq!(notes(2025, "3a 3A::basic"), ["3A tests kvraft1 here; for your 3A, write 2A"]);
        assert_eq!(notes(2025, "3C"), ["for your 3C, write 2C"]);
        assert_eq!(notes(2026, "4A"), ["for your 4A, write 3S"]);
        assert_eq!(notes(2025, "2A 3S 3X 5A rsm TestBasic4A"), [""; 0]);
        assert_eq!(notes(2023, "3A 4B"), [""; 0]);
    }
}
