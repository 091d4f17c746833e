//! One state at one moment.

use std::sync::Arc;

use lab_report::FieldChange;

use super::brief::brief;
use super::difference::differences;
use super::syntax::{Compound, Item};

/// The field name for a state that is not a struct, which is treated as a single field.
const WHOLE: &str = "state";

/// The name and the text of each field. Clones, and later versions, share the texts that are the same.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Fields(Arc<[(Arc<str>, Arc<str>)]>);

impl Fields {
    /// Parses the `Debug` text of a new version of this state. Unchanged fields share their text
    /// with `self`.
    pub fn updated(&self, text: &str) -> Self {
        let items = match Compound::parse(text) {
            Some(state) if state.is_struct() => state.items,
            _ => vec![Item { key: None, value: text }],
        };
        let new = || items.iter().map(|item| (item.key.unwrap_or(WHOLE), item.value));
        if self.iter().eq(new()) {
            return self.clone();
        }
        let field = |(place, (name, value)): (usize, (&str, &str))| match self.0.get(place) {
            Some((known, old)) if **known == *name => {
                (known.clone(), if **old == *value { old.clone() } else { value.into() })
            }
            _ => (name.into(), value.into()),
        };
        Self(new().enumerate().map(field).collect())
    }

    /// The name and the text of each field.
    pub fn iter(&self) -> impl Iterator<Item = (&str, &str)> {
        self.0.iter().map(|(name, value)| (&**name, &**value))
    }

    /// The text of a field.
    pub fn get(&self, name: &str) -> Option<&str> {
        self.iter().find(|(known, _)| *known == name).map(|(_, value)| value)
    }

    /// The text of a field in about `room` characters.
    pub fn brief(&self, name: &str, room: usize) -> Option<String> {
        Some(brief(self.get(name)?, room))
    }

    /// The changes that lead to `later`, for each field that has some.
    pub fn changes_to(&self, later: &Self) -> Vec<FieldChange> {
        let kept = later.iter().map(|(name, value)| (name, self.get(name), Some(value)));
        let lost = self.iter().filter(|(name, _)| later.get(name).is_none());
        let all = kept.chain(lost.map(|(name, value)| (name, Some(value), None)));
        all.flat_map(|(name, before, after)| differences(name, before, after)).collect()
    }

    /// The names of the fields that differ from those in `earlier`.
    pub fn changed_since<'a>(&'a self, earlier: &'a Self) -> impl Iterator<Item = &'a str> {
        let differs = |(place, (_, value)): &(usize, &(Arc<str>, Arc<str>))| {
            earlier.0.get(*place).is_none_or(|(_, old)| !Arc::ptr_eq(old, value) && old != value)
        };
        self.0.iter().enumerate().filter(differs).map(|(_, (name, _))| &**name)
    }

    /// Whether one of the two came from the other through [`Fields::updated`] without any change.
    pub(super) fn is_same(&self, other: &Self) -> bool {
        Arc::ptr_eq(&self.0, &other.0)
    }
}
