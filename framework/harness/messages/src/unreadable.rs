//! Names a field of the paper whose value the harness cannot read.

use labgob::Value;

use crate::contents::in_brief;
use crate::fields::{Field, Fields, find, number, unwrapped};

const NUMBERS: [&str; 8] = [
    "term",
    "prev_log_index",
    "prev_log_term",
    "leader_commit",
    "last_log_index",
    "last_log_term",
    "last_included_index",
    "last_included_term",
];

/// Describes the first unreadable field of a message: its name, its value, and the expected type.
pub fn unreadable_value(message: &[u8]) -> Option<String> {
    let fields = Fields::parse(message);
    let describe = |name: &str, value: Value<'_>, wanted: &str| {
        format!("`{name}` is {}, and not {wanted}", in_brief(value))
    };
    let named = |name: &'static str| {
        let field = Field::named(name.as_bytes())?;
        Some((name, field, fields.value(field)?))
    };
    for (name, field, value) in NUMBERS.into_iter().filter_map(named) {
        if fields.number(field).is_none() {
            return Some(describe(name, value, "an integer that a run can reach"));
        }
    }
    for (name, field, value) in ["vote_granted", "success"].into_iter().filter_map(named) {
        if fields.says(field).is_none() {
            return Some(describe(name, value, "a boolean"));
        }
    }
    let entries = Some(unwrapped(fields.value(Field::Entries)?)).filter(|it| !it.is_none())?;
    let Some(elements) = entries.elements() else {
        return Some(describe("entries", entries, "a list"));
    };
    let term =
        elements.filter_map(|entry| find(entry, "term")).find(|term| number(*term).is_none())?;
    Some(format!("an entry's {}", describe("term", term, "an integer")))
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeMap;

    use super::*;
    use crate::encoded;

    fn of(name: &str, value: impl serde::Serialize) -> Option<String> {
        unreadable_value(&encoded(&BTreeMap::from([(name, value)])))
    }

    #[test]
    fn the_field_and_its_value_are_named() {
        for (text, expected) in [
            (of("success", 3), "`success` is 3,"),
            (of("prev_log_index", u32::MAX), "`prev_log_index` is 4294967295,"),
            (of("entries", true), "`entries` is true,"),
            (of("entries", vec![BTreeMap::from([("term", "x")])]), "an entry's `term` is \"x\","),
        ] {
            assert!(text.as_ref().is_some_and(|it| it.starts_with(expected)), "{text:?}");
        }
    }

    #[test]
    fn readable_values_and_additional_fields_are_not_named() {
        assert_eq!([of("success", true), of("term", -1), of("code", "x")], [None, None, None]);
    }
}
