//! Edits a points file, and keeps its comments and its layout.

use std::collections::BTreeSet;

use toml_edit::{DocumentMut, Item, TomlError, value};

/// Returns the points file `text` with only these `parts`, and without the key `hidden`.
pub(crate) fn with_parts(text: &str, parts: &BTreeSet<String>) -> Result<String, TomlError> {
    let mut file: DocumentMut = text.parse()?;
    file.remove("hidden");
    if let Some(all) = file.get_mut("part").and_then(Item::as_table_like_mut) {
        let names: Vec<String> = all.iter().map(|(name, _)| name.to_owned()).collect();
        for name in names.iter().filter(|name| !parts.contains(*name)) {
            all.remove(name);
        }
    }
    Ok(file.to_string())
}

/// Returns the points file `text` with `folder` as its key `hidden`.
pub(crate) fn with_hidden_folder(text: &str, folder: &str) -> Result<String, TomlError> {
    let mut file: DocumentMut = text.parse()?;
    file["hidden"] = value(folder);
    Ok(file.to_string())
}

#[cfg(test)]
mod tests {
    use super::*;

    fn only_2a(text: &str) -> String {
        with_parts(text, &["2A".to_owned()].into()).expect("TOML")
    }

    #[test]
    fn a_part_leaves_with_its_comments() {
        let text = "hidden = \"../own\"\n[runs]\na = 1\n\n# The trick.\n[part.2H]\nb = 1\n\
                    [part.\"2H\".tests]\nc = 1\n\n# Elections.\n[part.2A]\nd = 1\n";
        assert_eq!(only_2a(text), "[runs]\na = 1\n\n# Elections.\n[part.2A]\nd = 1\n");
    }

    #[test]
    fn a_part_needs_no_heading_of_its_own() {
        let text = "[part]\n2H = { b = 1 }\n2X.c = 1\n2A = { d = 1 }\n";
        assert_eq!(only_2a(text), "[part]\n2A = { d = 1 }\n");
    }
}
