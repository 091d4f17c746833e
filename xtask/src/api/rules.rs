//! Decides which differences between two versions of the API can break a program.

use super::listing::is_for_students;
use super::{Api, OPEN};

/// A message for each forbidden difference. Its first line names the kind of change and the item.
pub(super) fn violations(released: &Api, current: &Api) -> Vec<String> {
    let mut violations = Vec::new();
    for (key, old) in released {
        match current.get(key) {
            None => violations.push(format!("lost {key}")),
            Some(new) if is_compatible(old, new) => {}
            Some(new) => violations.push(format!("changed {key}\n    was {old}\n    now {new}")),
        }
    }
    for key in current.keys() {
        if !released.contains_key(key) && !may_be_added(key, released) {
            violations.push(format!("gained {key}"));
        }
    }
    violations
}

fn is_compatible(old: &str, new: &str) -> bool {
    if let Some(head) = old.strip_suffix(OPEN) {
        return new.rsplit_once('{').is_some_and(|(new_head, _)| new_head == head);
    }
    new == old || new.strip_prefix("const ") == Some(old)
}

/// Whether the API may gain this item. The students' crates are restricted: a new name can break a
/// submission that uses a glob import, and a new method can shadow a student's own method.
fn may_be_added(key: &str, released: &Api) -> bool {
    let (path, kind) = key.split_once(' ').unwrap_or((key, ""));
    if !is_for_students(path) || kind.starts_with("impl ") || kind == "dyn" {
        return true;
    }
    let parent = path.rsplit_once("::").map_or("", |(parent, _)| parent);
    let is_released = |kind: &&str| released.contains_key(&format!("{parent} {kind}"));
    let is_new_member = ["enum", "struct", "trait", "variant"].iter().any(is_released);
    path.starts_with("labapi::extensions::") && !is_new_member
}
