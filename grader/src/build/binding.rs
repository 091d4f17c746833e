//! Edits the source that binds the battery to a submission, in a hand-out or a copy of the framework.

use std::path::Path;
use std::{fs, io};

/// Its path, from the root of a workspace.
pub(crate) const FILE: &str = "tests/tests/battery.rs";

/// Puts `code` in place of the line that defines the constant `name`.
pub(crate) fn replace_constant(workspace: &Path, name: &str, code: &str) -> io::Result<()> {
    let path = workspace.join(FILE);
    let text = fs::read_to_string(&path)?;
    let head = format!("const {name}:");
    let Some(line) = text.lines().find(|line| line.starts_with(&head) && line.ends_with(';'))
    else {
        return Err(io::Error::other(format!("`{FILE}` has no line `{head} ...;`")));
    };
    fs::write(path, text.replacen(line, code, 1))
}
