//! Resolves clashes between a submission's own methods and those that `labapi::Raft` has gained
//! since the first release.
//!
//! A new trait method can make a student's call ambiguous, or be called in place of the student's
//! method. Such code must keep working, so the grader then builds a copy in which the student's
//! method has another name.

use super::own_names::tokens;
use super::rewrite::{Rewrite, Rewritten};
use crate::build::workspace::NotBuilt;
use crate::lab::student_crates::BASE;
use crate::students::intake::Sources;

/// The methods of `labapi::Raft` that the first release did not have.
pub(super) const ADDED_METHODS: [&str; 5] =
    ["transfer_leadership", "confirm_read", "make_with_voters", "change_voters", "voters_at"];

/// Builds `sources`, or a copy with renamed methods if they clash with the lab's. A solution of lab
/// 5 keeps its names: it implements the trait's methods, so its renamed copy does not compile.
pub(crate) fn build<T>(
    sources: &Sources,
    build: impl Fn(&Sources) -> Result<Rewritten<T>, NotBuilt>,
) -> Result<Rewritten<T>, NotBuilt> {
    let original = build(sources);
    let copy = renamed(sources);
    let may_clash = match &original {
        // The trait's method hides one behind `Deref`, and the call may still compile.
        Ok(_) => sources.files.values().any(|text| text.contains("Deref")),
        Err(why) => matches!(why, NotBuilt::DoesNotCompile(why) if !why.is_out_of_time),
    };
    if !may_clash || copy == *sources {
        return original;
    }
    match (build(&copy), &original) {
        // The renaming helped, and only a service still fails. Return that error, so that the other
        // parts can be graded.
        (Err(NotBuilt::DoesNotCompile(left)), Err(NotBuilt::DoesNotCompile(before)))
            if !left.crates.contains(BASE) && left.crates != before.crates =>
        {
            Err(NotBuilt::DoesNotCompile(left))
        }
        (Err(NotBuilt::DoesNotCompile(_)), _) => original,
        (built, _) => {
            let (built, mut rewrites) = built?;
            rewrites.extend(clashing(sources).map(|name| Rewrite::RenamedMethod { name }));
            Ok((built, rewrites))
        }
    }
}

/// Whether `text` has a function with this name.
pub(super) fn defines(text: &str, name: &str) -> bool {
    text.contains(name)
        && tokens(text).windows(2).any(|pair| [pair[0].1, pair[1].1] == ["fn", name])
}

/// The names that both `sources` and the trait define.
fn clashing(sources: &Sources) -> impl Iterator<Item = &'static str> {
    ADDED_METHODS.into_iter().filter(|name| sources.files.values().any(|text| defines(text, name)))
}

/// Returns a copy of `sources` in which each clashing name ends with `_`. Line numbers stay the
/// same.
fn renamed(sources: &Sources) -> Sources {
    let mut copy = sources.clone();
    for name in clashing(sources) {
        for text in copy.files.values_mut() {
            let uses = tokens(text).into_iter().filter(|(_, word)| *word == name);
            let ends: Vec<usize> = uses.map(|(place, _)| place.end).collect();
            ends.into_iter().rev().for_each(|end| text.insert(end, '_'));
        }
    }
    copy
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;
    use std::fs;

    use super::*;
    use crate::build::compile::Diagnosis;

    fn raft(text: &str) -> Sources {
        let files = [("raft/src/lib.rs".to_owned(), text.to_owned())].into();
        Sources { files, ..Sources::default() }
    }

    #[test]
    fn the_list_has_each_method_that_the_trait_has_gained() {
        let first = ["make", "services", "start", "state", "snapshot", "wait_while_leader", "kill"];
        let file = concat!(env!("CARGO_MANIFEST_DIR"), "/../../labapi/src/raft.rs");
        let text = fs::read_to_string(file).expect("the contract");
        let names = text.lines().filter_map(|line| line.strip_prefix("    fn ")?.split('(').next());
        assert_eq!(names.filter(|name| !first.contains(name)).collect::<Vec<_>>(), ADDED_METHODS);
    }

    #[test]
    fn only_the_name_of_an_own_function_changes() {
        let rest = r#"confirm_reads("confirm_read"); a.transfer_leadership(1) } // confirm_read"#;
        assert_eq!(
            renamed(&raft(&format!("fn confirm_read() {{ a.confirm_read(); {rest}"))),
            raft(&format!("fn confirm_read_() {{ a.confirm_read_(); {rest}"))
        );
    }

    #[test]
    fn the_errors_of_the_copy_count_only_if_it_mends_a_crate() {
        let sources = raft("fn confirm_read() {}");
        for (in_original, in_copy, expected) in [
            ("raft", "kvraft", "copy"),
            ("raft", "raft", "original"),
            ("kvraft", "kvraft", "original"),
            ("kvraft", "raft", "original"),
        ] {
            let built = build::<()>(&sources, |given| {
                let (krate, which) =
                    if *given == sources { (in_original, "original") } else { (in_copy, "copy") };
                let mut why = Diagnosis::of_crash(String::new());
                why.crates = BTreeSet::from([krate.to_owned()]);
                why.full = which.to_owned();
                Err(NotBuilt::DoesNotCompile(why))
            });
            let Err(NotBuilt::DoesNotCompile(why)) = built else { panic!("nothing compiles") };
            assert_eq!(why.full, expected, "{in_original}, {in_copy}");
        }
    }
}
