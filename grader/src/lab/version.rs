//! The version of the lab, and a short hash that tells changed copies of one version apart.

use std::path::Path;

use crate::lab::{layout, student_crates};
use crate::support::files::files_below;

pub(crate) const VERSION: &str = env!("CARGO_PKG_VERSION");

/// Eight hexadecimal digits for the sources of the framework in `workspace`. Empty if there are none.
pub(crate) fn framework_hash(workspace: &Path) -> String {
    let mut hash = crc32fast::Hasher::new();
    let mut has_sources = false;
    for name in layout::framework_folders() {
        let folder = workspace.join(name);
        for file in files_below(&folder).unwrap_or_default() {
            let path = file.strip_prefix(&folder).unwrap_or(&file);
            if !is_source(path) {
                continue;
            }
            let text = std::fs::read_to_string(&file).unwrap_or_default();
            hash.update(path.as_os_str().as_encoded_bytes());
            // Git on Windows changes the ends of lines.
            hash.update(text.replace("\r\n", "\n").as_bytes());
            has_sources = true;
        }
    }
    if has_sources { format!("{:08x}", hash.finalize()) } else { String::new() }
}

fn is_source(path: &Path) -> bool {
    let is_in = |folder: &str| path.iter().any(|name| name == folder);
    is_in("src") && !is_in("tests") && student_crates::is_source(path)
}

/// For example `0.3.0 (1a2b3c4d)`.
pub(crate) fn text(version: &str, hash: &str) -> String {
    if hash.is_empty() { version.to_owned() } else { format!("{version} ({hash})") }
}
