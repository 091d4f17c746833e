//! The one list of the lab's files. Builds of submissions, the version's hash, hand-outs and the installed
//! program all take their files from it.
//!
//! It is an allowlist, so a new file, such as a solution or a secret, stays out. `lab-record` lists
//! the students' crates and the pages of the labs. `build.rs` includes this file too.

use std::collections::BTreeSet;
use std::path::Path;

use Role::{Framework, HandOut, Instructor};

/// Where a file goes. A hand-out also has the framework, and the installed program has everything.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Role {
    /// The file affects verdicts. Submissions are built with its whole top-level folder.
    Framework,
    /// Students get the file, but it is not compiled into a battery.
    HandOut,
    /// Only the installed program embeds the file.
    Instructor,
}

const FILES: &[(&str, Role)] = &[
    ("framework/harness", Framework),
    ("labapi", Framework),
    ("labgob", Framework),
    ("labrpc", Framework),
    ("labrt", Framework),
    ("tests/Cargo.toml", Framework),
    ("tests/extensions", Framework),
    ("tests/grading.toml", Framework),
    ("tests/my_scenarios.rs", Framework),
    ("tests/runner.sh", Framework),
    ("tests/src", Framework),
    ("tests/tests/battery.rs", Framework),
    (".gitattributes", HandOut),
    ("Cargo.lock", HandOut),
    ("LICENSE-APACHE", HandOut),
    ("LICENSE-MIT", HandOut),
    ("clippy.toml", HandOut),
    ("docs/battery", HandOut),
    ("docs/battery.md", HandOut),
    ("docs/design/overload.md", HandOut),
    ("docs/example/cluster-cut-off.png", HandOut),
    ("docs/example/cluster-overwritten.png", HandOut),
    ("docs/failures.md", HandOut),
    ("docs/from-go.md", HandOut),
    ("docs/glossary.md", HandOut),
    ("docs/handing-in.md", HandOut),
    ("docs/picture.md", HandOut),
    ("docs/platforms.md", HandOut),
    ("docs/real-cluster.md", HandOut),
    ("docs/stress.md", HandOut),
    ("docs/student-guide.md", HandOut),
    ("docs/your-own-raft.md", HandOut),
    ("grade.sh", HandOut),
    ("framework/grader/Cargo.toml", HandOut),
    ("framework/grader/build.rs", HandOut),
    ("framework/grader/help", HandOut),
    ("framework/grader/mutants/Cargo.toml", HandOut),
    ("framework/grader/mutants/src", HandOut),
    ("framework/grader/src", HandOut),
    ("handout/.cargo/config.toml", HandOut),
    ("handout/.devcontainer", HandOut),
    ("handout/.gitignore", HandOut),
    ("handout/.ignore", HandOut),
    ("handout/.vscode", HandOut),
    ("handout/README.md", HandOut),
    ("rustfmt.toml", HandOut),
    ("framework/serve/Cargo.toml", HandOut),
    ("framework/serve/page", HandOut),
    ("framework/serve/src", HandOut),
    ("Cargo.toml", Instructor),
    ("docs", Instructor),
    ("framework/go", Instructor),
    ("handout", Instructor),
    ("recipes", Instructor),
    ("selftest", Instructor),
    ("xtask", Instructor),
];

/// The top-level folders of the framework.
pub(crate) fn framework_folders() -> BTreeSet<&'static str> {
    FILES.iter().filter(|(_, role)| *role == Framework).map(|(path, _)| top_folder(path)).collect()
}

/// Whether this top-level folder belongs to the lab, but not to its framework.
pub(crate) fn is_tool(folder: &str) -> bool {
    FILES.iter().any(|(path, role)| top_folder(path) == folder && *role != Framework)
}

/// Whether this file only tests or benchmarks the lab itself. The top-level folder `tests` does not
/// count, because it is the battery.
pub(crate) fn is_test(path: &Path) -> bool {
    let is_named_so = path.iter().any(|it| it == "tests" || it == "benches" || it == "tests.rs")
        || path.to_string_lossy().ends_with(".test.js");
    is_named_so && !path.starts_with("tests")
}

/// The files and folders that a hand-out gets, by their paths in the project.
pub(crate) fn handed_out() -> impl Iterator<Item = &'static str> {
    FILES.iter().filter(|(_, role)| *role != Instructor).map(|(path, _)| *path)
}

/// The files and folders that the installed program carries. It needs every member of the workspace,
/// because it builds with `--locked`.
#[allow(dead_code, reason = "only `build.rs` calls it")]
pub(crate) fn installed(manifest: &toml::Table) -> BTreeSet<&str> {
    FILES
        .iter()
        .map(|(path, _)| top_folder(path))
        .chain(members(manifest).map(top_folder))
        .collect()
}

/// The paths of the members of the workspace that has this `manifest`.
pub(crate) fn members(manifest: &toml::Table) -> impl Iterator<Item = &str> {
    let members = manifest.get("workspace").and_then(|it| it.get("members")?.as_array());
    members.into_iter().flatten().filter_map(toml::Value::as_str)
}

/// The first folder of `path`. Each folder in `framework` counts as a top-level folder of its own.
pub(crate) fn top_folder(path: &str) -> &str {
    let path = path.trim_start_matches("./");
    let depth = if path.starts_with("framework/") { 2 } else { 1 };
    path.match_indices('/').nth(depth - 1).map_or(path, |(end, _)| &path[..end])
}
