//! What only the instructor may know stays out of students' files and out of Git.

use std::process::Command;

use crate::canvas_class::Class;

#[test]
fn git_ignores_every_folder_of_results() {
    let class = Class::graded();
    class.grade("download 2B --roster export.csv --out second");
    class.run("merge results second --out term");
    let git = |args: &[&str]| {
        let output = Command::new("git").args(args).current_dir(&class.lab.folder).output();
        String::from_utf8(output.expect("git runs").stdout).expect("text")
    };
    git(&["init"]);
    let status = git(&["status", "--porcelain"]);
    assert!(status.contains("export.csv"), "{status}");
    assert!(!["results", "second", "term"].iter().any(|it| status.contains(it)), "{status}");
}
