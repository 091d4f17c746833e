//! Says what an update changes in the points file of a hand-out.

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;

use toml::{Table, Value};

use crate::lab::points::{self, FILE};
use crate::support::print::some_of;

/// Describes how the points file changes from `old` to `new`. `kept` is the backup of the old file.
pub(super) fn describe(old: &str, new: &str, kept: &Path) -> Vec<String> {
    let [old, new] = [old, new].map(|text| text.replace("\r\n", "\n"));
    let [before, after] = [&old, &new].map(|text| text.parse::<Table>().unwrap_or_default());
    let old_parts = maximums(&before);
    let new_parts = maximums(&after);
    let mut lines = Vec::new();
    for (part, points) in &new_parts {
        match old_parts.get(part) {
            None => lines.push(format!("adds    part {part}, with {points} points")),
            Some(had) if had != points => {
                lines.push(format!("points  part {part} now has {points} points, and had {had}"));
            }
            Some(_) => {}
        }
    }
    for (part, points) in old_parts.iter().filter(|(part, _)| !new_parts.contains_key(*part)) {
        lines.push(format!("removes part {part}, with {points} points"));
    }

    let known: BTreeSet<String> = old_parts.keys().cloned().collect();
    if points::with_parts(&new, &known).is_ok_and(|rest| rest == old) {
        return lines; // the file only got further parts
    }
    let is_in_both = |part: &str| old_parts.contains_key(part) && new_parts.contains_key(part);
    let others = other_changes(&before, &after, is_in_both);
    if !others.is_empty() {
        lines.push(format!("points  also changed: {}", some_of(&others)));
    }
    lines.push(format!(
        "points  `{FILE}` is replaced; if it had edits, they are now only in `{}`",
        kept.display()
    ));
    lines
}

/// The points of each part.
fn maximums(file: &Table) -> BTreeMap<String, i64> {
    let parts = file.get("part").and_then(Value::as_table).into_iter().flatten();
    let points = |part: &Value| part.get("points").and_then(Value::as_integer).unwrap_or(0);
    parts.map(|(name, part)| (name.clone(), points(part))).collect()
}

/// Describes the changed values that the lines about parts do not cover. General settings come
/// first.
fn other_changes(before: &Table, after: &Table, is_in_both: impl Fn(&str) -> bool) -> Vec<String> {
    let before = values(before, "");
    let after = values(after, "");
    let is_named = |key: &str| match key.split('.').collect::<Vec<_>>()[..] {
        ["part", _, "points"] => true,
        ["part", part, ..] => !is_in_both(part),
        _ => false,
    };
    let keys: BTreeSet<(bool, &String)> =
        before.keys().chain(after.keys()).map(|key| (key.starts_with("part."), key)).collect();
    let change = |(_, key): (bool, &String)| match (before.get(key), after.get(key)) {
        _ if is_named(key) => None,
        (Some(old), Some(new)) if old == new => None,
        (Some(old), Some(new)) => Some(format!("{key} from {old} to {new}")),
        (Some(_), None) => Some(format!("{key} is gone")),
        (None, _) => Some(format!("{key} is new")),
    };
    keys.into_iter().filter_map(change).collect()
}

/// All values in `table` and in the tables below it, by their dotted keys.
fn values<'a>(table: &'a Table, prefix: &str) -> BTreeMap<String, &'a Value> {
    let mut all = BTreeMap::new();
    for (key, value) in table {
        match value.as_table() {
            Some(inner) => all.extend(values(inner, &format!("{prefix}{key}."))),
            None => all.extend([(format!("{prefix}{key}"), value)]),
        }
    }
    all
}

#[cfg(test)]
mod tests {
    use super::*;

    const RUNS: &str = "[runs]\nvirtual = 10\n";
    const PART_2A: &str = "\n[part.2A]\npoints = 15\ntests = { a = 5, b = 10 }\n";
    const PART_1A: &str = "\n[part.1A]\npoints = 10\n";
    const REPLACED: &str =
        "points  `tests/grading.toml` is replaced; if it had edits, they are now only in `kept`";

    fn changes(old: &[&str], new: &[&str]) -> Vec<String> {
        describe(&old.concat(), &new.concat(), Path::new("kept"))
    }

    #[test]
    fn a_further_part_is_named_and_is_no_loss() {
        assert_eq!(changes(&[RUNS, PART_2A], &[RUNS, PART_2A]), [""; 0]);
        assert_eq!(changes(&[&RUNS.replace('\n', "\r\n")], &[RUNS]), [""; 0], "only the line ends");
        let lines = changes(&[RUNS, PART_2A], &[RUNS, PART_1A, PART_2A]);
        assert_eq!(lines, ["adds    part 1A, with 10 points"]);
    }

    #[test]
    fn each_other_change_is_named_with_the_place_of_the_old_file() {
        let edited = ["[runs]\nvirtual = 3\n[late]\npercent_off = [5]\n", PART_1A, PART_2A];
        let newer = PART_2A.replace("15", "16").replace("10 }", "10, c = 1 }");
        let expected = [
            "points  part 2A now has 16 points, and had 15",
            "removes part 1A, with 10 points",
            "points  also changed: late.percent_off is gone, runs.virtual from 3 to 10, \
             part.2A.tests.c is new",
            REPLACED,
        ];
        assert_eq!(changes(&edited, &[RUNS, &newer]), expected);
        assert_eq!(changes(&["# Ask in the forum.\n", RUNS], &[RUNS]), [REPLACED]);
        assert_eq!(changes(&["[runs"], &[RUNS]).last().map(String::as_str), Some(REPLACED));
    }
}
