//! The names that MIT's course gives to the tests that the battery has ported.

use heck::ToUpperCamelCase;
use lab_harness::Approach;
use lab_tests::Test;

use crate::edition::Edition;

/// The ports whose names differ from MIT's. The key is the beginning of our name, and the first match counts.
/// One of MIT's tests of the controller has several ports.
const DIFFERENT: &[(&str, &[&str])] = &[
    ("1A::one_client", &["ReliablePut"]),
    ("1A::racing_puts", &["PutConcurrentReliable"]),
    ("1A::many_clerks", &["MemPutManyClientsReliable"]),
    ("1A::lost_messages", &["UnreliableNet"]),
    ("1B::one_locker_lost_messages", &["OneClientUnreliable"]),
    ("1B::many_lockers_lost_messages", &["ManyClientsUnreliable"]),
    ("1B::one_locker", &["OneClientReliable", "ReliableBasic"]),
    ("1B::many_lockers", &["ManyClientsReliable"]),
    ("1B::two_names", &["ReliableNested"]),
    ("2B::rpc_bytes", &["RPCBytes"]),
    ("2D::snapshot_install_unreliable_crash", &["SnapshotInstallUnCrash"]),
    ("3B::snapshot_rpc", &["SnapshotRPC"]),
    ("3B::rsm_snapshot", &["Snapshot"]),
    ("4A::minimal_again", &["MinimalAgain"]),
    ("4A::multi_", &["Multi"]),
    ("4A::same_after_crash", &["Multi"]),
    ("4A::", &["Basic"]),
    ("4C::delete_after_faults", &[]),
    ("4C::delete", &["Challenge1Delete"]),
    ("4C::unaffected", &["Challenge2Unaffected"]),
    ("4C::partial", &["Challenge2Partial"]),
];

/// MIT's names of `test` in all editions, without `Test` and without the part. Empty unless it is a port.
pub(crate) fn stems(test: &Test) -> Vec<String> {
    match DIFFERENT.iter().find(|(own, _)| test.name.starts_with(own)) {
        Some((_, stems)) => stems.iter().map(|it| (*it).to_owned()).collect(),
        None if test.approach == Approach::Classic => {
            vec![test.name.rsplit(':').next().unwrap_or_default().to_upper_camel_case()]
        }
        None => Vec::new(),
    }
}

/// Splits a name such as `TestRejoin2B` into its stem and its part. Both `Test` and the part are optional.
pub(crate) fn split(name: &str) -> (&str, &str) {
    let name = match name.split_at_checked(4) {
        Some((prefix, rest)) if prefix.eq_ignore_ascii_case("Test") => rest,
        _ => name,
    };
    match name.as_bytes() {
        [.., b'2'..=b'5', b'A'..=b'D' | b'a'..=b'd'] => {
            let (stem, part) = name.split_at(name.len() - 2);
            (stem.trim_end_matches('_'), part)
        }
        _ => (name, ""),
    }
}

impl Edition {
    /// The name of the Go function that `test` is a port of, if this edition has it.
    pub(crate) fn mit_name(self, test: &Test) -> Option<String> {
        let stem = stems(test).into_iter().next().filter(|_| self.has(test))?;
        let part = match (self.0, test.part, test.name) {
            (..=2017, ..) | (_, "1A" | "1B" | "4A" | "4C", _) | (..=2023, "4B", _) => String::new(),
            (_, _, "4B::static_shards" | "4B::rejection") => "5A".to_owned(),
            (_, "4B", _) if stem.ends_with(char::is_numeric) => "_5B".to_owned(),
            _ => self.name_of(test.part)?,
        };
        Some(format!("Test{stem}{part}"))
    }

    /// Our name of `test`, followed by MIT's if it has one: `2B::rejoin (TestRejoin3B)`.
    pub(crate) fn label(self, test: &Test) -> String {
        match self.mit_name(test) {
            Some(name) => format!("{} ({name})", test.name),
            None => test.name.to_owned(),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn name(year: u32, test: &str) -> Option<String> {
        let edition = Edition(year);
        edition.mit_name(edition.tests().iter().find(|it| it.name == test).expect(test))
    }

    #[test]
    fn a_port_has_the_name_of_its_edition() {
        for (year, test, expected) in [
            (2017, "2B::rejoin", "TestRejoin"),
            (2023, "2C::figure8", "TestFigure82C"),
            (2023, "4B::concurrent1", "TestConcurrent1"),
            (2024, "4B::concurrent1", "TestConcurrent1_5B"),
            (2024, "3A::basic", "TestBasic4A"),
            (2024, "4A::moves", "TestBasic"),
            (2025, "3S::basic", "TestBasic4A"),
            (2025, "3A::basic", "TestBasic4B"),
            (2026, "5C::concurrent_reliable", "TestConcurrentReliable5C"),
            (2026, "3B::rsm_snapshot", "TestSnapshot4C"),
            (2026, "1B::one_locker_lost_messages", "TestOneClientUnreliable"),
        ] {
            assert_eq!(name(year, test).as_deref(), Some(expected));
        }
    }

    #[test]
    fn a_test_that_the_edition_lacks_has_none() {
        for (year, test) in [(2020, "3A::speed"), (2020, "2D::snapshot_basic")] {
            assert_eq!(name(year, test), None, "{test}");
        }
        assert_eq!(name(2023, "2X::one_vote"), None);
    }

    #[test]
    fn each_exception_is_about_some_test() {
        for (own, _) in DIFFERENT {
            let mut tests = Edition(2024).tests().iter().chain(Edition(2025).tests());
            assert!(tests.any(|test| test.name.starts_with(own)), "{own}");
        }
    }
}
