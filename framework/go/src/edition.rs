//! The names of the labs in each year of MIT's course.

use std::sync::LazyLock;

use lab_harness::rules::LabOnly;
use lab_tests::{TESTS, Test};

use crate::basic_agree::with_exact_indexes;
use crate::build::Package;
use crate::present;

/// An edition of MIT's course, identified by its year.
#[derive(Clone, Copy)]
pub(crate) struct Edition(pub(crate) u32);

/// The first edition with `rsm`, `kvraft1` and `shardkv1`.
const PRESENT: u32 = 2025;

/// The folders of the labs that the battery cannot run in Go.
const UNTESTED: [&str; 2] = ["mr", "kvsrv"];

/// The tests of the earlier editions, whose labs are those of the battery.
static EARLIER_TESTS: LazyLock<Vec<Test>> =
    LazyLock::new(|| TESTS.iter().map(with_exact_indexes).collect());

/// The tests of the present editions, which have replicated services of their own.
static PRESENT_TESTS: LazyLock<Vec<Test>> = LazyLock::new(|| {
    let labs = |digits: &[char]| {
        Vec::from_iter(EARLIER_TESTS.iter().filter(|it| it.part.starts_with(digits)).copied())
    };
    let mut own = [present::RSM, present::KVRAFT1].concat();
    own.sort_by_key(|test| ["3S", "3A", "3B", "3X", "3R"].iter().position(|it| *it == test.part));
    [labs(&['1', '2']), own, present::SHARDKV1.to_vec()].concat()
});

/// The ports of tests that older editions lack, each with the first edition that has it.
const ADDED: [(&str, u32); 11] = [
    ("2A::many_elections", 2021),
    ("2B::rpc_bytes", 2020),
    ("2B::follower_failure", 2023),
    ("2B::leader_failure", 2023),
    ("2D::snapshot_all_crash", 2022),
    ("2D::snapshot_init", 2023),
    ("3A::speed", 2021),
    ("3B::speed", 2021),
    ("4A::minimal_again", 2024),
    ("4B::rejection", 2024),
    ("4B::concurrent3", 2021),
];

impl Edition {
    /// All tests that this edition can name, in the order of their parts.
    pub(crate) fn tests(self) -> &'static [Test] {
        if self.0 < PRESENT { &EARLIER_TESTS } else { &PRESENT_TESTS }
    }

    /// The same tests, part by part.
    pub(crate) fn parts(self) -> impl Iterator<Item = &'static [Test]> {
        self.tests().chunk_by(|a, b| a.part == b.part)
    }

    fn is_before(self, test: &Test) -> bool {
        ADDED.iter().any(|(name, year)| *name == test.name && self.0 < *year)
    }

    /// Whether this edition has the lab of `test`, and the test itself if that is a port.
    pub(crate) fn has(self, test: &Test) -> bool {
        let part = if test.part == "4C" { "4B" } else { test.part };
        self.name_of(part).is_some() && !self.is_before(test)
    }

    /// Returns `test` as it counts for this edition. A test of a later edition still finds bugs,
    /// but its limits are requirements of this lab alone.
    pub(crate) fn view_of(self, test: &'static Test) -> &'static Test {
        if self.is_before(test) {
            Box::leak(Box::new(test.only_in_this_lab(LabOnly::LaterEdition)))
        } else {
            test
        }
    }

    /// Returns the reason if the battery cannot test `package` as this edition defines it.
    pub(crate) fn lacks(self, package: Package) -> Option<&'static str> {
        let is_lab_1 = matches!(package, Package::KvSrv | Package::Lock);
        (self.0 == 2024 && is_lab_1)
            .then_some("the kvsrv of this edition has no versions and no lock")
    }

    /// Returns our name for the part that this edition calls `part`, if the two differ.
    pub(crate) fn own_part(self, part: &str) -> Option<&'static str> {
        let is_it = |own: &&str| self.name_of(own).is_some_and(|it| it.eq_ignore_ascii_case(part));
        self.tests()
            .iter()
            .map(|test| test.part)
            .find(is_it)
            .filter(|own| !own.eq_ignore_ascii_case(part))
    }

    /// Returns the edition's name for one of our parts, or `None` if the edition lacks that part.
    pub(crate) fn name_of(self, part: &str) -> Option<String> {
        match (self.0, part.split_at_checked(1)?) {
            (_, (_, "X" | "R") | ("4", "C")) | (..=2020, ("2", "D")) | (..=2024, ("1", _)) => None,
            (_, ("1", _)) => Some("lab 2".to_owned()),
            (..=2023, _) => Some(part.to_owned()),
            (_, ("2", letter)) => Some(format!("3{letter}")),
            (PRESENT.., ("3", "S")) => Some("4A".to_owned()),
            (PRESENT.., ("3", "A")) => Some("4B".to_owned()),
            (PRESENT.., ("3", _)) => Some("4C".to_owned()),
            (_, ("3", letter)) => Some(format!("4{letter}")),
            (_, (_, letter)) => Some(format!("5{letter}")),
        }
    }

    /// The part in which the groups of a sharded service first move shards.
    pub(crate) fn part_of_moves(self) -> &'static str {
        if self.0 < PRESENT { "4B" } else { "5A" }
    }

    /// Returns our name for `part`, with the edition's name if that differs: `2C (your 3C)`.
    pub(crate) fn both_names(self, part: &str) -> String {
        match self.name_of(part) {
            Some(own) if own != part => format!("{part} (your {own})"),
            _ => part.to_owned(),
        }
    }
}

pub(crate) fn untested_labs(folders: &[String]) -> Vec<&'static str> {
    UNTESTED.into_iter().filter(|lab| folders.iter().any(|it| it == lab)).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_test_is_of_this_lab_alone_until_the_edition_that_added_it() {
        for (name, year) in ADDED {
            let test = TESTS.iter().find(|test| test.name == name).expect(name);
            assert_eq!(Edition(year - 1).view_of(test).lab_only, Some(LabOnly::LaterEdition));
            assert_eq!(Edition(year).view_of(test).lab_only, None, "{name}");
        }
    }

    #[test]
    fn a_part_has_two_names_only_if_they_differ() {
        let names = |year| ["2D", "2X", "3A"].map(|part| Edition(year).both_names(part));
        assert_eq!(names(2023), ["2D", "2X", "3A"]);
        assert_eq!(names(2024), ["2D (your 3D)", "2X", "3A (your 4A)"]);
        assert_eq!(names(2026), ["2D (your 3D)", "2X", "3A (your 4B)"]);
        assert_eq!(Edition(2023).both_names("4B"), "4B");
        assert_eq!(Edition(2024).both_names("4B"), "4B (your 5B)");
        assert_eq!(Edition(2025).both_names("1B"), "1B (your lab 2)");
    }
}
