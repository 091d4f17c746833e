//! Resolves clashes between the crate `log` and a submission's own names.
//!
//! The skeleton of Raft has a module `log`. A file with `use super::*` and `use log::Entry` compiles
//! without the crate, and is ambiguous with it. Code that was written without the crate must keep
//! compiling.

use std::path::Path;
use std::{fs, io};

use lab_bans::find_log_level;

use super::rewrite::{Rewrite, Rewritten};
use crate::build::workspace::{Battery, NotBuilt};
use crate::lab::student_crates;
use crate::students::intake::Sources;

/// The line with which the lab's manifests depend on the crate.
const DEPENDENCY: &str = "log.workspace = true";
/// The name of the crate while it is hidden.
const HIDDEN: &str = "hidden_log_of_the_lab";

/// Calls `build` for the workspace in `folder`, and hides the crate `log` if `sources` need that.
pub(crate) fn build_with_or_without(
    mut build: impl FnMut() -> Result<Battery, NotBuilt>,
    sources: &Sources,
    folder: &Path,
) -> Result<Rewritten<Battery>, NotBuilt> {
    let uses = find_log_level(sources.files.iter().map(|(name, text)| (&**name, &**text)));
    if uses.is_empty() {
        return without_ambiguous_log(build, folder);
    }
    // The sources mention `set_max_level`. That function of `log` is forbidden, because all servers
    // share the level. If the sources compile without the crate, the name is the student's own.
    let refused = Err(NotBuilt::Refused(uses.join("\n")));
    if sources.files.values().any(|text| text.contains(HIDDEN)) {
        return refused;
    }
    for krate in student_crates::names().filter(|krate| sources.has_crate(krate)) {
        hide(folder, krate)?;
    }
    match build() {
        Err(NotBuilt::DoesNotCompile(why)) if why.full.contains("`log`") => refused,
        built => Ok((built?, vec![Rewrite::OwnLogLevel])),
    }
}

/// Calls `build`, and again without the crate `log` if that name is ambiguous. If the same crates
/// still fail, returns the errors of the first build.
fn without_ambiguous_log(
    mut build: impl FnMut() -> Result<Battery, NotBuilt>,
    folder: &Path,
) -> Result<Rewritten<Battery>, NotBuilt> {
    let mut built = build();
    let mut first = None;
    let mut hidden = Vec::new();
    while let Err(NotBuilt::DoesNotCompile(why)) = &built
        && why.full.contains("`log` is ambiguous")
        && let Some(krate) =
            student_crates::names().find(|it| why.crates.contains(*it) && !hidden.contains(it))
    {
        hide(folder, krate)?;
        hidden.push(krate);
        first.get_or_insert(why.clone());
        built = build();
    }
    match (built, first) {
        (Err(NotBuilt::DoesNotCompile(why)), Some(first)) if why.crates == first.crates => {
            Err(NotBuilt::DoesNotCompile(first))
        }
        (built, _) => {
            Ok((built?, hidden.into_iter().map(|krate| Rewrite::AmbiguousLog { krate }).collect()))
        }
    }
}

/// Renames the dependency `log` in the manifest of `krate`, in the grader's private copy of the
/// workspace. `Cargo.lock` stays valid.
fn hide(workspace: &Path, krate: &str) -> io::Result<()> {
    let path = workspace.join(krate).join("Cargo.toml");
    let text = fs::read_to_string(&path)?;
    fs::remove_file(&path)?;
    let renamed = format!(r#"{HIDDEN} = {{ package = "log", version = "0.4" }}"#);
    fs::write(path, text.replace(DEPENDENCY, &renamed))
}

/// Finds a file of `krate` in which `log` would probably be ambiguous if the crate `log` were
/// added.
pub(crate) fn ambiguous_file<'a>(sources: &'a Sources, krate: &str) -> Option<&'a str> {
    let mut files = sources.files.iter().filter(|(name, _)| name.split('/').next() == Some(krate));
    if !files.clone().any(|(_, text)| text.contains("mod log;") || text.contains("mod log {")) {
        return None;
    }
    let has_both = |text: &str| {
        text.contains("use log::")
            && (text.contains("use super::*") || text.contains("use crate::*"))
    };
    files
        .find(|(name, text)| !name.ends_with("/src/lib.rs") && has_both(text))
        .map(|(name, _)| name.as_str())
}

/// Adds the dependency `log` to `manifest`. `None` if it is there already, or if `manifest` cannot
/// be parsed.
pub(crate) fn added_to(manifest: &str) -> Option<String> {
    let table: toml::Table = manifest.parse().ok()?;
    if table.get("dependencies")?.get("log").is_some() {
        return None;
    }
    let mut lines: Vec<&str> = manifest.split_inclusive('\n').collect();
    let head = lines.iter().position(|line| line.trim() == "[dependencies]")?;
    // Insert the line after `labrt`, where the lab's own manifests have it.
    let mut dependencies = lines[head + 1..].iter().take_while(|line| !line.starts_with('['));
    let labrt = dependencies
        .position(|line| line.trim() == "labrt.workspace = true" && line.ends_with('\n'));
    let line = format!("{DEPENDENCY}{}", if manifest.contains("\r\n") { "\r\n" } else { "\n" });
    lines.insert(head + 1 + labrt.map_or(0, |place| place + 1), &line);
    Some(lines.concat())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_earlier_manifest_becomes_the_present_one() {
        let present = include_str!("../../../../../raft/Cargo.toml").replace('\r', "");
        let earlier = present.replace("log.workspace = true\n", "");
        assert_eq!(added_to(&earlier).as_ref(), Some(&present));
        assert_eq!(added_to(&earlier.replace('\n', "\r\n")), Some(present.replace('\n', "\r\n")));
        assert_eq!(added_to(&present), None, "it has the crate");
        assert_eq!(added_to("[dependencies]\nlog = \"0.4\"\n"), None, "the student has added it");
        assert_eq!(added_to("[dependencies"), None, "it is no TOML");
    }

    #[test]
    fn only_a_glob_next_to_an_import_from_the_module_is_ambiguous() {
        let file_with = |text: &str| {
            let mut sources = Sources::default();
            sources
                .files
                .insert("raft/src/lib.rs".to_owned(), "mod log;\nuse log::Entry;".to_owned());
            sources.files.insert("raft/src/state.rs".to_owned(), text.to_owned());
            ambiguous_file(&sources, "raft").map(str::to_owned)
        };
        assert_eq!(file_with("use super::*;\nuse log::Log;").as_deref(), Some("raft/src/state.rs"));
        assert_eq!(file_with("use super::*;\nuse crate::log::Log;"), None);
        assert_eq!(file_with("use log::debug;"), None);
    }
}
