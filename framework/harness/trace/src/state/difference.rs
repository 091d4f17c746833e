//! Finds the smallest parts in which two values differ.

use std::collections::{BTreeMap, BTreeSet};

use lab_report::FieldChange;

use super::brief::{brief, first_items, is_opaque, last_elements, without_middle};
use super::syntax::{Bracket, Compound, Item, is_name};

/// The room for each side of a change. Shorter values are shown whole.
const VALUE_CHARS: usize = 40;
/// If more elements of a list differ, the whole list is shown as one change.
const ELEMENTS_MAX: usize = 3;
const DEPTH_MAX: usize = 6;
/// Stands for a key that a map does not have.
const ABSENT: &str = "(absent)";

/// The changes between two values of the field `name`. Their `source` is not set.
pub(super) fn differences(
    name: &str,
    before: Option<&str>,
    after: Option<&str>,
) -> Vec<FieldChange> {
    let mut changes = Vec::new();
    compare(name, before.unwrap_or(ABSENT), after.unwrap_or(ABSENT), 0, &mut changes);
    changes
}

fn compare(path: &str, before: &str, after: &str, depth: usize, changes: &mut Vec<FieldChange>) {
    if before == after {
        return;
    }
    let is_short = before.len().max(after.len()) <= VALUE_CHARS;
    if depth < DEPTH_MAX
        && let Some(old) = Compound::parse(before)
        && let Some(new) = Compound::parse(after)
        && (old.name, old.bracket) == (new.name, new.bracket)
        && (!is_short || old.is_struct())
    {
        if let Some(parts) = differing_parts(path, &old, &new) {
            for (path, before, after) in parts {
                compare(&path, before, after, depth + 1, changes);
            }
            return;
        }
        if !is_opaque(&old.items) && !is_opaque(&new.items) {
            let [before, after] = without_common_items(&old, &new);
            return changes.push(change(path, before, after));
        }
    }
    changes.push(change(path, brief(before, VALUE_CHARS), brief(after, VALUE_CHARS)));
}

fn change(path: &str, before: String, mut after: String) -> FieldChange {
    if before == after {
        after += " with other contents";
    }
    FieldChange { name: path.to_owned(), before, after, source: None }
}

/// The path and both values of each part that differs. `None` if the parts do not correspond.
fn differing_parts<'a>(
    path: &str,
    old: &Compound<'a>,
    new: &Compound<'a>,
) -> Option<Vec<(String, &'a str, &'a str)>> {
    if let (Some(before), Some(after)) = (old.wrapped(), new.wrapped()) {
        return Some(vec![(path.to_owned(), before, after)]);
    }
    if old.has_keys() && new.has_keys() {
        return Some(differing_keys(path, old, new));
    }
    if old.bracket == Bracket::Curly || old.items.len() != new.items.len() || is_opaque(&old.items)
    {
        return None;
    }
    let pairs = old.items.iter().zip(&new.items).enumerate();
    let differing: Vec<_> =
        pairs.filter(|(_, (old, new))| old != new).take(ELEMENTS_MAX + 1).collect();
    let part = |&(place, (old, new)): &(usize, (&Item<'a>, &Item<'a>))| {
        (format!("{path}[{place}]"), old.value, new.value)
    };
    (differing.len() <= ELEMENTS_MAX).then(|| differing.iter().map(part).collect())
}

fn differing_keys<'a>(
    path: &str,
    old: &Compound<'a>,
    new: &Compound<'a>,
) -> Vec<(String, &'a str, &'a str)> {
    let path_of = |key: Option<&str>| match key.unwrap_or_default() {
        field if is_name(field) => format!("{path}.{field}"),
        key => format!("{path}[{}]", brief(key, VALUE_CHARS / 2)),
    };
    let mut unmatched: BTreeMap<_, _> = old.items.iter().map(|it| (it.key, it.value)).collect();
    let mut parts = Vec::new();
    for item in &new.items {
        let before = unmatched.remove(&item.key).unwrap_or(ABSENT);
        if before != item.value {
            parts.push((path_of(item.key), before, item.value));
        }
    }
    parts.extend(unmatched.into_iter().map(|(key, before)| (path_of(key), before, ABSENT)));
    parts
}

/// Formats both values, and replaces the items that they share by a count.
fn without_common_items(old: &Compound<'_>, new: &Compound<'_>) -> [String; 2] {
    let (open, close) = old.bracket.symbols();
    let sides =
        if old.bracket == Bracket::Curly { diff_sets(old, new) } else { diff_lists(old, new) };
    sides.map(|mut parts| {
        parts.retain(|part| !part.is_empty());
        format!("{}{open}{}{close}", without_middle(old.name, VALUE_CHARS), parts.join(", "))
    })
}

fn diff_lists(old: &Compound<'_>, new: &Compound<'_>) -> [Vec<String>; 2] {
    let head = old.items.iter().zip(&new.items).take_while(|(old, new)| old == new).count();
    let old = &old.items[head..];
    let new = &new.items[head..];
    let tail = old.iter().rev().zip(new.iter().rev()).take_while(|(old, new)| old == new).count();
    [old, new].map(|rest| {
        let own = last_elements(&rest[..rest.len() - tail], VALUE_CHARS - 12);
        vec![unchanged(head), own, unchanged(tail)]
    })
}

fn diff_sets(old: &Compound<'_>, new: &Compound<'_>) -> [Vec<String>; 2] {
    [(old, new), (new, old)].map(|(set, other)| {
        let others: BTreeSet<_> = other.items.iter().map(|it| (it.key, it.value)).collect();
        let mut own = set.items.clone();
        own.retain(|it| !others.contains(&(it.key, it.value)));
        vec![unchanged(set.items.len() - own.len()), first_items(&own, VALUE_CHARS)]
    })
}

fn unchanged(count: usize) -> String {
    if count == 0 { String::new() } else { format!("{count} unchanged") }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn rows(before: &str, after: &str) -> Vec<String> {
        let changes = differences("f", Some(before), Some(after));
        changes.iter().map(|it| format!("{} {} -> {}", it.name, it.before, it.after)).collect()
    }

    /// Each pair is a term and a command.
    fn log(entries: &[(u64, u8)]) -> String {
        let entry =
            |(term, byte): &(u64, u8)| format!("Entry {{ term: {term}, command: [{byte}] }}");
        format!(
            "Log {{ base: 0, entries: [{}] }}",
            entries.iter().map(entry).collect::<Vec<_>>().join(", ")
        )
    }

    #[test]
    fn equal_values_have_no_change_and_short_ones_are_shown_whole() {
        assert_eq!(rows("[1, 2]", "[1, 2]"), [""; 0]);
        assert_eq!(rows("[1, 2]", "[1, 3]"), ["f [1, 2] -> [1, 3]"]);
    }

    #[test]
    fn a_log_shows_the_entries_that_it_has_lost_and_gained() {
        let whole = log(&[(1, 1), (1, 2), (2, 3), (2, 4)]);
        assert_eq!(
            rows(&whole, &log(&[(1, 1), (1, 2), (3, 5)])),
            ["f.entries [2 unchanged, 2 × {term: 2, ..}] -> [2 unchanged, {term: 3, ..}]"]
        );
        assert_eq!(
            rows(&whole, &log(&[(2, 4)])),
            ["f.entries [2 × {term: 1, ..}, {term: 2, ..}, 1 unchanged] -> [1 unchanged]"]
        );
        let rewritten = log(&[(1, 1), (5, 2), (2, 3), (2, 4)]);
        assert_eq!(rows(&whole, &rewritten), ["f.entries[1].term 1 -> 5"]);
    }

    #[test]
    fn a_map_is_compared_by_its_keys_in_any_order() {
        let before = r#"{"first key": "x", "second key": "y", "third key": "z"}"#;
        let reordered = r#"{"third key": "z", "first key": "x", "second key": "y"}"#;
        assert_eq!(rows(before, reordered), [""; 0]);
        assert_eq!(
            rows(before, r#"{"third key": "zz", "first key": "x"}"#),
            [r#"f["third key"] "z" -> "zz""#, r#"f["second key"] "y" -> (absent)"#]
        );
    }

    #[test]
    fn values_that_look_alike_in_brief_are_said_to_differ() {
        let [before, after] = [[1; 50], [2; 50]].map(|bytes| format!("{bytes:?}"));
        assert_eq!(rows(&before, &after), ["f [50 items] -> [50 items] with other contents"]);
    }

    #[test]
    fn a_form_of_its_own_is_plain_text() {
        assert_eq!(rows("term 1 (follower)", "term 2 <b>"), ["f term 1 (follower) -> term 2 <b>"]);
    }
}
