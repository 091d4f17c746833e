//! Locates the lab, its sources, and the folder of the last failures.

use std::env;
use std::path::{Path, PathBuf};

use lab_record::LastFailures;

pub(crate) fn last_failures() -> LastFailures {
    let binary = env::current_exe().unwrap_or_default();
    LastFailures::new(&binary, binary.parent().unwrap_or(Path::new("")))
}

/// The root of the lab in which cargo started this process, or else of the lab that the harness was
/// built in. The two differ after the folder is moved or copied, because cargo does not rebuild.
pub fn own_workspace() -> PathBuf {
    lab_of_cargo().unwrap_or_else(|| Path::new(env!("CARGO_MANIFEST_DIR")).join("../../.."))
}

/// Whether the user can call `./grade.sh`. An adapter's workspace does not have it.
pub(crate) fn has_grader() -> bool {
    cfg!(unix) && lab_of_cargo().is_some()
}

fn lab_of_cargo() -> Option<PathBuf> {
    let root = Path::new(&env::var_os("CARGO_MANIFEST_DIR")?).join("..");
    root.join("tests/grading.toml").is_file().then_some(root)
}

/// Reads a source file, given its path from the workspace root.
pub(crate) fn read_source(file: &str) -> Option<String> {
    // An adapter's workspace is not the lab's, and cargo starts its tests in the package's folder.
    let package = env::var_os("CARGO_MANIFEST_DIR").map(PathBuf::from).unwrap_or_default();
    let roots = package.ancestors().map(Path::to_owned).chain([own_workspace()]);
    roots.into_iter().find_map(|root| std::fs::read_to_string(root.join(file)).ok())
}
