//! The lab's own manifests, and how those of a working tree differ from them.
//!
//! A submission is only `.rs` files, and the instructor builds it with the lab's manifests. A student
//! can edit those in the working tree. So a hand-out keeps a copy of each in [`ORIGINALS`].

use std::fs;
use std::path::{Path, PathBuf};

use lab_report::places::{STUDENT_CRATES, is_project};
use toml::{Table, Value};

/// The folder with the copies, by its path in the project.
const ORIGINALS: &str = "framework/harness/bans/manifests";

/// A Cargo manifest, and the lab's copy of it. Both paths are relative to the workspace root.
#[derive(Clone, Debug)]
pub struct Manifest {
    /// Where cargo reads it.
    pub path: PathBuf,
    /// Where the copy is.
    pub original: PathBuf,
}

/// Every manifest of which `workspace` can have a copy. The instructor's project has none, because
/// its manifests are the lab's own.
pub fn original_manifests(workspace: &Path) -> Vec<Manifest> {
    if is_project(workspace) {
        return Vec::new();
    }
    let crate_manifest = |krate| Manifest {
        path: format!("{krate}/Cargo.toml").into(),
        original: format!("{ORIGINALS}/{krate}.toml").into(),
    };
    let root_manifest = Manifest {
        path: "Cargo.toml".into(),
        original: format!("{ORIGINALS}/workspace.toml").into(),
    };
    STUDENT_CRATES.map(crate_manifest).into_iter().chain([root_manifest]).collect()
}

/// The tables that decide whether a crate compiles, or how it behaves.
const TABLES: [&str; 8] = [
    "dependencies",
    "build-dependencies",
    "target",
    "features",
    "lints.rust",
    "workspace.dependencies",
    "workspace.lints.rust",
    "patch",
];
const KEYS: [&str; 3] = ["package.edition", "workspace.package.edition", "lib.path"];

/// A warning for each change to a manifest of `workspace` that may let code compile there, but not
/// in the grader.
pub fn manifest_warnings(workspace: &Path) -> Vec<String> {
    let read = |path: &Path| {
        let table: Table = fs::read_to_string(workspace.join(path)).ok()?.parse().ok()?;
        Some(Value::Table(table))
    };
    let mut found = Vec::new();
    for Manifest { path, original } in original_manifests(workspace) {
        let (Some(own), Some(lab)) = (read(&path), read(&original)) else { continue };
        found.extend(changes(&own, &lab).into_iter().map(|change| {
            format!(
                "{} {change}; the grader builds with {}, and code that needs this change gets no \
                 points",
                path.display(),
                original.display()
            )
        }));
    }
    for krate in STUDENT_CRATES.iter().filter(|it| workspace.join(it).join("build.rs").exists()) {
        found.push(format!("{krate}/build.rs is a build script; the grader builds without it"));
    }
    found
}

fn changes(own: &Value, lab: &Value) -> Vec<String> {
    let mut changes = Vec::new();
    for table in TABLES {
        let entries = |manifest| lookup(manifest, table).and_then(Value::as_table);
        let own = entries(own);
        let lab = entries(lab);
        for (key, value) in own.into_iter().flatten() {
            match lab.and_then(|lab| lab.get(key)) {
                // An added lint can only reject more code.
                None if table.ends_with("lints.rust") => {}
                None => changes.push(format!("adds `{key}` to [{table}]")),
                Some(other) if other != value && !is_advice(other) => {
                    changes.push(format!("changes `{key}` in [{table}]"));
                }
                Some(_) => {}
            }
        }
    }
    let changed = KEYS.iter().filter(|key| lookup(own, key) != lookup(lab, key));
    changes.extend(changed.map(|key| format!("changes `{key}`")));
    const UNSAFE: &str = "lints.rust.unsafe_code";
    if lookup(lab, UNSAFE).is_some() && lookup(own, UNSAFE).is_none() {
        changes.push("removes the lint `unsafe_code`".to_owned());
    }
    changes
}

/// Whether this value sets a lint to `warn`, which rejects no code.
fn is_advice(value: &Value) -> bool {
    value.get("level").unwrap_or(value).as_str() == Some("warn")
}

fn lookup<'a>(manifest: &'a Value, dotted_key: &str) -> Option<&'a Value> {
    dotted_key.split('.').try_fold(manifest, |value, key| value.get(key))
}
