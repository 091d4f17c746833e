//! Tests the intake on odd files and hostile submissions.

#[cfg(target_os = "linux")] // its scripts use GNU's tools
mod archives;

use std::fs;
use std::path::Path;
use std::process::Command;

use tempfile::TempDir;

use super::*;

#[test]
fn what_the_system_cannot_read_is_told_from_what_is_no_archive() {
    let folder = TempDir::new().expect("a folder");
    let gone = take(&folder.path().join("gone.zip"));
    assert!(matches!(gone, Err(Refusal::Unreadable(_))), "{gone:?}");
    for name in ["text.zip", "text.tar.gz", "text.tar", "text.txt"] {
        fs::write(folder.path().join(name), "hello").expect("a file");
        let taken = take(&folder.path().join(name));
        assert!(matches!(taken, Err(Refusal::UnknownKind)), "{name}: {taken:?}");
    }
}

#[test]
#[cfg(unix)]
fn an_unread_archive_matters_only_if_a_needed_crate_is_missing() {
    let project = project();
    for raft in ["tar cf $to/raft.tar lab/raft", "cp -r lab/raft $to"] {
        let script = format!("mkdir $to && printf BZh9 > $to/service.bz2 && {raft}");
        let place = make("ann", &script, project.path());
        let sources = take(&place.path().join("made/ann")).expect("it has a Raft");
        assert!(sources.clone().check_unread(|krate| krate == "raft").is_ok(), "{raft}");
        let refusal = sources.check_unread(|krate| krate == "kvraft").expect_err(raft);
        assert!(refusal.leaves_grade_open() && refusal.to_string().contains("`service.bz2`"));
    }
    let place = make("bob", "tar cf $to lab/raft", project.path());
    let sources = take(&place.path().join("made/bob")).expect("it has a Raft");
    assert!(sources.check_unread(|_| true).is_ok(), "its services are plainly missing");
}

#[test]
#[cfg(unix)]
fn a_converted_archive_counts_as_its_original_until_that_changes() {
    let project = project();
    for (time, expected) in
        [("200001010000", &["a.7z"][..]), ("203701010000", &["a.7z", "a.7z.tar"])]
    {
        let script = format!("mkdir $to && tar cf $to/a.7z.tar lab && touch -t {time} $to/a.7z");
        let place = make("class", &script, project.path());
        let items = Item::all_in(&place.path().join("made/class")).expect("a folder");
        assert_eq!(items.iter().map(|item| &item.name).collect::<Vec<_>>(), expected);
    }
}

fn status(refusal: &Refusal) -> &'static str {
    if refusal.leaves_grade_open() { "not_graded" } else { "refused" }
}

#[allow(dead_code, reason = "the grader's own results are looked at in the example `corpus`")]
#[path = "../../../examples/support/specimen.rs"]
mod specimen;

/// The specimens of `selftest/hostile` that are never built.
const REFUSED: [&str; 9] = [
    "has_a_file_and_a_folder_of_one_name",
    "has_a_name_of_300_letters",
    "has_a_name_twice",
    "is_empty",
    "is_not_text",
    "links_out",
    "links_out_of_a_tar",
    "slips_out_of_a_tar",
    "slips_out_of_a_zip",
];

#[test]
#[cfg(unix)]
fn hostile_submissions_are_refused_and_others_are_not() {
    let root = Path::new(env!("CARGO_MANIFEST_DIR")).join("../..");
    let mut refused = Vec::new();
    for specimen in specimen::Specimen::all(&root.join("selftest/hostile")) {
        let folder = TempDir::new().expect("a folder");
        specimen.write(&root, folder.path());
        let written = fs::read_dir(&folder).expect("a folder").next().expect("a submission");
        if let Err(refusal) = take(&written.expect("a submission").path()) {
            let found =
                serde_json::json!({ "status": status(&refusal), "message": refusal.to_string() });
            assert_eq!(specimen.check(&found, ""), None, "{}", specimen.name);
            refused.push(specimen.name);
        }
    }
    assert_eq!(refused, REFUSED);
}

const LIB: &str = "mod log;\npub fn make() {}\n";
const LOG: &str = "pub fn write() {}\n";

/// A student's folder `lab`, with the usual other files in it.
#[cfg(unix)]
fn project() -> TempDir {
    let folder = TempDir::new().expect("a folder");
    for (name, text) in [
        ("raft/src/lib.rs", LIB),
        ("raft/src/log.rs", LOG),
        ("raft/Cargo.toml", "[package]\nname = \"raft\"\n"),
        ("kvraft/src/lib.rs", "//! A service.\n"),
        ("Cargo.toml", "[workspace]\nmembers = [\"raft\"]\n"),
        ("notes of 10:30, \"final\".txt", "It works?\n"),
        ("target/debug/build/raft/src/lib.rs", "compile_error!(\"made by a tool\");\n"),
        (".history/raft/src/lib_2026.rs", "compile_error!(\"kept by an editor\");\n"),
        (".git/HEAD", "ref: refs/heads/main\n"),
    ] {
        let path = folder.path().join("lab").join(name);
        fs::create_dir_all(path.parent().expect("a folder")).expect("a folder");
        fs::write(path, text).expect("a file");
    }
    std::os::unix::fs::symlink("Cargo.toml", folder.path().join("lab/latest")).expect("a link");
    folder
}

/// A folder with `made/NAME` in it.
fn make(name: &str, script: &str, project: &Path) -> TempDir {
    let place = TempDir::new().expect("a folder");
    let script = format!("mkdir made && cp -a \"$project/lab\" .\n{script}");
    let mut shell = Command::new("sh");
    shell.args(["-ec", &script]).current_dir(&place).env("project", project);
    let output = shell.env("to", place.path().join("made").join(name)).output().expect("a shell");
    let errors = String::from_utf8_lossy(&output.stderr);
    assert!(output.status.success(), "{name} cannot be made: {errors}");
    place
}
