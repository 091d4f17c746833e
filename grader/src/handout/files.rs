//! The files of a hand-out. The list names the files that may be in it, so a new file, such as a
//! mutant or a solution, is left out automatically.

use std::fs;
use std::path::Path;

use crate::STUDENT_CRATES;
use crate::error::GradeError;
use crate::files::copy;

const SKELETONS: &str = "grader/handout";

/// Files and folders of the framework, unchanged. `tests/mutants/src` applies mutants, and the
/// grader needs it. The catalogue of mutants is not in the list.
const FRAMEWORK: [&str; 34] = [
    ".gitignore",
    "Cargo.lock",
    "LICENSE-APACHE",
    "LICENSE-MIT",
    "clippy.toml",
    "rustfmt.toml",
    "grade.sh",
    "docs/student-guide.md",
    "docs/mistakes.md",
    "docs/battery.md",
    "docs/stress.md",
    "docs/picture.md",
    "docs/results.md",
    "docs/platforms.md",
    "docs/design/lateness.md",
    "grader/Cargo.toml",
    "grader/help",
    "grader/src",
    "kvraft/Cargo.toml",
    "labapi",
    "labgob",
    "labrpc",
    "labrt",
    "raft/Cargo.toml",
    "tests/Cargo.toml",
    "tests/grading.toml",
    "tests/mutants/Cargo.toml",
    "tests/mutants/src",
    "tests/picture",
    "tests/record",
    "tests/src",
    "tests/tests/battery.rs",
    "grader/handout/.vscode",
    "grader/handout/README.md",
];

/// Writes the hand-out of `project` to `folder`, which must be empty. Returns the number of files.
pub(super) fn write(project: &Path, folder: &Path) -> Result<usize, GradeError> {
    fs::create_dir_all(folder).map_err(GradeError::not_written(folder))?;
    let mut entries = fs::read_dir(folder).map_err(GradeError::not_written(folder))?;
    if entries.next().is_some() {
        return Err(GradeError::Usage {
            why: format!("`{}` is not empty", folder.display()),
            instead: "the same command with another DIR".to_owned(),
        });
    }
    if !project.join(SKELETONS).exists() {
        return Err(GradeError::Usage {
            why: format!("`{}` is not in this project", project.join(SKELETONS).display()),
            instead: "the same command in the project itself; a hand-out has no hand-outs"
                .to_owned(),
        });
    }
    let mut file_count = 0;
    let to = |path: &str| path.trim_start_matches("grader/handout/").to_owned();
    let framework = FRAMEWORK.map(|path| (path.to_owned(), to(path)));
    let skeletons =
        STUDENT_CRATES.map(|name| (format!("{SKELETONS}/{name}/src"), format!("{name}/src")));
    for (from, to) in framework.into_iter().chain(skeletons) {
        let to = folder.join(to);
        file_count += copy(&project.join(from), &to).map_err(GradeError::not_written(to))?;
    }
    // Only the members of the workspace differ from the project's.
    let write_manifest = || {
        let head = fs::read_to_string(project.join(SKELETONS).join("workspace.toml"))?;
        let text = fs::read_to_string(project.join("Cargo.toml"))?;
        let shared = text.find("[workspace.package]").map_or("", |at| &text[at..]);
        fs::write(folder.join("Cargo.toml"), head + shared)
    };
    write_manifest().map_err(GradeError::not_written(folder.join("Cargo.toml")))?;
    Ok(file_count + 1)
}

/// Replaces the skeletons with the reference.
pub(super) fn drop_reference_in(project: &Path, folder: &Path) -> Result<(), GradeError> {
    for name in STUDENT_CRATES {
        let to = folder.join(name).join("src");
        fs::remove_dir_all(&to).map_err(GradeError::not_written(&to))?;
        copy(&project.join(name).join("src"), &to).map_err(GradeError::not_written(to))?;
    }
    Ok(())
}
