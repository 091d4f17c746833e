//! The version of the lab, and a short hash that tells changed copies of one version apart.

use std::collections::BTreeMap;
use std::fs;
use std::path::{Path, PathBuf};

use lab_bans::without_unit_tests;

use crate::lab::{layout, student_crates};
use crate::support::files::files_below;

pub(crate) const VERSION: &str = env!("CARGO_PKG_VERSION");

/// A hash of the framework's sources in `workspace`, as eight hexadecimal digits. Empty if there
/// are no sources.
pub(crate) fn framework_hash(workspace: &Path) -> String {
    let mut sources = sources(workspace, layout::framework_folders());
    sources.retain(|path, _| student_crates::is_source(path));
    let mut hash = crc32fast::Hasher::new();
    for (path, text) in &sources {
        hash.update(path.as_os_str().as_encoded_bytes());
        hash.update(text.as_bytes());
    }
    if sources.is_empty() { String::new() } else { format!("{:08x}", hash.finalize()) }
}

/// The sources in these `folders` of `workspace`. The result is the same for a project and for its
/// hand-outs.
pub(super) fn sources<'a>(
    workspace: &Path,
    folders: impl IntoIterator<Item = &'a str>,
) -> BTreeMap<PathBuf, String> {
    let mut sources = BTreeMap::new();
    for name in folders {
        let folder = workspace.join(name);
        for file in files_below(&folder).unwrap_or_default() {
            let path = Path::new(name).join(file.strip_prefix(&folder).unwrap_or(&file));
            if is_compiled(&path) {
                let text = as_handed_out(&path, &fs::read(&file).unwrap_or_default());
                sources.insert(path, text);
            }
        }
    }
    sources
}

/// Whether the project's file `path` is compiled into a program, as code or as an embedded web
/// page.
pub(super) fn is_compiled(path: &Path) -> bool {
    let is_hidden = path.iter().any(|name| name.as_encoded_bytes().starts_with(b"."));
    path.iter().any(|name| name == "src" || name == "page") && !is_hidden && !layout::is_test(path)
}

pub(super) fn as_handed_out(path: &Path, bytes: &[u8]) -> String {
    // Git on Windows changes the line endings.
    let text = String::from_utf8_lossy(bytes).replace("\r\n", "\n");
    if student_crates::is_source(path) { without_unit_tests(&text) } else { text }
}

/// The version in the manifest of `workspace`.
pub(crate) fn read(workspace: &Path) -> Option<String> {
    let manifest: toml::Table =
        fs::read_to_string(workspace.join("Cargo.toml")).ok()?.parse().ok()?;
    Some(manifest.get("workspace")?.get("package")?.get("version")?.as_str()?.to_owned())
}

/// Formats a version and its hash, for example `0.3.0 (1a2b3c4d)`.
pub(crate) fn text(version: &str, hash: &str) -> String {
    if hash.is_empty() { version.to_owned() } else { format!("{version} ({hash})") }
}
