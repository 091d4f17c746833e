//! The names of the labs in each year of MIT's course.

use lab_harness::rules::LabOnly;
use lab_tests::Test;

use crate::build::Package;

/// An edition of MIT's course, identified by its year.
#[derive(Clone, Copy)]
pub(crate) struct Edition(pub(crate) u32);

/// The labs that the battery cannot run in Go, as pairs of folder and lab name.
const UNTESTED: [(&str, &str); 5] = [
    ("mr", "mr"),
    ("kvsrv", "kvsrv"),
    ("kvraft1", "rsm"),
    ("kvraft1", "kvraft1"),
    ("shardkv1", "shardkv1"),
];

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
    /// Returns `test` as it counts for this edition. A test of a later edition still finds bugs,
    /// but its limits are requirements of this lab alone.
    pub(crate) fn view_of(self, test: &'static Test) -> &'static Test {
        if ADDED.iter().any(|(name, year)| *name == test.name && self.0 < *year) {
            Box::leak(Box::new(test.only_in_this_lab(LabOnly::LaterEdition)))
        } else {
            test
        }
    }

    /// Returns the reason if the battery cannot test `package` as this edition defines it.
    pub(crate) fn lacks(self, package: Package) -> Option<&'static str> {
        match (self.0, package) {
            (2024, Package::KvSrv | Package::Lock) => {
                Some("the kvsrv of this edition has no versions and no lock")
            }
            (2025.., Package::KvRaft) => {
                Some("the key/value service of this edition has another interface")
            }
            (2025.., Package::ShardCtrler | Package::ShardKv) => {
                Some("the sharded service of this edition has another design")
            }
            _ => None,
        }
    }

    /// A note for a user who names a part that has another meaning in this edition.
    pub(crate) fn renumbering(self, name: &str) -> Option<&'static str> {
        match (self.0, name.chars().next()?) {
            (2024.., '3') => {
                Some("lab 3 is the key/value service here; for your 3A to 3D, write 2A to 2D")
            }
            (2024, '4') => {
                Some("lab 4 is the sharded service here; for your 4A and 4B, write 3A and 3B")
            }
            _ => None,
        }
    }

    /// Returns the edition's name for one of our parts, or `None` if the edition lacks that part.
    pub(crate) fn name_of(self, part: &str) -> Option<String> {
        match (self.0, part.split_at_checked(1)?) {
            (_, (_, "X" | "R") | ("4", "C"))
            | (..=2020, ("2", "D"))
            | (2025.., ("3" | "4", _))
            | (..=2024, ("1", _)) => None,
            (_, ("1", _)) => Some("lab 2".to_owned()),
            (..=2023, _) => Some(part.to_owned()),
            (_, ("2", letter)) => Some(format!("3{letter}")),
            (_, ("3", letter)) => Some(format!("4{letter}")),
            (_, (_, letter)) => Some(format!("5{letter}")),
        }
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
    let present = UNTESTED.into_iter().filter(|(folder, _)| folders.iter().any(|it| it == folder));
    present.map(|(_, lab)| lab).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_test_is_of_this_lab_alone_until_the_edition_that_added_it() {
        for (name, year) in ADDED {
            let test = lab_tests::TESTS.iter().find(|test| test.name == name).expect(name);
            assert_eq!(Edition(year - 1).view_of(test).lab_only, Some(LabOnly::LaterEdition));
            assert_eq!(Edition(year).view_of(test).lab_only, None, "{name}");
        }
    }

    #[test]
    fn a_part_has_two_names_only_if_they_differ() {
        let names = |year| ["2D", "2X", "3A"].map(|part| Edition(year).both_names(part));
        assert_eq!(names(2023), ["2D", "2X", "3A"]);
        assert_eq!(names(2024), ["2D (your 3D)", "2X", "3A (your 4A)"]);
        assert_eq!(names(2026), ["2D (your 3D)", "2X", "3A"]);
        assert_eq!(Edition(2023).both_names("4B"), "4B");
        assert_eq!(Edition(2024).both_names("4B"), "4B (your 5B)");
        assert_eq!(Edition(2025).both_names("1B"), "1B (your lab 2)");
    }
}
