//! Chooses the members of the workspace that a submission is built with, and drops the others.
//!
//! It drops the lab's tools, unless a kept crate depends on one. An instructor's own members stay, because
//! a hidden test may include their files. A top-level folder stays or goes as a whole, and so does each
//! folder in a hand-out's `framework`.

use std::collections::BTreeSet;
use std::path::{Component, Path, PathBuf};
use std::{fs, io};

use toml::{Table, Value};

use crate::lab::layout;
use crate::support::files::{copy, files_below};

const MANIFEST: &str = "Cargo.toml";
const LOCK_FILE: &str = "Cargo.lock";

/// The top-level folders with members of a workspace.
#[derive(Debug)]
pub(super) struct Members {
    kept: BTreeSet<String>,
    dropped: BTreeSet<String>,
}

impl Members {
    pub(super) fn read(root: &Path) -> io::Result<Self> {
        let workspace = read(&root.join(MANIFEST))?;
        let all = layout::members(&workspace).filter_map(|it| top_folder(&root.join(it), root));
        let mut members = Members { kept: BTreeSet::new(), dropped: all.collect() };

        let kept = members.dropped.iter().filter(|folder| !layout::is_tool(folder));
        let mut needed: Vec<PathBuf> = kept.map(|folder| root.join(folder)).collect();
        for overrides in ["patch", "replace"].into_iter().filter_map(|key| workspace.get(key)) {
            needed.extend(paths_in(overrides, root, root, &workspace));
        }
        while let Some(path) = needed.pop() {
            let Some(folder) = top_folder(&path, root).and_then(|it| members.dropped.take(&it))
            else {
                continue;
            };
            let files = files_below(&root.join(&folder)).unwrap_or_default();
            for file in files.iter().filter(|file| file.ends_with(MANIFEST)) {
                // Skip a broken manifest. If cargo needs it, cargo gives the better error message.
                let (Ok(manifest), Some(krate)) = (read(file), file.parent()) else { continue };
                needed.extend(paths_in(&manifest.into(), krate, root, &workspace));
            }
            members.kept.insert(folder);
        }
        Ok(members)
    }

    /// The files and folders that a build gets.
    pub(super) fn paths(&self) -> impl Iterator<Item = &str> {
        [LOCK_FILE, MANIFEST].into_iter().chain(self.kept.iter().map(String::as_str))
    }

    pub(super) fn all_folders(&self) -> impl Iterator<Item = &String> {
        self.kept.union(&self.dropped)
    }

    pub(super) fn are_all_kept(&self) -> bool {
        self.dropped.is_empty()
    }

    pub(super) fn copy(&self, from: &Path, to: &Path) -> io::Result<()> {
        self.paths().try_for_each(|path| copy(&from.join(path), &to.join(path)).map(drop))
    }

    /// Takes the other members out of the manifest of `copy`. Its lock file is then out of date.
    pub(super) fn drop_others(&self, copy: &Path) -> io::Result<()> {
        let is_kept = |path: &str| {
            top_folder(&copy.join(path), copy).is_some_and(|it| self.kept.contains(&it))
        };
        let mut manifest = read(&copy.join(MANIFEST))?;
        for key in ["members", "default-members"] {
            let list = manifest.get_mut("workspace").and_then(|it| it.get_mut(key));
            if let Some(Value::Array(members)) = list {
                members.retain(|member| member.as_str().is_some_and(is_kept));
            }
        }
        fs::write(copy.join(MANIFEST), manifest.to_string())
    }
}

/// Removes the profile settings for packages that `copy` no longer has. Cargo would warn about them, and
/// a student's report can quote its output.
pub(super) fn drop_unused_settings(copy: &Path) -> io::Result<()> {
    let mut manifest = read(&copy.join(MANIFEST))?;
    let lock = read(&copy.join(LOCK_FILE))?;
    let packages = lock.get("package").and_then(Value::as_array).into_iter().flatten();
    let locked: Vec<(&str, &str)> = packages
        .filter_map(|it| Some((it.get("name")?.as_str()?, it.get("version")?.as_str()?)))
        .collect();
    let is_used = |spec: &str| {
        let (name, version) = spec.split_once(['@', ':']).unwrap_or((spec, ""));
        let is_url = spec.contains('/');
        spec == "*" || is_url || locked.iter().any(|it| it.0 == name && it.1.starts_with(version))
    };
    for (_, profile) in
        manifest.get_mut("profile").and_then(Value::as_table_mut).into_iter().flatten()
    {
        if let Some(Value::Table(settings)) = profile.get_mut("package") {
            settings.retain(|spec, _| is_used(spec));
        }
    }
    // It would also warn about each dependency that only the other members have.
    if let Some(Value::Table(lints)) =
        manifest.get_mut("workspace").and_then(|it| it.get_mut("lints"))
    {
        lints
            .insert("cargo".into(), toml::toml! { unused_workspace_dependencies = "allow" }.into());
    }
    fs::write(copy.join(MANIFEST), manifest.to_string())
}

fn read(file: &Path) -> io::Result<Table> {
    let name = file.file_name().unwrap_or_default().display();
    toml::from_str(&fs::read_to_string(file)?)
        .map_err(|error| io::Error::other(format!("{name}: {}", error.message())))
}

/// Collects each `path` in this `part` of the manifest of `krate`. This includes the paths that it
/// inherits from `workspace`, the manifest in `root`.
fn paths_in(part: &Value, krate: &Path, root: &Path, workspace: &Table) -> Vec<PathBuf> {
    let inherited =
        |name| workspace.get("workspace")?.get("dependencies")?.get(name)?.get("path")?.as_str();
    let mut paths = Vec::new();
    for item in part.as_array().into_iter().flatten() {
        paths.extend(paths_in(item, krate, root, workspace));
    }
    for (key, value) in part.as_table().into_iter().flatten() {
        match value {
            Value::String(path) if key == "path" => paths.push(krate.join(path)),
            _ if value.get("workspace").is_some_and(Value::is_bool) => {
                paths.extend(inherited(key).map(|path| root.join(path)));
            }
            _ => paths.extend(paths_in(value, krate, root, workspace)),
        }
    }
    paths
}

/// The folder of the lab in `root` that contains `path`. Like cargo, this resolves `..` without
/// following links.
fn top_folder(path: &Path, root: &Path) -> Option<String> {
    let mut resolved = PathBuf::new();
    for part in path.components() {
        if part == Component::ParentDir {
            resolved.pop();
        } else {
            resolved.push(part);
        }
    }
    let below = resolved.strip_prefix(root).ok()?;
    let folder = layout::top_folder(below.to_str()?);
    (!folder.is_empty()).then(|| folder.to_owned())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_framework_needs_no_tool() {
        let root = Path::new(env!("CARGO_MANIFEST_DIR")).ancestors().nth(2).expect("the workspace");
        let Members { kept, .. } = Members::read(root).expect("its manifest");
        assert!(layout::framework_folders().iter().all(|it| kept.contains(*it)), "{kept:?}");
        for tool in ["framework/grader", "framework/serve", "selftest", "xtask"] {
            assert!(!kept.contains(tool), "a manifest of the framework has a path into `{tool}`");
        }
    }

    #[test]
    fn only_the_settings_of_absent_packages_go() {
        let copy = tempfile::tempdir().expect("a folder");
        let used = "[profile.dev.package]\n'*' = {}\nzip = {}\n'zip@0.8' = {}\n";
        let manifest = copy.path().join(MANIFEST);
        fs::write(&manifest, format!("{used}'zip@0.9' = {{}}\ntokio = {{}}")).expect("a file");
        let lock = "[[package]]\nname = 'zip'\nversion = '0.8.1'";
        fs::write(copy.path().join(LOCK_FILE), lock).expect("a file");
        drop_unused_settings(copy.path()).expect("both files are valid");
        assert_eq!(read(&manifest).ok(), used.parse().ok());
    }
}
