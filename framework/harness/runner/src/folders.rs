//! Locates the workspace and the build folder. It asks cargo where possible, instead of assuming a
//! layout.

use std::env;
use std::path::{Path, PathBuf};
use std::process::Command;

use serde::Deserialize;

pub(crate) struct Folders {
    /// The workspace root. Source paths in messages are relative to it.
    pub(crate) workspace: PathBuf,
    /// The folder with one HTML page per test, which shows the test's last failure.
    pub(crate) pictures: PathBuf,
}

#[derive(Deserialize)]
struct Metadata {
    workspace_root: PathBuf,
    target_directory: PathBuf,
}

impl Folders {
    pub(crate) fn find() -> Self {
        let (workspace, target) = match ask_cargo() {
            Some(metadata) => (metadata.workspace_root, metadata.target_directory),
            None => (own_workspace(), cache_around_binary()),
        };
        Self { workspace, pictures: target.join("failures") }
    }
}

/// The root of the lab in which cargo started this process, or else of the lab that the harness was
/// built in. The two differ after the folder is moved or copied, because cargo does not rebuild.
pub fn own_workspace() -> PathBuf {
    let started_in = env::var_os("CARGO_MANIFEST_DIR").map(|it| Path::new(&it).join(".."));
    let is_lab = |root: &PathBuf| root.join("tests/grading.toml").is_file();
    started_in
        .filter(is_lab)
        .unwrap_or_else(|| Path::new(env!("CARGO_MANIFEST_DIR")).join("../../.."))
}

/// Runs `cargo metadata`. Returns `None` unless `cargo test` started this process.
fn ask_cargo() -> Option<Metadata> {
    let mut cargo = Command::new(env::var_os("CARGO")?);
    cargo.current_dir(env::var_os("CARGO_MANIFEST_DIR")?);
    let output = cargo.args(["metadata", "--format-version=1", "--no-deps", "--offline"]).output();
    serde_json::from_slice(&output.ok()?.stdout).ok()
}

/// The build folder that this binary is in. It is marked as a cache (<https://bford.info/cachedir>).
/// For a binary that was copied elsewhere, this is its own folder.
fn cache_around_binary() -> PathBuf {
    let binary = env::current_exe().unwrap_or_default();
    let cache = binary.ancestors().find(|folder| folder.join("CACHEDIR.TAG").is_file());
    cache.or(binary.parent()).map(Path::to_owned).unwrap_or_default()
}

/// Reads a source file, given its path from the workspace root.
pub(crate) fn read_source(file: &str) -> Option<String> {
    // An adapter's workspace is not the lab's, and cargo starts its tests in the package's folder.
    let package = env::var_os("CARGO_MANIFEST_DIR").map(PathBuf::from).unwrap_or_default();
    let roots = package.ancestors().map(Path::to_owned).chain([own_workspace()]);
    roots.into_iter().find_map(|root| std::fs::read_to_string(root.join(file)).ok())
}
