//! The effect of a step on a server's real state.

use serde::{Deserialize, Serialize};

/// A change to the value of a field. All strings come from the submission.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct FieldChange {
    /// The path of the field, such as `log.entries` or `peers[2].next_index`.
    pub name: String,
    /// Its old value, shortened.
    pub before: String,
    /// Its new value, shortened.
    pub after: String,
    /// The line that changed the field, or that called the function that did, as `file:line`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub source: Option<String>,
}

impl FieldChange {
    /// Whether the changed field is the field at `path`, is part of it, or contains it.
    pub fn overlaps(&self, path: &str) -> bool {
        let is_within = |inner: &str, outer: &str| {
            inner.strip_prefix(outer).is_some_and(|it| it.is_empty() || it.starts_with(['.', '[']))
        };
        is_within(&self.name, path) || is_within(path, &self.name)
    }
}
