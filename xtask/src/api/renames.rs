//! Follows the renames and moves of types that no program can name. Only their members are stable.

use anyhow::Result;
use regex_lite::{Captures, Regex};

use super::{Api, UNNAMEABLE};

/// Renames each unnameable type in `current` to the released type that it replaces in a signature.
pub(super) fn undo(released: &Api, mut current: Api) -> Result<Api> {
    let pattern = Regex::new(&format!(r"{UNNAMEABLE}\w+::\w+"))?;
    // Repeat, because the members of a renamed type can mention further renamed types.
    while let Some((old, new)) = find(released, &current, &pattern) {
        let replace = |name: &Captures<'_>| if name[0] == new { old } else { &name[0] }.to_owned();
        let rename = |text: &str| pattern.replace_all(text, replace).into_owned();
        current = current.iter().map(|(key, text)| (rename(key), rename(text))).collect();
    }
    Ok(current)
}

/// Finds one rename: a released name that is gone, and the new name that took its place.
fn find<'a>(released: &'a Api, current: &Api, pattern: &Regex) -> Option<(&'a str, String)> {
    for (key, old_signature) in released {
        let Some(new_signature) = current.get(key) else { continue };
        if old_signature == new_signature {
            continue;
        }
        for (old, new) in pattern.find_iter(old_signature).zip(pattern.find_iter(new_signature)) {
            if has(released, old.as_str())
                && !has(current, old.as_str())
                && has(current, new.as_str())
                && !has(released, new.as_str())
            {
                return Some((old.as_str(), new.as_str().to_owned()));
            }
        }
    }
    None
}

fn has(api: &Api, path: &str) -> bool {
    api.keys().any(|key| key.split(' ').next() == Some(path))
}
