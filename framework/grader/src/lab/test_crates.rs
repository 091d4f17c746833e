//! The students' crates that each test runs, as the table of the battery declares them.
//!
//! The grader must not link the battery, and writes a hand-out without building one. So it compiles
//! the table with a macro that keeps only the names.

use super::points::part_of;
use super::student_crates::{self, BASE};

/// A block of the table: its tests, and the variants of `StudentCrate` that they run.
struct Block {
    tests: &'static [&'static str],
    crates: &'static [&'static str],
}

macro_rules! tests {
    ($($part:literal $kind:path: [$($krate:ident)+] { $(
        $file:ident::$scenario:ident $title:literal [$($rule:ident)+] $({$($breach:ident)+})?
        $(+ $more:ident)? $(lab_only($requirement:ident))? $(needs($($need:ident)+))?,
    )+ })+) => {
        pub(super) const BLOCKS: &[super::Block] = &[$(super::Block {
            tests: &[$(concat!($part, "::", stringify!($scenario))),+],
            crates: &[$(stringify!($krate)),+],
        }),+];
    };
}

// The modules `table` and `optional_table`, as `build.rs` has copied them.
include!(concat!(env!("OUT_DIR"), "/tables.rs"));

impl Block {
    /// Whether its tests start servers of the crate `name`, or of one that needs it.
    fn runs(&self, name: &str) -> bool {
        self.crates.iter().any(|krate| student_crates::needs(&krate.to_lowercase(), name))
    }
}

/// The tests of labs 1 to 4.
pub(crate) fn main_tests() -> impl Iterator<Item = &'static str> {
    table::BLOCKS.iter().flat_map(|block| block.tests).copied()
}

/// The tests of lab 5.
pub(super) fn optional_tests() -> impl Iterator<Item = &'static str> {
    optional_table::BLOCKS.iter().flat_map(|block| block.tests).copied()
}

/// The block that has `test`. For an unknown test, returns all blocks of its part in the main
/// table. The optional table is not searched then, because an instructor's own part may have the
/// name of an optional one.
fn blocks_of(test: &str) -> Vec<&'static Block> {
    let mut all = table::BLOCKS.iter().chain(optional_table::BLOCKS);
    if let Some(own) = all.find(|block| block.tests.contains(&test)) {
        return vec![own];
    }
    table::BLOCKS.iter().filter(|block| part_of(block.tests[0]) == part_of(test)).collect()
}

/// Whether `test` cannot run without the crate `name`. A test of an instructor's part needs [`BASE`].
pub(crate) fn needs(test: &str, name: &str) -> bool {
    let blocks = blocks_of(test);
    if blocks.is_empty() { name == BASE } else { blocks.iter().all(|block| block.runs(name)) }
}

/// Whether `test` can run code of the crate `name`. A test of an instructor's part may run any.
pub(crate) fn can_run(test: &str, name: &str) -> bool {
    let blocks = blocks_of(test);
    blocks.is_empty() || blocks.iter().any(|block| block.runs(name))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn crates(test: &str, is_one: fn(&str, &str) -> bool) -> Vec<&'static str> {
        student_crates::names().filter(|name| is_one(test, name)).collect()
    }

    #[test]
    fn the_table_names_only_crates_that_students_write() {
        for name in table::BLOCKS.iter().flat_map(|block| block.crates) {
            assert!(student_crates::has(&name.to_lowercase()), "there is no crate {name}");
        }
    }

    #[test]
    fn a_test_runs_its_own_crates_and_those_below_them() {
        for (test, expected) in [
            ("1B::two_names", &["kvsrv"][..]),
            ("2C::churn_of_a_later_release", &["raft"]),
            ("3R::faults", &["raft", "kvraft"]),
            ("4X::admin_pauses", &["raft", "shardctrler"]),
            ("4R::wide_controller", &["raft", "shardctrler"]),
            ("5A::chain", &["raft"]),
            ("4B::join_leave", &["raft", "shardkv"]),
            ("4R::whole_system", &["raft", "shardctrler", "shardkv"]),
        ] {
            assert_eq!(crates(test, needs), expected, "{test} needs them");
            assert_eq!(crates(test, can_run), expected, "{test} runs no other");
        }
    }

    #[test]
    fn an_unknown_test_loses_no_crate_that_it_may_run() {
        assert_eq!(crates("4X::unknown", needs), ["raft"]);
        assert_eq!(crates("4X::unknown", can_run), ["raft", "shardctrler", "shardkv"]);
        assert_eq!(crates("5A::hidden", can_run), student_crates::names().collect::<Vec<_>>());
        assert_eq!(crates("2H::hidden", needs), ["raft"]);
        assert_eq!(crates("2H::hidden", can_run), student_crates::names().collect::<Vec<_>>());
    }
}
