//! Chooses the few changes that a step of the trail has room for.

use lab_report::{Fact, FieldChange};

use super::paper_state::is_of_paper;

/// A step shows only this many changes.
const CHANGES_MAX: usize = 5;
/// The most parts that a step shows of a field that is not in the paper. If fields of the paper
/// have changed too, this limits all other fields together.
const OTHERS_MAX: usize = 2;

/// Gives `fact` the first of these changes, and counts the rest.
pub(super) fn with_changes(mut fact: Fact, changes: Vec<FieldChange>) -> Fact {
    let has_paper = changes.iter().any(|change| is_of_paper(&change.name));
    for mut change in changes {
        if has_paper && is_time(&change.after) {
            // Most steps restart a timer, and its line would take the room of those that matter.
            change.source = None;
        }
        let is_rival = |known: &&FieldChange| {
            !is_of_paper(&known.name) && (has_paper || field_of(known) == field_of(&change))
        };
        let has_room =
            is_of_paper(&change.name) || fact.changes.iter().filter(is_rival).count() < OTHERS_MAX;
        let is_copy = fact.changes.iter().any(|known| is_copy_of(&change, known));
        if has_room && !is_copy && fact.changes.len() < CHANGES_MAX {
            fact.changes.push(change);
        } else {
            fact.changes_left_out += 1;
        }
    }
    fact
}

/// Whether a reader would miss the steps that lead from one value of a field to the other. A log, a
/// timer and a rising number change all the time.
pub(super) fn is_jump(from: &str, to: &str) -> bool {
    match (from.parse::<i64>(), to.parse::<i64>()) {
        (Ok(from), Ok(to)) => to < from || to == from + 1,
        _ => from != to && !is_time(to) && !to.contains(['[', '{', '"']),
    }
}

/// Whether this is the `Debug` text of a duration, such as `1.5s` or `690ms`.
fn is_time(value: &str) -> bool {
    let unit = value.trim_start_matches(|symbol: char| symbol.is_ascii_digit() || symbol == '.');
    unit != value && ["s", "ms", "µs", "ns"].contains(&unit)
}

/// Whether `change` only mirrors `known`, as `saved.current_term` may mirror `current_term`.
fn is_copy_of(change: &FieldChange, known: &FieldChange) -> bool {
    change.name.ends_with(&format!(".{}", known.name)) && change.after == known.after
}

/// The top-level field of the state that `change` belongs to.
pub(super) fn field_of(change: &FieldChange) -> &str {
    change.name.split(['.', '[']).next().unwrap_or_default()
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The names of the changes that are shown, each with `>` if its line is marked.
    fn shown(changes: &[(&str, &str)]) -> Vec<String> {
        let change = |(name, after): &(&str, &str)| FieldChange {
            name: (*name).to_owned(),
            after: (*after).to_owned(),
            source: Some(">".to_owned()),
            ..FieldChange::default()
        };
        let fact = with_changes(Fact::default(), changes.iter().map(change).collect());
        fact.changes.into_iter().map(|it| it.source.unwrap_or_default() + &it.name).collect()
    }

    #[test]
    fn a_timer_is_marked_only_if_no_field_of_the_paper_has_changed() {
        assert_eq!(shown(&[("log", "[]"), ("due", "1.5s")]), [">log", "due"]);
        assert_eq!(shown(&[("log", "[]"), ("votes", "1")]), [">log", ">votes"]);
        assert_eq!(shown(&[("due", "1.5s")]), [">due"]);
    }

    #[test]
    fn a_reset_is_a_jump_and_ordinary_progress_is_not() {
        assert!(is_jump("Some(1)", "None") && is_jump("1", "-1") && is_jump("3", "4"));
        assert!(!is_jump("None", "None") && !is_jump("28", "58") && !is_jump("1.5s", "2s"));
    }

    #[test]
    fn a_copy_of_a_field_is_shown_only_if_it_differs() {
        assert_eq!(shown(&[("log", "[1]"), ("saved.log", "[1]")]), [">log"]);
        assert_eq!(shown(&[("log", "[1]"), ("saved.log", "[]")]), [">log", ">saved.log"]);
    }
}
